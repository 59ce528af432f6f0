/**
 * The findings for records that contradict the sample of their file, and that the scan could not read correctly. Unlike other
 * findings, they widen no type, and only produce a note.
 */

import { type Finding, isContradiction, CONTRADICTION_CLASS as tokenClass } from "./findings.js";
import { type Note, type NoteCode, noteOf } from "./note.js";
import { UNNAMED_LOGS } from "./note-wording.js";

export const CONTRADICTIONS = {
  time: { field: "an unread time", tokenClass },
  end: { field: "an unread end of a time", tokenClass },
  zone: { field: "an unread zone", tokenClass },
  level: { field: "an unread level", tokenClass },
  start: { field: "an appended record", tokenClass },
  encoding: { field: "another encoding", tokenClass },
  hour: { field: "a repeated hour", tokenClass },
  year: { field: "an earlier year", tokenClass },
} as const;

/** No zone sets its clocks back by more than this. */
const MAX_SET_BACK_MICROS = 2n * 3_600_000_000n;

/** `micros` is the Unix time at which the clocks were set back. A finding has no other room for it than its field. */
export const repeatedHourFinding = (micros: bigint): Omit<Finding, "position"> => ({
  field: `${micros} ${CONTRADICTIONS.hour.field}`,
  tokenClass,
});

/** Undoes {@link repeatedHourFinding}. Returns the Unix microseconds between which the records may have been written. */
export function repeatedSpanOf({ field }: Finding): { readonly min: bigint; readonly max: bigint } | undefined {
  if (!field.endsWith(` ${CONTRADICTIONS.hour.field}`)) return undefined;
  const micros = BigInt(field.slice(0, field.indexOf(" ")));
  return { min: micros - MAX_SET_BACK_MICROS, max: micros + MAX_SET_BACK_MICROS };
}

export type Contradiction = keyof typeof CONTRADICTIONS;

const DESCRIBE = "To read them, describe them with --format or --formats FILE.";

/** The text of each, and the notes on a sample that say the same. */
const WORDING: Readonly<Record<Contradiction, readonly [(logs: string) => string, ...NoteCode[]]>> = {
  time: [
    (logs) =>
      `_time is NULL for some records in ${logs} whose timestamp has another layout or key than those sampled. ${DESCRIBE}`,
    "no-time",
    "partial-time",
  ],
  end: [
    (logs) =>
      `_time is wrong for some records in ${logs} whose timestamp ends with PM or with a zone, unlike those sampled. ${DESCRIBE}`,
    "time-misread",
  ],
  zone: [
    (logs) =>
      `_time may be wrong for some records in ${logs} whose time zone is in a key of its own, such as tz. Such a key applies only if most sampled records have it. To apply it, query those records in a file of their own.`,
  ],
  level: [
    (logs) =>
      `_level is NULL for some warnings or errors in ${logs} whose level is written unlike those sampled. ${DESCRIBE}`,
    "no-level",
  ],
  start: [
    (logs) =>
      `Some lines in ${logs} have a timestamp and a level of their own, but were appended to the previous record. To make each line a row, pass --format plain.`,
    "lines-joined",
  ],
  encoding: [
    (logs) =>
      `Some lines in ${logs} are not UTF-8, so the text of the query cannot match them. Convert them with iconv -f ENCODING -t UTF-8.`,
    "not-utf8",
  ],
  hour: [
    (logs) =>
      `_time is ambiguous for some records in ${logs}: their hour occurred twice, because the clocks were set back. All were read as the first occurrence, so those of the second are too early.`,
  ],
  year: [
    (logs) =>
      `_time is a year or more too late for some records in ${logs}, whose timestamps have no year and seem to span more than twelve months. Split the log, and pass the last month of each part, as in --format syslog:2024-11.`,
  ],
};

const CODES: Readonly<Partial<Record<Contradiction, NoteCode>>> = { hour: "repeated-hour", year: "several-years" };

/** `known` are the other notes of a query. A finding has no file, so only a query of one file names it. */
export function contradictionNotes(
  findings: readonly Finding[],
  known: readonly Note[],
  onlyFile: string | undefined,
): readonly Note[] {
  const found = findings.filter(isContradiction);
  return (Object.keys(CONTRADICTIONS) as Contradiction[]).flatMap((kind) => {
    const [textOf, ...codes] = WORDING[kind];
    const isNew =
      found.some(({ field }) => field.endsWith(CONTRADICTIONS[kind].field)) &&
      !known.some(({ code }) => codes.includes(code));
    const files = onlyFile === undefined ? [] : [onlyFile];
    return isNew ? noteOf(CODES[kind] ?? "unlike-sample", textOf(onlyFile ?? UNNAMED_LOGS), files) : [];
  });
}
