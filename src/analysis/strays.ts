/** Recognizes the few records whose timestamps are wrong, so that they do not stretch the time range of an analysis. */

import type { Value } from "../job/result.js";

/** Starts with a timestamp and the number of records at that time. */
type CountedRow = readonly Value[];

const MINUTE_MICROS = 60e6;
/** This many records are strays if they are {@link SHORT_GAP_MICROS} away from a log that has no other such gaps. */
const FEW = 3;
const SHORT_GAP_MICROS = 15 * MINUTE_MICROS;
/** This fraction of the records are strays if they are {@link LONG_GAP_MICROS} away from the others. */
const MAX_FRACTION = 0.001;
const LONG_GAP_MICROS = 180 * MINUTE_MICROS;
/** The gap before a few strays must be this many times the median gap, or the log is merely sparse. */
const MIN_GAP_RATIO = 10;

/** Drops the rows at either end that are far from the rest. `rows` must be ordered by time, in either direction. */
export function withoutStrays(rows: readonly CountedRow[]): readonly CountedRow[] {
  const total = rows.reduce((sum, [, count]) => sum + Number(count), 0);
  const gapsOf = (ordered: readonly CountedRow[]): number[] =>
    ordered.slice(1).map(([time], index) => Math.abs(Number(time) - Number(ordered[index]?.[0])));
  const usualGap = gapsOf(rows).sort((one, other) => one - other)[(rows.length - 2) >> 1] ?? 0;
  const countStrays = (ordered: readonly CountedRow[]): number => {
    let [strays, records] = [0, 0];
    for (const [index, gap] of gapsOf(ordered).entries()) {
      records += Number(ordered[index]?.[1]);
      const isFew = records <= Math.min(FEW, total / 10);
      if (!isFew && records > MAX_FRACTION * total) break;
      const minGap = isFew ? Math.max(SHORT_GAP_MICROS, MIN_GAP_RATIO * usualGap) : LONG_GAP_MICROS;
      if (gap > minGap) strays = index + 1;
    }
    return strays;
  };
  return rows.slice(countStrays(rows), rows.length - countStrays(rows.toReversed()));
}
