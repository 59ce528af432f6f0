/**
 * Converts a stream of JSON documents to JSON lines. Each array element or multiline object becomes one line, without
 * whitespace between tokens. Text that is not JSON stays on its own line and is later counted as unparsed.
 */

import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COMMA,
  LETTER_N,
  NEWLINE,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
} from "./json-bytes.js";
import { UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

/**
 * Where the records are:
 * - `documents`: `{…} {…}` or `[{…}, {…}]`, possibly repeated.
 * - `member`: in an object's only array of records, as in CloudTrail's `{"Records":[{…}, {…}]}`.
 */
export type RecordLocation = "documents" | "member";

const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

/** Limit on the text that precedes the array of records in an envelope. */
const MAX_HEAD_BYTES = 1024 * 1024;

/** Parser states. */
const OUTSIDE = 0;
const IN_ARRAY = 1;
/** Inside the envelope, but outside its array of records. */
const IN_ENVELOPE = 2;
const IN_RECORD = 3;
/** In text that is not a record, until the end of the line. */
const IN_OTHER = 4;

export class JsonLines {
  readonly #location: RecordLocation;
  /** The state to return to after a record or other text. */
  #outerState = OUTSIDE;
  #state = OUTSIDE;
  /** The number of open brackets in the record or envelope. */
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** Whether the envelope's array of records has been seen, and whether the last token opened an array. */
  #hadRecords = false;
  #isArrayOpened = false;
  /**
   * The text of an envelope before any records, kept because it may be a record itself, and whether it had an array.
   */
  #head: number[] = [];
  #hadArray = false;
  /** How many bytes of a byte order mark have been seen, or -1 once past the start. */
  #bomBytes = 0;
  #output = new Uint8Array(0);
  #filled = 0;
  /** An upper bound on the output of the current part. */
  #reserved = 0;

  constructor(location: RecordLocation) {
    this.#location = location;
  }

  end(mayBeTruncated: boolean): Iterable<Uint8Array> {
    const isComplete = this.#state === OUTSIDE || (this.#state === IN_OTHER && this.#outerState === OUTSIDE);
    if (!isComplete && !mayBeTruncated) throw new Error(UNEXPECTED_END);
    return [];
  }

  /** Converts a part. A record that continues in the next part has no newline yet. */
  take(part: Uint8Array): Iterable<Uint8Array> {
    // A newline inside a string becomes two bytes.
    this.#output = new Uint8Array(part.length * 2);
    this.#reserved = this.#output.length;
    this.#filled = 0;
    for (let at = 0; at < part.length; ) {
      if (this.#isInString) at = this.#string(part, at);
      else if (this.#state === IN_RECORD) at = this.#record(part, at);
      else if (this.#state === IN_ENVELOPE) at = this.#envelope(part, at);
      else if (this.#state === IN_OTHER) at = this.#other(part, at);
      else at = this.#between(part, at);
    }
    return [this.#output.subarray(0, this.#filled)];
  }

  /** Consumes the rest of a string. Like the other states, returns the offset at which to continue. */
  #string(part: Uint8Array, start: number): number {
    const output = this.#output;
    const isKept = this.#state === IN_RECORD;
    let filled = this.#filled;
    let isEscaped = this.#isEscaped;
    let at = start;
    while (at < part.length) {
      const byte = part[at++] as number;
      if (isKept) {
        if (byte === NEWLINE) {
          if (!isEscaped) output[filled++] = BACKSLASH;
          output[filled++] = LETTER_N;
        } else output[filled++] = byte;
      } else this.#keep(byte);
      if (isEscaped) isEscaped = false;
      else if (byte === BACKSLASH) isEscaped = true;
      else if (byte === QUOTE) {
        this.#isInString = false;
        break;
      }
    }
    this.#isEscaped = isEscaped;
    this.#filled = filled;
    return at;
  }

  /** Consumes up to the next string or the end of the record. */
  #record(part: Uint8Array, start: number): number {
    const output = this.#output;
    let filled = this.#filled;
    let at = start;
    while (at < part.length) {
      const byte = part[at++] as number;
      if (byte <= SPACE) continue;
      output[filled++] = byte;
      if (byte === QUOTE) {
        this.#isInString = true;
        break;
      }
      if (byte === OPEN_BRACE || byte === OPEN_BRACKET) this.#depth += 1;
      else if (byte === CLOSE_BRACE || byte === CLOSE_BRACKET) {
        this.#depth -= 1;
        if (this.#depth > 0) continue;
        output[filled++] = NEWLINE;
        this.#state = this.#outerState;
        break;
      }
    }
    this.#filled = filled;
    return at;
  }

  /** Consumes a byte at the top level, or between the records of an array. */
  #between(part: Uint8Array, at: number): number {
    const byte = part[at] as number;
    const isInArray = this.#state === IN_ARRAY;
    if (this.#bomBytes >= 0) {
      const isMark = byte === BYTE_ORDER_MARK[this.#bomBytes];
      this.#bomBytes = isMark ? this.#bomBytes + 1 : -1;
      if (isMark) return at + 1;
    }
    if (byte <= SPACE || (isInArray && byte === COMMA)) return at + 1;
    if (byte === OPEN_BRACE) {
      if (isInArray || this.#location === "documents") return this.#begin(IN_RECORD, at);
      this.#hadRecords = false;
      this.#isArrayOpened = false;
      this.#hadArray = false;
      this.#head = [];
      this.#depth = 0;
      this.#state = IN_ENVELOPE;
      return at;
    }
    if (byte === OPEN_BRACKET && !isInArray && this.#location === "documents") {
      this.#state = IN_ARRAY;
      return at + 1;
    }
    if (byte === CLOSE_BRACKET && isInArray) {
      this.#state = this.#location === "member" ? IN_ENVELOPE : OUTSIDE;
      this.#depth = 1;
      return at + 1;
    }
    return this.#begin(IN_OTHER, at);
  }

  /** Starts a new output line. */
  #begin(state: typeof IN_RECORD | typeof IN_OTHER, at: number): number {
    this.#outerState = this.#state;
    this.#state = state;
    this.#depth = 0;
    return at;
  }

  /** Appends text that is not from the current part, keeping enough room for the rest of that part. */
  #append(text: ArrayLike<number>): void {
    this.#reserved += text.length;
    if (this.#reserved > this.#output.length) {
      const larger = new Uint8Array(this.#reserved * 2);
      larger.set(this.#output.subarray(0, this.#filled));
      this.#output = larger;
    }
    this.#output.set(text, this.#filled);
    this.#filled += text.length;
  }

  #envelope(part: Uint8Array, at: number): number {
    const byte = part[at] as number;
    if (byte <= SPACE) return at + 1;
    if (byte === OPEN_BRACE && this.#isArrayOpened) {
      if (this.#hadRecords) throw new UnsupportedDataError("an object with more than one array of records");
      this.#hadRecords = true;
      this.#isArrayOpened = false;
      this.#state = IN_ARRAY;
      return at;
    }
    this.#isArrayOpened = byte === OPEN_BRACKET && this.#depth === 1;
    this.#hadArray ||= this.#isArrayOpened;
    this.#keep(byte);
    if (byte === QUOTE) this.#isInString = true;
    else if (byte === OPEN_BRACE || byte === OPEN_BRACKET) this.#depth += 1;
    else if (byte === CLOSE_BRACE || byte === CLOSE_BRACKET) this.#depth -= 1;
    if (this.#depth === 0) this.#endEnvelope();
    return at + 1;
  }

  #keep(byte: number): void {
    if (this.#hadRecords) return;
    if (this.#head.length === MAX_HEAD_BYTES)
      throw new UnsupportedDataError("an object with more than 1 MiB before its array of records");
    this.#head.push(byte);
  }

  /** An object without any array is itself a record. */
  #endEnvelope(): void {
    this.#state = OUTSIDE;
    if (!this.#hadArray) this.#append([...this.#head, NEWLINE]);
  }

  #other(part: Uint8Array, start: number): number {
    const end = part.indexOf(NEWLINE, start);
    const text = part.subarray(start, end < 0 ? part.length : end + 1);
    this.#output.set(text, this.#filled);
    this.#filled += text.length;
    if (end >= 0) this.#state = this.#outerState;
    return start + text.length;
  }
}
