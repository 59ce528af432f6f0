/**
 * Slows down the background traffic while much of a cluster is degraded. Retries, suspicions and their refutations
 * would otherwise sustain the overload that causes them.
 */

import type { View } from "./member.js";
import { isFull } from "./member.js";
import type { Protocol } from "./protocol.js";

/** This many degraded members cause too little traffic to matter. */
const TOLERATED_DEGRADED = 8;
/** The factor grows by one for each tenth of the cluster beyond those. */
const FACTOR_PER_SHARE = 10;
const MAX_FACTOR = 8;

const PACED_SETTINGS = [
  "probeIntervalMs",
  "probeTimeoutMs",
  "syncRetryMs",
  "antiEntropyMs",
  "announceMs",
  "silenceMs",
  "redialMinMs",
  "dialTimeoutMs",
  "higherIdDialDelayMs",
  "reachIntervalMs",
  "reachRetryMs",
] as const satisfies readonly (keyof Protocol)[];

export class Pace {
  readonly #base: Protocol;
  readonly #paced: Record<keyof Protocol, number>;

  constructor(base: Protocol) {
    this.#base = base;
    this.#paced = { ...base };
  }

  /** Always the same object, whose intervals change with {@link observe}. */
  get protocol(): Protocol {
    return this.#paced;
  }

  observe({ members }: View): void {
    const running = members.filter(isFull).filter(({ state }) => state === "alive" || state === "suspect");
    const excess = running.filter(({ demoted }) => demoted).length - TOLERATED_DEGRADED;
    const factor = excess > 0 ? Math.min(MAX_FACTOR, 1 + (FACTOR_PER_SHARE * excess) / running.length) : 1;
    for (const name of PACED_SETTINGS) this.#paced[name] = factor * this.#base[name];
  }
}
