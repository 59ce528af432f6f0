/** The probes for a key of JSON and logfmt files. The matching record supplies the key's path and its initial type. */

import { sqlName } from "../../base/sql-text.js";
import {
  COMMON_FIELDS,
  columnName,
  columnsInLines,
  isOptionalColumn,
  keyedSpecOf,
  splitLines,
  withColumns,
} from "../../engine/front/formats.js";
import { columnNamesOf, compileQuery } from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import type { Lookup } from "./probe-results.js";
import { filesOf, formatsOf, hasDeclaredColumns, hasSeveralLogs, replaceFormats } from "./query-state.js";

/** Maximum number of characters of a key that the text search matches. */
const MAX_SUFFIX_LENGTH = 32;

const specsOf = ({ state, from }: Lookup): readonly NonNullable<ReturnType<typeof keyedSpecOf>>[] =>
  formatsOf(state, from).flatMap((format) => keyedSpecOf(format) ?? []);

export function mayBeKey(lookup: Lookup): boolean {
  const { state, from, name } = lookup;
  if (isOptionalColumn(name) || hasDeclaredColumns(state.request)) return false;
  const isListed = specsOf(lookup).some(({ columns }) => columns.some((column) => isSameKey(columnName(column), name)));
  return !isListed && [...filesOf(state, from)].some((file) => state.traitsOf(file).hasUnlistedKeys);
}

/**
 * Finds the first record whose text has the end of the key, in any case, before a value. If there is none, the key does not
 * exist. The match can be a false positive, such as `user.id` for `id`.
 */
export function textSearch(lookup: Lookup): QueryPlan {
  const kinds = new Set(specsOf(lookup).map(({ kind }) => kind));
  const suffix = (lookup.name.split(/\W/).at(-1) ?? "").slice(-MAX_SUFFIX_LENGTH);
  // Docker's json-file format escapes the quotes of the record that it wraps.
  const separators = [...kinds].sort().map((kind) => (kind === "json" ? String.raw`\\*"\s*:` : "="));
  const sql = `SELECT _raw WHERE regexp_matches(_raw, '(?i)${suffix}(?:${separators.join("|")})') LIMIT 1`;
  return compileQuery(sql, { nowMs: 0, fields: COMMON_FIELDS });
}

/** Finds the first record that has a value for exactly this key. An object does not count: its members are the columns. */
export function exactSearch({ name: key }: Lookup): QueryPlan {
  const field = { name: key, type: "string" } as const;
  const sql = String.raw`SELECT _raw WHERE NOT regexp_matches(${sqlName(key)}, '^\{\s*["}]') LIMIT 1`;
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, field] });
  return { ...plan, map: { ...plan.map, recordKeys: [field] } };
}

/**
 * Adds `key` to the formats that can parse `record` and find the key in it. Returns `state.formats` itself if none can. Other
 * members of the same nested object are added too if the query names them, which saves a search for each.
 */
export function formatsWithKey(
  { state, from, name: key }: Lookup,
  [record = ""]: readonly string[],
): readonly string[] {
  const lines = splitLines(Buffer.from(record));
  const named = new Set(columnNamesOf(state.request.sql).map((name) => name.toLowerCase()));
  const object = key.slice(0, key.lastIndexOf(".") + 1).toLowerCase();
  const isWanted = (name: string): boolean =>
    isSameKey(name, key) || (object !== "" && name.startsWith(object) && named.has(name));
  const isMarked = hasSeveralLogs(state);
  const withKey = (format: string): string => {
    const columns = columnsInLines(format, lines, Number.POSITIVE_INFINITY);
    const wanted = columns
      .filter((column) => isWanted(columnName(column).toLowerCase()))
      .map((column) => (isMarked ? { ...column, sampled: "none" as const } : column));
    return wanted.some((column) => isSameKey(columnName(column), key)) ? withColumns(format, wanted) : format;
  };
  return replaceFormats(state.formats, [...filesOf(state, from)], (distinct) => distinct.map(withKey));
}

const isSameKey = (left: string, right: string): boolean => left.toLowerCase() === right.toLowerCase();
