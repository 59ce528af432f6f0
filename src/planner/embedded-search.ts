/** The probe for a field inside text, such as `user` in `denied user=ada`. The first values determine its initial type. */

import { sqlName } from "../base/sql-text.js";
import {
  COMMON_FIELDS,
  EMBEDDED_NAMES,
  EMBEDDED_PREFIX,
  embeddedKeysOf,
  formatByName,
  hasFreeText,
  isOptionalColumn,
  typeOfValues,
  withEmbeddedKeys,
} from "../engine/front/formats.js";
import { columnNamesOf, compileQuery, type FieldName } from "../engine/front/sql.js";
import { literalOf } from "../engine/front/time.js";
import type { QueryPlan } from "../engine/plan.js";
import { LABEL_PREFIX } from "../job/pods.js";
import { queriesOf } from "./computed-fields.js";
import type { Lookup } from "./probe-results.js";
import { filesOf, hasDeclaredColumns, type QueryState, replaceFormats } from "./query-state.js";

const SAMPLED_VALUES = 50;

const isSearchable = (format: string): boolean => hasFreeText(formatByName(format));

/** Whether the records of some files may have a field in their text that no search has found yet. */
export const mayHaveEmbeddedFields = (state: QueryState, from: string | null): boolean =>
  !hasDeclaredColumns(state.request) &&
  [...new Set(Array.from(filesOf(state, from), (file) => state.formats[file] ?? "plain"))].some(isSearchable);

export function mayBeEmbedded({ state, from, name }: Lookup): boolean {
  if (name === "" || isOptionalColumn(name) || name.startsWith(LABEL_PREFIX)) return false;
  const isKnown = [...filesOf(state, from)].some((file) => hasKey(state.formats[file] ?? "plain", name));
  return !isKnown && mayHaveEmbeddedFields(state, from);
}

const hasKey = (format: string, name: string): boolean =>
  embeddedKeysOf(format).some((key) => key.name.toLowerCase() === name.toLowerCase());

/** The test of `_raw` lets the prefilter and the index skip most records. */
export function valueSearch({ name }: Lookup): QueryPlan {
  const field = { name, type: "string" } as const;
  const [word = ""] = /[A-Za-z\d]+(?=[^A-Za-z\d]*$)/.exec(name) ?? [];
  const condition = `_raw ILIKE '%${word}%' AND ${sqlName(name)} IS NOT NULL`;
  const sql = `SELECT left(${sqlName(name)}, 100) FROM records() WHERE ${condition} LIMIT ${SAMPLED_VALUES}`;
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, field] });
  return {
    ...plan,
    map: { ...plan.map, recordKeys: [{ ...field, embedded: "anywhere", isInferred: false, typesOthers: true }] },
  };
}

/** Adds a field with these sampled values to the formats of a FROM clause. */
export function formatsWithEmbeddedField({ state, from, name }: Lookup, values: readonly string[]): readonly string[] {
  return replaceFormats(state.formats, [...filesOf(state, from)], (distinct) => {
    const key = { name, type: typeOfValues(name, values) };
    return distinct.map((format) =>
      isSearchable(format) ? withEmbeddedKeys(format, [...embeddedKeysOf(format), key]) : format,
    );
  });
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
