/**
 * Checks whether a log has enough evidence for a verdict, and says how to supply what is missing.
 *
 * Every file with records needs evidence, however small it is. A crash often leaves a single record, and adding a healthy
 * log must not turn `unknown` into `ok`. An empty file is ignored, so that rotation does not affect the verdict.
 */

import { nameList } from "../../base/name-list.js";
import { excludesByTime, type Note } from "../../job/note.js";
import { formatShare } from "../figures.js";

export interface MissingEvidence {
  readonly evidence: "time" | "level" | "status" | "lines" | "files";
  /** What is missing and which flag supplies it. */
  readonly text: string;
}

export interface Evidence {
  readonly lines: number;
  readonly unparsed: number;
  readonly records: number;
  /** Number of records that have each value. */
  readonly present: Readonly<Partial<Record<"time" | "level" | "status", number>>>;
  /** The files with records. Each needs evidence of its own, or healthy files would hide one that cannot be evaluated. */
  readonly byFile?: readonly FileEvidence[];
  /** Whether the format does not record levels, so that no flag can supply them. */
  readonly areLevelsOptional?: boolean;
}

export interface FileEvidence extends Pick<Evidence, "records" | "present"> {
  readonly name: string;
}

/** A verdict needs this fraction of the lines to parse, and of the records to have each value. */
export const MIN_SHARE = 0.5;

/** Returns what the first scan did not read. `missingFiles` describes the files that were unavailable. */
export const missingInput = (
  missingFiles: string | undefined,
  scanNotes: readonly Note[],
): readonly MissingEvidence[] => [
  ...(missingFiles === undefined
    ? []
    : [{ evidence: "files", text: `This report is incomplete. It lacks ${missingFiles}.` } as const]),
  ...scanNotes
    .filter((note) => note.code === "no-time" && excludesByTime(note))
    .map(({ text }) => ({ evidence: "time", text }) as const),
];

export function missingEvidence(all: Evidence): readonly MissingEvidence[] {
  const { lines, unparsed, records, present, byFile = [] } = all;
  const values = (["time", "level", "status"] as const).flatMap((evidence): readonly MissingEvidence[] => {
    const lacks = (part: Omit<FileEvidence, "name">): boolean =>
      (part.present[evidence] ?? part.records) < part.records * MIN_SHARE;
    const isOptional = evidence === "level" && all.areLevelsOptional === true;
    const remedy = isOptional
      ? 'The format has no field for it, so errors are recognized only by words such as "failed".'
      : `If the log has one, name its key in a --formats file, or capture it as (?<${evidence}>…) with --format 're:…'.`;
    const lacking = byFile.filter(lacks);
    if (lacking.length > 0 && lacking.length < byFile.length) {
      const amount = lacking.every((file) => file.present[evidence] === 0) ? "The" : "Most";
      const names = nameList(lacking.map(({ name }) => name).sort());
      const text = `${amount} records in ${names} have no ${evidence}. ${remedy} ${isOptional ? "For a verdict" : "Otherwise"}, omit such files from the inputs.`;
      return [{ evidence, text }];
    }
    if (!lacks(all)) return [];
    const count = present[evidence] ?? 0;
    const found = count === 0 ? "No record has" : `Only ${formatShare(count / records)} of the records have`;
    return [{ evidence, text: `${found} a ${evidence}. ${remedy}` }];
  });
  if (unparsed <= lines * (1 - MIN_SHARE)) return values;
  return [{ evidence: "lines", text: "Most lines did not parse. Specify the log's format with --format." }, ...values];
}
