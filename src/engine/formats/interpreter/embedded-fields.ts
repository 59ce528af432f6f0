/**
 * The syntax of the fields inside a text, and the reference implementation of assembly/embedded-fields.ts. Strings are
 * Latin-1, one character per byte.
 *
 * | written as | by |
 * |---|---|
 * | `key=value`, `key="a b"`, `key='a b'`, `key=[a b]` | klog, logfmt, most programs |
 * | `"key"="value"` | klogr |
 * | `key=<value>` | Postfix, and klog for a value of several lines |
 * | `user=ada,app=pgAdmin 4,client=…` | PostgreSQL's prefix |
 * | `a=1 ; b=two words`, and likewise between tabs, `;`, `, ` or bars | sudo, LEEF |
 * | `a=two words b=1` after `CEF:0` | the Common Event Format |
 * | `, key: value` | nginx's error log |
 * | `key: value` or `Two Words: value` at the start of another clause; see labeled-values.ts | application messages |
 * | `<key>value</key>`; see xml-fields.ts | Windows events |
 * | `{"key":"value","user":{"id":7}}`, which may be truncated | zap, Monolog |
 *
 * The first line that has a field supplies it. Later lines have no labels, and the calls in traces of Python and PHP have no fields.
 * Quoted text has none, so `err="no user=eve"` is one field. Of several fields with one name,
 * those in the fewest brackets apply, because brackets often quote another record.
 */

import { asciiLowerCase } from "../model/latin1.js";
import type { FieldSyntax } from "../model/text-derivation.js";
import { isFailedStatement, labeledValue, precedesStatement, startsClause } from "./labeled-values.js";
import type { RecordToken } from "./records.js";
import { findXmlField, xmlFieldsOf } from "./xml-fields.js";

export interface EmbeddedField {
  /** The path of a nested key has dots. */
  readonly name: string;
  readonly token: RecordToken;
}

/** The members of more deeply nested objects are not fields. */
const MAX_DEPTH = 8;

/** Limits the labels that follow no comma. Their values can overlap, so more would take quadratic time. */
const MAX_LABELS = 64;

