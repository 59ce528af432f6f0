/** Parses primary expressions: literals, names, calls, parentheses, CASE and CAST. */

import { type PlainCall, readArguments } from "./call-arguments.js";
import { parseTypeName } from "./parse-type-name.js";
import { parseOrderBy, parseWindow, type ReadExpression } from "./parse-window.js";
import { callNode, type SyntaxExpression, type SyntaxQuery } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

/** These words end an expression, so they must be quoted to be used as names. */
export const RESERVED_WORDS: ReadonlySet<string> = new Set(
  (
    "all and as asc between by case cast cross desc distinct else end except exists false fetch filter from full group " +
    "having ilike in inner intersect is join left like limit natural not null nulls offset on or order outer over " +
    "qualify right select similar then true union using when where window with"
  ).split(" "),
);

export function parsePrimary(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const token = cursor.peek();
  const range = { start: token.start, end: token.end };
  switch (token.kind) {
    case "number":
      cursor.next();
      return { kind: "number", text: token.text, ...range };
    case "string":
      cursor.next();
      return { kind: "string", value: token.text, ...range };
    case "name":
      return parseName(cursor);
    case "word":
      return parseWord(cursor, readExpression);
    case "symbol":
      if (token.text === "[") return parseListValue(cursor, readExpression);
      if (token.text === "(") return parseParentheses(cursor, readExpression);
  }
  throw cursor.unexpected("expected an expression");
}

function parseParentheses(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const { start } = cursor.peek();
  if (isQueryAhead(cursor, 1))
    return { kind: "subquery", query: parseOperandQuery(cursor), start, end: cursor.lastEnd };
  const values = cursor.enclosedList(readExpression);
  return values.length === 1 ? values[0] : { kind: "row", values, start, end: cursor.lastEnd };
}

/** Returns whether a query starts `ahead` tokens from here. */
export const isQueryAhead = (cursor: TokenCursor, ahead: number): boolean =>
  ["select", "with", "from"].some((word) => cursor.isKeyword(word, ahead)) || isValuesAhead(cursor, ahead);

export const isValuesAhead = (cursor: TokenCursor, ahead: number): boolean =>
  cursor.isKeyword("values", ahead) && cursor.isSymbol("(", ahead + 1);

/** Parses `(SELECT …)`. */
export function parseSubquery(cursor: TokenCursor): SyntaxQuery {
  cursor.expectSymbol("(");
  const query = cursor.queries.read(cursor);
  cursor.expectSymbol(")");
  return query;
}

/** Parses a subquery that is part of an expression. */
export const parseOperandQuery = (cursor: TokenCursor): SyntaxQuery =>
  cursor.queries.readOperand(() => parseSubquery(cursor));

function parseWord(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const token = cursor.peek();
  const word = token.text.toLowerCase();
  const range = { start: token.start, end: token.end };
  if (cursor.isSymbol(".", 1)) return parseName(cursor);
  if (cursor.takeKeywords("null")) return { kind: "null", ...range };
  if (cursor.takeKeywords("true")) return { kind: "boolean", value: true, ...range };
  if (cursor.takeKeywords("false")) return { kind: "boolean", value: false, ...range };
  if (word === "case") return parseCase(cursor, readExpression);
  if ((word === "cast" || word === "try_cast") && cursor.isSymbol("(", 1)) return parseCast(cursor, readExpression);
  if (word === "exists" && isQueryAhead(cursor, 2)) {
    cursor.next();
    return { kind: "exists", query: parseOperandQuery(cursor), start: range.start, end: cursor.lastEnd };
  }
  if ((word === "current_timestamp" || word === "current_date") && !cursor.isSymbol("(", 1)) {
    cursor.next();
    return callNode(word, [], range);
  }
  if (word === "array" && cursor.isSymbol("[", 1) && !isSubscriptAhead(cursor)) {
    cursor.next();
    return { ...parseListValue(cursor, readExpression), start: range.start };
  }
  const literal = parseTypedLiteral(cursor);
  if (literal !== undefined) return literal;
  if (cursor.isSymbol("(", 1)) return parseCall(cursor, readExpression);
  if (RESERVED_WORDS.has(word)) throw cursor.unexpected("expected an expression");
  return parseName(cursor);
}

