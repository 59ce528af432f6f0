/** Recognizes a search that was written as a regular expression for grep, although its words are literal. */

import type { Search, SearchNode } from "./parse-search.js";

/** What a regular expression has, and a log seldom does. */
const CLEAR_SYNTAX = /\.\*[^.]|\.\+|\\[|.(<{]|\\[dsw][+*{]|\[\^?\w-\w|\[\[:|^\^[\w#$[]/;
/** What a log has too: `a|b`, `com.shop.*`, `[Ee]rror` or a dollar sign at the end. */
const POSSIBLE_SYNTAX = /.\|.|\.\*|\[[A-Z][a-z]\]\w|\[[a-z][A-Z]\]\w|\\[bdsw[]|.\$$/;
/** In a basic regular expression, these are operators only after a backslash. */
const BASIC_OPERATOR = /\\[|(){}+?]/;

export interface RegexReading {
  /** The first word that has the syntax of a regular expression. */
  readonly word: string;
  /** False if the word is also plausible as text. */
  readonly isClear: boolean;
  /** The whole text of the search as an expression for `-E`. */
  readonly source: string;
}

function wordsOf(node: SearchNode): readonly string[] {
  if ("operands" in node) return node.operands.flatMap(wordsOf);
  if (node.kind === "field")
    return node.value.kind === "word" && node.value.text.includes("\\|") ? [node.asText.text] : [];
  return node.kind === "word" ? [node.text] : [];
}

/** Converts a basic regular expression, in which `\(` opens a group and `(` is literal, to an extended one. */
function extended(text: string): string {
  // Without `\|` or `\{`, which suggest a basic expression, `\(` is more likely a literal parenthesis.
  if (!/\\[|{]/.test(text)) return text;
  return text.replace(/\[\^?\]?[^\]]*\]|\\.|[|(){}+?]/g, (token) =>
    token.length === 1 ? `\\${token}` : token.length === 2 && BASIC_OPERATOR.test(token) ? token.slice(1) : token,
  );
}

/** Returns undefined if no word of the search looks like a regular expression. Negated words do not count. */
export function regexReadingOf({ root, text }: Pick<Search, "root" | "text">): RegexReading | undefined {
  const words = wordsOf(root);
  const clear = words.find((word) => CLEAR_SYNTAX.test(word));
  const word = clear ?? words.find((one) => POSSIBLE_SYNTAX.test(one) || one === "|");
  return word === undefined ? undefined : { word, isClear: clear !== undefined, source: extended(text) };
}

/** Returns the reading of each word below an OR, where the matches of another alternative can hide that it has none. */
export function alternativeReadingsOf(node: SearchNode): readonly RegexReading[] {
  if (node.kind === "and") return node.operands.flatMap(alternativeReadingsOf);
  const words = node.kind === "or" ? wordsOf(node).filter((word) => word !== "|") : [];
  return words.flatMap((text) => regexReadingOf({ root: { kind: "word", text }, text }) ?? []);
}
