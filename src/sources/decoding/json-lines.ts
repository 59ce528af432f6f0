/**
 * JSON documents as JSON lines, as a stream: each record of an array, or each object of several lines, becomes one line
 * without the blanks between its tokens. Text that is no JSON stays a line of its own, which the format then counts as none.
 */

import { type Parts, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

/**
 * Where the records are. `documents`: `{…} {…}` or `[{…}, {…}]`, also one behind the other. `member`: in the one array of
 * records that an object has, as in CloudTrail's `{"Records":[{…}, {…}]}`.
 */
export type RecordPlace = "documents" | "member";

const code = (character: string): number => character.charCodeAt(0);
const QUOTE = code('"');
const BACKSLASH = code("\\");
const OPEN_BRACE = code("{");
const CLOSE_BRACE = code("}");
const OPEN_BRACKET = code("[");
const CLOSE_BRACKET = code("]");
const COMMA = code(",");
const NEWLINE = code("\n");
const BLANK = code(" ");
const LETTER_N = code("n");
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

/** What may stand before the array of records in its object. */
const MAX_HEAD_BYTES = 1024 * 1024;

/** Where the reader is. */
const OUTSIDE = 0;
const IN_ARRAY = 1;
/** Within the object around the array of records, but in no array of records. */
const IN_ENVELOPE = 2;
const IN_RECORD = 3;
/** In text that is no record, up to the end of its line. */
const IN_OTHER = 4;

export class JsonLines {
  readonly #place: RecordPlace;
  /** Where records are found: what a record or other text goes back to. */
  #around = OUTSIDE;
  #state = OUTSIDE;
  /** Brackets that are open within the record, or within the envelope. */
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** Of an envelope: whether its array of records was there; whether the last token opened an array in it. */
  #hadRecords = false;
  #isArrayOpened = false;
  /** Of an envelope without records so far: its text, for it may be a record itself. Whether an array was in it. */
  #head: number[] = [];
  #hadArray = false;
  /** Bytes of a byte order mark that were seen; -1 behind the beginning. */
  #marked = 0;
  #output = new Uint8Array(0);
  #filled = 0;

  constructor(place: RecordPlace) {
    this.#place = place;
  }

  /** Whether the text may end here. */
  get isComplete(): boolean {
    return this.#state === OUTSIDE || (this.#state === IN_OTHER && this.#around === OUTSIDE);
  }

  /** Lines of the part; a record that goes on in the next part has no end yet. */
  take(part: Uint8Array): Uint8Array {
    // A line break within a string becomes two bytes.
    this.#output = new Uint8Array(part.length * 2);
    this.#filled = 0;
    for (let at = 0; at < part.length; ) {
      if (this.#isInString) at = this.#string(part, at);
      else if (this.#state === IN_RECORD) at = this.#record(part, at);
      else if (this.#state === IN_ENVELOPE) at = this.#envelope(part, at);
      else if (this.#state === IN_OTHER) at = this.#other(part, at);
      else at = this.#between(part, at);
    }
    return this.#output.subarray(0, this.#filled);
  }

  /** The rest of a string. Returns where to go on, as the others do. */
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

  /** Up to the next string, or to the end of the record. */
  #record(part: Uint8Array, start: number): number {
    const output = this.#output;
    let filled = this.#filled;
    let at = start;
    while (at < part.length) {
      const byte = part[at++] as number;
      if (byte <= BLANK) continue;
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
        this.#state = this.#around;
        break;
      }
    }
    this.#filled = filled;
    return at;
  }

  /** Outside of everything, or between the records of an array. */
  #between(part: Uint8Array, at: number): number {
    const byte = part[at] as number;
    const isInArray = this.#state === IN_ARRAY;
    if (this.#marked >= 0) {
      const isMark = byte === BYTE_ORDER_MARK[this.#marked];
      this.#marked = isMark ? this.#marked + 1 : -1;
      if (isMark) return at + 1;
    }
    if (byte <= BLANK || (isInArray && byte === COMMA)) return at + 1;
    if (byte === OPEN_BRACE) {
      if (isInArray || this.#place === "documents") return this.#begin(IN_RECORD, at);
      this.#hadRecords = false;
      this.#isArrayOpened = false;
      this.#hadArray = false;
      this.#head = [];
      this.#depth = 0;
      this.#state = IN_ENVELOPE;
      return at;
    }
    if (byte === OPEN_BRACKET && !isInArray && this.#place === "documents") {
      this.#state = IN_ARRAY;
      return at + 1;
    }
    if (byte === CLOSE_BRACKET && isInArray) {
      this.#state = this.#place === "member" ? IN_ENVELOPE : OUTSIDE;
      this.#depth = 1;
      return at + 1;
    }
    return this.#begin(IN_OTHER, at);
  }

  /** What begins here is a line of its own. */
  #begin(state: typeof IN_RECORD | typeof IN_OTHER, at: number): number {
    this.#around = this.#state;
    this.#state = state;
    this.#depth = 0;
    return at;
  }

  #envelope(part: Uint8Array, at: number): number {
    const byte = part[at] as number;
    if (byte <= BLANK) return at + 1;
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
      throw new UnsupportedDataError("an object with 1 MiB before its array of records");
    this.#head.push(byte);
  }

  /** An object without any array is a record as it stands. */
  #endEnvelope(): void {
    this.#state = OUTSIDE;
    if (this.#hadArray) return;
    const needed = this.#filled + this.#head.length + 1;
    if (needed > this.#output.length) {
      const larger = new Uint8Array(needed + this.#output.length);
      larger.set(this.#output.subarray(0, this.#filled));
      this.#output = larger;
    }
    this.#output.set(this.#head, this.#filled);
    this.#filled = needed;
    this.#output[needed - 1] = NEWLINE;
  }

  #other(part: Uint8Array, start: number): number {
    const end = part.indexOf(NEWLINE, start);
    const text = part.subarray(start, end < 0 ? part.length : end + 1);
    this.#output.set(text, this.#filled);
    this.#filled += text.length;
    if (end >= 0) this.#state = this.#around;
    return start + text.length;
  }
}

/**
 * The lines of JSON documents. Throws an Error for text that ends within one, unless it `mayBeCut` because somebody still
 * writes it: what there is of the last record is a line then.
 */
export async function* jsonLines(parts: Parts, place: RecordPlace, mayBeCut = false): AsyncGenerator<Uint8Array> {
  const lines = new JsonLines(place);
  for await (const part of parts) yield lines.take(part);
  if (!lines.isComplete && !mayBeCut) throw new Error(UNEXPECTED_END);
}
