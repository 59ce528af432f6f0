/** The matches of a search, and the SQL conditions that select them. */

import { microsOf } from "../../base/unix-time.js";
import type { LogRecord, OrderedFiles, RecordPosition, SearchScope } from "../../engine/front/search.js";
import { fileOrderSql } from "../../engine/front/search.js";
import { isoTimestamp } from "../../engine/front/time.js";
import type { Extent } from "../../job/extent.js";
import type { LazyResultTable } from "../../job/result.js";

/** Logs whose queries all read the same bytes. */
export interface SearchedLogs {
  /** The columns that the samples have, including hidden ones. */
  readonly fields: ReadonlySet<string>;
  readonly traits: Pick<
    SearchScope,
    "hasNodes" | "hasContainerText" | "hasTemplates" | "hasHeaders" | "hasStructuredLog" | "hasOneFormat"
  >;
  /** The local files. Empty on a cluster. */
  readonly paths: readonly string[];
  /** The rows are valid only until `consume` returns. `onlyFiles` are the only values of `_file` that `sql` can match. */
  stream<Output>(
    request: { readonly sql: string; readonly onlyFiles?: ReadonlySet<string> },
    consume: (result: { readonly table: LazyResultTable }) => Promise<Output>,
  ): Promise<Output>;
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
export const oldestFirst = (files: OrderedFiles): string =>
  `_time NULLS FIRST, _node NULLS FIRST, ${fileOrderSql(files, "ASC")}`;

export const sqlTimestamp = (micros: bigint): string => `TIMESTAMP '${isoTimestamp(micros)}'`;

/** Joins the conditions that are not empty. */
export const allOf = (...conditions: readonly string[]): string =>
  conditions.filter((condition) => condition !== "" && condition !== "true").join(" AND ") || "true";

export function rangeCondition({ sinceMs, untilMs }: Extent): string {
  const since = sinceMs === undefined ? "" : `_time >= ${sqlTimestamp(microsOf(sinceMs))}`;
  return allOf(since, untilMs === undefined ? "" : `_time < ${sqlTimestamp(microsOf(untilMs))}`);
}

/** Records without a timestamp pass, because their place in time is determined later. */
export const orTimeless = (condition: string): string =>
  condition === "true" ? "" : `(_time IS NULL OR ${condition})`;

export const hasRange = ({ sinceMs, untilMs }: Extent): boolean => sinceMs !== undefined || untilMs !== undefined;

export function isInRange({ time }: RecordPosition, range: Extent): boolean {
  if (time === null) return !hasRange(range);
  const { sinceMs, untilMs } = range;
  return (sinceMs === undefined || time >= microsOf(sinceMs)) && (untilMs === undefined || time < microsOf(untilMs));
}