const KEY_BYTES = /[\w@.-]*/y;
const WHITESPACE = /[\0- ]*/y;
const LINE = /[^\n]*/y;
const SPACES = / */y;
const BEFORE_KEY = /^[\0- :([{,;|]?$/;
const NEXT_PAIR = /[\0- ]|$|[A-Za-z_@][\w@.-]*=/y;
const IN_APOSTROPHES = /(?:[^'\n]|'(?=[A-Za-z\d]))*/y;
const LABELED_VALUE = /(?:[^,\n]|,(?! ))*/y;
const LIST_ITEM = /[^=\n]*(?=,[\w@.-]*=)/y;
const SEPARATOR = /(?: ; |\t)$|[,;|](?= ?$)/;
const CEF_VERSION = /^: ?\d\|/;
const CEF_ESCAPE = /\\([=\\])/g;
/** The value of `took=12 ms` or `status=200 OK` is the number. */
const LABELED_NUMBER = /^[\d.]+ [A-Za-z]+$/;
const END_IN_CEF = / [\w@.-]+=|\n|$/g;
const END_IN_SUDO = / ; [\w@.-]+=|\n|$/g;
const UNTIL_EQUALS = /[^=\n]*/y;
const UNTIL_TAB = /[^=\n\t]*/y;
const QUOTED_KEY = /^"[A-Za-z_@][\w@.-]*"=$/;
/** A final period is not part of `500.`, `1.5s.` or `ada.`, but it is part of `example.org.` and `..`. */
const ENDS_SENTENCE = /^(?:\d.*|[^.]*)(?<=[A-Za-z\d])\.$/s;
const JSON_SCALAR = /[^\0- ,}]*/y;

const isOpener = (character = ""): boolean => /[([{]/.test(character);
const isCloser = (character = ""): boolean => /[)\]}]/.test(character);

interface ScannedField extends EmbeddedField {
  /** The number of brackets around it, or -1 if it takes precedence over all others. */
  readonly depth: number;
  /** Set for a label that follows no comma. Any other field of the same name and depth takes precedence. */
  readonly isLabel: boolean;
}

class FieldScanner {
  readonly #fields: ScannedField[] = [];
  /** A name with spaces, in lowercase. Only a search for it reads several words as one label. */
  readonly #words: string | undefined;
  /** The start of the current field, and the number of open brackets at `#depthCursor`. */
  #fieldStart = 0;
  #depthCursor = 0;
  #openBrackets = 0;
  #readsClauses: boolean;
  #labelCount = 0;
  readonly #text: string;
  #isCef = false;
  #pairs = 0;

  constructor(text: string, syntax: FieldSyntax, wanted = "", inAllLines = false) {
    this.#readsClauses = syntax !== "pairs";
    this.#words = this.#readsClauses && wanted.includes(" ") ? wanted : undefined;
    this.#text = text;
    let hasQuotes = true;
    let isInPython = false;
    for (let at = 0; at < text.length; ) {
      this.#fieldStart = at;
      if (text[at] === "\n") {
        if (!inAllLines || this.#fields.some(({ name }) => asciiLowerCase(name) === wanted)) break;
        this.#readsClauses = false;
        isInPython ||= text.startsWith('\n  File "', at);
        const isCode = text[at + 1] === "#" || (isInPython && text[at + 1] === " ");
        at = isCode ? this.#after(LINE, at + 1) : at + 1;
      } else if (this.#after(KEY_BYTES, at) > at) at = this.#scanWord(at);
      else if (text[at] === "{" && text[this.#after(WHITESPACE, at + 1)] === '"') at = this.#scanObject(at, "", 1);
      else if (text[at] === '"' && hasQuotes && !/[A-Za-z\d]/.test(text[at - 1] ?? "")) {
        const close = this.#closingQuote(at);
        hasQuotes = close < text.length;
        if (QUOTED_KEY.test(text.slice(at, close + 2))) at = this.#scanPair(at + 1, close, close + 2);
        else at = (hasQuotes ? close : at) + 1;
      } else at += 1;
    }
  }

  /** In ascending order of precedence. */
  get fields(): readonly ScannedField[] {
    return this.#fields.toSorted(
      (left, right) => right.depth - left.depth || Number(right.isLabel) - Number(left.isLabel),
    );
  }

  #add(name: string, token: RecordToken, isLabel = false): void {
    const text = this.#text;
    for (; this.#depthCursor < this.#fieldStart; this.#depthCursor += 1) {
      const at = this.#depthCursor;
      if (text[at] === '"' && !/[A-Za-z\d]/.test(text[at - 1] ?? "")) this.#depthCursor = this.#closingQuote(at);
      else
        this.#openBrackets = Math.max(0, this.#openBrackets + Number(isOpener(text[at])) - Number(isCloser(text[at])));
    }
    this.#fields.push({ name, token, depth: this.#openBrackets, isLabel });
  }

  /** Returns the offset after a match of a sticky pattern, or `at` if there is none. */
  #after(pattern: RegExp, at: number): number {
    pattern.lastIndex = at;
    return pattern.test(this.#text) ? pattern.lastIndex : at;
  }

  #closingQuote(open: number): number {
    const text = this.#text;
    let at = open + 1;
    while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
    return Math.min(at, text.length);
  }

  #keep(name: string, start: number, end: number, kind: "text" | "escaped" | "nested" = "text"): void {
    if (start < end || kind === "escaped") this.#add(name, { kind, text: this.#text.slice(start, end) });
  }

  /** Returns the offset after a word or, if the word is the key of a pair, after its value. */
  #scanWord(start: number): number {
    const text = this.#text;
    const end = this.#after(KEY_BYTES, start);
    const key = text.slice(start, end);
    const words = text[end] === " " ? this.#words : undefined;
    if (words !== undefined && asciiLowerCase(text.slice(start, start + words.length + 2)) === `${words}: `)
      this.#scanLabel(start, start + words.length);
    if (key === "CEF" && CEF_VERSION.test(text.slice(end, end + 4))) this.#isCef = true;
    if (!/^[A-Za-z_@]/.test(key) || !BEFORE_KEY.test(text[start - 1] ?? "")) return end;
    if (text[end] === "=" && text[end + 1] !== "=") return this.#scanPair(start, end, end + 1);
    if (text.startsWith(": ", end)) this.#scanLabel(start, end);
    return end;
  }

  #scanLabel(start: number, keyEnd: number): void {
    const text = this.#text;
    const followsComma = text.endsWith(", ", start);
    if (!followsComma) {
      const isLabel = startsClause(text, start) || isFailedStatement(text, start);
      if (!this.#readsClauses || this.#labelCount === MAX_LABELS || !isLabel) return;
      this.#labelCount += 1;
    }
    const name = text.slice(start, keyEnd);
    const value = this.#readsClauses ? this.#after(SPACES, keyEnd + 2) : keyEnd + 2;
    if (text[value] === '"') {
      this.#add(name, { kind: "escaped", text: text.slice(value + 1, this.#closingQuote(value)) }, !followsComma);
      return;
    }
    const label = { start, end: keyEnd, value };
    const found = this.#readsClauses ? labeledValue(text, label) : text.slice(value, this.#after(LABELED_VALUE, value));
    if (found === "") return;
    const token = { kind: "text", text: found } as const;
    if (this.#readsClauses && precedesStatement(text, label))
      this.#fields.push({ name, token, depth: -1, isLabel: false });
    else this.#add(name, token, !followsComma);
  }

  #scanPair(start: number, keyEnd: number, value: number): number {
    const text = this.#text;
    const key = text.slice(start, keyEnd);
    this.#pairs += 1;
    if (text[value] === '"') {
      const close = this.#closingQuote(value);
      this.#keep(key, value + 1, close, "escaped");
      return close + 1;
    }
    if (text[value] === "'") {
      const close = this.#after(IN_APOSTROPHES, value + 1);
      this.#keep(key, value + 1, close);
      return text[close] === "'" ? close + 1 : close;
    }
    if (text.startsWith("<\n", value)) {
      const close = text.indexOf("\n >", value);
      this.#keep(key, this.#after(WHITESPACE, value + 1), close < 0 ? text.length : close);
      return close < 0 ? text.length : close + 3;
    }
    if (this.#isCef) {
      const stop = this.#trimEnd(value, this.#find(END_IN_CEF, value));
      const decoded = text.slice(value, stop).replace(CEF_ESCAPE, "$1");
      if (decoded !== "") this.#add(key, { kind: "text", text: decoded });
      return stop;
    }
    const wordEnd = this.#endOfWord(isOpener(text[value]) ? this.#endOfBrackets(value) : value);
    const end = text[start - 1] === "," && text[wordEnd] === " " ? this.#after(LIST_ITEM, wordEnd) : wordEnd;
    const mayContinue = end > value && text[end] === " ";
    const phraseEnd = mayContinue ? this.#trimEnd(end, this.#endOfPhrase(start, end)) : end;
    if (phraseEnd > end && !LABELED_NUMBER.test(text.slice(value, phraseEnd))) {
      this.#keep(key, value, phraseEnd);
      return phraseEnd;
    }
    const last = end > value && (text[end - 1] === ":" || ENDS_SENTENCE.test(text.slice(value, end))) ? end - 1 : end;
    const angles = Number(/^<.*>$/s.test(text.slice(value, last)));
    this.#keep(key, value + angles, last - angles);
    return end;
  }

  #find(pattern: RegExp, from: number): number {
    pattern.lastIndex = from;
    return pattern.exec(this.#text)?.index ?? from;
  }

  #trimEnd(start: number, end: number): number {
    let at = end;
    while (at > start && this.#text.charAt(at - 1) <= " ") at -= 1;
    return at;
  }

  #separatorBefore(key: number): string | undefined {
    return SEPARATOR.exec(this.#text.slice(Math.max(0, key - 3), key))?.[0];
  }

  /**
   * Returns the end of a value whose first word ends at `space`. Sentences have punctuation too, so a separator must be on both
   * sides of the pair, unless it is a tab or ` ; `.
   */
  #endOfPhrase(key: number, space: number): number {
    const text = this.#text;
    const own = this.#pairs > 1 ? this.#separatorBefore(key) : undefined;
    if (own === " ; ") return this.#find(END_IN_SUDO, space);
    let at = this.#after(own === "\t" ? UNTIL_TAB : UNTIL_EQUALS, space);
    if (text[at] !== "=") return own === "\t" ? at : space;
    while (/[\w@.-]/.test(text.charAt(at - 1))) at -= 1;
    const next = this.#separatorBefore(at);
    const isSeparated = this.#pairs > 1 ? next !== undefined && next === own : next === "\t" || next === " ; ";
    if (!isSeparated) return space;
    return text[at - 1] === " " ? at - 2 : at - 1;
  }

  /** A word ends at whitespace, at a bracket that it did not open, or at a separator before whitespace or a pair. */
  #endOfWord(start: number): number {
    const text = this.#text;
    let [at, depth] = [start, 0];
    for (; (text[at] ?? "") > " "; at += 1) {
      depth += Number(isOpener(text[at])) - Number(isCloser(text[at]));
      NEXT_PAIR.lastIndex = at + 1;
      if (depth < 0 || (depth === 0 && /[,;|]/.test(text.charAt(at)) && NEXT_PAIR.test(text))) break;
    }
    return at;
  }

  #endOfBrackets(start: number): number {
    const text = this.#text;
    for (let [at, depth] = [start, 0]; at < text.length; at += 1) {
      if (text[at] === '"') at = this.#closingQuote(at);
      depth += Number(isOpener(text[at])) - Number(isCloser(text[at]));
      if (depth === 0) return at + 1;
    }
    return text.length;
  }

  /** Returns the offset at the end of a JSON object, or where it stops being valid. */
  #scanObject(start: number, path: string, depth: number): number {
    const text = this.#text;
    let at = start;
    do {
      const open = this.#after(WHITESPACE, at + 1);
      if (text[open] !== '"') return open;
      const close = this.#closingQuote(open);
      const colon = this.#after(WHITESPACE, close + 1);
      if (text[colon] !== ":") return colon;
      const [name, value] = [path + text.slice(open + 1, close), this.#after(WHITESPACE, colon + 1)];
      if (text[value] === '"') {
        at = this.#closingQuote(value) + 1;
        this.#keep(name, value + 1, at - 1, "escaped");
      } else {
        at = isOpener(text[value]) ? this.#endOfBrackets(value) : this.#after(JSON_SCALAR, value);
        if (text.slice(value, at) !== "null") this.#keep(name, value, at, text[value] === "{" ? "nested" : "text");
        if (text[value] === "{" && depth < MAX_DEPTH) this.#scanObject(value, `${name}.`, depth + 1);
      }
      at = this.#after(WHITESPACE, at);
    } while (text[at] === ",");
    return at;
  }
}

