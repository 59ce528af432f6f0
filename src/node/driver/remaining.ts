import type { PrunedCounters, ScanRange } from "../../ports/executor.js";

/** The ranges of a span that must still be read, and the counters of those that were skipped. */
export interface Remaining {
  readonly ranges: readonly ScanRange[];
  readonly passedOver: PrunedCounters | undefined;
}
