/** Moves through the intervals of a time axis, and selects a range of them. */

import type { Span } from "../../../charts/chart-model.js";

const PAGE_INTERVALS = 10;

/** Returns the index to which a key moves from `place`, if it moves at all. The index may be out of range. */
export function targetOf(key: string, place: number, count: number): number | undefined {
  const steps = {
    ArrowLeft: -1,
    ArrowRight: 1,
    PageUp: -PAGE_INTERVALS,
    PageDown: PAGE_INTERVALS,
    Home: -count,
    End: count,
  };
  return Object.hasOwn(steps, key) ? place + steps[key as keyof typeof steps] : undefined;
}

/** Returns the span of the intervals from one index to another, in either order. */
export function spanBetween(intervals: readonly Span[], one: number, other: number): Span | undefined {
  const [first, last] = [intervals[Math.min(one, other)], intervals[Math.max(one, other)]];
  return first && last && { sinceMs: first.sinceMs, untilMs: last.untilMs };
}
