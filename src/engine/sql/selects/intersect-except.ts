/**
 * Rewrites INTERSECT and EXCEPT as aggregation. The rows of both queries are grouped together, with a marker on those
 * of the first. With ALL, duplicates within each query are numbered first, so that they pair up one to one.
 */

import { plainSelect } from "../parsing/parse-select.js";
import type { SyntaxExpression, SyntaxIntersectOrExcept, SyntaxSelect, SyntaxUnion } from "../parsing/syntax.js";
import { binaryNode, callNode, tableNode } from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";
import { itemOf, nameNode, numberNode, rowNumberNode } from "../tree/rewrite.js";

const MARK = "is of the first";
const NUMBER = "number";
const columnMark = (index: number): string => `column ${index + 1}`;

/** Returns the columns of the combined input: those of the queries, and the marker. */
export const markedColumns = (columns: readonly FieldName[]): readonly FieldName[] => [
  ...columns.map((column, index) => ({ ...column, name: columnMark(index) })),
  { name: MARK, type: "bool" },
];

/** Returns a pipeline of SELECTs over those columns. The last one has the output columns `names`. */
export function setOperationSelects(query: SyntaxIntersectOrExcept, names: readonly string[]): readonly SyntaxSelect[] {
  const { id, start, isAll } = query;
  const range = { start, end: start };
  const named = (name: string): SyntaxExpression => nameNode(name, range);
  const rows = { ...plainSelect(tableNode(query, start)), id };
  const columns = names.map((_, index) => columnMark(index));
  const over = { base: null, partitionBy: [...columns, MARK].map(named), orderBy: [], frame: null, start };
  const kept = [...columns, MARK].map((name) => itemOf(named(name), name));
  const numbered = { ...rows, items: [...kept, itemOf(rowNumberNode(over), NUMBER)] };
  const [marked, all] = [callNode("count", [named(MARK)], range), callNode("count", [], range)];
  const inBoth = [binaryNode(marked, ">", numberNode(0, range), range), binaryNode(marked, "<", all, range)];
  const compared: SyntaxSelect = {
    ...rows,
    items: names.map((name, index) => itemOf(named(columnMark(index)), name)),
    groupBy: [...columns, ...(isAll ? [NUMBER] : [])].map(named),
    having:
      query.kind === "intersect" ? { kind: "and", operands: inBoth, ...range } : binaryNode(marked, "=", all, range),
  };
  return isAll ? [numbered, compared] : [compared];
}

/** Wraps a set operation in `SELECT *`, which takes over its ORDER BY and LIMIT. */
export function allOf(query: SyntaxUnion | SyntaxIntersectOrExcept): SyntaxSelect {
  const { id, start, orderBy, limit, offset } = query;
  const distinct = query.kind === "union" && !query.isAll;
  const stars = [{ start, end: start, before: 0, qualifier: null, excluded: [] }];
  return { ...plainSelect(tableNode(query, start)), id, distinct, stars, orderBy, limit, offset };
}
