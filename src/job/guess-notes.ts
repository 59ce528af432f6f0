/** The notes on how logs were read, for the records that a scan has found. The planner writes those for the records of a sample. */

import { CONTRADICTIONS, contradictionNotes } from "./contradictions.js";
import type { Finding } from "./findings.js";
import { GUESS_CAUSES, type GuessCause } from "./guess-causes.js";
import { type Note, type NoteCode, noteOf } from "./note.js";
import { sentencesOf, UNNAMED_LOGS, type WordedCode } from "./note-wording.js";
import type { ScanCounters } from "./result.js";

/** The samples have all of a smaller input. Their checks are finer, because they see each record's neighbors. */
const SAMPLED_BYTES = 128 * 1024;

interface GuessNote {
  readonly code: WordedCode;
  /** The other notes and the finding that say the same. */
  readonly alike: readonly NoteCode[];
  readonly finding?: Pick<Finding, "field">;
}

const NOTES: Readonly<Record<GuessCause, GuessNote>> = {
  timeless: { code: "partial-time", alike: ["no-time"], finding: CONTRADICTIONS.time },
  levelless: { code: "no-level", alike: ["level-optional", "missed-column"], finding: CONTRADICTIONS.level },
  foreign: { code: "mixed-formats", alike: [] },
};

/** `known` are the other notes of a query. A scan does not count by file, so only a query of one file names it. */
export function guessNotes(
  { bytes, findings = [], dropped = [] }: Pick<ScanCounters, "bytes" | "findings" | "dropped">,
  known: readonly Note[],
  onlyFile: string | undefined,
): readonly Note[] {
  const counted = GUESS_CAUSES.flatMap((cause) => {
    const { code, alike, finding } = NOTES[cause];
    const rows = bytes > SAMPLED_BYTES ? dropped.find((entry) => entry.cause === cause) : undefined;
    const isKnown =
      known.some((note) => note.code === code || alike.includes(note.code)) ||
      findings.some(({ field }) => field === finding?.field);
    if (rows === undefined || isKnown) return [];
    const parameters = cause === "foreign" ? { format: rows.column } : {};
    const text = sentencesOf(code, onlyFile ?? UNNAMED_LOGS, parameters, false).join(" ");
    return noteOf(code, text, onlyFile === undefined ? [] : [onlyFile], parameters);
  });
  return [...contradictionNotes(findings, known, onlyFile), ...counted];
}
