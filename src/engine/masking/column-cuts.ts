/**
 * Applies what only the format says about a log: where its columns end, and what their names are. The kernel gets a copy with a NUL
 * in the place of each delimiter, so no value runs into the next column.
 */

import { WORD_CLASSES } from "../kernels/masking/secret-words.js";

/** Returns whether the value of a column is masked as a whole. `previous` is the value of the column before it. */
export type ColumnTest = (value: string, previous: string) => boolean;

interface NamedValue {
  readonly start: number;
  readonly end: number;
  readonly test: ColumnTest;
  readonly previous: string;
}

/** `assembly/masking/decoded-text.ts` removes this byte. */
const SKIPPED = 0x1a;
const STAR = 0x2a;
const ONE = 0x31;
const LITERALS: ReadonlySet<string> = new Set(["", "(empty)", ...WORD_CLASSES.literal.split(" ")]);
const NUMBER = /^-?\d+(?:[.,]\d+)?$/;

export class ColumnCuts {
  /** The text for the kernel. */
  readonly text: Buffer;
  readonly #original: Buffer;
  readonly #cuts: number[] = [];
  readonly #skipped: number[] = [];
  readonly #named: NamedValue[] = [];

  constructor(original: Buffer) {
    this.#original = original;
    this.text = Buffer.from(original);
  }

  /** Marks a byte as a delimiter. */
  cut(at: number): void {
    this.text[at] = 0;
    this.#cuts.push(at);
  }

  /** Marks the second of two quotes that stand for one. */
  skip(at: number): void {
    this.text[at] = SKIPPED;
    this.#skipped.push(at);
  }

  name(value: NamedValue): void {
    this.#named.push(value);
  }

  /** Puts the delimiters back into the kernel's result. */
  restore(masked: Buffer): void {
    const original = this.#original;
    for (const at of this.#cuts) masked[at] = original[at] ?? 0;
    for (const at of this.#skipped) masked[at] = masked[at - 1] ?? 0;
  }

  /** Masks the values that the names of their columns identify. A number stays a number, so that its column keeps its type. */
  maskNamed(masked: Buffer): void {
    for (const { start, end, test, previous } of this.#named) {
      const value = masked.toString("latin1", start, end);
      if (LITERALS.has(value.trim().toLowerCase()) || !test(value, previous)) continue;
      const isNumber = NUMBER.test(value);
      for (let at = start; at < end; at += 1) {
        const character = value.charAt(at - start);
        if (isNumber ? character >= "0" : character !== "\n" && character !== "\r") masked[at] = isNumber ? ONE : STAR;
      }
    }
  }
}
