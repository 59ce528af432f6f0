/**
 * Finds the boundaries of JSON values in text that arrives in parts. The text is Latin-1, one character per byte, so that
 * bytes pass through unchanged. A method that needs more text yields, and continues after {@link JsonScanner.append}.
 */

import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COLON,
  COMMA,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
} from "./json-bytes.js";
import { UnsupportedDataError } from "./parts.js";

/** A computation that yields whenever it has run out of text. */
export type Scan<Result = void> = Generator<void, Result, void>;

/** The same as the limit for a line. */
export const MAX_BUFFERED_BYTES = 120 * 1024 * 1024;

/** How many characters before the untaken text a pattern may inspect. */
const LOOKBEHIND = 2;

const INCOMPLETE = -1;
const INVALID = -2;

export class JsonScanner {
  #text = "";
  /** Text before this offset has been taken. */
  #start = 0;
  #at = 0;
  #hasEnded = false;

  /** Whether the scan has reached the end of the last part. */
  isExhausted = false;

  /** Throws an {@link UnsupportedDataError} if too much text has not been taken. */
  append(part: Uint8Array): void {
    if (this.#text.length - this.#start > MAX_BUFFERED_BYTES) {
      throw new UnsupportedDataError(`a JSON value of more than ${MAX_BUFFERED_BYTES / 2 ** 20} MiB`);
    }
    const added = Buffer.from(part.buffer, part.byteOffset, part.length).toString("latin1");
    const dropped = Math.max(0, this.#start - LOOKBEHIND);
    this.#text = this.#text.slice(dropped) + added;
    this.#at -= dropped;
    this.#start -= dropped;
  }

  /** Declares that there are no more parts. From then on, no method yields. */
  end(): void {
    this.#hasEnded = true;
  }

  /** Returns the text that was scanned since the previous call. */
  take(): string {
    const text = this.#text.slice(this.#start, this.#at);
    this.#start = this.#at;
    return text;
  }

  /** Skips whitespace, and returns the next character, or "" at the end. */
  *peek(): Scan<string> {
    do {
      while (this.#at < this.#text.length && this.#text.charCodeAt(this.#at) <= SPACE) this.#at += 1;
      if (this.#at < this.#text.length) return this.#text.charAt(this.#at);
    } while (yield* this.#more());
    return "";
  }

  /** Consumes the next character if it is `expected`. */
  *accept(expected: string): Scan<boolean> {
    if ((yield* this.peek()) !== expected) return false;
    this.#at += 1;
    return true;
  }

  /** Consumes and returns a value. Returns undefined if it is incomplete, or if its strings and brackets do not fit. */
  *value(): Scan<string | undefined> {
    let end = (yield* this.peek()) === "" ? INVALID : endOfValue(this.#text, this.#at);
    while (end === INCOMPLETE && (yield* this.#more())) end = endOfValue(this.#text, this.#at);
    if (end < 0) return undefined;
    const value = this.#text.slice(this.#at, end);
    this.#at = end;
    return value;
  }

  /** Moves to the first match of a global pattern that is at least `skip` characters into the untaken text, or to the end. */
  *seek(pattern: RegExp, skip: number): Scan {
    let match: RegExpExecArray | null;
    do {
      pattern.lastIndex = this.#start + skip;
      match = pattern.exec(this.#text);
    } while (match === null && (yield* this.#more()));
    this.#at = match?.index ?? this.#text.length;
  }

  /** Waits until the untaken text has doubled, so that rescanning it takes linear time overall. Returns false at the end. */
  *#more(): Scan<boolean> {
    const known = this.#text.length - this.#start;
    while (!this.#hasEnded && this.#text.length - this.#start <= 2 * known) yield;
    this.isExhausted = this.#text.length - this.#start === known;
    return !this.isExhausted;
  }
}

const SCALAR = /[-+.\w]*/y;

/** Checks only enough syntax to notice that a value was cut off and another one follows. */
function endOfValue(text: string, start: number): number {
  const first = text.charCodeAt(start);
  if (first === QUOTE) return endOfString(text, start);
  if (first === OPEN_BRACE || first === OPEN_BRACKET) return endOfContainer(text, start);
  SCALAR.lastIndex = start;
  SCALAR.test(text);
  return SCALAR.lastIndex === text.length ? INCOMPLETE : SCALAR.lastIndex === start ? INVALID : SCALAR.lastIndex;
}

function endOfContainer(text: string, start: number): number {
  let depth = 0;
  let previous = COLON;
  for (let at = start; at < text.length; ) {
    const next = text.charCodeAt(at);
    at += 1;
    if (next <= SPACE) continue;
    if (next === CLOSE_BRACE || next === CLOSE_BRACKET) {
      depth -= 1;
      if (depth === 0) return at;
    } else if (previous === QUOTE || previous === CLOSE_BRACE || previous === CLOSE_BRACKET) {
      if (next !== COMMA && next !== COLON) return INVALID;
    } else if (next === QUOTE) {
      at = endOfString(text, at - 1);
      if (at === INCOMPLETE) return INCOMPLETE;
    } else if (next === OPEN_BRACE || next === OPEN_BRACKET) {
      if (previous !== COLON && previous !== COMMA && previous !== OPEN_BRACKET) return INVALID;
      depth += 1;
    }
    previous = next;
  }
  return INCOMPLETE;
}

function endOfString(text: string, start: number): number {
  for (let quote = text.indexOf('"', start + 1); quote >= 0; quote = text.indexOf('"', quote + 1)) {
    let backslashes = 0;
    while (text.charCodeAt(quote - 1 - backslashes) === BACKSLASH) backslashes += 1;
    if (backslashes % 2 === 0) return quote + 1;
  }
  return INCOMPLETE;
}
