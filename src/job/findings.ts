/**
 * A value that does not fit the column type inferred from the sample. It invalidates the result, and the query is rerun
 * with wider types.
 */

import { nameList } from "../base/name-list.js";
import { type DroppedValues, droppedNotes } from "./dropped-values.js";
import { isNearMiss } from "./near-miss-notes.js";
import { type Note, noteOf } from "./note.js";

export interface Finding {
  readonly field: string;
  /** The value's class, as a bit defined in formats/model/guessed-types.ts. */
  readonly tokenClass: number;
  /**
   * Position of the first row with such a value, encoded like the key of a row query and rounded above 2^53. It is 0 if
   * the plan tracks no positions. A number rather than a bigint, because results are sent as JSON.
   */
  readonly position: number;
}

/** The finding for a value inside an array, which no format lists. */
export const ELEMENT_MISFIT: Finding = { field: "an array", tokenClass: 0, position: 0 };

export const hasElementMisfit = (findings: readonly Finding[]): boolean =>
  findings.some(({ tokenClass }) => tokenClass === ELEMENT_MISFIT.tokenClass);

/** The class of the findings in contradictions.ts. No value has it. */
export const CONTRADICTION_CLASS = 2 ** 30;

export const isContradiction = ({ tokenClass }: Finding): boolean => tokenClass === CONTRADICTION_CLASS;

/** Added to the class of a value whose key the format does not list. The finding's `field` is then the path as JSON. */
export const UNLISTED_KEY_CLASS = 2 ** 28;

export const isUnlistedKey = ({ tokenClass }: Finding): boolean =>
  tokenClass >= UNLISTED_KEY_CLASS && tokenClass < 2 * UNLISTED_KEY_CLASS;

/** In a scan of several FROM clauses, `field` starts with the clause and this separator. */
const AFTER_CLAUSE = "\u0000\u0000";

export const fromClauseFinding = (finding: Finding, from: string | null): Finding => ({
  ...finding,
  field: `${from ?? ""}${AFTER_CLAUSE}${finding.field}`,
});

const columnOf = ({ field }: Finding): string => field.split(AFTER_CLAUSE).at(-1) ?? field;

/** Returns the findings in the files of one FROM clause. */
export const findingsOf = (findings: readonly Finding[], from: string | null): readonly Finding[] =>
  findings
    .filter(({ field }) => !field.includes(AFTER_CLAUSE) || field.startsWith(`${from ?? ""}${AFTER_CLAUSE}`))
    .map((finding) => ({ ...finding, field: columnOf(finding) }));

/**
 * Returns the columns with values that failed to convert. A string column accepts any value, even if it has findings.
 */
export function mismatchedColumns(findings: readonly Finding[] = [], malformedFields: number): readonly string[] {
  return malformedFields === 0
    ? []
    : [...new Set(findings.filter((one) => !isContradiction(one) && !isUnlistedKey(one)).map(columnOf))].sort();
}

interface FailureCounters {
  readonly malformedFields: number;
  readonly findings?: readonly Finding[];
  readonly dropped?: readonly DroppedValues[];
}

/**
 * Notes near misses, and values that became NULL. Failures that are not in `dropped` are placeholders and malformed requests.
 * They get a note only where types are inferred, because they are routine in access logs.
 */
export function malformedNotes(counters: FailureCounters, hasInferredTypes: boolean): readonly Note[] {
  const { dropped = [] } = counters;
  const hasValues = dropped.some(({ cause }) => !isNearMiss(cause));
  return [...droppedNotes(dropped), ...(hasValues ? [] : unlistedNotes(counters, hasInferredTypes))];
}

function unlistedNotes(
  { findings, malformedFields: count }: FailureCounters,
  hasInferredTypes: boolean,
): readonly Note[] {
  const columns = mismatchedColumns(findings, count);
  if (count === 0 || (columns.length === 0 && !hasInferredTypes)) return [];
  const where = columns.length === 0 ? "" : ` of ${nameList(columns)}`;
  const values =
    count === 1
      ? `1 value${where} does not fit its type and is`
      : `${count} values${where} do not fit their type and are`;
  return [noteOf("malformed-values", `${values} NULL. Use --explain to see the types, or --format to set them.`)];
}

/** Merges findings, keeping the first per field and class. The result does not depend on how the scan was split. */
export function mergeFindings(left: readonly Finding[] = [], right: readonly Finding[] = []): readonly Finding[] {
  if (left.length === 0 || right.length === 0) return left.length === 0 ? right : left;
  const first = new Map<string, Finding>();
  for (const finding of [...left, ...right]) {
    const key = `${finding.tokenClass} ${finding.field}`;
    const known = first.get(key);
    if (known === undefined || finding.position < known.position) first.set(key, finding);
  }
  return [...first].sort(([one], [other]) => (one < other ? -1 : 1)).map(([, finding]) => finding);
}