/** Whether the brackets after the next word hold exactly one value. `array[1]` is an element of a column of that name. */
function isSubscriptAhead(cursor: TokenCursor): boolean {
  for (let ahead = 2, depth = 0; cursor.peek(ahead).kind !== "end"; ahead += 1) {
    if (depth === 0 && cursor.isSymbol(",", ahead)) return false;
    if (depth === 0 && cursor.isSymbol("]", ahead)) return ahead > 2;
    if (cursor.isSymbol("(", ahead) || cursor.isSymbol("[", ahead)) depth += 1;
    if (cursor.isSymbol(")", ahead) || cursor.isSymbol("]", ahead)) depth -= 1;
  }
  return true;
}

function parseTypedLiteral(cursor: TokenCursor): SyntaxExpression | undefined {
  const { start } = cursor.peek();
  const value = cursor.peek(1);
  const isTime = cursor.isKeyword("timestamp") || cursor.isKeyword("timestamptz") || cursor.isKeyword("date");
  if (isTime && value.kind === "string") {
    cursor.next();
    cursor.next();
    return { kind: "timestamp", text: value.text, start, end: value.end };
  }
  if (value.kind === "string" && cursor.takeKeywords("time")) {
    const operand = { kind: "string", value: cursor.next().text, start: value.start, end: value.end } as const;
    return { kind: "cast", operand, typeName: "time", typeStart: start, start, end: value.end };
  }
  if (!cursor.isKeyword("interval") || (value.kind !== "string" && value.kind !== "number")) return undefined;
  cursor.next();
  cursor.next();
  const unit = cursor.peek();
  const hasUnit = unit.kind === "word" && !/[a-z]/i.test(value.text) && !RESERVED_WORDS.has(unit.text.toLowerCase());
  if (hasUnit) cursor.next();
  return { kind: "interval", text: hasUnit ? `${value.text} ${unit.text}` : value.text, start, end: cursor.lastEnd };
}

function parseName(cursor: TokenCursor): SyntaxExpression {
  const first = cursor.next();
  if (!cursor.takeSymbol(".")) {
    cursor.queries.columnNames.add(first.text);
    return { kind: "name", qualifier: null, name: first.text, start: first.start, end: first.end };
  }
  const keys = [parseKey(cursor)];
  while (cursor.takeSymbol(".")) keys.push(parseKey(cursor));
  const node = {
    kind: "name" as const,
    qualifier: first.text,
    name: keys.join("."),
    start: first.start,
    end: cursor.lastEnd,
  };
  cursor.queries.dottedNames.push(node);
  return node;
}

/** Parses the name after a dot. */
export const parseKey = (cursor: TokenCursor): string =>
  cursor.expectName(`expected a column after "${cursor.peek(-2).text}."`);

/** Parses `[a, b]`. */
function parseListValue(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const { start } = cursor.next();
  const values = cursor.isSymbol("]") ? [] : cursor.list(readExpression);
  return callNode("list_value", values, { start, end: cursor.expectSymbol("]").end });
}

/** `percentile_cont(0.9) WITHIN GROUP (ORDER BY x)` is `quantile_cont(x, 0.9)`. */
function parseWithinGroup(cursor: TokenCursor, call: PlainCall, readExpression: ReadExpression): PlainCall {
  const { start } = cursor.peek();
  if (!cursor.isSymbol("(", 2) || !cursor.takeKeywords("within", "group")) return call;
  cursor.next();
  for (const keyword of ["order", "by"]) cursor.expectKeyword(keyword);
  const [key, other] = parseOrderBy(cursor, readExpression);
  cursor.expectSymbol(")");
  const name = call.name.replace(/^percentile_/, "quantile_");
  if (
    key === undefined ||
    key.expression === "all" ||
    key.descending ||
    other !== undefined ||
    !["quantile_cont", "quantile_disc", "mode"].includes(name)
  ) {
    const problem = "WITHIN GROUP takes one ascending key, after percentile_cont, percentile_disc or mode";
    throw cursor.failure("not-supported", `${problem}; for DESC, subtract the fraction from 1`, start);
  }
  return { name, arguments: [key.expression, ...call.arguments] };
}

