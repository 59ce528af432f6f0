/** Whether a text is JSON documents, and not JSON lines or a log of another format: told by its beginning. */

import { markBytes } from "../../engine/byte-order-mark.js";
import type { RecordPlace } from "./json-lines.js";

/** What an object is seen to be made of. */
interface Outline {
  /** Offset behind it; undefined if the text ends within it. */
  readonly end: number | undefined;
  readonly members: number;
  /** How many members are arrays of objects, and the bytes of the last one. */
  readonly recordArrays: number;
  readonly recordBytes: number;
  /** How many members are arrays without anything in them. */
  readonly emptyArrays: number;
  readonly hasLineBreak: boolean;
}

class NotJsonError extends Error {}
/** The text ended, and was JSON so far. */
class TextEndedError extends Error {}

const CONTAINER_ENDS: Readonly<Record<string, string>> = { "{": "}", "[": "]" };
/** A number, a literal, and what some writers put in their place, such as NaN. */
const WORD = /[-+.\w]+/y;
const STRING = /"(?:[^"\\\n]|\\[^\n])*"/y;
const BLANKS = /[ \t\r\n]*/y;
const BLANK_BYTES = Buffer.from(" \t\r\n");
const BRACKET_BYTES = Buffer.from("[{");

class Reader {
  readonly text: string;
  at = 0;

  constructor(text: string) {
    this.text = text;
  }

  /** The next character that is no blank; throws at the end of the text. */
  peek(): string {
    BLANKS.lastIndex = this.at;
    BLANKS.test(this.text);
    this.at = BLANKS.lastIndex;
    const next = this.text[this.at];
    if (next === undefined) throw new TextEndedError();
    return next;
  }

  take(character: string): void {
    if (this.peek() !== character) throw new NotJsonError();
    this.at += 1;
  }

  word(pattern: RegExp): void {
    pattern.lastIndex = this.at;
    if (pattern.test(this.text)) {
      this.at = pattern.lastIndex;
      if (this.at === this.text.length) throw new TextEndedError();
    } else if (pattern === STRING && !this.text.slice(this.at).includes("\n")) throw new TextEndedError();
    else throw new NotJsonError();
  }

  /** Passes a value; `onMember` is told where those of an outer object begin. */
  value(): void {
    const closing: string[] = [];
    do {
      const next = this.peek();
      const end = CONTAINER_ENDS[next];
      if (end !== undefined) {
        this.at += 1;
        if (this.peek() !== end) {
          closing.push(end);
          if (end === "}") this.key();
          continue;
        }
        this.at += 1;
      } else this.word(next === '"' ? STRING : WORD);
      this.#close(closing);
    } while (closing.length > 0);
  }

  key(): void {
    if (this.peek() !== '"') throw new NotJsonError();
    this.word(STRING);
    this.take(":");
  }

  /** Behind a value: the ends of what it is the last of, or the comma before the next one. */
  #close(closing: string[]): void {
    while (closing.length > 0) {
      const next = this.peek();
      this.at += 1;
      if (next === ",") {
        if (closing.at(-1) === "}") this.key();
        return;
      }
      if (next !== closing.pop()) throw new NotJsonError();
    }
  }
}

/** Of the object that begins at the reader. Throws a NotJsonError. */
function outlineOf(reader: Reader): Outline {
  const start = reader.at;
  let members = 0;
  let recordArrays = 0;
  let recordBytes = 0;
  let emptyArrays = 0;
  let end: number | undefined;
  let arrayStart: number | undefined;
  try {
    for (let isFirst = true, isOver = false; !isOver; isFirst = false) {
      reader.at += 1;
      if (isFirst && reader.peek() === "}") break;
      reader.key();
      members += 1;
      const kind = arrayKind(reader);
      arrayStart = kind === "records" ? reader.at : undefined;
      if (kind === "records") recordArrays += 1;
      if (kind === "empty") emptyArrays += 1;
      reader.value();
      if (arrayStart !== undefined) recordBytes = reader.at - arrayStart;
      arrayStart = undefined;
      isOver = reader.peek() === "}";
      if (!isOver && reader.peek() !== ",") throw new NotJsonError();
    }
    reader.take("}");
    end = reader.at;
  } catch (error) {
    if (!(error instanceof TextEndedError)) throw error;
    if (arrayStart !== undefined) recordBytes = reader.text.length - arrayStart;
  }
  const hasLineBreak = reader.text.slice(start, end).includes("\n");
  return { end, members, recordArrays, recordBytes, emptyArrays, hasLineBreak };
}

function arrayKind(reader: Reader): "records" | "empty" | undefined {
  if (reader.peek() !== "[") return undefined;
  const within = new Reader(reader.text);
  within.at = reader.at + 1;
  const next = within.peek();
  return next === "{" ? "records" : next === "]" ? "empty" : undefined;
}

/** Most logs do not, and need not be decoded to know it. */
function beginsWithBracket(bytes: Uint8Array): boolean {
  let at = markBytes(bytes);
  while (BLANK_BYTES.includes(bytes[at] ?? 0)) at += 1;
  return BRACKET_BYTES.includes(bytes[at] ?? 0);
}

/**
 * Where the records of such JSON are; undefined for JSON lines, and for what is no JSON. An object is taken for the envelope
 * of its records if it has nothing else, or if it is all there is and they are most of it.
 */
export function jsonFormOf(bytes: Uint8Array, isWhole: boolean): RecordPlace | undefined {
  if (!beginsWithBracket(bytes)) return undefined;
  const reader = new Reader(new TextDecoder().decode(bytes));
  try {
    const first = reader.peek();
    if (first === "[") {
      reader.at += 1;
      if (reader.peek() === "]")
        return isWhole && reader.text.slice(reader.at + 1).trim() === "" ? "documents" : undefined;
      if (reader.peek() !== "{") return undefined;
      outlineOf(reader);
      return "documents";
    }
    if (first !== "{") return undefined;
    const start = reader.at;
    const outline = outlineOf(reader);
    const { end = reader.text.length, members, recordArrays, recordBytes, emptyArrays, hasLineBreak } = outline;
    const isAlone = (): boolean => reader.text.slice(end).trim() === "";
    if (recordArrays === 1 && (members === 1 || (isAlone() && recordBytes > (end - start) / 2))) return "member";
    if (members === 1 && emptyArrays === 1 && isWhole && isAlone()) return "member";
    return hasLineBreak ? "documents" : undefined;
  } catch (error) {
    if (error instanceof NotJsonError || error instanceof TextEndedError) return undefined;
    throw error;
  }
}
