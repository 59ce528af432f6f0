/**
 * Parses the search syntax, which is the core of Lucene's: words, "phrases", /regexes/, `field:value`, AND, OR, NOT and
 * parentheses. `compile-search.ts` compiles the result to a SQL condition.
 */

import { lazy } from "../../base/lazy.js";
import { QueryError } from "../errors/query-error.js";
import { compilePattern } from "../regex/compiled-pattern.js";
import { PatternError } from "../regex/pattern.js";

/** Offsets into the search text. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** `*` is a wildcard in a word, and an ordinary character in a phrase. */
export interface Pattern {
  readonly kind: "word" | "phrase" | "regex";
  readonly text: string;
  /** Includes the quotes or slashes. Absent for a pattern that is derived from other text. */
  readonly span?: Span;
}

export type Comparison = "<" | "<=" | ">" | ">=";

export interface FieldTest {
  readonly kind: "field";
  readonly name: string;
  /** Whether the name is in backticks. */
  readonly isQuoted: boolean;
  /** Includes the operator. */
  readonly nameSpan: Span;
  readonly operator: ":" | Comparison;
  readonly value: Pattern;
  /** What to search for if `name` is not a field. URLs and addresses have colons too. */
  readonly asText: Pattern;
  /** Offset of the value in the search text. */
  readonly position: number;
}

export type SearchNode =
  | Pattern
  | FieldTest
  | { readonly kind: "and" | "or"; readonly operands: readonly SearchNode[] }
  | { readonly kind: "not"; readonly operand: SearchNode };

/** An operand of the outermost AND. An outermost OR is one term, and its text is in parentheses. */
export interface SearchTerm {
  readonly text: string;
  readonly node: SearchNode;
}

export interface Search {
  readonly text: string;
  readonly terms: readonly SearchTerm[];
  /** An empty search is an AND without operands, and matches every record. */
  readonly root: SearchNode;
}

/** Throws a QueryError that points at the mistake in `text`. */
export const parseSearch = (text: string): Search => new SearchParser(text).parse();

/** Returns the patterns and field tests of a search, in order. */
export function leavesOf(node: SearchNode, includesNegated = true): readonly (Pattern | FieldTest)[] {
  if ("operands" in node) return node.operands.flatMap((operand) => leavesOf(operand, includesNegated));
  if (node.kind !== "not") return [node];
  return includesNegated ? leavesOf(node.operand) : [];
}

/** Each level takes several in SQL, which has a limit of its own. */
const MAX_NESTING = 32;

