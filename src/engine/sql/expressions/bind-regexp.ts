/** Rewrites calls of regular expression functions before binding, moving their options into the pattern. */

import { PATTERN_OPTIONS } from "../../functions/scalar/patterns.js";
import type { SyntaxCall, SyntaxExpression } from "../parsing/syntax.js";
import { binaryNode, type CallNode } from "../parsing/syntax.js";
import type { Binder } from "./binder.js";

/** The index of the optional `options` argument. */
const OPTIONS_AT: ReadonlyMap<string, number> = new Map([
  ["regexp_matches", 2],
  ["regexp_full_match", 2],
  ["regexp_extract", 3],
  ["regexp_extract_all", 3],
  ["regexp_replace", 3],
]);

/**
 * `regexp_matches(a, 'b', 'i')` becomes `regexp_matches(a, '(?i)b')`. `regexp_full_match` becomes an anchored match.
 */
export function plainPatternCall(binder: Binder, node: CallNode): CallNode {
  const { name, arguments: written } = node.call;
  const at = OPTIONS_AT.get(name);
  if (at === undefined) return node;
  const options = optionsOf(binder, name, written[at]);
  const flags = [...options].filter((letter) => PATTERN_OPTIONS.includes(letter)).join("");
  const isWhole = name === "regexp_full_match";
  const [subject, pattern] = written;
  if (subject === undefined || pattern === undefined || (flags === "" && !isWhole)) return withoutOptions(node, at);
  const open = isWhole ? `\\A(?${flags}:` : `(?${flags})`;
  const text = (value: string): SyntaxExpression => ({ kind: "string", value, start: node.start, end: node.end });
  const whole = binaryNode(binaryNode(text(open), "||", pattern, node), "||", text(isWhole ? ")\\z" : ""), node);
  const call: SyntaxCall = {
    ...node.call,
    name: isWhole ? "regexp_matches" : name,
    arguments: [subject, whole, ...written.slice(2)],
  };
  return withoutOptions({ ...node, call }, at);
}

/** `regexp_replace` keeps its options, because `g` is not an inline flag. */
function withoutOptions(node: CallNode, at: number): CallNode {
  if (node.call.name === "regexp_replace") return node;
  return { ...node, call: { ...node.call, arguments: node.call.arguments.filter((_, index) => index !== at) } };
}

function optionsOf(binder: Binder, name: string, node: SyntaxExpression | undefined): string {
  if (node === undefined) return "";
  const known = name === "regexp_replace" ? `g${PATTERN_OPTIONS}` : PATTERN_OPTIONS;
  if (node.kind === "string" && [...node.value].every((letter) => known.includes(letter))) return node.value;
  const letters = [...known].join(", ");
  throw binder.failure(
    "bad-literal",
    node.start,
    `the options of ${name} must be a string constant made of the letters ${letters}`,
  );
}
