/**
 * Turns a scalar subquery that refers to the enclosing query into a LEFT JOIN. `(SELECT avg(ms) FROM logs b WHERE b.path = a.path)`
 * joins with `SELECT b.path, avg(ms) FROM logs b GROUP BY 1`, which has at most one row for each key.
 */

import { QueryError } from "../../errors/query-error.js";
import { innerName } from "../../plan.js";
import { isLiteral } from "../literals.js";
import { dueSearch, logsAt } from "../own-logs.js";
import { plainSelect } from "../parsing/parse-select.js";
import {
  binaryNode,
  callNode,
  leftJoinNode,
  type SyntaxExpression,
  type SyntaxNode,
  type SyntaxQuery,
  type SyntaxSelect,
  tableNode,
} from "../parsing/syntax.js";
import { outputExpressions, ownParts } from "../parsing/syntax-parts.js";
import { FieldNames, type OuterScope, type StatementContext } from "../scope.js";
import type { Relation } from "../selects/relation.js";
import { functionOf, isAggregate, isWindowCall } from "../tree/expression-facts.js";
import { derivedId, itemOf, nameNode, numberNode, rewritten, rewrittenItems } from "../tree/rewrite.js";
import { type SyntaxPart, sortedExpressions } from "../tree/walk.js";
import { bindJoin } from "./bind-join.js";
import { existsName, type InnerSources, outerNameTest, ownQualifiers } from "./correlated-exists.js";
import { bindCondition, conjuncts } from "./join-condition.js";
import { outerNameError, refuseOuterLogs } from "./outer-names.js";

/** A SELECT and the rows of its source. */
export interface SelectRows {
  readonly select: SyntaxSelect;
  readonly rows: Relation;
}

/** The WHERE of a subquery, divided into its equalities with the enclosing query and the rest. */
interface Correlation {
  readonly keys: readonly Readonly<Record<"inner" | "outer", SyntaxExpression>>[];
  readonly where: SyntaxExpression | null;
}

/** The table that replaces a subquery, and the subquery's value in terms of its columns. */
interface Decorrelated {
  readonly table: SyntaxSelect;
  readonly value: SyntaxExpression;
}

/** The aggregates that are 0 without rows. All others are NULL. */
const COUNTS: ReadonlySet<string> = new Set(["count", "count_if", "approx_count_distinct"]);

const keyName = ({ id }: SyntaxSelect, index: number): string => innerName(`subquery ${id} key ${index}`);

const refusal = (sql: string, start: number, problem: string): QueryError =>
  new QueryError("not-supported", sql, start, `a subquery that refers to the enclosing query ${problem}`);

/**
 * Turns a subquery's error about an unknown column into a refusal, if the enclosing query has that column. The subquery's own logs
 * take precedence, so the planner must first search them for an unqualified name.
 */
export function asCorrelationError(
  statement: StatementContext,
  query: SyntaxQuery,
  error: unknown,
  outer: OuterScope | undefined,
): unknown {
  if (!(error instanceof QueryError) || error.code !== "unknown-column") return error;
  const { column: unknown, position: start } = error;
  const name = /^[\w$]+(?:\.[\w$]+)?/.exec(statement.sql.slice(start))?.[0] ?? "";
  const [column = "", table] = name.split(".").toReversed();
  const isOutside = table === undefined || outer?.qualifiers.has(table.toLowerCase()) === true;
  if (!isOutside || outer?.fields.get(column) === undefined) return error;
  const isUnqualified = unknown !== undefined && !unknown.includes(".");
  const search = isUnqualified ? dueSearch(statement, logsAt(query, start), { name: unknown, start }) : undefined;
  return search ?? outerNameError(statement.sql, start, name);
}

