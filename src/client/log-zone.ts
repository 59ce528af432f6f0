/** Finds the UTC offset in which a log writes its times, for `--tz log`. */

import { sqlString } from "../base/sql-text.js";
import type { ResultTable } from "../job/result.js";

type Peek = (request: { readonly sql: string }) => Promise<{ readonly table: ResultTable }>;

/** An offset after a time of day: `10:15:30 +0200`, `10:15:30.5+02:00`. */
const OFFSET = ":[0-9]{2}(?:[.,][0-9]+)? ?([+-][0-9]{2}:?[0-9]{2})";
/** Offsets differ between machines and with daylight saving time, so this many rows are checked. */
const CHECKED_ROWS = 10_000;

/**
 * Returns the offset of the first row, or `+00:00` if it has none, and reports other offsets to `onNote`. `from` is the
 * string after FROM, or null for the input arguments.
 */
export async function zoneOfLog(peek: Peek, from: string | null, onNote?: (note: string) => void): Promise<string> {
  const source = from === null ? "logs" : sqlString(from);
  const { table } = await peek({
    sql: `SELECT regexp_extract(_raw, '${OFFSET}', 1) FROM ${source} LIMIT ${CHECKED_ROWS}`,
  });
  const offsets = table.rows.map(([offset]) => (offset === "" || typeof offset !== "string" ? "+00:00" : offset));
  const [first = "+00:00"] = offsets;
  const others = [...new Set(offsets.filter((offset) => offset !== first))].sort();
  if (others.length > 0) onNote?.(`--tz log uses ${first}, from the first row; other rows have ${others.join(", ")}`);
  return first;
}
