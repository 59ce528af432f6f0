/** A cursor over tokens. It compares keywords case-insensitively and limits the nesting depth. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { suggestion } from "../../errors/nearest-name.js";
import { QueryError, type QueryErrorCode } from "../../errors/query-error.js";
import type { NamedQuery, SyntaxLogs, SyntaxQuery } from "./syntax.js";
import { type Token, tokenize } from "./tokens.js";

export const MAX_NESTING = 200;
/** The units of sizes and durations. */
const UNIT = /^(?:[kmgt]i?b|b|[num]?s|m|h|d)$/i;

/** Parses subqueries and tracks the CTEs in scope. */
export interface QueryReader {
  readonly columnNames: Set<string>;
  read(cursor: TokenCursor): SyntaxQuery;
  named(name: string): NamedQuery | undefined;
  names(): readonly string[];
  noteLogs(logs: SyntaxLogs): void;
  noteWindow(): void;
  /** The lowercase qualifiers of all tables. */
  readonly tableNames: Set<string>;
  /** The names with a dot. Once all tables are known, those that start with no table lose their qualifier. */
  readonly dottedNames: { qualifier: string | null; name: string; readonly start: number }[];
  /** Parses the right side of a JOIN, where files are lookup tables. */
  readJoined<Result>(read: () => Result): Result;
  /** Calls `read` for a subquery in an expression. */
  readOperand(read: () => SyntaxQuery): SyntaxQuery;
}

export class TokenCursor {
  readonly sql: string;
  readonly queries: QueryReader;
  readonly #tokens: readonly Token[];
  readonly #tableNames = new Map<string, boolean>();
  #qualifiers: ReadonlySet<string> | undefined;
  #at = 0;
  #depth = 0;

  constructor(sql: string, queries: QueryReader) {
    this.sql = sql;
    this.queries = queries;
    this.#tokens = tokenize(sql);
  }

  /** Returns the token `ahead` positions after the next one, or the end token. */
  peek(ahead = 0): Token {
    const token = this.#tokens[Math.min(this.#at + ahead, this.#tokens.length - 1)];
    return token ?? { kind: "end", text: "", start: this.sql.length, end: this.sql.length };
  }

  next(): Token {
    const token = this.peek();
    this.#at += 1;
    return token;
  }

  /** The end offset of the last consumed token. */
  get lastEnd(): number {
    return this.#tokens[this.#at - 1]?.end ?? 0;
  }

  isKeyword(keyword: string, ahead = 0): boolean {
    const token = this.peek(ahead);
    return token.kind === "word" && token.text.toLowerCase() === keyword;
  }

  isSymbol(symbol: string, ahead = 0): boolean {
    const token = this.peek(ahead);
    return token.kind === "symbol" && token.text === symbol;
  }

  /** Whether a lowercase word qualifies columns, and otherwise occurs only once: as the alias of their table. */
  isTableName(word: string): boolean {
    return getOrCreate(this.#tableNames, word, () => {
      const followers = this.#tokens.filter((_, index) => {
        const token = this.#tokens[index - 1];
        return token?.kind !== "string" && token?.text.toLowerCase() === word;
      });
      return followers.length > 1 && followers.filter(({ text }) => text !== ".").length === 1;
    });
  }

  /** Whether a lowercase word precedes a dot anywhere in the statement. */
  isQualifier(word: string): boolean {
    this.#qualifiers ??= new Set(
      this.#tokens.filter((_, index) => this.#tokens[index + 1]?.text === ".").map(({ text }) => text.toLowerCase()),
    );
    return this.#qualifiers.has(word);
  }

  /** Consumes the keywords if all of them come next. */
  takeKeywords(...keywords: readonly string[]): boolean {
    if (!keywords.every((keyword, ahead) => this.isKeyword(keyword, ahead))) return false;
    this.#at += keywords.length;
    return true;
  }

  takeSymbol(symbol: string): boolean {
    if (!this.isSymbol(symbol)) return false;
    this.#at += 1;
    return true;
  }

  expectSymbol(symbol: string): Token {
    if (!this.isSymbol(symbol)) throw this.unexpected(`expected "${symbol}"`);
    return this.next();
  }

  expectKeyword(keyword: string): Token {
    if (!this.isKeyword(keyword)) throw this.unexpected(`expected ${keyword.toUpperCase()}`, [keyword.toUpperCase()]);
    return this.next();
  }

  /** Consumes a bare or quoted name, and returns it. */
  expectName(expectation: string): string {
    const { kind } = this.peek();
    if (kind !== "word" && kind !== "name") throw this.unexpected(expectation);
    return this.next().text;
  }

  /** Consumes a clause's keyword and BY, as in `ORDER BY`, and reports a missing BY. */
  takeWithBy(keyword: string): boolean {
    if (!this.takeKeywords(keyword)) return false;
    this.expectKeyword("by");
    return true;
  }

  /** Parses one or more items, separated by commas. */
  list<Item>(read: (cursor: TokenCursor) => Item): readonly [Item, ...Item[]] {
    const items: [Item, ...Item[]] = [read(this)];
    while (this.takeSymbol(",")) items.push(read(this));
    return items;
  }

  /** Parses a list in parentheses. */
  enclosedList<Item>(read: (cursor: TokenCursor) => Item): readonly [Item, ...Item[]] {
    this.expectSymbol("(");
    const items = this.list(read);
    this.expectSymbol(")");
    return items;
  }

  /** Runs `read` one level deeper. */
  nested<Result>(read: () => Result): Result {
    if (this.#depth >= MAX_NESTING) {
      throw this.failure("too-deep", `the query is nested more than ${MAX_NESTING} levels deep; simplify it`);
    }
    this.#depth += 1;
    const result = read();
    this.#depth -= 1;
    return result;
  }

  /** Returns an error at the next token, or at `position`. */
  failure(code: QueryErrorCode, problem: string, position = this.peek().start): QueryError {
    return new QueryError(code, this.sql, position, problem);
  }

  /**
   * Returns an error that states `expectation` and the token found. Suggests one of `keywords` if the token is close to
   * it.
   */
  unexpected(expectation: string, keywords: readonly string[] = []): QueryError {
    const token = this.peek();
    if (token.kind === "end") return this.failure("syntax", `${expectation}, but the query ends here`);
    const written = this.sql.slice(token.start, token.end);
    const shown = written.length > 40 ? `${written.slice(0, 40)}…` : written;
    const hint = token.kind === "word" ? (this.#unitHint() ?? suggestion(token.text, keywords)) : "";
    return this.failure("syntax", `${expectation}, found ${shown}${hint}`);
  }

  /** Returns advice if the next word is the unit of the previous number, as in `size > 1MB`. */
  #unitHint(): string | undefined {
    const [number, unit] = [this.peek(-1), this.peek()];
    if (number.kind !== "number" || !UNIT.test(unit.text)) return undefined;
    return `; a value with a unit goes in quotes, as in '${number.text}${unit.text}'`;
  }
}
