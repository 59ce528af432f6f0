/**
 * Parses expressions by precedence climbing, in linear time. From lowest to highest: OR; AND; NOT; IS and comparisons;
 * LIKE, IN, BETWEEN and `~`; `||`; `+ -`; `* / // %`; unary minus; `::`, `[]` and `->`.
 */

import { refuseOperator, refuseSymbol } from "./other-dialects.js";
import { isQueryAhead, parseKey, parseOperandQuery, parsePrimary } from "./parse-primary.js";
import { isQuantifierAhead, parseQuantified } from "./parse-quantified.js";
import { parseTypeName } from "./parse-type-name.js";
import { type BinaryOperator, callNode, type SyntaxExpression, type SyntaxNode } from "./syntax.js";
import { MAX_NESTING, type TokenCursor } from "./token-cursor.js";

const operators = (...symbols: readonly BinaryOperator[]): Map<string, BinaryOperator> =>
  new Map(symbols.map((symbol) => [symbol, symbol]));

const COMPARISONS = operators("=", "<>", "<", "<=", ">", ">=").set("==", "=").set("!=", "<>");
const ADDITIVE = operators("+", "-");
const CONCATENATION = operators("||");
/** The regular expression operators. */
const MATCHING: ReadonlySet<string> = new Set(["~", "!~", "~*", "!~*"]);
const MULTIPLICATIVE = operators("*", "/", "//", "%");

export const parseExpression = (cursor: TokenCursor): SyntaxExpression => cursor.nested(() => parseChain(cursor, "or"));

function parseChain(cursor: TokenCursor, kind: "and" | "or"): SyntaxExpression {
  const readOperand = (): SyntaxExpression => (kind === "or" ? parseChain(cursor, "and") : parseNot(cursor));
  const { start } = cursor.peek();
  const first = readOperand();
  if (!cursor.isKeyword(kind)) return first;
  const operands = [first];
  while (cursor.takeKeywords(kind)) operands.push(readOperand());
  return { kind, operands, start, end: cursor.lastEnd };
}

function parseNot(cursor: TokenCursor): SyntaxExpression {
  if (!cursor.isKeyword("not")) return parseComparison(cursor);
  const { start } = cursor.next();
  const operand = cursor.nested(() => parseNot(cursor));
  return { kind: "not", operand, start, end: cursor.lastEnd };
}

function parseComparison(cursor: TokenCursor): SyntaxExpression {
  const { start } = cursor.peek();
  let left = parseBinary(cursor, COMPARISONS, parsePredicate);
  while (cursor.takeKeywords("is")) left = parseIs(cursor, left, start);
  if (cursor.isKeyword("isnull") || cursor.isKeyword("notnull")) {
    throw cursor.unexpected("expected parentheses around IS, or AS before an alias");
  }
  return left;
}

function parseIs(cursor: TokenCursor, operand: SyntaxExpression, start: number): SyntaxExpression {
  const negated = cursor.takeKeywords("not");
  const range = { start, end: cursor.peek().end };
  if (cursor.takeKeywords("null")) return negateIf(negated, { kind: "is-null", operand, ...range });
  if (cursor.takeKeywords("true")) return negateIf(negated, { kind: "is-boolean", value: true, operand, ...range });
  if (cursor.takeKeywords("false")) return negateIf(negated, { kind: "is-boolean", value: false, operand, ...range });
  if (cursor.takeKeywords("distinct")) {
    cursor.expectKeyword("from");
    const right = parsePredicate(cursor);
    return negateIf(negated, { kind: "is-distinct", left: operand, right, start, end: cursor.lastEnd });
  }
  throw cursor.unexpected("expected NULL, TRUE or FALSE after IS", ["NULL", "TRUE", "FALSE"]);
}

function parsePredicate(cursor: TokenCursor): SyntaxExpression {
  const { start } = cursor.peek();
  let operand = parseConcatenation(cursor);
  while (true) {
    const negated =
      cursor.isKeyword("not") &&
      ["in", "like", "ilike", "between", "similar"].some((word) => cursor.isKeyword(word, 1));
    if (negated) cursor.next();
    const predicate = parsePredicateTail(cursor, operand, start, negated);
    if (predicate === undefined) return operand;
    operand = negateIf(negated, predicate);
  }
}

