/** The blocks of one version of a growing file: consecutive ranges of whole lines, each with a filter of its grams and a checksum. */

import { crc32 } from "node:zlib";
import { GramFilter, SplitLines } from "../../engine/front/text-index.js";
import { type ReadAt, readInto } from "../files/read-at.js";
import type { Check, CheckedRange } from "./checks.js";

/** Text is read and added in steps of this size. A longer line makes its block a candidate for every search. */
const STEP_BYTES = 64 * 1024;
/** A filter takes this share of the text that precedes its block, within these limits, so that short files take little memory. */
const FILTER = { share: 1 / 32, minBytes: 256, maxBytes: 8 * 1024 };
/** A block ends when this share of its filter is set, or when it has this many bytes of text for each byte of the filter. */
const FULL = { fill: 0.4, textPerByte: 48 };
/** Keeps one file within the limit of the cache, even if its text is random. */
const MAX_BLOCKS = 1500;
/** An estimate of the memory of a block, without the bits of its filter. */
const BLOCK_BYTES = 400;
const NEWLINE = 0x0a;

export interface Block extends CheckedRange {
  end: number;
  crc32: number;
  readonly filter: GramFilter;
}

/** Allocating a buffer costs more than filling it. */
const scratch = Buffer.allocUnsafeSlow(STEP_BYTES);

const isFull = ({ start, end, filter }: Block): boolean =>
  filter.fill >= FULL.fill || end - start >= FULL.textPerByte * filter.bytes;

function filterFor(textBytes: number): GramFilter {
  const bytes = 2 ** Math.ceil(Math.log2(textBytes * FILTER.share));
  return new GramFilter(Math.min(FILTER.maxBytes, Math.max(FILTER.minBytes, bytes)));
}

export class FileBlocks {
  /** See `FileGenerations`. */
  readonly generation: string;
  #blocks: Block[] = [];
  #start: number;
  #end: number;
  /** Whether `#end` is known to be the start of a line. */
  #hasBegun: boolean;
  readonly #splitLines = new SplitLines();

  /** The first block begins with the first line after `start`, or with the file. */
  constructor(generation: string, start: number) {
    this.generation = generation;
    this.#start = start;
    this.#end = start;
    this.#hasBegun = start === 0;
  }

  /** In file order. Only the last one still grows. */
  get blocks(): readonly Block[] {
    return this.#blocks;
  }

  /** No block can be added before this offset. */
  get start(): number {
    return this.#start;
  }

  /** The offset after the last block. */
  get end(): number {
    return this.#end;
  }

  /** An estimate of its memory. */
  get bytes(): number {
    return this.#blocks.reduce((sum, { filter }) => sum + BLOCK_BYTES + filter.bytes, BLOCK_BYTES);
  }

  /** Adds one step of the lines before `limit`. Returns the number of bytes, which is 0 if no whole line or no room is left. */
  extend(read: ReadAt, limit: number, check: Check): number {
    if (this.#blocks.length >= MAX_BLOCKS) return 0;
    const from = this.#end;
    const text = readInto(read, from, scratch.subarray(0, Math.min(STEP_BYTES, limit - from)));
    const linesEnd = text.lastIndexOf(NEWLINE) + 1;
    if (linesEnd === 0 && text.length < STEP_BYTES) return 0;
    const first = this.#hasBegun ? 0 : text.indexOf(NEWLINE) + 1;
    const lines = text.subarray(first, linesEnd || text.length);
    const block = this.#openBlock(from + first, limit, check);
    // A writer may still overwrite NUL bytes, through a memory map or another machine's cache.
    if (linesEnd === 0 || lines.includes(0)) block.filter.markIncomplete();
    block.filter.add(lines, block.end, this.#splitLines);
    block.crc32 = crc32(lines, block.crc32);
    block.end += lines.length;
    this.#end = block.end;
    this.#hasBegun = true;
    return this.#end - from;
  }

  /** Drops the first blocks, as far as no search has needed them since a Unix time. */
  dropUnused(sinceMs: number): void {
    const first = this.#blocks.findIndex(({ usedAtMs }) => usedAtMs >= sinceMs);
    if (first === 0) return;
    this.#blocks = first < 0 ? [] : this.#blocks.slice(first);
    this.#start = this.#blocks[0]?.start ?? this.#end;
  }

  #openBlock(start: number, limit: number, check: Check): Block {
    const last = this.#blocks.at(-1);
    if (last !== undefined && !isFull(last)) return last;
    const block = { start, end: start, crc32: 0, filter: filterFor(limit), check, usedAtMs: check.atMs };
    this.#blocks.push(block);
    return block;
  }
}