/**
 * Returns the fields of a text that are worth offering. Of several with one name, the last applies. A JSON object is a `nested`
 * token, followed by its members. A label before several words, as in `error: no route`, is prose.
 */
export function embeddedFieldsOf(text: string): readonly EmbeddedField[] {
  const pairs = new FieldScanner(text, "clauses").fields.filter(
    ({ token, isLabel }) => !isLabel || token.kind === "escaped" || !token.text.includes(" "),
  );
  const elements = xmlFieldsOf(text).toReversed();
  return /^\s*<[A-Za-z]/.test(text) ? [...pairs, ...elements] : [...elements, ...pairs];
}

/** Returns the value of a field that takes precedence, ignoring the case of ASCII letters. */
export function findEmbeddedField(
  text: string,
  name: string,
  syntax: FieldSyntax = "pairs",
  inAllLines = false,
): RecordToken | undefined {
  const wanted = asciiLowerCase(name);
  if (!text.toLowerCase().includes(wanted.slice(wanted.lastIndexOf(".") + 1).toLowerCase())) return undefined;
  const pair = (): RecordToken | undefined =>
    new FieldScanner(text, syntax, wanted, inAllLines).fields.findLast((field) => asciiLowerCase(field.name) === wanted)
      ?.token;
  const element = (): RecordToken | undefined => findXmlField(text, wanted, syntax === "own-xml")?.token;
  if (syntax === "pairs") return pair();
  return syntax === "clauses" ? (pair() ?? element()) : (element() ?? pair());
}
