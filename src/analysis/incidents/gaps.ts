/** Finds the periods in which a machine logged nothing, while the others did, before it resumed. */

import { groupBy } from "../../base/group-by.js";
import { DAY_MS, MINUTE_MS, msOf } from "../../base/time-units.js";
import type { ResultTable } from "../../job/result.js";
import { type LogSpan, whereClause } from "../series/buckets.js";
import type { Dimension, FieldValue } from "../series/dimensions.js";
import { dispersionOf, fraction, RangeSums } from "../series/statistics.js";
import { countIn, windowSql } from "../series/time-windows.js";
import { bucketSql, endOf, type Grid, indexAt, type Timeline } from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";

/** With more pairs of a machine and a bucket, no gaps are reported. */
const MAX_ROWS = 100_000;
/** A restart takes less. */
const MIN_GAP_MS = 3 * MINUTE_MS;
/** The machine must have logged for this many buckets, and its rate is taken from at most this many on each side. */
const MIN_ACTIVE_BUCKETS = 15;
const NEAR_BUCKETS = 30;
/** The records that a gap must lack. By chance, a gap lacks this many with a probability of e^-25. */
const MIN_MISSING = 25;
/** A machine with more gaps of at least a third of the length logs in bursts. */
const MAX_SIMILAR_GAPS = 2;

/** The window is the time between the machine's last record and its next one. */
export interface Gap extends TimeWindow, FieldValue {
  readonly usualPerMinute: number;
  /** Its fraction of the records before the gap. */
  readonly share: number;
}

export const activitySql = ({ sql }: Dimension, grid: Grid, where: string | undefined): string =>
  `SELECT ${sql}, ${bucketSql(grid.stepMs)}, count(*), min(_time), max(_time) FROM records()
    ${whereClause(where, windowSql({ fromMs: grid.startMs, untilMs: endOf(grid) }), `${sql} IS NOT NULL`)} GROUP BY 1, 2 ORDER BY 1, 2 LIMIT ${MAX_ROWS + 1}`;

/** Takes the result of {@link activitySql}. */
export function findGaps(dimension: Dimension, { rows }: ResultTable, timeline: Timeline): readonly Gap[] {
  const records = new RangeSums(timeline.records);
  return [...groupBy(rows.length > MAX_ROWS ? [] : rows, ([name]) => String(name))].flatMap(([value, own]) => {
    const buckets = own.map(([, bucket, count, first, last]) => {
      return { index: indexAt(timeline, msOf(bucket)), count: Number(count), firstMs: msOf(first), lastMs: msOf(last) };
    });
    return gapsOf(buckets, records, timeline).map((gap) => ({ ...gap, dimension, value }));
  });
}

/** A machine's records in one bucket. */
interface Activity extends LogSpan {
  readonly index: number;
  readonly count: number;
}

function gapsOf(
  buckets: readonly Activity[],
  records: RangeSums,
  { stepMs }: Grid,
): readonly Omit<Gap, keyof FieldValue>[] {
  const lengthsMs = buckets.map(({ firstMs }, at) => firstMs - (buckets[at - 1]?.lastMs ?? firstMs));
  return buckets.flatMap((next, at) => {
    const [last, lengthMs] = [buckets[at - 1], lengthsMs[at] ?? 0];
    if (last === undefined || at < MIN_ACTIVE_BUCKETS || lengthMs < MIN_GAP_MS) return [];
    if (lengthsMs.filter((other) => 3 * other >= lengthMs).length > MAX_SIMILAR_GAPS) return [];
    const before = buckets.slice(Math.max(0, at - NEAR_BUCKETS), at);
    const [from, own] = [before[0]?.index ?? 0, before.reduce((total, { count }) => total + count, 0)];
    const [perBucket, all] = [own / (last.index + 1 - from), records.of(from, last.index + 1)];
    // If the other machines were quiet too, there was nothing to log.
    const byOthers = fraction(own, all - own) * records.of(last.index + 1, next.index);
    const missing = Math.min((perBucket * lengthMs) / stepMs, byOthers);
    if (missing < MIN_MISSING * dispersionOf(before.map(({ count }) => count))) return [];
    return {
      fromMs: last.lastMs,
      untilMs: next.firstMs,
      usualPerMinute: (perBucket * MINUTE_MS) / stepMs,
      share: own / all,
    };
  });
}

/** Whether the machine, whose records over the whole timeline are `counts`, was as quiet a day earlier. */
export function recursDaily({ fromMs, untilMs, usualPerMinute }: Gap, counts: readonly number[], grid: Grid): boolean {
  const quarterMs = (untilMs - fromMs) / 4;
  const earlier = { fromMs: fromMs + quarterMs - DAY_MS, untilMs: untilMs - quarterMs - DAY_MS };
  const hasLogged = countIn(counts, grid, { fromMs: grid.startMs, untilMs: earlier.fromMs }) > 0;
  return hasLogged && countIn(counts, grid, earlier) < (usualPerMinute * quarterMs) / MINUTE_MS;
}