/** Replaces the correlated scalar subqueries of a SELECT with hidden columns of its rows. Throws a QueryError. */
export function withCorrelatedValues(
  statement: StatementContext,
  { select, rows: source }: SelectRows,
  sources: InnerSources,
): SelectRows {
  const { items, where, groupBy, having, qualify, orderBy } = select;
  const roots = [where, having, qualify, ...outputExpressions(select)];
  const values = new Map<SyntaxExpression, SyntaxExpression>();
  let rows = source;
  for (const node of ownParts(roots)) {
    if (node.kind !== "subquery" && node.kind !== "exists" && node.kind !== "in-query") continue;
    const { query } = node;
    const correlation =
      node.kind === "subquery" && query.kind === "select"
        ? correlationOf(statement.sql, query, outerNameTest(statement, select.source, source, query, sources))
        : undefined;
    const isJoined = correlation !== undefined || source.columns.some(({ name }) => name === existsName(query));
    refuseOuterLogs(statement.sql, select.source, query, isJoined);
    if (correlation === undefined || query.kind !== "select") continue;
    try {
      const { table, value } = decorrelated(statement, query, correlation);
      rows = joined(statement, { select, rows }, { query, table, correlation }, sources);
      values.set(node, value);
    } catch (error) {
      // Otherwise, the planner would look for a deeper reference to the enclosing query among the keys of the logs.
      const qualifiers = new Set(select.source.qualifiers.map((name) => name.toLowerCase()));
      throw asCorrelationError(statement, query, error, { fields: new FieldNames(source.columns), qualifiers });
    }
  }
  if (values.size === 0) return { select, rows };
  const replace = (node: SyntaxExpression) => values.get(node);
  const clauses = rewritten({ where, groupBy, having, qualify, orderBy }, replace);
  return { select: { ...select, ...clauses, items: rewrittenItems(statement.sql, items, replace) }, rows };
}

/** Returns undefined unless WHERE compares the rows of the subquery with those of the enclosing query. */
function correlationOf(
  sql: string,
  query: SyntaxSelect,
  isOuter: (node: SyntaxNode<"name">) => boolean,
): Correlation | undefined {
  const scopesOf = (...roots: readonly SyntaxPart[]): string => {
    const scopes = ownParts(roots).flatMap((part) => (part.kind !== "name" ? [] : isOuter(part) ? "outer" : "inner"));
    return [...new Set(scopes)].sort().join();
  };
  const conditions = conjuncts(query.where);
  if (!conditions.some((condition) => scopesOf(condition) === "inner,outer")) return undefined;
  const own = conditions.filter((condition) => !scopesOf(condition).includes("outer"));
  const keys = conditions
    .filter((condition) => !own.includes(condition))
    .map((condition) => {
      const sides = condition.kind === "binary" && condition.operator === "=" ? [condition.left, condition.right] : [];
      const [inner, outer] = ["inner", "outer"].map((scope) => sides.find((side) => scopesOf(side) === scope));
      if (inner !== undefined && outer !== undefined) return { inner, outer };
      throw refusal(sql, condition.start, "can compare its columns only with =; write ASOF JOIN or a window function");
    });
  if (
    scopesOf(...query.items.map(({ expression }) => expression), ...sortedExpressions(query.orderBy)).includes("outer")
  )
    throw refusal(sql, query.start, "can do so only in WHERE; move the rest of the expression out of the subquery");
  const { start } = query;
  return { keys, where: own.length === 0 ? null : { kind: "and", operands: own, start, end: start } };
}

