/** Parses the right side of `status = ANY (ARRAY[404, 500])`, `url NOT LIKE ALL ([…])` and `id = ANY (SELECT …)`. */

import { innerName } from "../../plan.js";
import { isQueryAhead, parseOperandQuery } from "./parse-primary.js";
import { type BinaryOperator, callNode, type SyntaxExpression } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

/** The function of `x = ANY (column)`. A query cannot call it by name. */
export const EQUALS_ANY = innerName("= any");

/** The left side and the operator. */
export interface Comparison {
  readonly operand: SyntaxExpression;
  readonly operator: BinaryOperator | "like" | "ilike";
  /** Set for NOT LIKE, which the caller negates as a whole. */
  readonly isNegated?: boolean;
  readonly start: number;
}

export const isQuantifierAhead = (cursor: TokenCursor): boolean =>
  ["any", "some", "all"].some((word) => cursor.isKeyword(word)) && cursor.isSymbol("(", 1);

/** Rewrites the comparison with IN, OR or AND. Throws a QueryError. */
export function parseQuantified(
  cursor: TokenCursor,
  { operand, operator, isNegated = false, start }: Comparison,
  readExpression: (cursor: TokenCursor) => SyntaxExpression,
): SyntaxExpression {
  const quantifier = cursor.next();
  const name = quantifier.text.toUpperCase();
  const isAll = (name === "ALL") !== isNegated;
  const isMembership = operator === (isAll ? "<>" : "=");
  const range = () => ({ start, end: cursor.lastEnd });
  const membership = (test: SyntaxExpression): SyntaxExpression =>
    isAll ? { kind: "not", operand: test, ...range() } : test;
  const refusal = (problem: string) =>
    cursor.failure("not-supported", `${operator.toUpperCase()} ${name} ${problem}`, quantifier.start);
  if (isQueryAhead(cursor, 1)) {
    if (!isMembership)
      throw refusal("is not supported with a subquery; compare with its min() or max(), or write EXISTS");
    return membership({ kind: "in-query", operand, query: parseOperandQuery(cursor), ...range() });
  }
  cursor.expectSymbol("(");
  if (cursor.isSymbol("[", 1)) cursor.takeKeywords("array");
  const list = readExpression(cursor);
  if (list.kind === "string" || cursor.isSymbol(",")) throw refusal(`takes a list; write ${name} (ARRAY['a', 'b'])`);
  cursor.expectSymbol(")");
  if (list.kind !== "call" || list.call.name !== "list_value") {
    if (!isMembership) throw refusal("needs a list in brackets; for a column, write FROM logs, unnest(list) AS t(x)");
    return membership(callNode(EQUALS_ANY, [list, operand], range()));
  }
  const candidates = list.call.arguments;
  if (candidates.length === 0) return { kind: "boolean", value: isAll, ...range() };
  if (isMembership) return membership({ kind: "in", operand, candidates, ...range() });
  const operands = candidates.map(
    (value): SyntaxExpression =>
      operator === "like" || operator === "ilike"
        ? { kind: operator, operand, pattern: value, ...range() }
        : { kind: "binary", operator, left: operand, right: value, ...range() },
  );
  return { kind: isAll ? "and" : "or", operands, ...range() };
}
