/**
 * The keys and values of JSON lines that are written as `JSON.stringify` writes them, or Python: most are, and what the
 * built-in functions do by themselves is ten times as fast as a walk. Any other line is left to the twin of the kernel.
 */

import type { RecordToken } from "../interpreter/records.js";
import { pathKey } from "../interpreter/records.js";
import { isPlainTime, TOKEN_CLASS } from "./guessed-types.js";
import { LineShapes } from "./line-shapes.js";

/** What takes the tokens, or their classes, by the JSON of their path: see infer-records.ts. */
interface TokenSink {
  add(key: string, token: RecordToken): void;
  note(key: string, tokenClass: number): void;
  /** False where no token of a key is wanted. */
  has(key: string): boolean;
  /** The classes of the tokens so far. */
  classesOf(key: string): number;
  /** Whether no other token of a key matters. */
  isSettled(key: string): boolean;
}

/** Pieces between so many opening brackets: these may nest too deep, for an object or for the built-in functions. */
const MAX_PIECES = 64;

const BRACKETS = ["{", "["];
const mayBeDeep = (line: string): boolean =>
  BRACKETS.some((bracket) => line.split(bracket, MAX_PIECES).length === MAX_PIECES);

/** The zeros that end a fraction: what is before them is the same number, written as `JSON.stringify` does. */
const FRACTION_ZEROS = /(\.\d*[1-9])0+(?=[,}])/g;

interface KeyNode {
  readonly path: readonly string[];
  readonly key: string;
  readonly children: Map<string, KeyNode>;
}

const newNode = (path: readonly string[]): KeyNode => ({ path, key: pathKey(path), children: new Map() });

/** Those of all files: most have lines of the same few. */
const shapes = new LineShapes();

export class PlainJson {
  readonly #sink: TokenSink;
  readonly #root = newNode([]);

  constructor(sink: TokenSink) {
    this.#sink = sink;
  }

  /** Adds the tokens of a line, one character a byte, and returns true; or does nothing and returns false. */
  add(line: string): boolean {
    if (shapes.read(line, this.#note)) return true;
    if (!line.startsWith("{") || line.includes("\\") || mayBeDeep(line)) return false;
    const value = parsed(line);
    if (value === undefined || !isWrittenPlainly(value, line)) return false;
    this.#addObject(value, this.#root);
    shapes.learn(value);
    return true;
  }

  /** A value of a line of a known shape. */
  readonly #note = (key: string, value: number | string): void => {
    if (typeof value === "string") this.#addValue(key, value);
    else if ((this.#sink.classesOf(key) & value) === 0) this.#noteClass(key, value);
  };

  #noteClass(key: string, tokenClass: number): void {
    if (!this.#sink.isSettled(key) && this.#sink.has(key)) this.#sink.note(key, tokenClass);
  }

  #addObject(object: object, node: KeyNode): void {
    for (const [key, value] of Object.entries(object) as readonly (readonly [string, unknown])[]) {
      let child = node.children.get(key);
      if (child === undefined) {
        child = newNode([...node.path, key]);
        node.children.set(key, child);
      }
      if (typeof value === "object" && value !== null && !Array.isArray(value)) this.#addObject(value, child);
      else this.#addValue(child.key, value);
    }
  }

  #addValue(key: string, value: unknown): void {
    const tokenClass = plainClass(value);
    if (tokenClass !== undefined && (this.#sink.classesOf(key) & tokenClass) !== 0) return;
    if (tokenClass !== undefined) this.#noteClass(key, tokenClass);
    else if (!this.#sink.isSettled(key) && this.#sink.has(key)) this.#sink.add(key, tokenOf(value));
  }
}

/** Without the blanks outside of strings, of a line that has no escaped quotes. */
const dense = (line: string): string =>
  line
    .split('"')
    .map((part, index) => (index % 2 === 0 ? part.replaceAll(" ", "") : part))
    .join('"');

/** Equal texts have equal numbers, and no key twice. Zeros that are taken out of a string make it another one. */
function isWrittenPlainly(value: object, line: string): boolean {
  const text = JSON.stringify(value);
  if (text === line) return true;
  const written = dense(line);
  return text === written || text === written.replace(FRACTION_ZEROS, "$1");
}

/** A letter that begins neither a number nor a duration, nor a text that says that there is no value. */
const PLAIN_TEXT = /^[^\d\-n]/i;

/** The class of a value, where that takes no long look at its text. */
function plainClass(value: unknown): number | undefined {
  if (typeof value === "number") {
    if (Number.isSafeInteger(value)) return TOKEN_CLASS.whole;
    return Number.isInteger(value) ? undefined : TOKEN_CLASS.fraction;
  }
  if (typeof value === "boolean") return TOKEN_CLASS.truth;
  if (typeof value !== "string") return undefined;
  if (PLAIN_TEXT.test(value)) return TOKEN_CLASS.text;
  return isPlainTime(value) ? TOKEN_CLASS.time : undefined;
}

function parsed(line: string): object | undefined {
  try {
    return JSON.parse(line) as object;
  } catch {
    return undefined;
  }
}

function tokenOf(value: unknown): RecordToken {
  if (typeof value === "string") return { kind: "text", text: value };
  if (typeof value === "boolean") return { kind: "truth", text: String(value) };
  if (value === null) return { kind: "nothing", text: "" };
  return { kind: typeof value === "number" ? "bare" : "nested", text: JSON.stringify(value) };
}
