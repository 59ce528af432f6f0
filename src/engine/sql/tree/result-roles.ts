/**
 * Divides the columns of a result into measurements, and the labels that identify a row. Every function throws a QueryError
 * for a syntax error.
 */

import { sqlString } from "../../../base/sql-text.js";
import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxItem, SyntaxSelect } from "../parsing/syntax.js";
import { isAggregated, itemName, namesIn, textOf } from "./expression-facts.js";
import { isWrittenSelect, partsOf, type SyntaxPart } from "./walk.js";

/** Returns the selected group keys. An item that refers to the alias of an aggregate is not one. */
export function keyItemsOf({ items, groupBy }: SyntaxSelect): readonly SyntaxItem[] {
  if (groupBy !== "all" && groupBy.length === 0) return [];
  const aliases = new Set<string | undefined>();
  return items.filter((item) => {
    const isMeasured = isAggregated(item) || namesIn([item.expression]).some((name) => aliases.has(name));
    if (isMeasured) aliases.add(item.alias?.toLowerCase());
    return !isMeasured;
  });
}

/** Returns a test for the result columns that are computed from an aggregate or a window function, or are named `value`. */
export function measurementTest(sql: string): (column: string) => boolean {
  const names = new Set(["value"]);
  const isExpression = (part: SyntaxPart): boolean => "end" in part;
  const tables = partsOf([parseStatement(sql).query], isExpression);
  // The parser numbers a query after those that it reads.
  for (const select of tables.filter(isWrittenSelect).sort((left, right) => left.id - right.id)) {
    const renamings = tables.flatMap((part) =>
      part.kind === "query" && part.query === select ? [part.columnNames] : [],
    );
    for (const [index, item] of select.items.entries()) {
      if (!isAggregated(item) && !namesIn([item.expression]).some((name) => names.has(name))) continue;
      const aliases = renamings.flatMap((columns) => columns?.[index] ?? []);
      for (const name of [itemName(sql, item), ...aliases]) names.add(name.toLowerCase());
    }
  }
  return (column) => names.has(column.toLowerCase());
}

/**
 * Returns a condition that holds if a label shows the value of `key`. A label differs from a cast to text: it has `2` for the
 * double 2.0, ISO 8601 for a timestamp, no text for NULL, and a digest instead of the end of a long value.
 */
function hasLabel(key: string, label: string): string {
  const [text, value] = [`CAST(${key} AS VARCHAR)`, sqlString(label)];
  const [, start] = /^(.{100,})\u2026[0-9a-f]{8}$/s.exec(label) ?? [];
  if (start !== undefined) return `starts_with(${text}, ${sqlString(start)})`;
  const type = /^\d{4}-\d\d-\d\dT/.test(label) ? "TIMESTAMP" : /^-?\d/.test(label) ? "DOUBLE" : undefined;
  const isSame = `coalesce(${text}, '') = ${value}`;
  if (type === undefined) return isSame;
  const types = type === "DOUBLE" ? "'DOUBLE'" : "'TIMESTAMP', 'DATE'";
  return `(${isSame} OR typeof(${key}) IN (${types}) AND TRY_CAST(${text} AS ${type}) = TRY_CAST(${value} AS ${type}))`;
}

/** Returns a condition for the records that make up the row with these labels, or undefined if the query reads no logs directly. */
export function recordsOfRow(sql: string, labels: Readonly<Record<string, string>>): string | undefined {
  let { query } = parseStatement(sql);
  while (query.kind === "select" && query.source.kind === "query") query = query.source.query;
  if (!isWrittenSelect(query) || query.source.kind !== "logs") return undefined;
  const keys = query.items.flatMap((item) => {
    const label = Object.entries(labels).find(([name]) => name.toLowerCase() === itemName(sql, item).toLowerCase());
    if (label === undefined) return [];
    const [list] =
      item.expression.kind === "call" && item.expression.call.name === "unnest" ? item.expression.call.arguments : [];
    if (list !== undefined) return `list_contains(${textOf(sql, list)}, ${sqlString(label[1])})`;
    return hasLabel(textOf(sql, item), label[1]);
  });
  return [`(${textOf(sql, query.places.where) || "true"})`, ...keys].join(" AND ");
}
