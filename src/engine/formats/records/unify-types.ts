/**
 * One type for each field of a query, whatever file it is in. Files whose fields are inferred can disagree: one log has
 * whole numbers where the next has fractions. What is inferred gives way to what a format fixes; two inferences meet at
 * the type that holds both.
 */

import type { Finding } from "../../../job/findings.js";
import type { GuessedType } from "../../plan.js";
import { formatByName } from "../formats.js";
import { synonymsOf } from "../synonyms.js";
import { withoutWrappers } from "../wrappers.js";
import { FINAL_TYPES, widened, widerType } from "./guessed-types.js";
import { columnName, type RecordColumn, recordSpecOf, recordText } from "./record-formats.js";

/** Whether the fields of a format, and their types, are what a sample of its file told. */
export const isInferred = (text: string): boolean => recordSpecOf(withoutWrappers(text).inner) !== undefined;

/** Whether a scan watches one of these columns for values that would give it another type. */
export function mayWiden(text: string, names: ReadonlySet<string>): boolean {
  const columns = recordSpecOf(withoutWrappers(text).inner)?.columns ?? [];
  return columns.some((column) => names.has(columnName(column)) && !FINAL_TYPES.has(column.type));
}

/** The text with other types for its columns, where a sample told them. */
function retyped(text: string, typeOf: (column: RecordColumn) => GuessedType): string {
  const { inner, wrappers } = withoutWrappers(text);
  const spec = recordSpecOf(inner);
  if (spec === undefined) return text;
  const columns = spec.columns.map((column) => ({ ...column, type: typeOf(column) }));
  return `${wrappers}${recordText({ ...spec, columns })}`;
}

/** The types of a format's fields, also under their other names. */
function typesOf(text: string): ReadonlyMap<string, GuessedType> {
  const own = new Map<string, GuessedType>();
  for (const { name, type, isHidden } of formatByName(text).fields) {
    if (type !== "interval" && isHidden !== true) own.set(name, type);
  }
  for (const column of recordSpecOf(withoutWrappers(text).inner)?.columns ?? [])
    own.set(columnName(column), column.type);
  const others = [...own].flatMap(([name, type]) => synonymsOf(name).map((other) => [other, type] as const));
  return new Map([...others, ...own]);
}

/** The texts of formats, in their order, with types that agree. */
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

/**
 * The texts of formats with the types that a scan found wanting; undefined where that changes none: a format that fixes a
 * type keeps it, whatever other files hold.
 */
export function widenTypes(texts: readonly string[], findings: readonly Finding[]): readonly string[] | undefined {
  const classes = new Map<string, number>();
  for (const { field, tokenClass } of findings) classes.set(field, (classes.get(field) ?? 0) | tokenClass);
  const typeOf = (column: RecordColumn): GuessedType => widened(column.type, classes.get(columnName(column)) ?? 0);
  // Thousands of files have few different texts.
  const wider = new Map([...new Set(texts)].map((text) => [text, retyped(text, typeOf)]));
  const widenedTexts = unifyTypes(texts.map((text) => wider.get(text) ?? text));
  return widenedTexts.every((text, index) => text === texts[index]) ? undefined : widenedTexts;
}
