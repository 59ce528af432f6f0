/** Lays out the intervals of a time axis, including those for which a result has no rows. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../base/time-units.js";
import { type BucketWidth, MAX_CHART_ROWS, type Span, type TimeChart, type TimeColumn } from "./chart-model.js";
import { STEPS_MS } from "./time-step.js";

const MONTH_MS = 30 * DAY_MS;

export interface TimeGrid {
  readonly width: BucketWidth;
  /** The value of the time column for each interval. */
  readonly starts: readonly number[];
  readonly intervals: TimeChart["intervals"];
}

/** Returns the start of the bucket that is `count` buckets later. A month keeps the offset of its time zone. */
function shifted(ms: number, width: BucketWidth, count: number): number {
  if ("ms" in width) return ms + count * width.ms;
  const date = new Date(ms + DAY_MS);
  const startOf = (months: number): number => Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + months);
  return ms + startOf(count * width.months) - startOf(0);
}

const lengthOf = (width: BucketWidth): number => ("ms" in width ? width.ms : width.months * MONTH_MS);

/** Returns the offset of a time zone at an instant. Both are in milliseconds. */
export type ZoneOffset = (ms: number) => number;

/** Returns the end of the bucket that starts at `ms`. If the bucket follows the zone's clock, a change of the offset moves its end. */
function endOf(ms: number, width: BucketWidth, offsetMs: ZoneOffset): number {
  if (lengthOf(width) <= HOUR_MS) return shifted(ms, width, 1);
  // If the clocks skip the start of a bucket, the earlier offset shows that start.
  const offset = [offsetMs(ms), offsetMs(ms - 1)].find((one) => (ms + one) % Math.min(lengthOf(width), DAY_MS) === 0);
  if (offset === undefined) return shifted(ms, width, 1);
  const clock = shifted(ms + offset, width, 1);
  const later = offsetMs(clock - offset);
  return offsetMs(clock - later) === later ? clock - later : clock - offset;
}

/** A change to or from daylight saving time makes a bucket of days an hour shorter or longer. */
export const toleranceOf = (width: BucketWidth): number => (lengthOf(width) > 2 * HOUR_MS ? HOUR_MS : 0);

/**
 * `times` are the distinct values of the time column, ascending. Returns undefined if filling the gaps between them would
 * take more than {@link MAX_CHART_ROWS} intervals.
 */
export function timeGrid(
  times: readonly number[],
  column: TimeColumn,
  range: Partial<Span>,
  offsetMs: ZoneOffset = () => 0,
): TimeGrid | undefined {
  const gaps = times.slice(1).map((ms, index) => ms - (times[index] ?? 0));
  const width = column.width ?? { ms: gaps.reduce((least, gap) => Math.min(least, gap), gaps[0] ?? 1000) };
  const length = lengthOf(width);
  const isRegular = column.width !== null || (length >= 1000 && gaps.every((gap) => gap % length === 0));
  const read = column.bucketSql === null ? {} : range;
  const fitted = read.sinceMs === undefined || "months" in width ? [] : [Math.floor(read.sinceMs / length) * length];
  const known = times.length > 0 ? times : fitted;
  const [first, last] = [known[0], known.at(-1)];
  if (first === undefined || last === undefined) return { width, starts: [], intervals: [] };
  if (isRegular && (last - first) / length >= MAX_CHART_ROWS) return undefined;
  // A range without a start is all time, which ends where the logs do.
  const { sinceMs = first, untilMs = last } = read.sinceMs === undefined ? {} : read;
  const coversRange = (untilMs - sinceMs) / length < MAX_CHART_ROWS;
  const after = (ms: number): number => (column.width === null ? shifted(ms, width, 1) : endOf(ms, width, offsetMs));
  const starts: number[] = [];
  for (let ms = first; coversRange && ms > sinceMs; starts.push(ms)) ms = shifted(ms, width, -1);
  starts.reverse();
  for (const [index, ms] of known.entries()) {
    const next = known[index + 1];
    const end = next === undefined ? (coversRange ? untilMs : ms) : next - length / 2;
    starts.push(ms);
    for (let gap = after(ms); isRegular && gap < end; gap = after(gap)) starts.push(gap);
  }
  const intervals = starts.map((start, index) => {
    const end = (isRegular ? starts[index + 1] : undefined) ?? after(start);
    const cut = {
      sinceMs: Math.max(start, read.sinceMs ?? start),
      // A record can be ahead of the clock.
      untilMs: read.untilMs !== undefined && read.untilMs > start ? Math.min(end, read.untilMs) : end,
    };
    return { ...cut, isComplete: cut.sinceMs === start && cut.untilMs === end };
  });
  return { width, starts, intervals };
}

/** Returns the index of the last complete interval, or else of the last one. */
export function lastComplete(intervals: TimeChart["intervals"]): number {
  const index = intervals.findLastIndex(({ isComplete }) => isComplete);
  return index < 0 ? intervals.length - 1 : index;
}

const TICK_STEPS_MS = [...STEPS_MS, ...[1, 2, 7, 14].map((days) => days * DAY_MS)];

/** Returns at most about `count` round times within a span. `offsetMs` gives the offset of the time zone at a time. */
export function timeTicks(
  { sinceMs, untilMs }: Span,
  count: number,
  offsetMs: ZoneOffset,
): readonly { readonly ms: number; readonly text: string }[] {
  const least = (untilMs - sinceMs) / Math.max(1, count);
  const stepMs = TICK_STEPS_MS.find((candidate) => candidate >= least);
  const months = [1, 3, 6].find((one) => one * MONTH_MS >= least) ?? 12 * Math.ceil(least / MONTH_MS / 12);
  const width = stepMs === undefined ? { months } : { ms: stepMs };
  const start = sinceMs + offsetMs(sinceMs);
  const ticks: { ms: number; text: string }[] = [];
  let wall = stepMs === undefined ? Date.UTC(new Date(start).getUTCFullYear()) : Math.floor(start / stepMs) * stepMs;
  for (; wall <= untilMs + offsetMs(untilMs); wall = shifted(wall, width, 1)) {
    if (wall >= start) ticks.push({ ms: wall - offsetMs(wall - offsetMs(wall)), text: tickText(wall, width) });
  }
  return ticks;
}

/** `wall` is the time on the clock, as if it were UTC. */
function tickText(wall: number, width: BucketWidth): string {
  // For example, `Mon, 02 Mar 2026 14:00:00 GMT`.
  const [, day, month, year, time = ""] = new Date(wall).toUTCString().split(" ");
  if ("months" in width) return `${month} ${year}`;
  return wall % DAY_MS === 0 ? `${month} ${Number(day)}` : time.slice(0, width.ms < MINUTE_MS ? 8 : 5);
}
