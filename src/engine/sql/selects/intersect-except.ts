/**
 * Rewrites INTERSECT and EXCEPT as aggregation. The rows of both queries are grouped together, with a marker on those
 * of the first. With ALL, duplicates within each query are numbered first, so that they pair up one to one.
 */

import { NO_TAIL } from "../parsing/parse-select.js";
import type {
  SyntaxCall,
  SyntaxExpression,
  SyntaxIntersectOrExcept,
  SyntaxItem,
  SyntaxSelect,
  SyntaxUnion,
} from "../parsing/syntax.js";
import type { FieldName } from "../scope.js";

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
  const named = (name: string): SyntaxExpression => ({ kind: "name", qualifier: null, name, ...range });
  const item = (expression: SyntaxExpression, alias: string): SyntaxItem => ({ expression, alias, ...range });
  const same = (name: string): SyntaxItem => item(named(name), name);
  const call = (parts: Partial<SyntaxCall> & Pick<SyntaxCall, "name">): SyntaxExpression => ({
    kind: "call",
    call: { arguments: [], star: false, distinct: false, filter: null, over: null, ...parts },
    ...range,
  });
  const select = (parts: Partial<SyntaxSelect>): SyntaxSelect => ({
    kind: "select",
    id,
    start,
    distinct: false,
    items: [],
    stars: [],
    where: null,
    groupBy: [],
    having: null,
    source: { kind: "query", query, columnNames: null, qualifiers: [], start },
    qualify: null,
    windows: new Map(),
    ...NO_TAIL,
    ...parts,
  });
  const columns = names.map((_, index) => columnMark(index));
  const window = {
    base: null,
    partitionBy: [...columns, MARK].map(named),
    orderBy: [],
    frame: null,
    start,
  };
  const numbered = select({
    items: [...[...columns, MARK].map(same), item(call({ name: "row_number", over: window }), NUMBER)],
  });
  const marked = call({ name: "count", arguments: [named(MARK)] });
  const all = call({ name: "count", star: true });
  const isInBoth: SyntaxExpression = {
    kind: "and",
    ...range,
    operands: [
      { kind: "binary", operator: ">", left: marked, right: { kind: "number", text: "0", ...range }, ...range },
      { kind: "binary", operator: "<", left: marked, right: all, ...range },
    ],
  };
  const isOnlyInFirst: SyntaxExpression = { kind: "binary", operator: "=", left: marked, right: all, ...range };
  const compared = select({
    items: names.map((name, index) => item(named(columnMark(index)), name)),
    groupBy: [...columns, ...(isAll ? [NUMBER] : [])].map(named),
    having: query.kind === "intersect" ? isInBoth : isOnlyInFirst,
  });
  return isAll ? [numbered, compared] : [compared];
}

/** Wraps a set operation in `SELECT *`, which takes over its ORDER BY and LIMIT. */
export function allOf(query: SyntaxUnion | SyntaxIntersectOrExcept): SyntaxSelect {
  const { id, start, orderBy, limit, offset } = query;
  return {
    ...{
      kind: "select",
      id,
      start,
      distinct: query.kind === "union" && !query.isAll,
      items: [],
      stars: [{ start, end: start, before: 0, qualifier: null, excluded: [] }],
    },
    source: { kind: "query", query, columnNames: null, qualifiers: [], start },
    where: null,
    groupBy: [],
    having: null,
    qualify: null,
    windows: new Map(),
    orderBy,
    limit,
    offset,
  };
}
