/**
 * Recovers types from the notes and errors of version 0.2, whose stored jobs have only text. The patterns
 * describe that release, so they do not follow later rewording.
 */

import { definedOnly } from "../base/defined-only.js";
import { type Note, type NoteCode, noteOf } from "./note.js";
import type { QueryErrorDetails } from "./query-error-details.js";

const NO_TIME = "^(?:(?<excludedBy>--since) and --until exclude|_time is NULL for) lines without a time: ";

/** The group `files` is a list of names. Other named groups become parameters. */
const NOTE_PATTERNS: readonly (readonly [NoteCode, string])[] = [
  ["waiting-for-nodes", "^The job is waiting for "],
  ["node-skipped", "absent for longer than --gone-after$|^\\S+ is new, and no member has reached "],
  ["node-alone", "^This node has not connected to any other member"],
  ["source-differs", ": is it mounted\\?$"],
  ["source-empty", " and had \\d+ files?$"],
  ["not-access-logs", "^skipped (?<skipped>\\d+ files? that (?:is not an access log|are not access logs): .*)"],
  ["malformed-values", "^\\d+ values? .*not fit (?:its|their) type"],
  ["partial-time", `${NO_TIME}some records in (?<files>.+) have none in a known layout`],
  ["no-time", `${NO_TIME}(?:lines|dates|no time column was detected) in (?<files>.+?)(?: have an? |\\. If )`],
  ["clock-skew", "^Clock skew: "],
  ["range-skips-table", "^--since and --until do not apply to (?<files>.+), which is joined"],
  ["range-limits-join", "^--since and --until also apply to the joined log (?<files>.+)\\. To join"],
  ["sampled-columns", "^SELECT \\* may omit columns: .* sampled from (?<files>.+)\\. Name other"],
  ["zone-unknown", "^The timestamps in (?<files>.+) have no time zone .* suggests (?<offset>\\S+)\\. "],
  ["zone-conflict", "^The timestamps in (?<files>.+) differ by hours"],
  ["zone-ambiguous", "^The time zone in (?<files>.+) is ambiguous"],
  ["date-order", "^The order of day, month and year in (?<files>.+) is a guess"],
  ["time-misread", "^_time differs from the timestamp in some lines of (?<files>.+)\\. Pass"],
  ["time-key", "^The records in (?<files>.+) have several timestamps"],
  ["year-guessed", "^The timestamps in (?<files>.+) have no year"],
  ["no-level", "^_level is NULL for lines without a level: some records in (?<files>.+) have none"],
  ["two-levels", "^Some lines in (?<files>.+) have two levels"],
  ["only-requests", "^Only requests are rows of the access log in (?<files>.+)\\. To include"],
  ["lines-joined", "^Some lines in (?<files>.+) were appended to the previous record"],
  ["lines-split", "^Some lines in (?<files>.+) are rows of their own"],
  ["repeated-header", "^A stack trace or multiline message in (?<files>.+) has a header on every line"],
  ["message-cut", "^_message has only a part of the text of some lines in (?<files>.+)\\. The whole"],
  ["mixed-formats", "^Several formats are mixed in (?<files>.+)\\. Records .* --format (?<format>.+)\\.$"],
  ["csv-title", "^The lines above the CSV header of (?<files>.+) were skipped"],
  ["not-utf8", '^"(?<files>.+)" is not UTF-8, '],
  ["read-as-plain", '^"(?<files>.+)" has no known format and is read as plain'],
  ["file-remark", "^\\S+ on [^:]+: "],
];

/** Returns a note with the code `other` if the text is not known. */
export function parseLegacyNote(text: string): Note {
  for (const [code, pattern] of NOTE_PATTERNS) {
    const match = new RegExp(pattern, "s").exec(text);
    if (match === null) continue;
    const { files, ...parameters } = definedOnly(match.groups ?? {});
    const [, names, omittedFiles] = /^(.+?)(?: and (\d+) more)?$/s.exec(files ?? "") ?? [];
    return noteOf(code, text, names?.split(", "), { ...parameters, ...(omittedFiles && { omittedFiles }) });
  }
  return noteOf("other", text);
}

/** Returns undefined unless the message is about a mistake in a query. A mistake of an unknown kind counts as `syntax`. */
export function parseLegacyQueryError(message: string): QueryErrorDetails | undefined {
  if (!message.endsWith("^")) return undefined;
  if (message.startsWith("a time range needs the column")) return { code: "unknown-column", lacksTime: true };
  const [, column, suggestion] = /unknown column "([^"]+)"(?:; did you mean "([^"]+)"\?)?/.exec(message) ?? [];
  if (column !== undefined) return { code: "unknown-column", column, ...(suggestion && { suggestion }) };
  const [, name, literal] = /^(?:"([^"]+)" is |'(.*?)' is not )/.exec(message) ?? [];
  if (name !== undefined) return { code: "type-mismatch", operand: name };
  return literal === undefined ? { code: "syntax" } : { code: "bad-literal", operand: literal };
}
