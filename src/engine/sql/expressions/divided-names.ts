/** Finds the columns whose type decides whether a `//` truncates, even if it applies to their aggregates or to a subquery's result. */

import { parseStatement } from "../parsing/parse-query.js";
import type { SyntaxExpression, SyntaxItem, SyntaxNode } from "../parsing/syntax.js";
import { partsOf } from "../parsing/syntax-parts.js";

type Name = SyntaxNode<"name">;

/** The result of these is whole if all arguments are. */
const OF_ALL_ARGUMENTS = /^(?:coalesce|ifnull|greatest|least)$/;
/** The result of these is whole if the first argument is. */
const OF_FIRST_ARGUMENT =
  /^(?:abs|round|nullif|sum|min|max|first|last|any_value|mode|min_by|max_by|arg_min|arg_max|lag|lead|first_value|last_value)$/;

/** Returns the operands that must be whole for `node` to be, or undefined if it can have a fraction anyway. */
function decidingOperands(node: SyntaxExpression): readonly SyntaxExpression[] | undefined {
  switch (node.kind) {
    case "number":
      return /^\d+$/.test(node.text) ? [] : undefined;
    case "null":
      return [];
    case "negate":
      return [node.operand];
    case "binary":
      return ["+", "-", "*", "%", "//"].includes(node.operator) ? [node.left, node.right] : undefined;
    case "case":
      return [...node.branches.map(({ value }) => value), ...(node.otherwise === null ? [] : [node.otherwise])];
    case "cast":
      return /int/i.test(node.typeName) ? [] : undefined;
    case "subquery":
      return node.query.kind === "select" ? node.query.items.map(({ expression }) => expression) : undefined;
    case "call": {
      const { name, arguments: operands } = node.call;
      if (name === "count") return [];
      if (OF_ALL_ARGUMENTS.test(name)) return operands;
      return OF_FIRST_ARGUMENT.test(name) ? operands.slice(0, 1) : undefined;
    }
    default:
      return undefined;
  }
}

/**
 * Returns the lowercase names that a division reads, directly or through aliases, except those for which `isSettled` is true.
 * Returns none if the result has a fraction whatever their types are.
 */
export function dividedNames(
  sql: string,
  division: SyntaxExpression,
  isSettled: (name: Name) => boolean,
): readonly string[] {
  const selects = partsOf([parseStatement(sql).query]).flatMap((part) => (part.kind === "select" ? part : []));
  const unread = new Set<SyntaxItem>(selects.flatMap(({ items }) => items));
  const names = new Set<string>();
  const pending = [division];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    if (node.kind !== "name") {
      const operands = decidingOperands(node);
      if (operands === undefined) return [];
      pending.push(...operands);
    } else if (!isSettled(node)) {
      const name = node.name.toLowerCase();
      names.add(name);
      for (const item of unread) {
        if (item.alias?.toLowerCase() !== name) continue;
        unread.delete(item);
        pending.push(item.expression);
      }
    }
  }
  return [...names];
}
