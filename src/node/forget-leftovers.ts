/**
 * A test of a field misses the lines that do not parse. These functions widen a search to the text of its values, so that
 * `logmr forget` can report the records that may remain.
 */

import { literalRegex, NODE, type Search } from "../engine/front/search.js";

type Node = Search["root"];
type Test = Extract<Node, { kind: "field" }>;

/** A value that stands for many texts, such as `5xx` or `10.0.0.0/8`. */
const RANGE = /^(?:\*|\dxx|[\da-f.:]+\/\d+)$/i;

const wholeWord = (text: string): Node => ({
  kind: "regex",
  text: `${/^\w/.test(text) ? "\\b" : ""}${literalRegex(text)}${/\w$/.test(text) ? "\\b" : ""}`,
});

/** Returns the text that a line must have to pass a test: the value, or else the name of the field. */
function textOf({ name, operator, value }: Test): Node {
  if (value.kind === "regex") return { kind: "regex", text: value.text.replace(/^\^|(?<!\\)\$$/g, "") };
  if (operator !== ":" || RANGE.test(value.text)) return wholeWord(name.slice(name.lastIndexOf(".") + 1));
  // Other characters may be escaped in the line.
  return /^[\w.@ -]+$/.test(value.text) ? wholeWord(value.text) : value;
}

/** These fields do not depend on parsing. */
const isSupplied = ({ name }: Test): boolean => name === NODE || /^_(?:raw|file|node|zone|offset)$/.test(name);

function mapTests(node: Node, replace: (test: Test) => Node): Node {
  if ("operands" in node) return { ...node, operands: node.operands.map((operand) => mapTests(operand, replace)) };
  return node.kind === "field" && !isSupplied(node) ? replace(node) : node;
}

/** Returns a search for the text of any value that `search` requires of a field, or undefined if there is none. */
export function valuesSearch(search: Search): Search | undefined {
  const operands: Node[] = [];
  mapTests(search.root, (test) => {
    operands.push(textOf(test));
    return test;
  });
  return operands.length === 0 ? undefined : { ...search, root: { kind: "or", operands } };
}

/** Returns a search in which the text of a value also passes its test. */
export const widenedSearch = (search: Search): Search => ({
  ...search,
  root: mapTests(search.root, (test) => ({ kind: "or", operands: [test, textOf(test)] })),
});
