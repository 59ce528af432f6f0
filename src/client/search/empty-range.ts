/** Explains a time range that has no records. */

import { hasRange, rangeCondition } from "../../analysis/search/matches.js";
import { definedOnly } from "../../base/defined-only.js";
import { microsOf } from "../../base/unix-time.js";
import { type Note, noteOf } from "../../job/note.js";
import { seekTo } from "../../job/request.js";
import { clockText } from "../clock-text.js";
import type { Snapshot, TimeRange } from "../query-client.js";
import type { SearchRequest } from "./search-request.js";

/** Of a larger input, only the ends of the files are read again. */
const MAX_SCANNED_BYTES = 64 * 1024 * 1024;
const END_BYTES = 4 * 1024 * 1024;

/** Returns no note if the range has records, or if the logs have no timestamps. */
export async function emptyRangeNotes(
  snapshot: Snapshot,
  request: TimeRange & Pick<SearchRequest, "seeks">,
): Promise<readonly Note[]> {
  if (!hasRange(request) || !snapshot.fields.has("_time")) return [];
  const { sinceMs, untilMs, timeZone = "UTC" } = request;
  const seek = seekTo(sinceMs, request.seeks);
  const sql = `SELECT _time FROM records() WHERE ${rangeCondition(request)} LIMIT 1`;
  if ((await snapshot.query({ sql, ...definedOnly({ seek }) })).table.rows.length > 0) return [];
  const ends = snapshot.bytes > MAX_SCANNED_BYTES && seek !== undefined && { seek: { newestBytes: END_BYTES } };
  // `--seek` may have skipped records that are out of order.
  const span = `SELECT min(_time), max(_time), count_if(${rangeCondition(request)}) FROM records()`;
  const [[first, last, inRange] = []] = (await snapshot.query({ sql: span, ...ends })).table.rows;
  if (Number(inRange) > 0 || typeof last !== "bigint") return [];
  const textOf = (micros: bigint): string => clockText(micros, timeZone);
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : textOf(microsOf(ms))));
  const range = since && until ? `from ${since} to ${until}` : since ? `since ${since}` : `before ${until}`;
  const [start, end] = [first, last].map((time) => (typeof time === "bigint" ? textOf(time) : undefined));
  const read = ends ? `end at ${end}` : `go from ${start} to ${end}`;
  const text = `there are no records ${range} ${timeZone}; the logs that were read ${read} ${timeZone}`;
  return [noteOf("no-records-in-range", text, [], definedOnly({ since, until, last: end, timeZone }))];
}
