/**
 * A column that is empty in the sample is text until a scan finds its values, and one with only numbers may have text later. If a
 * query has a type error before that, a scan of only those columns widens their types first.
 */

import { sqlName } from "../../base/sql-text.js";
import { mayWiden } from "../../engine/front/formats.js";
import { compileQuery, type FieldName, type QueryError, TextComparisonError } from "../../engine/front/sql.js";
import { namedColumnsOf } from "./computed-fields.js";
import { probeId, probeRows } from "./probe-results.js";
import { distinctFormats, hasDeclaredColumns, type QueryState } from "./query-state.js";
import type { ColumnSearch } from "./unknown-columns.js";

/** Returns the next such scan, or undefined if the columns that the query names have all been read. */
export function emptyColumnSearch(
  state: QueryState,
  error: QueryError,
  fieldsOf: (from: string | null) => readonly FieldName[],
): ColumnSearch | undefined {
  const compared = error instanceof TextComparisonError ? error.field : undefined;
  if (hasDeclaredColumns(state.request) || (error.code !== "type-mismatch" && compared === undefined)) return undefined;
  const named = new Set(namedColumnsOf(state.request).map((name) => name.toLowerCase()));
  for (const from of state.filesByFrom?.keys() ?? [null]) {
    const fields = fieldsOf(from);
    const mayHaveText = (name: string): boolean =>
      name === compared && distinctFormats(state, from).some((format) => mayWiden(format, new Set([name])));
    const empty = fields.filter(
      ({ name, holds }) => mayHaveText(name) || (holds === "nothing" && named.has(name.toLowerCase())),
    );
    const lookup = { state, from, name: empty[0]?.name ?? "" };
    if (empty.length === 0 || probeRows(lookup, "values") !== undefined) continue;
    const counts = empty.map(({ name }) => `count(${sqlName(name)})`);
    const plan = compileQuery(`SELECT ${counts.join(", ")} FROM logs`, { nowMs: 0, fields });
    return { plan: { ...plan, from, part: probeId(lookup, "values") }, name: lookup.name, learn: undefined };
  }
  return undefined;
}
