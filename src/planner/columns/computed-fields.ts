/** Decides to which files of a query its computed fields apply. */

import {
  CUSTOM_FORMAT,
  customNameOf,
  type FieldSet,
  fieldSetsOf,
  filesPatternOf,
  matchesFile,
} from "../../engine/front/formats.js";
import {
  type AppliedFields,
  call,
  checkFieldSet,
  columnNamesOf,
  computedNamesOf,
  definitionQuery,
} from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import type { Expression, RecordKey } from "../../engine/plan.js";
import { filesOf, type QueryParameters, type QueryState } from "./query-state.js";

type Files = Pick<QueryState, "formats" | "traitsOf" | "filesByFrom"> & {
  readonly request: Pick<QueryParameters, "format">;
};

/** Returns the names of the sets whose `files` match a value of `_file`, or undefined if no set has `files`. */
export function matchingSetsOf(requested: string | undefined, file: string): readonly string[] | undefined {
  const sets = fieldSetsOf(requested).filter(({ files }) => files !== undefined);
  return sets.length === 0 ? undefined : sets.filter((set) => matchesFile(set, file)).map(({ name }) => name);
}

function appliesTo(set: FieldSet, { formats, traitsOf }: Files, file: number): boolean {
  if (set.files === undefined) return customNameOf(formats[file] ?? "plain") === set.name;
  const { fieldSets, name } = traitsOf(file);
  return fieldSets?.includes(set.name) ?? matchesFile(set, name);
}

/** Returns the names of the columns that are computed for one file. */
export const computedNamesIn = (files: Files, file: number): readonly string[] =>
  fieldSetsOf(files.request.format).flatMap((set) => (appliesTo(set, files, file) ? computedNamesOf(set) : []));

/** Returns the sets that apply to some files of a FROM clause. Each has a condition unless it applies to all of them. */
export function appliedSetsOf(files: Files, from: string | null): readonly Omit<AppliedFields, "absenceOf">[] {
  const sets = fieldSetsOf(files.request.format);
  const scanned = sets.length === 0 ? [] : [...filesOf(files, from)].filter((file) => !files.traitsOf(file).isEmpty);
  return sets.flatMap((set) => {
    const count = scanned.filter((file) => appliesTo(set, files, file)).length;
    if (count === 0) return [];
    return { set, condition: count === scanned.length ? undefined : conditionOf(set) };
  });
}

function conditionOf(set: FieldSet): Expression {
  const field = (name: string): Expression => ({ kind: "field", type: "string", name });
  return set.files === undefined
    ? call("eq", "bool", field(CUSTOM_FORMAT), literalOf("string", set.name))
    : call("regexp_matches", "bool", field("_file"), literalOf("string", filesPatternOf(set)));
}

/** Returns the names of the columns that are computed for any file. */
export const allComputedNames = (files: Files, from: string | null = null): readonly string[] => [
  ...new Set(appliedSetsOf(files, from).flatMap(({ set }) => computedNamesOf(set))),
];

/** Returns the keys that supply a computed field's name in the files to which it does not apply. */
export const keysOfOtherFiles = (files: Files, from: string | null): readonly RecordKey[] =>
  appliedSetsOf(files, from)
    .flatMap(({ set, condition }) => (condition === undefined ? [] : set.fields))
    .map(({ name }) => ({ name, type: "string", embedded: "text" }));

/** Returns a request's queries, and one for each computed field, since those name columns too. Throws a QueryError. */
export function queriesOf(request: Pick<QueryParameters, "sql" | "also" | "format">): readonly string[] {
  const fields = fieldSetsOf(request.format).flatMap(checkFieldSet);
  return [request.sql, ...(request.also ?? []), ...fields.map((field) => definitionQuery(field.sql))];
}

/** Returns the names of the columns in {@link queriesOf}, as they are written. */
export const namedColumnsOf = (request: Parameters<typeof queriesOf>[0]): readonly string[] =>
  queriesOf(request).flatMap(columnNamesOf);
