/**
 * Parses call arguments. The keyword forms of standard SQL become ordinary calls: `extract(hour FROM time)`,
 * `position('a' IN text)`, `substring(text FROM 2 FOR 3)` and `trim(LEADING '/' FROM text)`.
 */

import type { SyntaxExpression } from "./syntax.js";
import type { TokenCursor } from "./token-cursor.js";

/** A call in its ordinary form. */
export interface PlainCall {
  readonly name: string;
  readonly arguments: readonly SyntaxExpression[];
}

export interface ArgumentReaders {
  readonly expression: () => SyntaxExpression;
  /** Parses an expression without operators. */
  readonly primary: () => SyntaxExpression;
}

const TRIMS: ReadonlyMap<string, string> = new Map([
  ["both", "trim"],
  ["leading", "ltrim"],
  ["trailing", "rtrim"],
]);

/** Parses the text between the parentheses of a call. */
export function readArguments(name: string, cursor: TokenCursor, read: ArgumentReaders): PlainCall {
  if (name === "extract") return readExtract(cursor, read);
  if (name === "trim" && TRIMS.has(cursor.peek().text.toLowerCase()) && !isOperand(cursor)) {
    const trim = TRIMS.get(cursor.next().text.toLowerCase()) ?? name;
    const characters = cursor.isKeyword("from") ? [] : [read.expression()];
    cursor.expectKeyword("from");
    return { name: trim, arguments: [read.expression(), ...characters] };
  }
  if (name === "position" && cursor.isKeyword("in", 1)) {
    const part = read.primary();
    cursor.expectKeyword("in");
    return { name, arguments: [read.expression(), part] };
  }
  if (cursor.isSymbol(")")) return { name, arguments: [] };
  const first = read.expression();
  if (name === "trim" && cursor.takeKeywords("from")) return { name, arguments: [read.expression(), first] };
  if (name.startsWith("substr") && cursor.takeKeywords("from")) {
    const start = read.expression();
    return { name, arguments: [first, start, ...(cursor.takeKeywords("for") ? [read.expression()] : [])] };
  }
  const others: SyntaxExpression[] = [];
  while (cursor.takeSymbol(",")) others.push(read.expression());
  return { name, arguments: [first, ...others] };
}

/** The next word is a column name if an operator, a comma or a closing parenthesis follows it. */
const isOperand = (cursor: TokenCursor): boolean => cursor.peek(1).kind === "symbol";

/** `extract(hour FROM time)` is `date_part('hour', time)`. */
function readExtract(cursor: TokenCursor, read: ArgumentReaders): PlainCall {
  const part = cursor.peek();
  if (part.kind !== "word" && part.kind !== "string") throw cursor.unexpected("expected a date part, such as hour");
  cursor.next();
  cursor.expectKeyword("from");
  const unit: SyntaxExpression = { kind: "string", value: part.text, start: part.start, end: part.end };
  return { name: "date_part", arguments: [unit, read.expression()] };
}
