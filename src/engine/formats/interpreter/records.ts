/** Reference implementations of the JSON, logfmt and CSV tokenizers. */

/** `bare` is a number, or a value in a syntax that does not distinguish numbers from strings. */
export type TokenKind = "text" | "escaped" | "bare" | "truth" | "nothing" | "nested";

export interface RecordToken {
  readonly kind: TokenKind;
  /** The raw text as Latin-1, without quotes. */
  readonly text: string;
}

/** Tokens keyed by the JSON of their path, ordered by where they end. The last duplicate wins. */
export type RecordTokens = ReadonlyMap<string, RecordToken>;

export const pathKey = (path: readonly string[]): string => JSON.stringify(path);

const MAX_DEPTH = 64;
const QUOTE = '"';
const BACKSLASH = "\\";

const isBlank = (character: string | undefined): boolean => character === " " || character === "\t";
/** Matches digits, `+`, `-`, `.`, `e` and `E`. */
const isOfNumber = (code: number): boolean =>
  (code >= 0x30 && code <= 0x39) || code === 0x2b || code === 0x2d || code === 0x2e || code === 0x65 || code === 0x45;

/** The common case: a scalar member without escapes, whose key is its own JSON encoding. */
const PLAIN_MEMBER =
  /"([ !#-[\]-\u00ff]*)":[ \t]*(?:"([^"\\]*)"|(-?\d[\d+\-.eE]*|-[+\-.eE]*)|(true|false)|null)(?=[,}])/y;

/** Non-finite numbers as Python writes them. They are NULL. */
const NO_NUMBERS = ["NaN", "Infinity", "-Infinity"];