/** Dialects write the clause inside or after the parentheses of a call. */
function refuseIgnoreNulls(cursor: TokenCursor): void {
  const { start } = cursor.peek();
  if (!cursor.takeKeywords("ignore", "nulls")) return;
  const advice =
    "to fill in the last value of x, select count(x) OVER (ORDER BY …) AS run in a subquery, and then max(x) OVER (PARTITION BY run)";
  throw cursor.failure("not-supported", `IGNORE NULLS is not supported; ${advice}`, start);
}

function parseCall(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const nameToken = cursor.next();
  const written = nameToken.text.toLowerCase();
  cursor.expectSymbol("(");
  const star = cursor.takeSymbol("*");
  const distinct = !star && cursor.takeKeywords("distinct");
  if (!star && !distinct) cursor.takeKeywords("all");
  if (isQueryAhead(cursor, 0)) throw cursor.failure("syntax", "a subquery needs its own parentheses");
  const readers = { expression: () => readExpression(cursor), primary: () => parsePrimary(cursor, readExpression) };
  const plain = star ? { name: written, arguments: [] } : readArguments(written, cursor, readers);
  const orderBy = cursor.takeWithBy("order") ? parseOrderBy(cursor, readExpression) : undefined;
  refuseIgnoreNulls(cursor);
  cursor.expectSymbol(")");
  refuseIgnoreNulls(cursor);
  const called = parseWithinGroup(cursor, plain, readExpression);
  let filter: SyntaxExpression | null = null;
  if (cursor.takeKeywords("filter")) {
    cursor.expectSymbol("(");
    cursor.takeKeywords("where");
    filter = readExpression(cursor);
    cursor.expectSymbol(")");
  }
  if (cursor.isKeyword("export_state"))
    throw cursor.failure("not-supported", "EXPORT_STATE is not supported; for an alias, write AS export_state");
  const over = cursor.takeKeywords("over") ? parseWindow(cursor, readExpression) : null;
  if (over !== null) cursor.queries.noteWindow();
  const call = { ...called, star, distinct, filter, over, ...(orderBy === undefined ? {} : { orderBy }) };
  return { kind: "call", call, start: nameToken.start, end: cursor.lastEnd };
}

function parseCast(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const { start, text } = cursor.next();
  const isTryCast = text.toLowerCase() === "try_cast";
  cursor.expectSymbol("(");
  const operand = readExpression(cursor);
  cursor.expectKeyword("as");
  const type = parseTypeName(cursor);
  cursor.expectSymbol(")");
  return { kind: "cast", operand, ...type, isTryCast, start, end: cursor.lastEnd };
}

function parseCase(cursor: TokenCursor, readExpression: ReadExpression): SyntaxExpression {
  const { start } = cursor.next();
  const subject = cursor.isKeyword("when") ? undefined : readExpression(cursor);
  const branches: { when: SyntaxExpression; value: SyntaxExpression }[] = [];
  while (cursor.takeKeywords("when")) {
    const condition = readExpression(cursor);
    cursor.expectKeyword("then");
    const range = { start: condition.start, end: condition.end };
    const when: SyntaxExpression =
      subject === undefined ? condition : { kind: "binary", operator: "=", left: subject, right: condition, ...range };
    branches.push({ when, value: readExpression(cursor) });
  }
  if (branches.length === 0) throw cursor.unexpected("expected WHEN", ["WHEN"]);
  const otherwise = cursor.takeKeywords("else") ? readExpression(cursor) : null;
  cursor.expectKeyword("end");
  return { kind: "case", branches, otherwise, start, end: cursor.lastEnd };
}