const SPACE = /\s*/y;
const KEYWORD = /(?:AND|OR|NOT)(?=[\s()]|$)/y;
/** `--force` and a lone hyphen are words. */
const NEGATION = /-(?=[^\s)-])/y;
/** `error: timeout`, `std::vector` and `https://host` are words. Any name can be written in backticks. */
/** The name of a Kubernetes label may have a slash. */
const fieldPrefix = lazy(
  () => /(?:label\.[\w.-]+\/[\w.-]+|[\p{L}_@][\p{L}\p{N}_@.-]*|`(?:[^`]|``)+`)(?::?[<>]=?|:(?!:|\/\/))(?=[^\s)])/uy,
);
const PHRASE = /"(?:[^"\\]|\\[\s\S])*"/y;
/** The closing slash must end the term, so that `/api/users` is a word. */
const REGEX = /\/(?:[^/\\[]|\\.|\[(?:[^\]\\]|\\.)*\])+\/(?=[\s)]|$)/y;
const RANGE = /\[[^\s\]]+\s+TO\s+[^\s\]]+\]/y;

/** The part of a field test before its value. */
interface FieldPrefix extends Pick<FieldTest, "name" | "isQuoted" | "nameSpan" | "operator"> {
  readonly written: string;
}

class SearchParser {
  readonly #text: string;
  readonly #terms: SearchTerm[] = [];
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Search {
    const text = this.#text;
    if (text.trim() === "") return { text, terms: [], root: { kind: "and", operands: [] } };
    const root = this.#or(undefined);
    if (this.#at < this.#text.length) throw this.#error('this ")" has no matching "("; remove it, or put it in quotes');
    const isOr = root.kind === "or" && this.#terms.length > 1;
    return { text, terms: isOr ? [{ text: `(${text.trim()})`, node: root }] : this.#terms, root };
  }

  /** `field` applies to every term of a group such as `level:(error OR warn)`. */
  #or(field: FieldPrefix | undefined): SearchNode {
    const operands = [this.#and(field)];
    while (this.#takeKeyword("OR")) operands.push(this.#and(field));
    return connect("or", operands);
  }

  #and(field: FieldPrefix | undefined): SearchNode {
    const operands: SearchNode[] = [];
    do {
      const start = this.#at;
      const node = this.#unary(field);
      operands.push(node);
      if (this.#depth === 0) this.#terms.push({ text: this.#text.slice(start, this.#at).trim(), node });
    } while (this.#takeKeyword("AND") || (!this.#isAtEnd() && this.#peek(KEYWORD) !== "OR"));
    return connect("and", operands);
  }

  #unary(field: FieldPrefix | undefined): SearchNode {
    if (this.#takeKeyword("NOT") || this.#take(NEGATION) !== undefined) {
      return { kind: "not", operand: this.#nested(() => this.#unary(field)) };
    }
    const keyword = this.#peek(KEYWORD);
    if (keyword !== undefined) {
      throw this.#error(`${keyword} needs a term on each side; to search for the word, write "${keyword}"`);
    }
    if (this.#isAtEnd()) throw this.#error("expected a word, a phrase or a field test");
    return this.#term(field ?? this.#takeField());
  }

  #takeField(): FieldPrefix | undefined {
    // The Unicode classes take two milliseconds to compile.
    const written = /[:<>]/.test(this.#text) ? this.#take(fieldPrefix()) : undefined;
    if (written === undefined) return undefined;
    const operator = (["<=", ">=", "<", ">"] as const).find((symbol) => written.endsWith(symbol)) ?? ":";
    const name = written.replace(/[:<>=]+$/, "");
    const nameSpan = { start: this.#at - written.length, end: this.#at };
    const isQuoted = name.startsWith("`");
    return { name: isQuoted ? name.slice(1, -1).replaceAll("``", "`") : name, isQuoted, nameSpan, operator, written };
  }

  #term(field: FieldPrefix | undefined): SearchNode {
    const position = this.#at;
    if (this.#text[position] === "(") return this.#nested(() => this.#group(field));
    const range = field?.operator === ":" ? this.#take(RANGE) : undefined;
    if (field !== undefined && range !== undefined) return rangeTest(field, range, position);
    const value = { ...this.#pattern(), span: { start: position, end: this.#at } };
    if (field === undefined) return value;
    const written = value.kind === "regex" ? `/${value.text}/` : value.text;
    const asText: Pattern = { kind: value.kind === "word" ? "word" : "phrase", text: field.written + written };
    const { name, isQuoted, nameSpan, operator } = field;
    return { kind: "field", name, isQuoted, nameSpan, operator, value, asText, position };
  }

  #group(field: FieldPrefix | undefined): SearchNode {
    const start = this.#at;
    this.#at += 1;
    const inner = this.#or(field);
    if (this.#text[this.#at] !== ")") throw this.#error('this "(" is not closed; add ")", or put it in quotes', start);
    this.#at += 1;
    return inner;
  }

  #pattern(): Pattern {
    const start = this.#at;
    if (this.#text[start] === '"') {
      const phrase = this.#take(PHRASE);
      if (phrase === undefined) throw this.#error('this phrase has no closing quote (")');
      return { kind: "phrase", text: phrase.slice(1, -1).replace(/\\(["\\])/g, "$1") };
    }
    const regex = this.#take(REGEX)?.slice(1, -1);
    if (regex === undefined) return { kind: "word", text: this.#word() };
    try {
      compilePattern(regex);
    } catch (error) {
      throw error instanceof PatternError ? this.#error(error.message, start + 1 + error.position) : error;
    }
    return { kind: "regex", text: regex };
  }

  /** Parentheses that open inside a word belong to it, as in `handle(request)`. */
  #word(): string {
    const start = this.#at;
    for (let open = 0; this.#at < this.#text.length; this.#at += 1) {
      const character = this.#text.charAt(this.#at);
      if (/\s/.test(character) || (character === ")" && open === 0)) break;
      open += Number(character === "(") - Number(character === ")");
    }
    return this.#text.slice(start, this.#at);
  }

  #nested(parse: () => SearchNode): SearchNode {
    this.#depth += 1;
    if (this.#depth > MAX_NESTING) throw this.#error(`the search is nested more than ${MAX_NESTING} levels deep`);
    const node = parse();
    this.#depth -= 1;
    return node;
  }

  /** Also skips the preceding spaces if the keyword is absent. */
  #takeKeyword(keyword: string): boolean {
    this.#take(SPACE);
    return this.#peek(KEYWORD) === keyword && this.#take(KEYWORD) !== undefined;
  }

  #isAtEnd(): boolean {
    return this.#at === this.#text.length || this.#text[this.#at] === ")";
  }

  #peek(token: RegExp): string | undefined {
    token.lastIndex = this.#at;
    return token.exec(this.#text)?.[0];
  }

  #take(token: RegExp): string | undefined {
    const found = this.#peek(token);
    this.#at += found?.length ?? 0;
    return found;
  }

  #error(problem: string, position = this.#at): QueryError {
    return new QueryError("syntax", this.#text, position, problem);
  }
}

const connect = (kind: "and" | "or", operands: readonly SearchNode[]): SearchNode =>
  operands.length === 1 && operands[0] !== undefined ? operands[0] : { kind, operands };

/** Expands `status:[500 TO 599]` to two comparisons. */
function rangeTest({ written, ...field }: FieldPrefix, range: string, position: number): SearchNode {
  const [low = "", , high = ""] = range.slice(1, -1).split(/\s+/);
  const asText: Pattern = { kind: "phrase", text: written + range };
  const bound = (operator: Comparison, text: string): FieldTest => ({
    kind: "field",
    ...field,
    operator: text === "*" ? ":" : operator,
    value: { kind: "word", text },
    asText,
    position,
  });
  return { kind: "and", operands: [bound(">=", low), bound("<=", high)] };
}