/** Avoids per-character work where possible, because it parses the sample of every file. See infer-records.ts. */
class JsonWalk {
  readonly tokens = new Map<string, RecordToken>();
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Returns true if the text is exactly one object. */
  run(): boolean {
    this.#skipBlanks();
    if (!this.#object([], 0)) return false;
    this.#skipBlanks();
    return this.#at === this.#text.length;
  }

  #skipBlanks(): void {
    while (isBlank(this.#text[this.#at])) this.#at += 1;
  }

  #takes(character: string): boolean {
    if (this.#text[this.#at] !== character) return false;
    this.#at += 1;
    return true;
  }

  /** Reads a quoted string. If a quote is missing, returns undefined and leaves the position unspecified. */
  #string(): string | undefined {
    if (!this.#takes(QUOTE)) return undefined;
    const start = this.#at;
    let close = this.#text.indexOf(QUOTE, start);
    while (close >= 0 && this.#isEscaped(start, close)) close = this.#text.indexOf(QUOTE, close + 1);
    if (close < 0) return undefined;
    this.#at = close + 1;
    return this.#text.slice(start, close);
  }

  /** Tests whether an odd number of backslashes precedes `at`. */
  #isEscaped(start: number, at: number): boolean {
    let first = at;
    while (first > start && this.#text[first - 1] === BACKSLASH) first -= 1;
    return (at - first) % 2 === 1;
  }

  #object(path: readonly string[], depth: number): boolean {
    if (!this.#takes("{") || depth > MAX_DEPTH) return false;
    this.#skipBlanks();
    if (this.#takes("}")) return true;
    const opening = path.length === 0 ? "[" : `${pathKey(path).slice(0, -1)},`;
    while (true) {
      if (!this.#plainMember(opening) && !this.#member(path, depth)) return false;
      this.#skipBlanks();
      if (this.#takes("}")) return true;
      if (!this.#takes(",")) return false;
      this.#skipBlanks();
    }
  }

  #member(path: readonly string[], depth: number): boolean {
    const key = this.#string();
    this.#skipBlanks();
    if (key === undefined || !this.#takes(":")) return false;
    this.#skipBlanks();
    return this.#value([...path, key], depth);
  }

  /** Fast path for a plain member. `opening` is the prefix of its path's JSON. */
  #plainMember(opening: string): boolean {
    PLAIN_MEMBER.lastIndex = this.#at;
    const match = PLAIN_MEMBER.exec(this.#text);
    if (match === null) return false;
    const [, name, text, bare, truth] = match;
    const key = `${opening}"${name}"]`;
    this.#keep(key, plainToken(text, bare, truth));
    this.#at = PLAIN_MEMBER.lastIndex;
    return true;
  }

  #keep(key: string, token: RecordToken): void {
    // Delete first, because a Map keeps the position of an existing key.
    this.tokens.delete(key);
    this.tokens.set(key, token);
  }

  #value(path: readonly string[], depth: number): boolean {
    const start = this.#at;
    const keep = (kind: TokenKind, text: string): boolean => {
      this.#keep(pathKey(path), { kind, text });
      return true;
    };
    const first = this.#text[start];
    if (first === "{") {
      return this.#object(path, depth + 1) && keep("nested", this.#text.slice(start, this.#at));
    }
    if (first === "[") return this.#array() && keep("nested", this.#text.slice(start, this.#at));
    if (first === QUOTE) {
      const text = this.#string();
      return text !== undefined && keep(text.includes(BACKSLASH) ? "escaped" : "text", text);
    }
    for (const word of NO_NUMBERS) if (this.#word(word, "nothing", keep)) return true;
    while (isOfNumber(this.#text.charCodeAt(this.#at))) this.#at += 1;
    const scalar = this.#text.slice(start, this.#at);
    if (scalar !== "") return first !== undefined && "-0123456789".includes(first) && keep("bare", scalar);
    return (
      this.#word("true", "truth", keep) || this.#word("false", "truth", keep) || this.#word("null", "nothing", keep)
    );
  }

  #word(word: string, kind: TokenKind, keep: (kind: TokenKind, text: string) => boolean): boolean {
    if (!this.#text.startsWith(word, this.#at)) return false;
    this.#at += word.length;
    return keep(kind, kind === "nothing" ? "" : word);
  }

  /** Skips balanced brackets without validating their contents. */
  #array(): boolean {
    let depth = 0;
    while (this.#at < this.#text.length) {
      const character = this.#text[this.#at];
      if (character === QUOTE) {
        if (this.#string() === undefined) return false;
        continue;
      }
      this.#at += 1;
      if (character === "[" || character === "{") depth += 1;
      else if (character === "]" || character === "}") depth -= 1;
      if (depth === 0) return true;
    }
    return false;
  }
}

function plainToken(text: string | undefined, bare: string | undefined, truth: string | undefined): RecordToken {
  if (text !== undefined) return { kind: "text", text };
  if (bare !== undefined) return { kind: "bare", text: bare };
  return truth === undefined ? { kind: "nothing", text: "" } : { kind: "truth", text: truth };
}

/** Returns the values of a JSON object by path, or undefined if the Latin-1 text is not an object. */
export function jsonTokens(text: string): RecordTokens | undefined {
  const walk = new JsonWalk(text);
  return walk.run() ? walk.tokens : undefined;
}

const PAIR = /[ \t]*([^ \t="]+)(?:=(?:"((?:[^"\\]|\\[\s\S])*)"(?=[ \t]|$)|(?!")([^ \t]*)))?(?=[ \t]|$)/y;

/** A backslash in single quotes is literal. */
const SINGLE_QUOTED = /'((?:[^'\n]|(?<!=)'(?=[!-\xff]))*)'(?=[ \t]|$)/y;

/** Returns the number of open brackets after a text. */
const depthAfter = (before: number, text: string): number =>
  (text.match(/[()[\]{}]/g) ?? []).reduce(
    (depth, mark) => Math.max(0, depth + ("([{".includes(mark) ? 1 : -1)),
    before,
  );

/**
 * Returns the pairs of a logfmt line, or undefined if it is not logfmt. A word that starts with a bracket opens a part, which often
 * quotes another record. Its keys do not replace those before it.
 */
export function logfmtTokens(line: string, readsSingleQuotes = false): RecordTokens | undefined {
  const text = line.replace(/(?<![ \t])[ \t]+$/, "");
  const tokens = new Map<string, RecordToken>();
  let hasPair = false;
  let depth = 0;
  let beforePart: ReadonlySet<string> | undefined;
  PAIR.lastIndex = 0;
  while (PAIR.lastIndex < text.length) {
    const match = PAIR.exec(text);
    if (match === null) return undefined;
    const [, key = "", quoted, bare] = match;
    const isPair = quoted !== undefined || bare !== undefined;
    if (!isPair && !hasPair) return undefined;
    hasPair = true;
    const valueStart = PAIR.lastIndex - (bare?.length ?? 0);
    SINGLE_QUOTED.lastIndex = valueStart;
    const literal = readsSingleQuotes && bare?.startsWith("'") ? SINGLE_QUOTED.exec(text)?.[1] : undefined;
    if (literal !== undefined) PAIR.lastIndex = SINGLE_QUOTED.lastIndex;
    if (depth === 0) beforePart = /^[([{]/.test(key) ? new Set(tokens.keys()) : undefined;
    if (beforePart !== undefined) depth = depthAfter(depth, key + text.slice(valueStart, PAIR.lastIndex));
    const path = pathKey([key]);
    if (beforePart?.has(path)) continue;
    if (literal !== undefined) tokens.set(path, { kind: "text", text: literal });
    else if (quoted !== undefined) tokens.set(path, { kind: quoted.includes("\\") ? "escaped" : "text", text: quoted });
    else tokens.set(path, { kind: bare === undefined || bare === "" ? "nothing" : "bare", text: bare ?? "" });
  }
  return hasPair ? tokens : undefined;
}

/**
 * Tests whether a CSV header has spaces after its delimiters, as in `time, level, took`. Values are then trimmed too.
 */
export function hasBlanks({ header, delimiter }: { readonly header: string; readonly delimiter: string }): boolean {
  const [, ...names] = header.split(delimiter);
  return names.length > 0 && names.every((name) => name.startsWith(" "));
}

/**
 * Splits a CSV line. Returns undefined if a quote is unclosed or followed by text. For `skipsBlanks`, see {@link
 * hasBlanks}.
 */
export function csvTokens(line: string, delimiter: string, skipsBlanks = false): readonly RecordToken[] | undefined {
  const tokens: RecordToken[] = [];
  for (let at = 0; ; at += 1) {
    while (skipsBlanks && at > 0 && line[at] === " ") at += 1;
    if (line[at] === '"') {
      const quoted = /^"((?:[^"]|"")*)"(?!")/.exec(line.slice(at));
      if (quoted === null) return undefined;
      const [all, text = ""] = quoted;
      tokens.push({ kind: text.includes('"') ? "escaped" : "bare", text });
      at += all.length;
    } else {
      const next = line.indexOf(delimiter, at);
      const end = next < 0 ? line.length : next;
      tokens.push({ kind: end === at ? "nothing" : "bare", text: line.slice(at, end) });
      at = end;
    }
    if (at === line.length) return tokens;
    if (line[at] !== delimiter) return undefined;
  }
}

/** Like {@link csvTokens}, for a row under `header`. */
export const csvTokensOf = (
  line: string,
  head: { readonly header: string; readonly delimiter: string },
): readonly RecordToken[] | undefined => csvTokens(line, head.delimiter, hasBlanks(head));