function decorrelated(statement: StatementContext, query: SyntaxSelect, { keys, where }: Correlation): Decorrelated {
  const { sql } = statement;
  const { id, items, stars, groupBy, having, qualify, distinctOn, limit, offset, start } = query;
  const [item] = items;
  if (item === undefined || items.length > 1 || stars.length > 0) throw refusal(sql, start, "must select one column");
  const parts = ownParts([item.expression]);
  const hasClauses = groupBy.length > 0 || having !== null || qualify !== null || distinctOn !== undefined;
  if (hasClauses || parts.some(isWindowCall) || offset > 0 || (limit ?? 1) !== 1)
    throw refusal(sql, start, "supports only WHERE, ORDER BY and LIMIT 1; write a JOIN instead");
  const range = { start, end: start };
  const keyItems = keys.map(({ inner }, index) => itemOf(inner, keyName(query, index)));
  const source = { ...query.source, qualifiers: ownQualifiers(query.source) };
  const rows = { ...plainSelect(source), id: derivedId(id, 0), where, start };
  const grouped = { ...rows, groupBy: keys.map((_, index) => numberNode(index + 1, range)) };
  const valueName = (index: number): string => innerName(`subquery ${id} value ${index}`);
  if (parts.some(isAggregate)) {
    const aggregates: SyntaxExpression[] = [];
    const value = rewritten(item.expression, (node) => {
      if (node.kind === "name") throw refusal(sql, node.start, `must aggregate "${node.name}" too`);
      if (!isAggregate(node)) return undefined;
      const column = nameNode(valueName(aggregates.push(node) - 1), node);
      return COUNTS.has(functionOf(node)) ? callNode("coalesce", [column, numberNode(0, node)], node) : column;
    });
    const computed = aggregates.map((aggregate, index) => itemOf(aggregate, valueName(index)));
    return { table: { ...grouped, items: [...keyItems, ...computed] }, value };
  }
  const selected = [...keyItems, itemOf(item.expression, valueName(0))];
  const value = nameNode(valueName(0), item);
  if (limit === 1) {
    const isSelected = (key: SyntaxExpression | "all"): key is "all" =>
      key === "all" ||
      key.kind === "number" ||
      (key.kind === "name" && key.qualifier === null && key.name.toLowerCase() === item.alias?.toLowerCase());
    const orderBy = query.orderBy.map((key) =>
      isSelected(key.expression) ? { ...key, expression: item.expression } : key,
    );
    return { table: { ...rows, items: selected, distinctOn: keys.map(({ inner }) => inner), orderBy }, value };
  }
  const table = { ...rows, items: selected, distinct: query.distinct };
  if (hasRepeatedKeys(statement, table, keyItems.length))
    throw refusal(sql, start, "must have one row for each key, but this one has several; add LIMIT 1 or an aggregate");
  return { table, value };
}

/** Runs a query for a key that is not NULL and occurs twice. The keys are the first columns. Returns false until it has run. */
function hasRepeatedKeys({ subqueries }: StatementContext, table: SyntaxSelect, keyCount: number): boolean {
  const { start } = table;
  const range = { start, end: start };
  const columnNames = table.items.map((_, index) => `column ${index}`);
  const keys = columnNames.slice(0, keyCount).map((name) => nameNode(name, range));
  const counts = keys.map((key) => callNode("count", [key], range));
  const operands = counts.map((count) => binaryNode(count, ">", numberNode(1, range), range));
  const repeated: SyntaxSelect = {
    ...plainSelect({ kind: "query", query: table, columnNames, qualifiers: [], start }),
    id: table.id + 1,
    items: [itemOf(numberNode(1, range), "found")],
    groupBy: keys,
    having: { kind: "and", operands, ...range },
  };
  const found = subqueries.exists(repeated, { fields: new FieldNames([]), qualifiers: new Set() });
  return isLiteral(found) && found.value === true;
}

function joined(
  statement: StatementContext,
  { select, rows }: SelectRows,
  { query, table, correlation }: Readonly<{ query: SyntaxSelect; table: SyntaxSelect; correlation: Correlation }>,
  sources: InnerSources,
): Relation {
  const { start } = query;
  const range = { start, end: start };
  const operands = correlation.keys.map(({ outer }, index) =>
    binaryNode(outer, "=", nameNode(keyName(query, index), outer), range),
  );
  const right = tableNode(table, start);
  const join = leftJoinNode(select.source, right, { kind: "and", operands, ...range }, start);
  const found = sources.table(right);
  const relation = {
    ...found.relation,
    columns: found.relation.columns.map((column) => ({ ...column, isHidden: true })),
  };
  // Keys that are distinct as text, such as "1" and "01", could both match a row after a conversion.
  const { keys, others } = bindCondition(statement, join, rows, relation);
  const isConverted = keys.some(({ right: { type } }, index) => {
    const column = relation.columns[index];
    return column?.type === "string" && column.holds !== "nothing" && type !== "string";
  });
  if (!others.some(isLiteral) && (isConverted || others.length > 0))
    throw refusal(statement.sql, start, "must compare single values of one type; convert its key with CAST(… AS …)");
  return bindJoin(statement, join, rows, { ...found, relation });
}
