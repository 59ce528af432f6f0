/**
 * Gives each field of a query one type across all files. Inferred types can disagree: one log may have integers where
 * another has fractions. A type that a format declares overrides inferred types. Two inferred types are widened to one
 * that fits both.
 */

import type { GuessedType } from "../../plan.js";
import { ADDED_FIELDS, withCanonicalFields } from "../canonical/canonical-fields.js";
import { embeddedKeysOf, withEmbeddedKeys } from "../definitions/embedded-keys.js";
import { formatByName } from "../definitions/formats.js";
import { columnName, recordSpecOf, withRecordSpec } from "../definitions/record-formats.js";
import { FINAL_TYPES, widerType } from "../model/guessed-types.js";
import type { RecordColumn, RecordKind } from "../model/record-spec.js";
import { synonymsOf } from "../model/synonyms.js";
import { blankDoubt } from "./blank-columns.js";

/** Whether a format's fields and types were inferred from a sample. */
export const isInferred = (text: string): boolean => recordSpecOf(text) !== undefined;

/** Whether a scan checks any of these columns for values that require a wider type. */
export function mayWiden(text: string, names: ReadonlySet<string>): boolean {
  const columns = (recordSpecOf(text)?.columns ?? []).map((column) => ({ ...column, name: columnName(column) }));
  return [...columns, ...embeddedKeysOf(text)].some(({ name, type }) => names.has(name) && !FINAL_TYPES.has(type));
}

/** Replaces the inferred column types in a format string. */
export function retyped(text: string, typeOf: (column: RecordColumn, kind: RecordKind) => GuessedType): string {
  const spec = recordSpecOf(text);
  if (spec === undefined) return text;
  const columns = spec.columns.map((column) => ({ ...column, type: typeOf(column, spec.kind) }));
  return withRecordSpec(text, { ...spec, columns });
}

/** Like {@link retyped}, for the fields inside text. Their values are written like those of logfmt. */
export function retypedInText(text: string, typeOf: (column: RecordColumn, kind: RecordKind) => GuessedType): string {
  const keys = embeddedKeysOf(text).map(({ name, type }) => ({ name, type: typeOf({ path: [name], type }, "logfmt") }));
  return keys.length === 0 ? text : withEmbeddedKeys(text, keys);
}

/** Returns the types of a format's fields, including their synonyms. */
function typesOf(text: string): ReadonlyMap<string, GuessedType> {
  const own = new Map<string, GuessedType>();
  const format = formatByName(text);
  // The access log fields of a structured log are hidden too, but other files must be able to hold their values.
  const derived = isInferred(text) ? withCanonicalFields(format).fields.slice(format.fields.length) : [];
  for (const field of [...format.fields.filter(({ isHidden }) => isHidden !== true), ...derived]) {
    if (field.type !== "interval" && !ADDED_FIELDS.includes(field)) own.set(field.name, field.type);
  }
  for (const column of recordSpecOf(text)?.columns ?? []) own.set(columnName(column), column.type);
  const others = [...own].flatMap(([name, type]) => synonymsOf(name).map((other) => [other, type] as const));
  return new Map([...others, ...own]);
}

/** Returns those of `doubts` that mark a column of the format as blank. */
export const blankDoubtsOf = (text: string, doubts: readonly string[] = []): readonly string[] =>
  doubts.length === 0
    ? []
    : (recordSpecOf(text)?.columns ?? []).flatMap((column) => {
        const doubt = blankDoubt(columnName(column));
        return column.type === "numbers" && doubts.includes(doubt) ? doubt : [];
      });

/** Makes the blank columns of each file strings, if they are strings in another file. See `blank-columns.ts`. */
export function withTextForBlanks(
  texts: readonly string[],
  doubtsOf: (index: number) => readonly string[] | undefined,
): readonly string[] {
  const distinct = [...new Set(texts)];
  if (distinct.length < 2) return texts;
  const columns = distinct.flatMap((text) => recordSpecOf(text)?.columns ?? []);
  const strings = new Set(
    columns.filter(({ type }) => type === "string").map((column) => blankDoubt(columnName(column))),
  );
  return texts.map((text, index) => {
    const blanks = strings.size === 0 ? [] : (doubtsOf(index) ?? []).filter((doubt) => strings.has(doubt));
    const isBlank = (column: RecordColumn): boolean =>
      column.type === "numbers" && blanks.includes(blankDoubt(columnName(column)));
    return blanks.length === 0 ? text : retyped(text, (column) => (isBlank(column) ? "string" : column.type));
  });
}

/** Rewrites format strings so that their types agree, preserving their order. */
export function unifyTypes(texts: readonly string[]): readonly string[] {
  const distinct = [...new Set(texts)];
  if (distinct.length < 2) return texts;
  const fixed = new Map<string, GuessedType>();
  const inferred = new Map<string, GuessedType>();
  for (const text of distinct) {
    for (const [name, type] of typesOf(text)) {
      if (isInferred(text)) inferred.set(name, widerType(inferred.get(name) ?? type, type));
      else fixed.set(name, type);
    }
  }
  const typeOf = (column: RecordColumn): GuessedType => {
    const name = columnName(column);
    return fixed.get(name) ?? inferred.get(name) ?? column.type;
  };
  const unified = new Map(distinct.map((text) => [text, retyped(text, typeOf)]));
  return texts.map((text) => unified.get(text) ?? text);
}
