/** The SQL tokenizer. It runs in linear time, and the length of the text is limited. */

import { QueryError } from "../../errors/query-error.js";

const MAX_SQL_BYTES = 64 * 1024;

/** `word` is a bare identifier or keyword, `name` a double-quoted identifier, and `string` a single-quoted literal. */
export type TokenKind = "word" | "name" | "string" | "number" | "symbol" | "end";

export interface Token {
  readonly kind: TokenKind;
  /** A word as written, the unescaped contents of a name or string, or empty at the end. */
  readonly text: string;
  /** A half-open range of the query text. */
  readonly start: number;
  readonly end: number;
}

const SPACE_OR_COMMENT = /(?:\s+|--[^\n]*|\/\*[\s\S]*?\*\/)+/y;
/** A fast path for most words. The Unicode classes take a millisecond to compile. */
const ASCII_WORD = /[A-Za-z_][\w$]*(?![\w$\u0080-\uffff])/y;
const WORD = /[\p{L}_][\p{L}\p{N}_$]*/uy;
/** Digits may be grouped: `1_000`. */
const NUMBER = /(?:\d+(?:_\d+)*(?:\.(?:\d+(?:_\d+)*)?)?|\.\d+(?:_\d+)*)(?:[eE][+-]?\d+)?/y;
const STRING = /'(?:[^']|'')*'/y;
const NAME = /"(?:[^"]|"")*"/y;
const SYMBOL = /::|<>|!=|<=|>=|==|\|\||\/\/|\*\*|!~\*|!~|~\*|~|->>|->|[-+*/%^=<>(),.;[\]{}:?&|#@!]/y;

const PATTERNS: readonly (readonly [TokenKind, RegExp])[] = [
  ["word", ASCII_WORD],
  ["number", NUMBER],
  ["string", STRING],
  ["name", NAME],
  ["symbol", SYMBOL],
  ["word", WORD],
];

/**
 * Returns all tokens, ending with one of kind `end`. Throws a QueryError for an invalid token or more than 64 KiB of
 * text.
 */
export function tokenize(sql: string): readonly Token[] {
  if (new TextEncoder().encode(sql).length > MAX_SQL_BYTES) {
    throw new QueryError("too-long", sql, 0, `the query is longer than ${MAX_SQL_BYTES / 1024} KiB; shorten it`);
  }
  const tokens: Token[] = [];
  let position = skipSpace(sql, 0);
  while (position < sql.length) {
    const token = tokenAt(sql, position);
    tokens.push(token);
    position = skipSpace(sql, token.end);
  }
  tokens.push({ kind: "end", text: "", start: sql.length, end: sql.length });
  return tokens;
}

function skipSpace(sql: string, position: number): number {
  SPACE_OR_COMMENT.lastIndex = position;
  return SPACE_OR_COMMENT.test(sql) ? SPACE_OR_COMMENT.lastIndex : position;
}

function tokenAt(sql: string, start: number): Token {
  for (const [kind, pattern] of PATTERNS) {
    pattern.lastIndex = start;
    const match = pattern.exec(sql);
    if (match === null) continue;
    return { kind, text: contentOf(kind, match[0]), start, end: pattern.lastIndex };
  }
  const character = String.fromCodePoint(sql.codePointAt(start) ?? 0);
  if (character === "'") throw new QueryError("syntax", sql, start, "this string has no closing quote (')");
  if (character === '"') throw new QueryError("syntax", sql, start, 'this name has no closing quote (")');
  if (character === "`") throw new QueryError("syntax", sql, start, "names go in double quotes, not in backticks");
  if (sql.startsWith("/*", start)) throw new QueryError("syntax", sql, start, "this comment has no closing */");
  throw new QueryError("syntax", sql, start, `unexpected character ${JSON.stringify(character)}`);
}

function contentOf(kind: TokenKind, text: string): string {
  if (kind === "number") return text.replaceAll("_", "");
  if (kind === "string") return text.slice(1, -1).replaceAll("''", "'");
  if (kind === "name") return text.slice(1, -1).replaceAll('""', '"');
  return text;
}
