/**
 * Whether this node scans at less than a quarter of the pace of those that it pulls from. It then says so to all members, and
 * they give it only what nobody else can do. Each of them alone would know too few other nodes to notice.
 */

import type { ReductionState } from "../reduction-state.js";
import { medianOf, VERY_SLOW_SHARE } from "./pace.js";

/** The node counts as slow for so long after its last slow scan, since it gets no new scans to be measured by. */
const SLOW_MS = 30_000;

/** Shorter scans are not judged: at first a node's code is not compiled yet. */
const MIN_MS = 3000;

/** With fewer other nodes to compare with, none counts as slow. */
const MIN_OTHERS = 3;

export class OwnSlowness {
  #untilMs = Number.NEGATIVE_INFINITY;

  /** Judges the scans that run now, and the last finished ones of the same kind. */
  look({ tasks, paces, nowMs, view }: ReductionState): void {
    for (const { isSpan, state, begunAtMs, scannedBytes, context, vertex } of tasks.values()) {
      if (!isSpan || state !== "working") continue;
      const work = context.workOf(vertex);
      const others = paces.ofThose(work, (node) => node !== view.self);
      if (others.length < MIN_OTHERS) continue;
      const leastPace = VERY_SLOW_SHARE * medianOf(others);
      const elapsedMs = nowMs - begunAtMs;
      if (elapsedMs >= MIN_MS && scannedBytes / elapsedMs < leastPace) this.#untilMs = nowMs + SLOW_MS;
      else if ((paces.at(work, view.self) ?? 0) >= leastPace) this.#untilMs = Number.NEGATIVE_INFINITY;
    }
  }

  is(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }
}
