/** The note on a time range that is read in the machine's zone, although a log writes another offset. People copy the hours that a log shows. */

import { logList } from "../base/log-names.js";
import { DAY_MS } from "../base/time-units.js";
import { writtenOffsetIn } from "../engine/front/formats.js";
import { offsetsOf, timeZoneNamed, zonedText } from "../engine/front/time.js";
import { type Note, noteOf } from "../job/note.js";
import type { NamesWhere, NotedState } from "./columns/query-state.js";

const QUARTER_MS = 91 * DAY_MS;

/** `namesWhere` returns the names of the files to which a condition applies. */
export function otherOffsetNotes({ request, formats, traitsOf }: NotedState, namesWhere: NamesWhere): readonly Note[] {
  const { rangeLacksZone, timeZone = "UTC", sinceMs, untilMs = 0 } = request;
  if (rangeLacksZone !== true) return [];
  const offsets = offsetsOf(timeZoneNamed(timeZone)?.rules ?? "0:0");
  // The sample may be from another season than the range.
  const ownTimes = [0, 1, 2, 3].map((quarter) =>
    zonedText(offsets, BigInt(Math.floor(sinceMs ?? untilMs) + quarter * QUARTER_MS) * 1000n),
  );
  const offsetOf = (file: number): string | undefined => {
    const written = writtenOffsetIn(traitsOf(file).doubts);
    return ownTimes.some((time) => time.endsWith(written ?? "")) ? undefined : written;
  };
  const files = namesWhere((_, file) => offsetOf(file) !== undefined);
  if (files.length === 0) return [];
  const offset = [...new Set(formats.flatMap((_, file) => offsetOf(file) ?? []))].sort().join(" and ");
  const text = `The time range is read in ${timeZone}, but the timestamps in ${logList(files)} are at ${offset}. For the zone of the log, pass --tz log, or its offset.`;
  return [noteOf("range-in-utc", text, files, { offset })];
}
