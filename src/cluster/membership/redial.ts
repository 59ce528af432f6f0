/** Schedules dials: immediately at first, then with exponential backoff and full jitter, without ever giving up. */

import { ringHash } from "../../base/ring-hash.js";
import type { Protocol } from "../protocol.js";

interface Dialling {
  failures: number;
  /** Set while a dial is in progress. */
  sinceMs: number | undefined;
  nextAtMs: number;
  /** The earlier retry time that applies to urgent dials. */
  nextMissedAtMs: number;
}

/** Above this many dead members, the backoff is scaled up to keep the total dial rate constant. */
const UNCROWDED = 64;

/**
 * Returns the delay after consecutive failures: uniform between zero and a bound that doubles from `redialMinMs` to
 * `redialMaxMs` ("full jitter"), so that nodes do not redial in lockstep. `random` is in [0, 1).
 */
export function redialPauseMs(
  failures: number,
  random: number,
  protocol: Pick<Protocol, "redialMinMs" | "redialMaxMs">,
): number {
  const bound = Math.min(protocol.redialMaxMs, protocol.redialMinMs * 2 ** Math.min(Math.max(0, failures - 1), 16));
  return bound * random;
}

export class Redial {
  readonly #protocol: Protocol;
  readonly #addresses = new Map<string, Dialling>();
  /** Start times of the dials in progress, oldest first. */
  readonly #underWay = new Map<string, number>();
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
  begin(address: string, nowMs: number, random: number, { delayMs = 0, isMissed = false } = {}): boolean {
    let dialling = this.#addresses.get(address);
    if (dialling === undefined) {
      const nextAtMs = nowMs + delayMs;
      dialling = { failures: 0, sinceMs: undefined, nextAtMs, nextMissedAtMs: nextAtMs };
      this.#addresses.set(address, dialling);
    }
    if (dialling.sinceMs !== undefined && nowMs - dialling.sinceMs >= this.#protocol.dialTimeoutMs) {
      this.failed(address, nowMs, random);
    }
    const nextAtMs = isMissed ? dialling.nextMissedAtMs : dialling.nextAtMs;
    if (dialling.sinceMs !== undefined || nowMs < nextAtMs || !this.#hasRoom(nowMs)) return false;
    dialling.sinceMs = nowMs;
    this.#underWay.set(address, nowMs);
    return true;
  }

  /** Tests whether another dial may start. A dial without an outcome counts until `dialTimeoutMs`. */
  #hasRoom(nowMs: number): boolean {
    const { dialsAtOnce, dialTimeoutMs } = this.#protocol;
    for (const [address, sinceMs] of this.#underWay) {
      if (this.#underWay.size < dialsAtOnce || nowMs - sinceMs < dialTimeoutMs) break;
      this.#underWay.delete(address);
    }
    return this.#underWay.size < dialsAtOnce;
  }

  failed(address: string, nowMs: number, random: number): void {
    this.#underWay.delete(address);
    const dialling = this.#addresses.get(address);
    if (dialling === undefined) return;
    dialling.failures += 1;
    dialling.sinceMs = undefined;
    // Derive a separate jitter for each address from the one random number.
    const share = (random + ringHash(address) / 2 ** 53) % 1;
    const crowding = Math.max(1, this.#dead / UNCROWDED);
    dialling.nextAtMs = nowMs + crowding * redialPauseMs(dialling.failures, share, this.#protocol);
    dialling.nextMissedAtMs = nowMs + redialPauseMs(1, share, this.#protocol);
  }

  /** Resets the backoff of an address. */
  forget(address: string): void {
    this.#underWay.delete(address);
    this.#addresses.delete(address);
  }
}
