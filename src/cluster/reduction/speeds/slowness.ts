/** Criteria for slow scans. Rates are in bytes per millisecond. */

/** A running scan. */
export interface Measurement {
  readonly doneBytes: number;
  readonly rate: number;
}

/** Minimum number of siblings needed for a meaningful median. */
const MIN_SIBLINGS = 3;
const SLOW_SHARE = 0.5;
/** Threshold when comparing with only a few other nodes. Rates vary even in a healthy cluster. */
export const VERY_SLOW_SHARE = 0.25;

/**
 * Tests whether a scan runs below half the median of `rates`, which include its own, and a median node starting now
 * would finish sooner.
 */
export function isSlow({ doneBytes, rate }: Measurement, bytes: number, rates: readonly number[]): boolean {
  if (rates.length <= MIN_SIBLINGS) return false;
  return isLagging({ doneBytes, rate }, bytes, medianOf(rates), SLOW_SHARE);
}

/**
 * Like {@link isSlow}, but below a quarter of the median of `others`, the latest rates of other nodes on the same kind
 * of scan.
 */
export function isVerySlow(measure: Measurement, bytes: number, others: readonly number[]): boolean {
  return others.length > 0 && isLagging(measure, bytes, medianOf(others), VERY_SLOW_SHARE);
}

function isLagging({ doneBytes, rate }: Measurement, bytes: number, median: number, share: number): boolean {
  return rate < share * median && bytes - doneBytes > rate * (bytes / median);
}

/** Returns the lower median, or 0 for an empty list. */
export function medianOf(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
}
