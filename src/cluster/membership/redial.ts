/** Schedules dials: immediately at first, then with exponential backoff and full jitter, without ever giving up. */

import { getOrCreate } from "../../base/get-or-create.js";
import { ringHash } from "../../base/ring-hash.js";
import type { Protocol } from "../protocol.js";

interface DialState {
  failures: number;
  /** Set while a dial is in progress. */
  sinceMs: number | undefined;
  nextAtMs: number;
  /** The earlier retry time that applies to urgent dials. */
  nextUrgentAtMs: number;
}

/** Above this many dead members, the backoff is scaled up to keep the total dial rate constant. */
const MAX_DEAD_AT_FULL_RATE = 64;

const THROTTLED_DIALS = 4;

/**
 * Returns the delay after consecutive failures: uniform between zero and a bound that doubles from `redialMinMs` to
 * `redialMaxMs` ("full jitter"), so that nodes do not redial in lockstep. `random` is in [0, 1).
 */
export function redialDelayMs(
  failures: number,
  random: number,
  protocol: Pick<Protocol, "redialMinMs" | "redialMaxMs">,
): number {
  const bound = Math.min(protocol.redialMaxMs, protocol.redialMinMs * 2 ** Math.min(Math.max(0, failures - 1), 16));
  return bound * random;
}

export class Redial {
  isThrottled = false;
  readonly #protocol: Protocol;
  readonly #addresses = new Map<string, DialState>();
  /** Start times of the dials in progress, oldest first. */
  readonly #inProgress = new Map<string, number>();
  /** Number of unreachable members. It keeps growing where machines are replaced instead of repaired. */
  #dead = 0;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Sets the number of dead members. */
  count(dead: number): void {
    this.#dead = dead;
  }

  /**
   * Returns true and marks the dial as started if it is due. `delayMs` postpones the first dial of an address.
   * `isUrgent` disables the backoff.
   */
  begin(address: string, nowMs: number, random: number, { delayMs = 0, isMissed: isUrgent = false } = {}): boolean {
    const state = getOrCreate(this.#addresses, address, () => {
      const nextAtMs = nowMs + delayMs;
      return { failures: 0, sinceMs: undefined, nextAtMs, nextUrgentAtMs: nextAtMs };
    });
    if (state.sinceMs !== undefined && nowMs - state.sinceMs >= this.#protocol.dialTimeoutMs) {
      this.failed(address, nowMs, random);
    }
    const nextAtMs = isUrgent ? state.nextUrgentAtMs : state.nextAtMs;
    if (state.sinceMs !== undefined || nowMs < nextAtMs || !this.#hasCapacity(nowMs)) return false;
    state.sinceMs = nowMs;
    this.#inProgress.set(address, nowMs);
    return true;
  }

  /** Tests whether another dial may start. A dial without an outcome counts until `dialTimeoutMs`. */
  #hasCapacity(nowMs: number): boolean {
    const { dialTimeoutMs } = this.#protocol;
    const concurrentDials = this.isThrottled ? THROTTLED_DIALS : this.#protocol.concurrentDials;
    for (const [address, sinceMs] of this.#inProgress) {
      if (this.#inProgress.size < concurrentDials || nowMs - sinceMs < dialTimeoutMs) break;
      this.#inProgress.delete(address);
    }
    return this.#inProgress.size < concurrentDials;
  }

  failed(address: string, nowMs: number, random: number): void {
    this.#inProgress.delete(address);
    const state = this.#addresses.get(address);
    if (state === undefined) return;
    state.failures += 1;
    state.sinceMs = undefined;
    // Derive a separate jitter for each address from the one random number.
    const jitter = (random + ringHash(address) / 2 ** 53) % 1;
    const slowdown = Math.max(1, this.#dead / MAX_DEAD_AT_FULL_RATE);
    state.nextAtMs = nowMs + slowdown * redialDelayMs(state.failures, jitter, this.#protocol);
    state.nextUrgentAtMs = nowMs + redialDelayMs(1, jitter, this.#protocol);
  }

  /** Resets the backoff of an address. */
  forget(address: string): void {
    this.#inProgress.delete(address);
    this.#addresses.delete(address);
  }
}
