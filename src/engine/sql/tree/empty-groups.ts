/**
 * Evaluates a query for groups without records, which SQL omits. Their counts and sums are 0, and other aggregates are NULL.
 * Every function throws a QueryError for a syntax error.
 */

import { QueryError } from "../../errors/query-error.js";
import { exactReader } from "../../finish/evaluate.js";
import { compileQuery } from "../compile-query.js";
import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxExpression, SyntaxSelect } from "../parsing/syntax.js";
import { editedKeepingNames, replacing } from "./edit-query.js";
import { aggregatesIn, functionOf, isAggregated, itemName, namesIn, textOf } from "./expression-facts.js";
import { keyItemsOf, measurementTest } from "./result-roles.js";
import { sharableSelect, windowedSql } from "./time-buckets.js";
import { groupKeysOf, selectsOf } from "./walk.js";

const ZERO_IF_EMPTY: ReadonlySet<string> = new Set(["count", "count_if", "approx_count_distinct", "sum"]);
const TIME_COLUMN = /^[_@]?(?:time|timestamp|ts)$/;

/** Whether any SELECT of a query has a row per group. */
export const hasGroups = (sql: string): boolean =>
  selectsOf(parseStatement(sql).query).some((select) => groupKeysOf(select).length + keyItemsOf(select).length > 0);

/**
 * Returns a query with the same columns and groups, in which each group has the values that it would have without records.
 * Returns undefined if a group can be absent for another reason, or if a key is a time, which never recurs.
 */
export function emptyGroupsSql(sql: string): string | undefined {
  const select = sharableSelect(sql);
  if (select?.having !== null || select.limit !== null || windowedSql(sql)?.isGrouped !== true) return undefined;
  const keys = keyItemsOf(select).map(({ expression }) => expression);
  if (namesIn(keys).some((name) => TIME_COLUMN.test(name))) return undefined;
  // The call remains, because it determines the type of the column and the keys of GROUP BY ALL.
  const edits = aggregatesIn(select.items.map(({ expression }) => expression)).flatMap((call) =>
    replacing(call, `if(false, ${textOf(sql, call)}, ${ZERO_IF_EMPTY.has(functionOf(call)) ? 0 : "NULL"})`),
  );
  return editedKeepingNames(sql, edits);
}

/**
 * Evaluates the column `value` of an {@link emptyGroupsSql}, or else its first numeric measurement, without reading logs.
 * Returns NaN for NULL, and undefined if the result depends on the logs.
 */
export function emptyGroupValue(sql: string): number | undefined {
  const isMeasurement = measurementTest(sql);
  const measured = (sharableSelect(sql)?.items ?? []).filter((item) => isMeasurement(itemName(sql, item)));
  if (!namesIn(measured.map(({ expression }) => expression)).every(isMeasurement)) return undefined;
  try {
    const { columns } = compileQuery(sql, { nowMs: 0, fields: [], areFieldsOpen: true }).finish;
    const column =
      columns.find(({ name }) => name.toLowerCase() === "value") ??
      columns.find(({ name, expression: { type } }) => isMeasurement(name) && (type === "i64" || type === "f64"));
    const read = column && exactReader(column.expression, { keyValue: () => null, aggregateValue: () => null });
    return Number(read?.(0) ?? Number.NaN);
  } catch (error) {
    if (error instanceof QueryError) return undefined;
    throw error;
  }
}

function isRowCount(node: SyntaxExpression): boolean {
  if (node.kind !== "call" || functionOf(node) !== "count") return false;
  const { arguments: operands, filter, over } = node.call;
  return filter === null && over === null && operands.every(({ kind }) => kind === "number");
}

/** Returns the outermost SELECT if it has GROUP BY. */
function groupedSelect(sql: string): SyntaxSelect | undefined {
  const { query } = parseStatement(sql);
  return query.kind === "select" && (query.groupBy === "all" || query.groupBy.length > 0) ? query : undefined;
}

/** Whether HAVING requires `count(*)` to be 0, which is true of no group. */
export function selectsEmptyGroups(sql: string): boolean {
  const { having, items = [] } = groupedSelect(sql) ?? {};
  if (having?.kind !== "binary" || having.right.kind !== "number") return false;
  const { left, operator } = having;
  const bound = Number(having.right.text);
  const aliased = items.find(({ alias }) => left.kind === "name" && alias?.toLowerCase() === left.name.toLowerCase());
  const isZero = operator === "<" ? bound === 1 : (operator === "=" || operator === "<=") && bound === 0;
  return isZero && isRowCount(aliased?.expression ?? left);
}

/** Whether the only measurement of a grouped query is `count(*)`, which is at least 1 in every row. */
export function measuresGroupSize(sql: string): boolean {
  const measured = groupedSelect(sql)?.items.filter(
    (item) => item.alias?.toLowerCase() === "value" || isAggregated(item),
  );
  return measured?.length === 1 && measured.every(({ expression }) => isRowCount(expression));
}
