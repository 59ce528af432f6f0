/**
 * Searches the text of the records for a field that a query names and that is not a column, such as `user` in `denied user=ada`.
 * Like a key search, it runs as a subquery. The first values determine the column's initial type.
 */

import { murmur3 } from "../base/ring-hash.js";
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
import { columnNamesOf, compileQuery, type FieldName, readsUnparsed } from "../engine/front/sql.js";
import { literalOf } from "../engine/front/time.js";
import type { QueryPlan, RecordKey } from "../engine/plan.js";
import { LABEL_PREFIX } from "../job/pods.js";
import { filesOf, hasDeclaredColumns, type QueryState, replaceFormats } from "./query-state.js";

const SAMPLED_VALUES = 50;
/** Subqueries and key searches have IDs above this. */
const FIRST_ID = -(2 ** 48);

const isSearchable = (format: string): boolean => hasFreeText(formatByName(format));

/** Whether the records of some files may have a field in their text that no search has found yet. */
export const mayHaveEmbeddedFields = (state: QueryState, from: string | null): boolean =>
  state.readsEmbeddedFields === true &&
  !hasDeclaredColumns(state.request) &&
  [...new Set(Array.from(filesOf(state, from), (file) => state.formats[file] ?? "plain"))].some(isSearchable);

/** Returns the plan of the next search for `name`, or undefined if there is nowhere left to search. */
export function planEmbeddedSearch(state: QueryState, name: string): QueryPlan | undefined {
  if (name === "" || isOptionalColumn(name) || name.startsWith(LABEL_PREFIX)) return undefined;
  if (readsUnparsed(state.request.sql)) return undefined;
  const clauses = [...(state.filesByFrom?.keys() ?? [null])];
  for (const [index, from] of clauses.entries()) {
    const part = FIRST_ID - murmur3(name.toLowerCase(), 0) * clauses.length - index;
    const isKnown = [...filesOf(state, from)].some((file) => hasKey(state.formats[file] ?? "plain", name));
    if (!isKnown && !state.results.has(part) && mayHaveEmbeddedFields(state, from))
      return { ...valueSearch(state, name), from, part };
  }
  return undefined;
}

/** Returns the options that give a field inside text one type in all records, unless a member lacks them. */
export const typingOf = (
  { lacking }: QueryState,
  isInferred: boolean,
): Pick<RecordKey, "isInferred" | "typesOthers"> =>
  lacking?.mixedTypes === undefined ? { isInferred, typesOthers: true } : {};

const hasKey = (format: string, name: string): boolean =>
  embeddedKeysOf(format).some((key) => key.name.toLowerCase() === name.toLowerCase());

/** The test of `_raw` lets the prefilter and the index skip most records. */
function valueSearch(state: QueryState, name: string): QueryPlan {
  const field = { name, type: "string" } as const;
  const [word = ""] = /[A-Za-z\d]+(?=[^A-Za-z\d]*$)/.exec(name) ?? [];
  const condition = `_raw ILIKE '%${word}%' AND ${sqlName(name)} IS NOT NULL`;
  const sql = `SELECT left(${sqlName(name)}, 100) FROM records() WHERE ${condition} LIMIT ${SAMPLED_VALUES}`;
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, field] });
  return { ...plan, map: { ...plan.map, recordKeys: [{ ...field, embedded: "anywhere", ...typingOf(state, false) }] } };
}

/** Adds a field with these sampled values to the formats of a FROM clause. */
export function formatsWithEmbeddedField(
  state: QueryState,
  from: string | null,
  name: string,
  values: readonly string[],
): readonly string[] {
  return replaceFormats(state.formats, [...filesOf(state, from)], (distinct) => {
    const inferred = typeOfValues(name, values);
    // In release 0.4, the other formats of a mixed file cannot supply a boolean column.
    const isMixed = distinct.some((format) => (formatByName(format).others?.supply ?? "details") !== "details");
    const key = {
      name,
      type: inferred === "bool" && isMixed && state.lacking?.mixedTypes !== undefined ? "truths" : inferred,
    } as const;
    return distinct.map((format) =>
      isSearchable(format) ? withEmbeddedKeys(format, [...embeddedKeysOf(format), key]) : format,
    );
  });
}

/** Returns {@link EMBEDDED_NAMES}, and the columns with {@link EMBEDDED_PREFIX} that the query names. They need no search. */
export function embeddedFieldColumns(state: QueryState, formats: readonly string[]): readonly FieldName[] {
  if (state.readsEmbeddedFields !== true) return [];
  const found = new Set(formats.flatMap(embeddedKeysOf).map(({ name }) => name.toLowerCase()));
  const definition = literalOf("string", JSON.stringify([...found].sort()));
  const queries = [state.request.sql, ...(state.request.also ?? [])].filter((sql) => sql.includes(EMBEDDED_PREFIX));
  const names = [...new Set(queries.flatMap(columnNamesOf))].filter(isPrefixed);
  return [
    { name: EMBEDDED_NAMES, type: "string", isHidden: true, definition },
    ...names.map((name): FieldName => ({ name, type: "string", holds: "codes", isHidden: true })),
  ];
}

export const isPrefixed = (name: string): boolean => name.startsWith(EMBEDDED_PREFIX) && name !== EMBEDDED_PREFIX;
