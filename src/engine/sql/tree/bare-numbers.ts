/** Finds where a query treats a column as a number without naming a unit. */

import type { SyntaxExpression } from "../parsing/syntax.js";
import { functionOf } from "./expression-facts.js";
import type { SyntaxPart } from "./walk.js";

export interface BareUse {
  readonly column: string;
  /** The number that the column is compared with. Absent if the query returns an aggregate of the column. */
  readonly number?: string;
}

const COMPARISONS: ReadonlySet<string> = new Set(["<", "<=", ">", ">=", "=", "<>"]);
/** The aggregates whose result has the unit of their argument. */
const MEASURING = /^(?:min|max|sum|avg|median|stddev\w*|p\d+|\w*quantile\w*)$/;
const NUMERIC = /^(?:double|float|real|decimal|numeric|(?:big)?int)/i;

/** Returns the column of `took`, `took::double`, `max(took)` and `round(max(took))`. */
function measuredColumnOf(node: SyntaxExpression): string | undefined {
  if (node.kind === "name") return node.name;
  if (node.kind === "cast") return NUMERIC.test(node.typeName) ? measuredColumnOf(node.operand) : undefined;
  const keepsUnit = MEASURING.test(functionOf(node)) || ["round", "coalesce", "abs"].includes(functionOf(node));
  const [first] = node.kind === "call" && keepsUnit ? node.call.arguments : [];
  return first && measuredColumnOf(first);
}

/** Returns the text of `1000` and of `'1000'`. */
function numberOf(node: SyntaxExpression): string | undefined {
  if (node.kind === "number") return node.text;
  return node.kind === "string" && /^\d+(?:\.\d+)?$/.test(node.value) ? node.value : undefined;
}

function comparisons(operand: SyntaxExpression, others: readonly SyntaxExpression[]): readonly BareUse[] {
  const column = measuredColumnOf(operand);
  // Zero is the same in every unit.
  const number = others.map(numberOf).findLast((text) => text !== undefined && Number(text) !== 0);
  return column !== undefined && number !== undefined ? [{ column, number }] : [];
}

const hasAggregate = (node: SyntaxExpression | undefined): boolean =>
  node?.kind === "call" && (MEASURING.test(functionOf(node)) || hasAggregate(node.call.arguments[0]));

function usesIn(part: SyntaxPart): readonly BareUse[] {
  if (part.kind === "between") return comparisons(part.operand, [part.low, part.high]);
  if (part.kind === "in") return comparisons(part.operand, part.candidates);
  if (part.kind === "binary" && COMPARISONS.has(part.operator))
    return [...comparisons(part.left, [part.right]), ...comparisons(part.right, [part.left])];
  if (part.kind !== "select") return [];
  return part.items.flatMap(({ expression }) => {
    const column = hasAggregate(expression) ? measuredColumnOf(expression) : undefined;
    return column === undefined ? [] : { column };
  });
}

export const bareUsesIn = (parts: readonly SyntaxPart[]): readonly BareUse[] => parts.flatMap(usesIn);
