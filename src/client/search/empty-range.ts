/** Explains a time range without any records, which often means that the user or the log is in another time zone. */

import { hasRange, rangeCondition } from "../../analysis/search/matches.js";
import { definedOnly } from "../../base/defined-only.js";
import { microsOf } from "../../base/unix-time.js";
import { offsetOfMoment, offsetsOf, timestampParts, timeZoneNamed } from "../../engine/front/time.js";
import { type Note, noteOf } from "../../job/note.js";
import type { Snapshot, TimeRange } from "../query-client.js";
import type { SearchRequest } from "./search-request.js";

/** Of a larger input, only the end of each file is read. */
const MAX_SCANNED_BYTES = 64 * 1024 * 1024;
const END_BYTES = 256 * 1024;

/** Returns no note if the range has records, or if the logs have no timestamps. */
export async function emptyRangeNotes(
  snapshot: Snapshot,
  request: TimeRange & Pick<SearchRequest, "seeks">,
): Promise<readonly Note[]> {
  if (!hasRange(request) || !snapshot.fields.has("_time")) return [];
  const { sinceMs, untilMs, timeZone = "UTC" } = request;
  const seek = request.seeks === false || sinceMs === undefined ? undefined : { sinceMs };
  const sql = `SELECT _time FROM records() WHERE ${rangeCondition(request)} LIMIT 1`;
  if ((await snapshot.query({ sql, ...definedOnly({ seek }) })).table.rows.length > 0) return [];
  const ends = snapshot.bytes > MAX_SCANNED_BYTES && { seek: { newestBytes: END_BYTES } };
  // Seeking may have skipped records that are out of order.
  const span = `SELECT min(_time), max(_time), count_if(${rangeCondition(request)}) FROM records()`;
  const [[first, last, inRange] = []] = (await snapshot.query({ sql: span, ...ends })).table.rows;
  if (typeof first !== "bigint" || typeof last !== "bigint" || Number(inRange) > 0) return [];
  const zone = timeZoneNamed(timeZone);
  const textOf = (micros: bigint): string => {
    const { date, time } = timestampParts(
      micros + (zone === undefined ? 0n : offsetOfMoment(offsetsOf(zone.rules), micros)),
    );
    return `${date} ${time}`;
  };
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : textOf(microsOf(ms))));
  const range = since && until ? `from ${since} to ${until}` : since ? `since ${since}` : `before ${until}`;
  const logs = ends ? `end at ${textOf(last)}` : `go from ${textOf(first)} to ${textOf(last)}`;
  const text =
    `there are no records ${range} ${timeZone}; the logs that were read ${logs} ${timeZone}. ` +
    "--tz sets the zone of the range, and --log-tz that of timestamps without an offset";
  return [noteOf("no-records-in-range", text, [], definedOnly({ since, until, last: textOf(last), timeZone }))];
}