function parsePredicateTail(
  cursor: TokenCursor,
  operand: SyntaxExpression,
  start: number,
  isNegated: boolean,
): SyntaxExpression | undefined {
  if (cursor.takeKeywords("between")) {
    const low = parseConcatenation(cursor);
    cursor.expectKeyword("and");
    const high = parseConcatenation(cursor);
    return { kind: "between", operand, low, high, start, end: cursor.lastEnd };
  }
  if (cursor.isKeyword("in") && cursor.isSymbol("(", 1) && isQueryAhead(cursor, 2)) {
    cursor.next();
    const query = parseOperandQuery(cursor);
    return { kind: "in-query", operand, query, start, end: cursor.lastEnd };
  }
  if (cursor.takeKeywords("in")) {
    if (cursor.isSymbol("[") || ["word", "name"].includes(cursor.peek().kind)) {
      const list = parseSuffix(cursor);
      if (list.kind !== "call" || list.call.name !== "list_value")
        return callNode("list_contains", [list, operand], { start, end: cursor.lastEnd });
      return { kind: "in", operand, candidates: list.call.arguments, start, end: cursor.lastEnd };
    }
    const candidates = parseList(cursor);
    return { kind: "in", operand, candidates, start, end: cursor.lastEnd };
  }
  for (const kind of ["like", "ilike"] as const) {
    if (!cursor.takeKeywords(kind)) continue;
    if (isQuantifierAhead(cursor))
      return parseQuantified(cursor, { operand, operator: kind, isNegated, start }, parseExpression);
    const pattern = parseConcatenation(cursor);
    if (cursor.takeKeywords("escape")) return { ...escapedLike(cursor, kind, operand, pattern), start };
    const isAscii = takeAsciiCollation(cursor);
    return { kind, operand, pattern, ...(isAscii && { isAscii }), start, end: cursor.lastEnd };
  }
  if (cursor.takeKeywords("similar", "to")) {
    const pattern = parseConcatenation(cursor);
    return callNode("regexp_full_match", [operand, pattern], { start, end: cursor.lastEnd });
  }
  const symbol = cursor.peek();
  if (symbol.kind === "symbol" && MATCHING.has(symbol.text)) {
    cursor.next();
    const pattern = parseConcatenation(cursor);
    const range = { start, end: cursor.lastEnd };
    const ignoresCase = symbol.text.endsWith("*");
    const match: SyntaxExpression = ignoresCase
      ? callNode("regexp_matches", [operand, pattern, { kind: "string", value: "i", ...range }], range)
      : { kind: "matches", operand, pattern, ...range };
    return negateIf(symbol.text.startsWith("!"), match);
  }
  if (cursor.takeKeywords("isnull")) return { kind: "is-null", operand, start, end: cursor.lastEnd };
  if (cursor.takeKeywords("notnull")) {
    return negateIf(true, { kind: "is-null", operand, start, end: cursor.lastEnd });
  }
  refuseOperator(cursor);
  return undefined;
}

/** Reads the end of `_raw ILIKE '%kill%' COLLATE "C"`, if there is one. */
function takeAsciiCollation(cursor: TokenCursor): boolean {
  if (!cursor.takeKeywords("collate")) return false;
  const name = cursor.next();
  if (name.kind !== "string" && name.text.toUpperCase() === "C") return true;
  const problem = 'a pattern supports only COLLATE "C"; to ignore the case of all letters, write ILIKE without COLLATE';
  throw cursor.failure("not-supported", problem, name.start);
}

/** Rewrites `LIKE … ESCAPE` as a regular expression, because LIKE itself has no escape character. */
function escapedLike(
  cursor: TokenCursor,
  kind: "like" | "ilike",
  operand: SyntaxExpression,
  pattern: SyntaxExpression,
): SyntaxExpression {
  const escapeToken = cursor.next();
  if (pattern.kind !== "string" || escapeToken.kind !== "string" || Array.from(escapeToken.text).length !== 1) {
    const problem = "the pattern of LIKE … ESCAPE must be a constant, and the escape one character";
    throw cursor.failure("not-supported", problem, escapeToken.start);
  }
  const points = Array.from(pattern.value);
  let source = "";
  for (let at = 0; at < points.length; at += 1) {
    const isEscaped = points[at] === escapeToken.text;
    if (isEscaped) at += 1;
    const point = points[at] ?? "";
    if (!isEscaped && point === "%") source += ".*";
    else source += !isEscaped && point === "_" ? "." : point.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
  }
  const range = { start: operand.start, end: cursor.lastEnd };
  const flags = kind === "ilike" ? "(?is)" : "(?s)";
  return {
    kind: "matches",
    operand,
    pattern: { kind: "string", value: `${flags}\\A${source}\\z`, ...range },
    ...range,
  };
}

