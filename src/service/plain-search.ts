import { orElse } from "../base/or-else.js";
import { parseSearch, type Search } from "../engine/front/search.js";

const MAX_PATTERNS = 16;

/** Counts a regular expression or an inner wildcard as infinitely many, because highlighting its matches can take quadratic time. */
function patternsIn(node: Search["root"]): number {
  if ("operands" in node) return node.operands.reduce((sum, operand) => sum + patternsIn(operand), 0);
  if (node.kind === "not") return patternsIn(node.operand);
  const { kind, text } = node.kind === "field" ? node.value : node;
  const highlighted = node.kind === "field" ? node.asText.text : text;
  return kind === "regex" || (kind === "word" && /[^*]\*+[^*]/.test(highlighted)) ? Number.POSITIVE_INFINITY : 1;
}

/** Whether a search has only a few literal terms, so that compiling and highlighting it is quick. One with a mistake fails quickly. */
export const isPlainSearch = (text: unknown): boolean =>
  typeof text !== "string" || orElse(() => patternsIn(parseSearch(text).root) <= MAX_PATTERNS, true);
