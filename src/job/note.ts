/**
 * A note tells the user something about a result that its rows do not show. Code reads a note's `code`, `files` and
 * `parameters`, and never its `text`.
 */

import { groupBy } from "../base/group-by.js";
import { nameList } from "../base/name-list.js";
import type { LogGap } from "./gaps.js";

/**
 * How a note is shown without `--verbose`, in this order:
 *
 * - `missing`: the result lacks nodes, files, lines or values. Always printed.
 * - `warning`: the request or the cluster needs attention. Always printed.
 * - `guess`: a guess about a log can change this result. The first few codes get one line each, and the others are counted.
 * - `normal`: expected for the format. Not printed.
 */
export type Importance = "missing" | "warning" | "guess" | "normal";

/**
 * Every note code. To add one, add a line here and a row to docs/notes.md, and call {@link noteOf}. A guess also needs its
 * wording in note-wording.ts. Codes are public: never rename one. Earlier codes are printed first.
 */
export const NOTE_IMPORTANCE = {
  incomplete: "missing",
  preview: "missing",
  "waiting-for-nodes": "missing",
  "node-skipped": "missing",
  "kept-until": "missing",
  "nodes-gone": "missing",
  gaps: "missing",
  evicted: "missing",
  "node-alone": "missing",
  "duplicate-identity": "missing",
  "no-match": "missing",
  "source-empty": "missing",
  "rotations-hidden": "missing",
  "source-differs": "missing",
  "file-unreadable": "missing",
  "unparsed-lines": "missing",
  "file-remark": "missing",
  "not-access-logs": "missing",
  "not-requests": "missing",
  "response-time-unused": "missing",
  "pod-labels-unknown": "missing",
  "undated-matches": "missing",
  "malformed-values": "missing",
  "mixed-types": "missing",
  "no-time": "missing",
  "partial-time": "missing",
  "unlike-sample": "missing",

  "proxied-requests": "warning",
  "duplicate-name": "warning",
  "clock-skew": "warning",
  "client-clock": "warning",
  "no-records-in-range": "warning",
  "not-a-field": "warning",
  "range-as-text": "warning",
  "unknown-unit": "warning",
  "missing-unit": "warning",
  "shadowed-field": "warning",
  "operator-as-word": "warning",
  "ambiguous-node": "warning",
  "no-such-label": "warning",
  "no-such-zone": "warning",
  "unleveled-records": "warning",
  "missed-column": "warning",
  "range-skips-table": "warning",
  "range-limits-join": "warning",
  "sampled-columns": "warning",
  "seek-skipped": "warning",
  "empty-range": "warning",
  "no-chart": "warning",
  "several-offsets": "warning",
  "range-in-utc": "warning",
  "repeated-hour": "warning",
  "several-years": "warning",
  "other-case": "warning",
  "value-in-list": "warning",
  "repeated-lines": "warning",
  "suspect-condition": "warning",
  "array-as-text": "warning",
  "text-as-list": "warning",
  "zone-reversed": "warning",
  "fractional-division": "warning",
  "unmasked-columns": "warning",
  "masked-literal": "warning",
  "masked-networks": "warning",
  pseudonyms: "warning",
  /** A note from a node of another version, with a code or text that this version does not know. */
  other: "warning",

  "zone-unknown": "guess",
  "zone-local": "guess",
  "zone-conflict": "guess",
  "zone-ambiguous": "guess",
  "date-order": "guess",
  "time-misread": "guess",
  "time-key": "guess",
  "year-guessed": "guess",
  "no-level": "guess",
  "two-levels": "guess",
  "level-scale": "guess",
  "only-requests": "guess",
  "lines-joined": "guess",
  "lines-split": "guess",
  "repeated-header": "guess",
  "message-cut": "guess",
  "column-guessed": "guess",
  "mixed-formats": "guess",
  "csv-title": "guess",
  "not-utf8": "guess",
  "read-as-plain": "guess",

  "level-optional": "normal",
  "detail-rows": "normal",
  masked: "normal",
} as const satisfies Readonly<Record<string, Importance>>;

export type NoteCode = keyof typeof NOTE_IMPORTANCE;

export interface Note {
  readonly code: NoteCode;
  /** The files that the note is about, as the user knows them. Empty if it is not about particular files. */
  readonly files: readonly string[];
  /** The other values in the text, such as `{ offset: "+02:00" }`. */
  readonly parameters: Readonly<Record<string, string>>;
  /** For the code `gaps`, the latest of them. */
  readonly gaps?: readonly LogGap[];
  /** The whole note, in English. The wording may change between releases. */
  readonly text: string;
}

/** The notes of a result, as a reader sees them. Notes on what is normal for a format are in neither list. */
export interface NoteLines {
  /** What is shown by default, most important first. */
  readonly shown: readonly string[];
  /** The whole text of the notes that did not fit. */
  readonly more: readonly string[];
}

export const noteOf = (
  code: NoteCode,
  text: string,
  files: readonly string[] = [],
  parameters: Note["parameters"] = {},
): Note => ({ code, files, parameters, text });

/** The note for an input that has no files, in a result that the other inputs supply. */
export const noMatchNote = (input: string): Note =>
  noteOf(
    "no-match",
    `"${input}" matches no file, so only the other inputs were read; logmr sources lists the files`,
    [],
    { input },
  );

export const isNoteCode = (code: string): code is NoteCode => Object.hasOwn(NOTE_IMPORTANCE, code);

/** Returns the notes as released outputs have them. */
export const noteTexts = (notes: readonly Note[]): string[] => notes.map(({ text }) => text);

/** Returns the files of a note as its text lists them, such as `a, b, c, d, e and 3 more`. */
export const noteFileList = ({ files, parameters }: Note): string =>
  nameList(files, Number(parameters.omittedFiles ?? 0));

/** Whether a note on records without a time is from a query with a time range, which excludes those records. */
export const excludesByTime = ({ parameters }: Note): boolean => parameters.excludedBy !== undefined;

/** Drops the notes that repeat an earlier text. */
export const distinctNotes = (notes: readonly Note[]): Note[] => [
  ...new Map(notes.map((note) => [note.text, note])).values(),
];

/** A thousand files or nodes may report the same thing at once. */
const MAX_SIMILAR_NOTES = 20;

/** Keeps the first notes of each code, and replaces the others with one note that counts them and has their files. */
export function limitSimilarNotes(notes: readonly Note[]): readonly Note[] {
  return [...groupBy(notes, ({ code }) => code)].flatMap(([code, similar]) => {
    const omitted = similar.slice(MAX_SIMILAR_NOTES);
    if (omitted.length <= 1) return similar;
    const files = omitted.flatMap((note) => note.files);
    const summary = noteOf(code, `${omitted.length} more notes about files are not shown.`, files);
    return [...similar.slice(0, MAX_SIMILAR_NOTES), summary];
  });
}
