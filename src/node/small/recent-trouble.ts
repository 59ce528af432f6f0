/** Counts the signs of overload that a node's queries have met, for the metrics and for `logmr doctor`. */

import type { NodeId } from "../../base/ids.js";
import type { Clock } from "../../ports/clock.js";

/** How far back `doctor` looks. */
const RECENT_SECONDS = 60;

export interface Trouble {
  /** The queries that were refused for overload, and the holders that were omitted for being late, since the node started. */
  readonly refusedTotal: number;
  readonly omittedTotal: number;
  /** The same within the last minute. */
  readonly refused: number;
  readonly lateHolders: readonly NodeId[];
}

export class RecentTrouble {
  readonly #clock: Pick<Clock, "nowMs">;
  /** The number of refusals in each second. */
  readonly #refusals = new Map<number, number>();
  /** The second in which each holder was last omitted. */
  readonly #omissions = new Map<NodeId, number>();
  #refusedTotal = 0;
  #omittedTotal = 0;

  constructor(clock: Pick<Clock, "nowMs">) {
    this.#clock = clock;
  }

  countRefusal(): void {
    const second = this.#expire();
    this.#refusedTotal += 1;
    this.#refusals.set(second, (this.#refusals.get(second) ?? 0) + 1);
  }

  countOmission(holder: NodeId): void {
    this.#omittedTotal += 1;
    this.#omissions.set(holder, this.#expire());
  }

  get trouble(): Trouble {
    this.#expire();
    return {
      refusedTotal: this.#refusedTotal,
      omittedTotal: this.#omittedTotal,
      refused: [...this.#refusals.values()].reduce((sum, count) => sum + count, 0),
      lateHolders: [...this.#omissions.keys()],
    };
  }

  /** Returns the current second. */
  #expire(): number {
    const now = Math.floor(this.#clock.nowMs() / 1000);
    for (const second of this.#refusals.keys()) if (now - second >= RECENT_SECONDS) this.#refusals.delete(second);
    for (const [holder, second] of this.#omissions) if (now - second >= RECENT_SECONDS) this.#omissions.delete(holder);
    return now;
  }
}
