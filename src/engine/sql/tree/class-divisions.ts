/** Finds divisions that are written as if they dropped the remainder, as they do in PostgreSQL and SQLite. */

import type { SyntaxExpression, SyntaxNode, SyntaxSelect } from "../parsing/syntax.js";
import { keyItemsOf } from "./result-roles.js";
import { groupKeysOf, type SyntaxPart } from "./walk.js";

const isInteger = (node: SyntaxExpression): node is SyntaxNode<"number"> =>
  node.kind === "number" && /^\d+$/.test(node.text);

/** Returns the divisor in `x / 100`, and in labels and bounds made from it, such as `x / 100 || 'xx'` and `x / 100 * 100`. */
function divisorsIn(node: SyntaxExpression): readonly string[] {
  if (node.kind === "cast") return /^(?:varchar|text|string)$/.test(node.typeName) ? divisorsIn(node.operand) : [];
  if (node.kind === "call") return node.call.name === "concat" ? node.call.arguments.flatMap(divisorsIn) : [];
  if (node.kind !== "binary") return [];
  if (node.operator === "/") return isInteger(node.right) ? [node.right.text] : [];
  return ["*", "+", "-", "||"].includes(node.operator) ? [node.left, node.right].flatMap(divisorsIn) : [];
}

/** Returns the keys of GROUP BY, with positions and aliases resolved. */
export function resolvedKeys(select: SyntaxSelect): readonly SyntaxExpression[] {
  const { items, groupBy } = select;
  if (groupBy === "all") return keyItemsOf(select).map(({ expression }) => expression);
  return groupKeysOf(select).map((key) => {
    if (key.kind === "number") return items[Number(key.text) - 1]?.expression ?? key;
    const isNamed = (alias: string | null): boolean =>
      key.kind === "name" && alias?.toLowerCase() === key.name.toLowerCase();
    return items.find(({ alias }) => isNamed(alias))?.expression ?? key;
  });
}

/** Returns the expressions that a part uses as classes: it groups by them, or tests them for equality with integers. */
function classesOf(part: SyntaxPart): readonly SyntaxExpression[] {
  if (part.kind === "select") return resolvedKeys(part);
  if (part.kind === "call") return part.call.over?.partitionBy ?? [];
  if (part.kind === "in") return part.candidates.every(isInteger) ? [part.operand] : [];
  if (part.kind !== "binary" || (part.operator !== "=" && part.operator !== "<>")) return [];
  return isInteger(part.right) ? [part.left] : isInteger(part.left) ? [part.right] : [];
}

/** Returns the integer divisors of the quotients that these parts use as classes, as in `GROUP BY status / 100`. */
export const classDivisorsIn = (parts: readonly SyntaxPart[]): readonly string[] =>
  parts.flatMap(classesOf).flatMap(divisorsIn);
