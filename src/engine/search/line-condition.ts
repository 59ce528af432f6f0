/** Derives from a search a condition on single lines, which needs no format. */

import type { Search, SearchNode } from "./parse-search.js";
import { partsOf } from "./pattern-regex.js";
import { fieldTestsOf, searchPredicate } from "./search-sql.js";

/**
 * Returns a SQL condition on `_raw` that at least one line of every matching record satisfies. Returns undefined if the
 * search requires no literal text, or tests a field, whose meaning depends on the formats of all files.
 */
export function lineCondition(search: Search): string | undefined {
  const root = fieldTestsOf(search.root).length === 0 ? requiredText(search.root) : undefined;
  return root && searchPredicate({ ...search, root });
}

/** The terms of an AND may be on different lines of a record, and a wildcard or a regular expression may span lines. */
function requiredText(node: SearchNode): SearchNode | undefined {
  if (node.kind === "word" || node.kind === "phrase") {
    const [text, more] = partsOf(node).filter((part) => part !== "");
    return text === undefined || more !== undefined || /[\r\n]/.test(text) ? undefined : node;
  }
  if (!("operands" in node)) return undefined;
  const operands = node.operands.flatMap((operand) => requiredText(operand) ?? []);
  if (node.kind === "or") return operands.length === node.operands.length ? { kind: "or", operands } : undefined;
  // A longer text is likely to be rarer.
  const lengthOf = (operand: SearchNode): number => ("text" in operand ? operand.text.length : 0);
  return operands.toSorted((left, right) => lengthOf(right) - lengthOf(left))[0];
}
