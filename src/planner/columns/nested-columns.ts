/**
 * The columns of nested JSON that no format lists: an object that a query passes to a JSON function, and a name that passes
 * through an array, such as `items.sku`. A probe finds that array.
 */

import { sqlName, sqlString } from "../../base/sql-text.js";
import { COMMON_FIELDS, keyedSpecOf } from "../../engine/front/formats.js";
import {
  columnNamesOf,
  compileQuery,
  type FieldName,
  FieldNames,
  memberOf,
  namesPassedTo,
  parentName,
  splitsOf,
} from "../../engine/front/sql.js";
import type { QueryPlan, RecordKey } from "../../engine/plan.js";
import { LABEL_PREFIX } from "../../job/pods.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { queriesOf } from "./computed-fields.js";
import { mayHaveEmbeddedFields } from "./embedded-search.js";
import { type Lookup, probeRows } from "./probe-results.js";
import { distinctFormats, type QueryState } from "./query-state.js";

const OBJECT_FUNCTIONS = ["json_extract", "json_extract_string", "json_array_length", "json_keys", "struct_extract"];

/** Returns the start of a dotted name in the case of the logs, as far as their columns show it. */
function spelled(start: string, fields: readonly FieldName[]): string {
  for (const [known] of splitsOf(`${start}._`)) {
    const field = fields.find(({ name }) => `${name}.`.toLowerCase().startsWith(`${known.toLowerCase()}.`));
    if (field !== undefined) return field.name.slice(0, known.length) + start.slice(known.length);
  }
  return start;
}

const keyOf = (name: string): RecordKey => ({ name, type: "string", embedded: "text" });

/** Returns the ways to divide a name into an array and a path within its elements. */
function arraySplits({
  state,
  from,
  name,
}: Lookup): readonly { column: string; path: string; field: FieldName | undefined }[] {
  if (!name.includes(".") || name.startsWith(LABEL_PREFIX)) return [];
  const known = new FieldNames(fieldsOfFormats(distinctFormats(state, from)));
  return splitsOf(name)
    .map(([start, path]) => ({ column: spelled(start, known.all()), path, field: known.get(start) }))
    .filter(({ field }) => field === undefined || (field.type === "string" && !field.name.startsWith("_")));
}

export const mayBeInSampledArray = (lookup: Lookup): boolean =>
  arraySplits(lookup).some(({ field }) => field !== undefined && field.holds !== "nothing");

export const mayBeInArray = (lookup: Lookup): boolean =>
  arraySplits(lookup).length > 0 && mayHaveEmbeddedFields(lookup.state, lookup.from);

/** Finds the first array that has the rest of the name in its elements, and returns the name of that array. */
export function arraySearch(lookup: Lookup): QueryPlan {
  const splits = arraySplits(lookup);
  const branches = splits.map(({ column, path }) => {
    const isFound = `json_array_length(${sqlName(column)}) > 0 AND ${sqlName(column)}[${sqlString(path)}] IS NOT NULL`;
    return `WHEN ${isFound} THEN ${sqlString(column)}`;
  });
  // The test of `_raw` lets the prefilter and the index skip most records.
  const [word = ""] = /[A-Za-z\d]+(?=[^A-Za-z\d]*$)/.exec(lookup.name) ?? [];
  const found = `CASE ${branches.join(" ")} END`;
  const sql = `SELECT ${found} FROM records() WHERE _raw ILIKE '%${word}%' COLLATE "C" AND ${found} IS NOT NULL LIMIT 1`;
  const recordKeys = splits.map(({ column }) => keyOf(column));
  const fields = splits.map(({ column }): FieldName => ({ name: column, type: "string" }));
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, ...fields] });
  return { ...plan, map: { ...plan.map, recordKeys } };
}

export interface NestedColumns {
  /** The hidden columns that the query can name. */
  readonly columns: readonly FieldName[];
  /** The objects and arrays that a scan must look up for them. */
  readonly keys: readonly RecordKey[];
}

export function nestedColumns(state: QueryState, from: string | null, formats: readonly string[]): NestedColumns {
  const queries = queriesOf(state.request);
  const arrays = (state.results.size === 0 ? [] : [...new Set(queries.flatMap(columnNamesOf))]).flatMap((name) => {
    const [[array] = []] = probeRows({ state, from, name }, "array") ?? [];
    return typeof array === "string" ? { name, array } : [];
  });
  const isKeyed = formats.some((format) => keyedSpecOf(format) !== undefined);
  const passed = isKeyed ? queries.flatMap((sql) => namesPassedTo(sql, OBJECT_FUNCTIONS)) : [];
  // An object of the samples can be an array of objects in other records.
  const tested = isKeyed ? queries.flatMap((sql) => namesPassedTo(sql, ["any_element"])) : [];
  const fields = passed.length + tested.length === 0 ? [] : fieldsOfFormats(formats);
  const objects = [...new Set(passed.map((name) => spelled(name, fields)))].filter(
    (object) => fields.some(({ name }) => name.startsWith(`${object}.`)) && !fields.some(({ name }) => name === object),
  );
  const parents = [...new Set(tested)]
    .flatMap((name) => (fields.some((field) => field.name.toLowerCase() === name.toLowerCase()) ? splitsOf(name) : []))
    .map(([parent]) => spelled(parent, fields));
  const members = arrays.map(({ name, array }): FieldName => {
    const definition = memberOf({ kind: "field", type: "string", name: array }, name.slice(array.length + 1), true);
    return { name, type: "string", holds: "several", isHidden: true, definition };
  });
  return {
    columns: [
      ...members,
      ...parents.map(
        (name): FieldName => ({
          name: parentName(name),
          type: "string",
          isHidden: true,
          definition: { kind: "field", type: "string", name },
        }),
      ),
      ...objects.map((name): FieldName => ({ name, type: "string", isHidden: true })),
    ],
    keys: [...arrays.map(({ array }) => array), ...objects, ...parents].map(keyOf),
  };
}
