/** Notes on what a verdict does not cover. They are part of the report, because its reader may never see stderr. */

import type { TimeRange } from "../../client/query-client.js";
import { isResponseTimeKey } from "../../engine/front/formats.js";
import { excludesByTime, type Note, noteOf } from "../../job/note.js";
import { formatTime } from "../figures.js";
import { localTime } from "../local-time.js";
import { OMITS } from "../other-records.js";

/** Returns the files and records that a report omits, given the notes of its first scan. */
export const omissionNotes = (scanNotes: readonly Note[]): readonly string[] =>
  scanNotes.flatMap((note) => {
    const { code, parameters, text } = note;
    if (code === "not-requests" || code === "response-time-unused" || (code === "partial-time" && excludesByTime(note)))
      return text;
    if (code === "proxied-requests") return text;
    if (code !== "not-access-logs") return [];
    return `${OMITS} ${parameters.skipped}. To report on such files, run logmr report on them without any access log.`;
  });

/** Names the key that seems to have the response times of an access log, if they are not in `request_time`. */
export function responseTimeNotes(fields: ReadonlySet<string>): readonly Note[] {
  const key = fields.has("request_time") ? undefined : [...fields].find(isResponseTimeKey);
  if (key === undefined) return [];
  const remedy = `define a format with "fields: { request_time: { from: ${key}, unit: ms } }" and pass it with --formats`;
  const text = `${OMITS} response times, because the unit of ${key} is unknown. If it is milliseconds, ${remedy}.`;
  return [noteOf("response-time-unused", text, [], { key })];
}

/** Shows how the bounds of a time range were resolved, for a report without records. */
export function rangeNotes({ sinceMs, untilMs, timeZone }: TimeRange): readonly string[] {
  const bound = (verb: string, ms: number | undefined): readonly string[] =>
    ms === undefined ? [] : [`${verb} at ${formatTime(localTime(BigInt(Math.floor(ms)) * 1000n, timeZone), timeZone)}`];
  const bounds = [...bound("starts", sinceMs), ...bound("ends", untilMs)];
  return bounds.length === 0 ? [] : [`The time range ${bounds.join(" and ")}.`];
}
