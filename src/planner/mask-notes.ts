/** Notes on how masks affect a query. They depend only on the request and the names of columns. */

import { logList } from "../base/log-names.js";
import { keyedSpecOf } from "../engine/front/formats.js";
import { columnLayoutOf, isMaskable, sampleMaskOf } from "../engine/front/masking.js";
import { tokenize } from "../engine/front/sql.js";
import { segmentsOf } from "../job/format-segments.js";
import { hasPseudonyms, kindsOfMask, masksOf, type ScanMask } from "../job/masks.js";
import { type Note, noteOf } from "../job/note.js";
import type { QueryState } from "./columns/query-state.js";

const NETWORK_FUNCTIONS: ReadonlySet<string> = new Set(["country", "ip_in_network", "ip_prefix"]);

const WARNINGS = {
  pseudonyms: "Masked addresses are fictitious, and may belong to someone else. Do not contact or block them.",
  "masked-networks": "Public IP addresses are pseudonyms, so their countries and networks are meaningless.",
  "masked-literal": "The query has a value of a masked kind. It can match a pseudonym, but not an original value.",
};

/** Returns the columns whose values would be masked if their names were next to them, and that the masker cannot locate. */
function exposedColumns(format: string, mask: ScanMask): readonly string[] {
  if (keyedSpecOf(format) !== undefined || /\b(?:xml|ltsv):|\b(?:embedded|pairs)\(/.test(format)) return [];
  return [...new Set(segmentsOf(format).flatMap((segment) => columnLayoutOf(segment.format, mask).unreached))];
}

/** `filesIn` returns the names of the files that have a format. */
export function maskNotes(
  { request, formats }: Pick<QueryState, "request" | "formats">,
  filesIn: (format: string) => readonly string[],
): readonly Note[] {
  const mask = sampleMaskOf(request.format);
  if (mask === undefined) return [];
  const kinds = mask.layers.flatMap(kindsOfMask);
  const tokens = [request.sql, ...(request.also ?? [])].flatMap((sql) => tokenize(sql));
  const applies: Readonly<Record<keyof typeof WARNINGS, boolean>> = {
    pseudonyms: hasPseudonyms(masksOf(request.format)),
    "masked-networks":
      kinds.includes("ips") &&
      tokens.some(({ text }, at) => NETWORK_FUNCTIONS.has(text.toLowerCase()) && tokens[at + 1]?.text === "("),
    // The wildcards of LIKE would read as percent-encoding.
    "masked-literal": tokens.some(
      ({ kind, text }) => kind === "string" && isMaskable(text.replace(/^'|'$|%/g, " "), mask),
    ),
  };
  const notes = [noteOf("masked", `These values are masked: ${kinds.join(", ")}.`, [], { kinds: kinds.join() })];
  for (const code of Object.keys(WARNINGS) as (keyof typeof WARNINGS)[])
    if (applies[code]) notes.push(noteOf(code, WARNINGS[code]));
  for (const format of new Set(formats)) {
    const columns = exposedColumns(format, mask).join(", ");
    const files = columns === "" ? [] : filesIn(format);
    if (files.length === 0) continue;
    const text = `In ${logList(files)}, these columns may not be masked, because their names are not next to their values: ${columns}.`;
    notes.push(noteOf("unmasked-columns", text, files, { columns }));
  }
  return notes;
}
