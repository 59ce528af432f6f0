/** Finds the periods in which requests were slow, each with the threshold at which its rise is clearest. */

import { findRises, type Rise } from "../series/find-onset.js";
import { fraction, RangeSums, sum } from "../series/statistics.js";
import { overlaps } from "../series/time-windows.js";
import { CLASSES_PER_DOUBLING, type Grid, indexAt, type SizeClasses } from "../series/timeline.js";

/** Without a rise, the requests above about this quantile are slow. */
const SLOW_QUANTILE = 0.95;

/** The first of this many parts of a timeline shows which thresholds are worth trying. */
const BASELINE_PARTS = 10;

/** A time without requests is not a time of fast ones, so this many requests must precede a rise. */
const MIN_EARLIER_REQUESTS = 20;

export interface SlowRequests {
  readonly thresholdMs: number;
  /** The requests that took at least that long, by bucket. */
  readonly matches: readonly number[];
}

/** Returns the requests above each threshold, from the highest to the lowest, which all requests reach. */
function thresholdsOf(buckets: readonly SizeClasses[]): readonly (SlowRequests & { readonly size: number })[] {
  const sizes = [...new Set(buckets.flatMap((classes) => Object.keys(classes)))].map(Number).sort((a, b) => b - a);
  let matches = buckets.map(() => 0);
  return sizes.map((size) => {
    matches = matches.map((count, index) => count + (buckets[index]?.[size] ?? 0));
    return { size, thresholdMs: Number((2 ** (size / CLASSES_PER_DOUBLING)).toPrecision(3)), matches };
  });
}

/** Takes a threshold of {@link findSlowRises}. Returns the requests in each bucket that took at least that long. */
export function requestsAbove(buckets: readonly SizeClasses[], thresholdMs: number): readonly number[] {
  const minSize = Math.round(CLASSES_PER_DOUBLING * Math.log2(thresholdMs));
  return buckets.map((classes) =>
    sum(Object.keys(classes).map((size) => (Number(size) >= minSize && classes[size]) || 0)),
  );
}

/** Returns the slowest 5% or so of the requests, or undefined if there are no requests. */
export function slowestRequests(buckets: readonly SizeClasses[]): SlowRequests | undefined {
  const thresholds = thresholdsOf(buckets);
  const all = sum(thresholds.at(-1)?.matches ?? []);
  return thresholds.findLast(({ matches }) => sum(matches) <= (1 - SLOW_QUANTILE) * all) ?? thresholds[0];
}

/** Returns rises that do not overlap, oldest first. Thresholds below `minMs` are not tried. */
export function findSlowRises(
  grid: Grid,
  buckets: readonly SizeClasses[],
  minMs: number,
): readonly (SlowRequests & { readonly rise: Rise })[] {
  const thresholds = thresholdsOf(buckets);
  const all = thresholds.at(-1)?.matches ?? [];
  const requests = new RangeSums(all);
  const first = Math.max(0, all.findIndex(Boolean));
  const baseline = first + Math.ceil((all.length - first) / BASELINE_PARTS);
  const found = thresholds.flatMap(({ size, thresholdMs, matches }) => {
    // If most requests have always been above a threshold, their share cannot grow much.
    const isUsual = 3 * sum(matches.slice(0, baseline)) > 2 * requests.of(0, baseline);
    if (thresholdMs < minMs || isUsual) return [];
    const traffic = all.map((count, index) => count - (matches[index] ?? 0));
    const halfAsSlow = new RangeSums(
      thresholds.findLast((one) => one.size >= size - CLASSES_PER_DOUBLING)?.matches ?? [],
    );
    const startMs = grid.startMs + first * grid.stepMs;
    return findRises({ ...grid, startMs, matches: matches.slice(first), traffic: traffic.slice(first) }).flatMap(
      (rise) => {
        const [from, until] = [indexAt(grid, rise.fromMs), indexAt(grid, rise.untilMs)];
        // Under daily load, a slight shift can multiply a tail. So some quantile must have doubled.
        const hasDoubled =
          fraction(rise.matches, requests.of(from, until)) > fraction(halfAsSlow.of(0, from), requests.of(0, from));
        return hasDoubled && requests.of(0, from) >= MIN_EARLIER_REQUESTS ? { thresholdMs, matches, rise } : [];
      },
    );
  });
  const clearest: typeof found = [];
  for (const next of found.sort((left, right) => right.rise.score - left.rise.score)) {
    if (!clearest.some(({ rise }) => overlaps(rise, next.rise))) clearest.push(next);
  }
  return clearest.sort((left, right) => left.rise.fromMs - right.rise.fromMs);
}
