/**
 * Searches JSON and logfmt files for a key that a query names and no sample contains. A search runs like a subquery, so it
 * is parallel, works on every kind of input, and stops at the first match. The matching record supplies the key's path and
 * its initial type.
 */

import { murmur3 } from "../base/ring-hash.js";
import { sqlName } from "../base/sql-text.js";
import {
  COMMON_FIELDS,
  columnName,
  columnsInLines,
  isOptionalColumn,
  keyedSpecOf,
  splitLines,
  withColumns,
} from "../engine/front/formats.js";
import { columnNamesOf, compileQuery, readsUnparsed } from "../engine/front/sql.js";
import type { QueryPlan } from "../engine/plan.js";
import { filesOf, hasDeclaredColumns, type QueryState, replaceFormats, unifyFormats } from "./query-state.js";

/** Maximum number of characters of a key that the text search matches. */
const MAX_SUFFIX_LENGTH = 32;

/** Returns the plan of the next search for `key`, or undefined if there is nowhere left to search. */
export function planKeySearch(state: QueryState, key: string): QueryPlan | undefined {
  if (isOptionalColumn(key)) return undefined;
  if (hasDeclaredColumns(state.request) || readsUnparsed(state.request.sql)) return undefined;
  const clauses = [...(state.filesByFrom?.keys() ?? [null])];
  for (const [index, from] of clauses.entries()) {
    const files = [...filesOf(state, from)];
    const specs = [...new Set(files.map((file) => state.formats[file] ?? "plain"))].flatMap(
      (format) => keyedSpecOf(format) ?? [],
    );
    const isListed = specs.some(({ columns }) => columns.some((column) => isSameKey(columnName(column), key)));
    if (isListed || !files.some((file) => state.traitsOf(file).hasUnlistedKeys)) continue;
    // Each name and FROM clause has its own pair of IDs. Subqueries have positive IDs.
    const search = murmur3(key.toLowerCase(), 0) * clauses.length + index;
    const [textId, exactId] = [-2 * search - 1, -2 * search - 2];
    const textMatches = state.results.get(textId)?.rows.length;
    const kinds = new Set(specs.map(({ kind }) => kind));
    if (textMatches === undefined) return { ...textSearch(key, kinds), from, part: textId };
    if (textMatches > 0 && !state.results.has(exactId)) return { ...exactSearch(key), from, part: exactId };
  }
  return undefined;
}

/**
 * Finds the first record whose text has the end of the key, in any case, before a value. If there is none, the key does not
 * exist. The match can be a false positive, such as `user.id` for `id`.
 */
function textSearch(key: string, kinds: ReadonlySet<string>): QueryPlan {
  const suffix = (key.split(/\W/).at(-1) ?? "").slice(-MAX_SUFFIX_LENGTH);
  // Docker's json-file format escapes the quotes of the record that it wraps.
  const separators = [...kinds].sort().map((kind) => (kind === "json" ? String.raw`\\*"\s*:` : "="));
  const sql = `SELECT _raw WHERE regexp_matches(_raw, '(?i)${suffix}(?:${separators.join("|")})') LIMIT 1`;
  return compileQuery(sql, { nowMs: 0, fields: COMMON_FIELDS });
}

/** Finds the first record that has a value for exactly this key. An object does not count: its members are the columns. */
function exactSearch(key: string): QueryPlan {
  const field = { name: key, type: "string" } as const;
  const sql = String.raw`SELECT _raw WHERE NOT regexp_matches(${sqlName(key)}, '^\{\s*["}]') LIMIT 1`;
  const plan = compileQuery(sql, { nowMs: 0, fields: [...COMMON_FIELDS, field] });
  return { ...plan, map: { ...plan.map, recordKeys: [field] } };
}

/**
 * Adds `key` to the formats that can parse `record` and find the key in it. Returns `state.formats` itself if none can. Other
 * members of the same nested object are added too if the query names them, which saves a search for each.
 */
export function formatsWithKey(state: QueryState, from: string | null, key: string, record: string): readonly string[] {
  const lines = splitLines(Buffer.from(record));
  const named = new Set(columnNamesOf(state.request.sql).map((name) => name.toLowerCase()));
  const object = key.slice(0, key.lastIndexOf(".") + 1).toLowerCase();
  const isWanted = (name: string): boolean =>
    isSameKey(name, key) || (object !== "" && name.startsWith(object) && named.has(name));
  const withKey = (format: string): string => {
    const columns = columnsInLines(format, lines, Number.POSITIVE_INFINITY);
    const wanted = columns.filter((column) => isWanted(columnName(column).toLowerCase()));
    return wanted.some((column) => isSameKey(columnName(column), key)) ? withColumns(format, wanted) : format;
  };
  const formats = replaceFormats(state.formats, [...filesOf(state, from)], (distinct) => distinct.map(withKey));
  return formats === state.formats ? formats : unifyFormats({ ...state, formats });
}

const isSameKey = (left: string, right: string): boolean => left.toLowerCase() === right.toLowerCase();
