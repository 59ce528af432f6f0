/**
 * Detects that this node scans at less than a quarter of its peers' rate. It then announces itself as degraded and gets
 * only work that no other node can do. Each peer on its own may see too few nodes to detect this.
 */

import type { ReductionState } from "../reduction-state.js";
import { medianOf, VERY_SLOW_SHARE } from "../speeds/slowness.js";

/** How long the node stays slow after its last slow scan, since it gets no new scans to be measured by. */
const SLOW_MS = 30_000;

/** Shorter scans are ignored, because they are dominated by JIT warm-up. */
const MIN_MS = 3000;

/** Minimum number of other nodes needed for a comparison. */
const MIN_OTHERS = 3;

export class OwnSlowness {
  #untilMs = Number.NEGATIVE_INFINITY;

  /** Evaluates the running scans, and the last finished scans of the same kind. */
  update({ tasks, rates, nowMs, view }: ReductionState): void {
    for (const { isSpan, state, startedAtMs: begunAtMs, scannedBytes, context, vertex } of tasks.values()) {
      if (!isSpan || state !== "working") continue;
      const work = context.workOf(vertex);
      const others = rates.matching(work, (node) => node !== view.self);
      if (others.length < MIN_OTHERS) continue;
      const minRate = VERY_SLOW_SHARE * medianOf(others);
      const elapsedMs = nowMs - begunAtMs;
      if (elapsedMs >= MIN_MS && scannedBytes / elapsedMs < minRate) this.#untilMs = nowMs + SLOW_MS;
      else if ((rates.at(work, view.self) ?? 0) >= minRate) this.#untilMs = Number.NEGATIVE_INFINITY;
    }
  }

  isSlow(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }
}
