/** Recognizes a query that reads no text from the logs, such as an error rate or a percentile. */

import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxExpression } from "../parsing/syntax.js";
import { partsOf, type SyntaxPart } from "./walk.js";

/** Their values say where and when a record was written, or are one of a few levels. */
const METADATA: ReadonlySet<string> = new Set(["_node", "_zone", "_file", "_time", "_level"]);
const COMPARISONS: ReadonlySet<string> = new Set(["=", "<>", "<", "<=", ">", ">="]);
const NUMERIC_AGGREGATE = /^(?:sum|avg|median|(?:approx_)?quantile|p\d+)$/;

const isNumber = ({ kind }: SyntaxExpression): boolean => kind === "number";

/** Returns the operands that a part reads as numbers. */
function numericOperandsOf(part: SyntaxPart): readonly SyntaxExpression[] {
  if (part.kind === "call") return NUMERIC_AGGREGATE.test(part.call.name) ? part.call.arguments : [];
  if (part.kind === "between") return isNumber(part.low) && isNumber(part.high) ? [part.operand] : [];
  if (part.kind === "in") return part.candidates.every(isNumber) ? [part.operand] : [];
  if (part.kind !== "binary" || !COMPARISONS.has(part.operator)) return [];
  return isNumber(part.left) || isNumber(part.right) ? [part.left, part.right] : [];
}

/**
 * Returns the names that a query compares with numbers or aggregates as numbers. Returns undefined if it uses any other column
 * besides {@link METADATA}. Throws a QueryError on a syntax error.
 */
export function numberColumnsOf(sql: string): readonly string[] | undefined {
  const parts = partsOf([parseStatement(sql).query]);
  if (parts.some((part) => part.kind === "join" || (part.kind === "select" && part.stars.length > 0))) return undefined;
  const numeric = new Set<SyntaxPart>(parts.flatMap(numericOperandsOf));
  const names: string[] = [];
  for (const part of parts) {
    if (part.kind !== "name" || (part.qualifier === null && METADATA.has(part.name))) continue;
    if (!numeric.has(part) || part.name.startsWith("_")) return undefined;
    names.push(...(part.qualifier === null ? [] : [part.qualifier]), part.name);
  }
  return names;
}
