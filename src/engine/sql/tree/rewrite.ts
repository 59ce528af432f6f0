/** Rewrites the expressions of a syntax tree. */

import type { SyntaxExpression, SyntaxItem, SyntaxSelect, TextRange } from "../parsing/syntax.js";
import { callNode, type SyntaxWindow } from "../parsing/syntax.js";
import { itemName } from "./expression-facts.js";

/** Returns the replacement of an expression, or undefined to rewrite its operands. */
export type Replace = (node: SyntaxExpression) => SyntaxExpression | undefined;

const isExpression = (value: object): value is SyntaxExpression => "kind" in value && "end" in value;

/** Copies expressions, or anything that contains them, from the top down. Subqueries are not entered. */
export function rewritten<Part>(part: Part, replace: Replace): Part {
  if (typeof part !== "object" || part === null || "id" in part) return part;
  if (Array.isArray(part)) return part.map((element) => rewritten(element, replace)) as Part;
  const replacement = isExpression(part) ? replace(part) : undefined;
  const copied = () => Object.entries(part).map(([key, value]) => [key, rewritten(value, replace)]);
  return (replacement ?? Object.fromEntries(copied())) as Part;
}

/** Rewrites a select list, whose columns keep their names. */
export const rewrittenItems = (sql: string, items: SyntaxSelect["items"], replace: Replace): readonly SyntaxItem[] =>
  items.map((item) => {
    const expression = rewritten(item.expression, replace);
    const isRenamed = expression.kind === "name" && replace(item.expression) !== undefined;
    return { ...item, expression, alias: isRenamed ? itemName(sql, item) : item.alias };
  });

export const nameNode = (name: string, { start, end }: TextRange): SyntaxExpression => ({
  kind: "name",
  qualifier: null,
  name,
  start,
  end,
});

export const numberNode = (value: number, { start, end }: TextRange): SyntaxExpression => ({
  kind: "number",
  text: String(value),
  start,
  end,
});

/** Builds `row_number() OVER (…)`. */
export function rowNumberNode(over: SyntaxWindow): SyntaxExpression {
  const node = callNode("row_number", [], { start: over.start, end: over.start });
  return { ...node, call: { ...node.call, over } };
}

export const itemOf = (expression: SyntaxExpression, alias: string): SyntaxItem => ({
  expression,
  alias,
  start: expression.start,
  end: expression.end,
});

/** Above the numbers of written queries and of their parts. */
const DERIVED_QUERIES = 2 ** 26;
const MAX_DERIVED = 64;

/** Returns the number of a query that a rewrite derives from the written query `id`. `index` is below 64. */
export const derivedId = (id: number, index: number): number => DERIVED_QUERIES + id * MAX_DERIVED + index;