export const parseList = (cursor: TokenCursor): readonly SyntaxExpression[] => cursor.enclosedList(parseExpression);

const parseConcatenation = (cursor: TokenCursor): SyntaxExpression => parseBinary(cursor, CONCATENATION, parseSum);
const parseSum = (cursor: TokenCursor): SyntaxExpression => parseBinary(cursor, ADDITIVE, parseProduct);
const parseProduct = (cursor: TokenCursor): SyntaxExpression => parseBinary(cursor, MULTIPLICATIVE, parseUnary);

/** Parses a left-associative chain. The tree is as deep as the chain is long, so the length counts as nesting. */
function parseBinary(
  cursor: TokenCursor,
  operators: ReadonlyMap<string, BinaryOperator>,
  readOperand: (cursor: TokenCursor) => SyntaxExpression,
): SyntaxExpression {
  const { start } = cursor.peek();
  let left = readOperand(cursor);
  for (let length = 1; ; length += 1) {
    const token = cursor.peek();
    const operator = token.kind === "symbol" ? operators.get(token.text) : undefined;
    if (operator === undefined) return left;
    if (length > MAX_NESTING) {
      throw cursor.failure("too-deep", `this chain of "${token.text}" is longer than ${MAX_NESTING}; simplify it`);
    }
    cursor.next();
    if (operators === COMPARISONS && isQuantifierAhead(cursor)) {
      left = parseQuantified(cursor, { operand: left, operator, start }, parseExpression);
      continue;
    }
    const right = readOperand(cursor);
    left = { kind: "binary", operator, left, right, start, end: cursor.lastEnd };
  }
}

function parseUnary(cursor: TokenCursor): SyntaxExpression {
  if (cursor.isSymbol("-")) {
    const { start } = cursor.next();
    const operand = cursor.nested(() => parseUnary(cursor));
    return { kind: "negate", operand, start, end: cursor.lastEnd };
  }
  if (cursor.takeSymbol("+")) return cursor.nested(() => parseUnary(cursor));
  return parseSuffix(cursor);
}

function parseSuffix(cursor: TokenCursor): SyntaxExpression {
  const { start } = cursor.peek();
  let operand = parsePrimary(cursor, parseExpression);
  for (let length = 1; ; length += 1) {
    const longer = takeSuffix(cursor, operand, start);
    if (longer === undefined) break;
    if (length > MAX_NESTING)
      throw cursor.failure("too-deep", `more than ${MAX_NESTING} casts or subscripts in a row; simplify it`);
    operand = longer;
  }
  refuseSymbol(cursor);
  return operand;
}

/** Parses `::type`, `AT TIME ZONE`, `[n]`, `.key`, `->` or `->>` after an operand. */
function takeSuffix(cursor: TokenCursor, operand: SyntaxExpression, start: number): SyntaxExpression | undefined {
  const called = (name: string, ...operands: readonly SyntaxExpression[]): SyntaxNode<"call"> =>
    callNode(name, operands, { start, end: cursor.lastEnd });
  if (cursor.takeSymbol("::")) return { kind: "cast", operand, ...parseTypeName(cursor), start, end: cursor.lastEnd };
  if (cursor.takeKeywords("at", "time", "zone"))
    return called("timezone", parsePrimary(cursor, parseExpression), operand);
  if (cursor.takeSymbol("."))
    return called("struct_extract", operand, { kind: "string", value: parseKey(cursor), start, end: cursor.lastEnd });
  if (cursor.takeSymbol("[")) {
    const index = cursor.isSymbol(":") ? operand : parseExpression(cursor);
    if (cursor.isSymbol(":"))
      throw cursor.failure(
        "not-supported",
        "slices are not supported; write substring(text, 1, 3), or unnest(list) WITH ORDINALITY",
      );
    cursor.expectSymbol("]");
    return called(index.kind === "string" ? "struct_extract" : "list_extract", operand, index);
  }
  if (!cursor.isSymbol("->") && !cursor.isSymbol("->>")) return undefined;
  const name = cursor.next().text === "->" ? "json_extract" : "json_extract_string";
  const isNegative = cursor.takeSymbol("-");
  const path = parsePrimary(cursor, parseExpression);
  const node = called(
    name,
    operand,
    isNegative ? { kind: "negate", operand: path, start: path.start, end: path.end } : path,
  );
  return { ...node, call: { ...node.call, isOperator: true } };
}

const negateIf = (negated: boolean, operand: SyntaxExpression): SyntaxExpression =>
  negated ? { kind: "not", operand, start: operand.start, end: operand.end } : operand;
