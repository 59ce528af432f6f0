/** The probe for a field inside text, such as `user` in `denied user=ada`. The first values determine its initial type. */

import { sqlName, sqlString } from "../../base/sql-text.js";
import {
  ADDED_FIELDS,
  COMMON_FIELDS,
  columnOfOtherFormat,
  EMBEDDED_NAMES,
  EMBEDDED_PREFIX,
  embeddedKeysOf,
  formatByName,
  hasFreeText,
  isOptionalColumn,
  typeOfValues,
  unlabeledStatusOf,
  withEmbeddedKeys,
} from "../../engine/front/formats.js";
import { columnNamesOf, compileQuery, type FieldName, queryFactsOf, scaledMeasureOf } from "../../engine/front/sql.js";
import { literalOf } from "../../engine/front/time.js";
import type { QueryPlan } from "../../engine/plan.js";
import type { Note } from "../../job/note.js";
import { LABEL_PREFIX } from "../../job/pods.js";
import { queriesOf } from "./computed-fields.js";
import type { Lookup } from "./probe-results.js";
import {
  distinctFormats,
  filesOf,
  formatsOf,
  hasDeclaredColumns,
  type QueryState,
  replaceFormats,
} from "./query-state.js";
import { unitNotes } from "./unit-notes.js";

const SAMPLED_VALUES = 50;

const isSearchable = (format: string): boolean => hasFreeText(formatByName(format));

/** Whether the records of some files may have a field in their text that no search has found yet. */
export const mayHaveEmbeddedFields = (state: QueryState, from: string | null): boolean =>
  !hasDeclaredColumns(state.request) && formatsOf(state, from).some(isSearchable);

export function mayBeEmbedded({ state, from, name }: Lookup): boolean {
  if (name === "" || isOptionalColumn(name) || name.startsWith(LABEL_PREFIX)) return false;
  // Every log has these, so the name belongs to a joined table.
  if (ADDED_FIELDS.some((field) => field.name === name.toLowerCase())) return false;
  const isKnown = formatsOf(state, from)
    .flatMap(embeddedKeysOf)
    .some((key) => key.name.toLowerCase() === name.toLowerCase());
  return !isKnown && mayHaveEmbeddedFields(state, from);
}

/** Returns a pattern for a field without a value: `key=`, `key:`, `"key":null`, `<key/>`, `key=""` or `<Data Name="key"/>`. */
function emptyFieldPattern(name: string): string {
  const key = name.slice(name.lastIndexOf(".") + 1).replace(/[^\w\s\u0080-\uffff]/g, "\\$&");
  const spellings = [
    String.raw`(?:^|[\s:(\[{,;|])${key}=(?:[\s,;|)\]]|""|''|$)`,
    String.raw`[,;|\t] ?${key}: *(?:[,;|\t]|$)`,
    String.raw`"${key}\\?": ?null`,
    String.raw`(?:[<:]${key}|(?:name|key)=["']${key}["'](?: value=(?:""|''))?)\s*(?:/>|>\s*</)`,
  ];
  return `(?im)${spellings.join("|")}`;
}

/** Whether a record can have the field without its name. */
function mayLackLabel({ state, from, name }: Lookup): boolean {
  const formats = distinctFormats(state, from).map((format) => formatByName(format));
  if (formats.some((format) => columnOfOtherFormat(format, name))) return true;
  return name.toLowerCase() === "status" && formats.some((format) => unlabeledStatusOf(format) !== undefined);
}

/** The test of `_raw` lets the prefilter and the index skip most records. With `findsEmpty`, an empty field yields an empty string. */
export function valueSearch(lookup: Lookup, findsEmpty = false): QueryPlan {
  const { name } = lookup;
  const field = { name, type: "string" } as const;
  const [word = ""] = /[A-Za-z\d]+(?=[^A-Za-z\d]*$)/.exec(name) ?? [];
  const [value, hasValue] = [`left(${sqlName(name)}, 100)`, `${sqlName(name)} IS NOT NULL`];
  const test = findsEmpty ? `(${hasValue} OR _raw ~ ${sqlString(emptyFieldPattern(name))})` : hasValue;
  const condition = mayLackLabel(lookup) ? test : `_raw ILIKE '%${word}%' COLLATE "C" AND ${test}`;
  const sql = `SELECT ${findsEmpty ? `coalesce(${value}, '')` : value} FROM records() WHERE ${condition} LIMIT ${SAMPLED_VALUES}`;
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, field] });
  return {
    ...plan,
    map: { ...plan.map, recordKeys: [{ ...field, embedded: "anywhere", isInferred: false, typesOthers: true }] },
  };
}

/** Adds a field with these sampled values to the formats of a FROM clause. */
export function formatsWithEmbeddedField({ state, from, name }: Lookup, values: readonly string[]): readonly string[] {
  return replaceFormats(state.formats, [...filesOf(state, from)], (distinct) => {
    const key = { name, type: values.length === 0 ? "nothing" : typeOfValues(name, values) };
    return distinct.map((format) =>
      isSearchable(format) ? withEmbeddedKeys(format, [...embeddedKeysOf(format), key]) : format,
    );
  });
}

export function embeddedUnitNotes({ state, name }: Lookup, values: readonly string[]): readonly Note[] {
  const measure = values.map(scaledMeasureOf).find(Boolean);
  if (measure === undefined) return [];
  const isNamed = (column: string): boolean => column.toLowerCase() === name.toLowerCase();
  return unitNotes(queryFactsOf(state.request.sql), (column) => (isNamed(column) ? measure : undefined));
}

/** Returns {@link EMBEDDED_NAMES}, and the columns with {@link EMBEDDED_PREFIX} that the query names. They need no search. */
export function embeddedFieldColumns(state: QueryState, formats: readonly string[]): readonly FieldName[] {
  const found = new Set(formats.flatMap(embeddedKeysOf).map(({ name }) => name.toLowerCase()));
  const definition = literalOf("string", JSON.stringify([...found].sort()));
  const queries = queriesOf(state.request).filter((sql) => sql.includes(EMBEDDED_PREFIX));
  const names = [...new Set(queries.flatMap(columnNamesOf))].filter(isPrefixed);
  return [
    { name: EMBEDDED_NAMES, type: "string", isHidden: true, definition },
    ...names.map((name): FieldName => ({ name, type: "string", holds: "codes", isHidden: true })),
  ];
}

export const isPrefixed = (name: string): boolean => name.startsWith(EMBEDDED_PREFIX) && name !== EMBEDDED_PREFIX;
