/** Finds the UTC offset in which a log writes its times, for `--tz log` and for a report without `--tz`. */

import { sqlString } from "../base/sql-text.js";
import { MINUTE_MS } from "../base/time-units.js";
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

const CLOCK_AND_OFFSET = /(\d\d:\d\d:\d\d)(?:[.,]\d+)? ?([+-])(\d\d):?(\d\d)/g;
/** Banners may precede the first row that has a time. */
const FIRST_ROWS = 20;

/**
 * Returns the offset in which the first timestamp is written, such as `+05:30`, or undefined for UTC or no offset. Other
 * times in the line, such as one in a message, are ignored.
 */
export async function offsetOfLog(peek: Peek): Promise<string | undefined> {
  const { table } = await peek({ sql: `SELECT _time, _raw FROM logs LIMIT ${FIRST_ROWS}` });
  const [time, line] = table.rows.find(([found]) => found !== null) ?? [];
  if (typeof time !== "bigint") return undefined;
  for (const [, clock, sign, hours, minutes] of String(line).matchAll(CLOCK_AND_OFFSET)) {
    const offsetMs = (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
    const isRowTime = new Date(Number(time / 1000n) + offsetMs).toUTCString().endsWith(`${clock} GMT`);
    if (isRowTime) return offsetMs === 0 ? undefined : `${sign}${hours}:${minutes}`;
  }
  return undefined;
}
