/** The offset that the times of a log are written with: for `--tz log`, and for a report without `--tz`. */

import type { ResultTable } from "../../job/result.js";
import { standardError } from "../output/standard-streams.js";

/** Answers a query about the first rows of logs, and notes nothing. */
export type Peek = (sql: string) => Promise<{ readonly table: ResultTable }>;

/** An offset behind a time of day: `10:15:30 +0200`, `10:15:30.5+02:00`. */
const OFFSET = ":[0-9]{2}(?:[.,][0-9]+)? ?([+-][0-9]{2}:?[0-9]{2})";
/** Offsets change with summer time, and between machines: so many rows are looked at. */
const LOOKED_AT = 10_000;

/**
 * The offset of the first row, `+00:00` if its time has none; a note tells of others. `from`: the quoted text of FROM, null for the
 * files that `ask` knows.
 */
export async function zoneOfLog(ask: Peek, from: string | null, quiet: boolean): Promise<string> {
  const source = from === null ? "logs" : `'${from.replaceAll("'", "''")}'`;
  const { table } = await ask(`SELECT regexp_extract(_raw, '${OFFSET}', 1) FROM ${source} LIMIT ${LOOKED_AT}`);
  const offsets = table.rows.map(([offset]) => (offset === "" || typeof offset !== "string" ? "+00:00" : offset));
  const [first = "+00:00"] = offsets;
  const others = new Set(offsets.filter((offset) => offset !== first));
  if (others.size > 0 && !quiet) {
    const list = [...others].sort().join(", ");
    standardError().write(`logmr: --tz log takes ${first}, of the first row; other rows have ${list}\n`);
  }
  return first;
}

const CLOCK_AND_OFFSET = /(\d\d:\d\d:\d\d)(?:[.,]\d+)? ?([+-])(\d\d):?(\d\d)/g;
/** Titles and banners may stand before the first row with a time. */
const FIRST_ROWS = 20;
const MINUTE_MS = 60_000;

/**
 * The offset that the first time of logs is written with, such as `+05:30`; undefined for UTC and for none. Another time in the
 * line, as in a message, does not count. The logs have a field `time`. Throws what `ask` throws.
 */
export async function offsetOfLog(ask: Peek): Promise<string | undefined> {
  const { table } = await ask(`SELECT time, _raw FROM logs LIMIT ${FIRST_ROWS}`);
  const [time, line] = table.rows.find(([found]) => found !== null) ?? [];
  if (typeof time !== "bigint") return undefined;
  for (const [, clock, sign, hours, minutes] of String(line).matchAll(CLOCK_AND_OFFSET)) {
    const offsetMs = (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE_MS;
    const isOfRow = new Date(Number(time / 1000n) + offsetMs).toUTCString().endsWith(`${clock} GMT`);
    if (isOfRow) return offsetMs === 0 ? undefined : `${sign}${hours}:${minutes}`;
  }
  return undefined;
}
