/** Notes on time zones that the queries of a search or an analysis lack, because the client applies the zone itself. */

import { definedOnly } from "../../base/defined-only.js";
import type { Note, NoteCode } from "../../job/note.js";
import type { Snapshot, TimeRange } from "../query-client.js";

async function notesOnTimes(snapshot: Snapshot, code: NoteCode, times: TimeRange): Promise<readonly Note[]> {
  if (!snapshot.fields.has("_time")) return [];
  const { notes } = await snapshot.query({ sql: "SELECT _time FROM logs LIMIT 0", ...times });
  return notes.filter((note) => note.code === code);
}

/** Names the logs that write another offset than the zone in which the range was read. */
export async function rangeZoneNotes(snapshot: Snapshot, request: TimeRange): Promise<readonly Note[]> {
  const { sinceMs, untilMs, timeZone, rangeLacksZone } = request;
  if (rangeLacksZone !== true) return [];
  return await notesOnTimes(snapshot, "range-in-utc", definedOnly({ sinceMs, untilMs, timeZone, rangeLacksZone }));
}

/** Names the logs without a time zone, if matches are printed in another zone than UTC. */
export const conversionNotes = async (snapshot: Snapshot, timeZone = "UTC"): Promise<readonly Note[]> =>
  timeZone === "UTC" ? [] : await notesOnTimes(snapshot, "zone-unknown", { timeZone });
