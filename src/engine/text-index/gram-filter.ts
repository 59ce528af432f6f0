/** A Bloom filter of the grams in one block of a growing log. It is a column of a substring index that stays in memory, and can grow. */

import { lazy } from "../../base/lazy.js";
import type { IndexNeedles } from "../../job/needles.js";
import { Kernels } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import { COLUMN_BITS } from "./grams.js";
import { bitsOfClauses } from "./index-reader.js";
import type { SplitLines } from "./split-lines.js";

const WORD_BITS = 32;

/** Finds the grams of a text. One instance serves all filters of a thread. */
class GramFinder {
  readonly #kernels = Kernels.instantiate();
  readonly #column = this.#kernels.memory.allocate(COLUMN_BITS).address;
  readonly #bitmap = this.#kernels.memory.allocate(COLUMN_BITS / 8).address;
  #text: Region | undefined;

  /** Returns false if some grams are unknown. */
  add(text: Uint8Array): boolean {
    if (text.length === 0) return true;
    const { memory, call } = this.#kernels;
    this.#text = memory.enlarge(this.#text, text.length);
    const { address } = this.#text;
    memory.texts.fill(text, address, address + text.length);
    return call.addGrams(address, address + text.length, this.#column) !== 0;
  }

  /** Moves the grams that have been added to `words`. Returns the number of its bits that are set. */
  moveTo(words: Uint32Array): number {
    const { memory, call } = this.#kernels;
    const bitmap = new Uint32Array(memory.memory.buffer, this.#bitmap, words.length);
    bitmap.set(words);
    const setBits = call.foldColumn(this.#column, this.#bitmap, words.byteLength);
    words.set(bitmap);
    return setBits;
  }
}

const gramFinder = lazy(() => new GramFinder());

export class GramFilter {
  readonly #words: Uint32Array;
  #setBits = 0;
  #isComplete = true;
  /** Whether it has the grams across lines that a container runtime split. */
  #isJoined = true;

  /** `bytes` is a power of two, from 16 to 32,768. */
  constructor(bytes: number) {
    this.#words = new Uint32Array(bytes / Uint32Array.BYTES_PER_ELEMENT);
  }

  get bytes(): number {
    return this.#words.byteLength;
  }

  /** The share of its bits that are set. A needle with n bits is a false positive with a probability of `fill ** n`. */
  get fill(): number {
    return this.#setBits / (this.#words.length * WORD_BITS);
  }

  /** Adds whole lines, which start at `offset` in their file. `splitLines` must have seen the lines before them. */
  add(lines: Buffer, offset: number, splitLines: SplitLines): void {
    const finder = gramFinder();
    const addGrams = (text: Uint8Array): void => {
      if (!finder.add(text)) this.#isComplete = false;
    };
    addGrams(lines);
    this.#isJoined &&= splitLines.add(lines, offset, addGrams);
    this.#setBits = finder.moveTo(this.#words);
  }

  /** From now on, the filter rules out nothing. */
  markIncomplete(): void {
    this.#isComplete = false;
  }

  /** Returns a bit for each clause whose needles are in none of the lines, like `IndexMatches.absentClauses`. */
  absentClauses(needles: IndexNeedles): number {
    if (!this.#isComplete || (needles.joinsLines && !this.#isJoined)) return 0;
    const words = this.#words;
    const isSet = (bit: number): boolean =>
      ((words[(bit >>> 5) & (words.length - 1)] ?? 0) & (1 << (bit % WORD_BITS))) !== 0;
    return bitsOfClauses(needles).reduce(
      (absent, clause, index) => (clause.some((bits) => bits.every(isSet)) ? absent : absent | (1 << index)),
      0,
    );
  }
}
