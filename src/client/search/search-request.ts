/** The request for a search, and the SQL conditions that its steps share. */

import { microsOf } from "../../base/unix-time.js";
import type { LogRecord, RecordPosition, Search } from "../../engine/front/search.js";
import { isoTimestamp } from "../../engine/front/time.js";
import type { TimeRange } from "../query-client.js";

/** The newest matches are held in memory. */
export const MAX_LIMIT = 1_000_000;
export const MAX_CONTEXT = 10_000;

export interface SearchRequest extends Omit<TimeRange, "seek"> {
  readonly search: Search;
  /** Keeps only the newest matches. By default, all are returned. */
  readonly limit?: number | undefined;
  /** Keeps only the matches that precede this position. Requires `limit`. */
  readonly cursor?: RecordPosition | undefined;
  /** The number of context records from the same file on each side of a match. */
  readonly before?: number | undefined;
  readonly after?: number | undefined;
  /** Whether the files may be assumed to be in time order, so that old parts can be skipped. The default is true. */
  readonly seeks?: boolean | undefined;
  /** Whether the inputs include a journal, whose old entries are costly to read. By default, their names decide. */
  readonly readsJournal?: boolean | undefined;
  /** Makes `onCounts` receive all matches in the time range, whatever the size of the input and the cursor. */
  readonly countsAll?: boolean | undefined;
  /** Adds a note if the time range has no records at all, which takes two more queries. */
  readonly explainsEmptyRange?: boolean | undefined;
  /** Columns of the logs to return in `LogRecord.values`. */
  readonly columns?: readonly string[] | undefined;
  /** Omits the level and message, which saves parsing. */
  readonly isRawOnly?: boolean | undefined;
}

/** A match at its place in the order. If the record has no timestamp, `time` is that of a neighbor in its file. */
export interface Match extends RecordPosition {
  readonly record: LogRecord;
}

export const matchOf = (record: LogRecord, time = record.time): Match => {
  const { node, file, offset } = record;
  return { time, node, file, offset, record };
};

/** The order of `compareRecords`. */
export const OLDEST_FIRST = "_time NULLS FIRST, _node NULLS FIRST, _file, _offset";

export const sqlTimestamp = (micros: bigint): string => `TIMESTAMP '${isoTimestamp(micros)}'`;

/** Joins the conditions that are not empty. */
export const allOf = (...conditions: readonly string[]): string =>
  conditions.filter((condition) => condition !== "" && condition !== "true").join(" AND ") || "true";

export function rangeCondition({ sinceMs, untilMs }: TimeRange): string {
  const since = sinceMs === undefined ? "" : `_time >= ${sqlTimestamp(microsOf(sinceMs))}`;
  return allOf(since, untilMs === undefined ? "" : `_time < ${sqlTimestamp(microsOf(untilMs))}`);
}

/** Records without a timestamp pass, because their place in time is determined later. */
export const orTimeless = (condition: string): string =>
  condition === "true" ? "" : `(_time IS NULL OR ${condition})`;

export const hasRange = ({ sinceMs, untilMs }: TimeRange): boolean => sinceMs !== undefined || untilMs !== undefined;

export function isInRange({ time }: RecordPosition, range: TimeRange): boolean {
  if (time === null) return !hasRange(range);
  const { sinceMs, untilMs } = range;
  return (sinceMs === undefined || time >= microsOf(sinceMs)) && (untilMs === undefined || time < microsOf(untilMs));
}
