/**
 * The stored form of a substring index. A *column* is a Bloom filter of the grams in a part of the text. The index stores *rows*:
 * row r has bit r of every column, so that a search reads only the rows of its needles. Integers are little-endian.
 *
 *     header   "LMRI", version (u16), rows divided by 8 (u16), columns (u32), CRC-32 of the content, CRC-32 of these 16 bytes
 *     content  for each column, the offset at which its text ends (u48) and its flags (u16); then the rows, without padding
 *
 * The content is stored in blocks of 1 KiB, each followed by a checksum that also covers its position and the header.
 */

import { assert } from "../../base/assert.js";
import { crc32Of } from "../../base/crc32.js";
import type { ByteRange } from "../../job/tree.js";
import { COLUMN_BITS } from "./grams.js";

const MAGIC = "LMRI";
const VERSION = 1;
const HEADER_BYTES = 20;
const BLOCK_BYTES = 1024;
const CHECKSUM_BYTES = 4;
const ENTRY_BYTES = 8;
const OFFSET_BYTES = 6;
const MIN_ROWS = 256;

/** The column may lack some grams of its text. */
export const INCOMPLETE = 1;
/** The column may lack the grams across lines that a container runtime split. */
export const UNJOINED = 2;

/** The rows take at most this share of the text. Beyond it, the index has more false positives instead. */
export const MAX_SIZE_SHARE = 0.057;

export interface Column {
  /** The offset after its text. */
  readonly end: number;
  readonly flags: number;
}

export interface BuiltColumn extends Column {
  readonly bits: Uint32Array;
  readonly setBits: number;
}

export function encodeIndex(columns: readonly BuiltColumn[]): Uint8Array {
  const rowCount = rowCountOf(columns);
  const rowsAt = columns.length * ENTRY_BYTES;
  const content = Buffer.alloc(rowsAt + (columns.length * rowCount) / 8);
  for (const [index, { end, flags }] of columns.entries()) {
    content.writeUIntLE(end, index * ENTRY_BYTES, OFFSET_BYTES);
    content.writeUInt16LE(flags, index * ENTRY_BYTES + OFFSET_BYTES);
  }
  transpose(columns, rowCount, content.subarray(rowsAt));
  const blocks = Math.ceil(content.length / BLOCK_BYTES);
  const stored = Buffer.alloc(HEADER_BYTES + content.length + blocks * CHECKSUM_BYTES);
  stored.write(MAGIC, "latin1");
  stored.writeUInt16LE(VERSION, 4);
  stored.writeUInt16LE(rowCount / 8, 6);
  stored.writeUInt32LE(columns.length, 8);
  stored.writeUInt32LE(crc32Of(content), 12);
  const seal = crc32Of(stored.subarray(0, 16));
  stored.writeUInt32LE(seal, 16);
  for (let block = 0; block < blocks; block += 1) {
    const bytes = content.subarray(block * BLOCK_BYTES, (block + 1) * BLOCK_BYTES);
    stored.set(bytes, blockOffset(block));
    stored.writeUInt32LE(checksumOf(bytes, block, seal), blockOffset(block) + bytes.length);
  }
  return stored;
}

const blockOffset = (block: number): number => HEADER_BYTES + block * (BLOCK_BYTES + CHECKSUM_BYTES);

const checksumOf = (bytes: Uint8Array, block: number, seal: number): number => (crc32Of(bytes) ^ block ^ seal) >>> 0;

/** Returns a multiple of 8. Bits share rows if the index would be too large for its text, or every column would be less than a quarter full. */
function rowCountOf(columns: readonly BuiltColumn[]): number {
  const affordable = ((columns.at(-1)?.end ?? 0) * MAX_SIZE_SHARE * 8) / Math.max(1, columns.length);
  const useful = 4 * columns.reduce((max, { setBits }) => Math.max(max, setBits), 0);
  return Math.max(MIN_ROWS, Math.floor(Math.min(COLUMN_BITS, affordable, useful) / 8) * 8);
}

const rowOf = (bit: number, rowCount: number): number => Math.floor((bit * rowCount) / COLUMN_BITS);

function transpose(columns: readonly BuiltColumn[], rowCount: number, rows: Uint8Array): void {
  const count = columns.length;
  for (let word = 0; word < COLUMN_BITS / 32; word += 1) {
    const firstRow = rowOf(word * 32, rowCount) & ~7;
    const start = (firstRow / 8) * count;
    for (let column = 0; column < count; column += 1) {
      for (let bits = (columns[column]?.bits[word] ?? 0) | 0; bits !== 0; bits &= bits - 1) {
        const row = rowOf(word * 32 + 31 - Math.clz32(bits & -bits), rowCount);
        const bit = (row - firstRow) * count + column;
        const at = start + (bit >> 3);
        rows[at] = (rows[at] ?? 0) | (1 << (bit & 7));
      }
    }
  }
}

/** The index is damaged, or of a version that this build cannot read. */
const unusable = (): Error => new Error("the index is damaged or of an unknown version");

/** A computation that yields the ranges of the stored index that it needs, and is resumed with their bytes. */
export type Reading<Result> = Generator<readonly ByteRange[], Result, readonly Uint8Array[]>;

/** Rather than read more blocks one by one, a reader takes everything between them. */
const MAX_SEPARATE_READS = 16;

/** Reads and verifies the parts of a stored index on demand. Reading throws if the index is unusable. */
export class StoredIndex {
  readonly #seal: number;
  readonly #rowCount: number;
  readonly #columnCount: number;
  readonly #blocks = new Map<number, Buffer>();
  #columns: readonly Column[] = [];

  private constructor(header: Buffer) {
    if (header.length < HEADER_BYTES || header.toString("latin1", 0, 4) !== MAGIC) throw unusable();
    this.#seal = header.readUInt32LE(16);
    if (header.readUInt16LE(4) !== VERSION || crc32Of(header.subarray(0, 16)) !== this.#seal) throw unusable();
    this.#rowCount = header.readUInt16LE(6) * 8;
    this.#columnCount = header.readUInt32LE(8);
  }

  /** Reads the header and the list of columns. */
  static *open(): Reading<StoredIndex> {
    const [head = new Uint8Array()] = yield [{ start: 0, end: blockOffset(1) }];
    const index = new StoredIndex(Buffer.from(head));
    if (index.#columnCount > 0) index.#keep(0, head.subarray(HEADER_BYTES));
    const list = { start: 0, end: index.#columnCount * ENTRY_BYTES };
    yield* index.#load([list]);
    const entries = index.#content(list);
    index.#columns = Array.from({ length: index.#columnCount }, (_, column) => ({
      end: entries.readUIntLE(column * ENTRY_BYTES, OFFSET_BYTES),
      flags: entries.readUInt16LE(column * ENTRY_BYTES + OFFSET_BYTES),
    }));
    return index;
  }

  get columns(): readonly Column[] {
    return this.#columns;
  }

  get #contentBytes(): number {
    return this.#columnCount * (ENTRY_BYTES + this.#rowCount / 8);
  }

  loadRows(bits: readonly number[]): Reading<void> {
    return this.#load(bits.map((bit) => this.#placeOf(bit)));
  }

  loadAll(): Reading<void> {
    return this.#load([{ start: 0, end: this.#contentBytes }]);
  }

  /** Returns those of the `candidates` columns that have a bit set. Its row must have been loaded. */
  columnsWith(bit: number, candidates: readonly number[]): readonly number[] {
    const { shift, ...range } = this.#placeOf(bit);
    const row = this.#content(range);
    return candidates.filter((column) => ((row[(shift + column) >> 3] ?? 0) & (1 << ((shift + column) & 7))) !== 0);
  }

  /** Returns where the content has the row of a bit. `shift` bits of the first byte precede it. */
  #placeOf(bit: number): ByteRange & { readonly shift: number } {
    const first = (ENTRY_BYTES * 8 + rowOf(bit, this.#rowCount)) * this.#columnCount;
    return { start: Math.floor(first / 8), end: Math.ceil((first + this.#columnCount) / 8), shift: first % 8 };
  }

  *#load(ranges: readonly ByteRange[]): Reading<void> {
    const missing = [...new Set(ranges.flatMap(blocksOf))].filter((block) => !this.#blocks.has(block));
    if (missing.length === 0) return;
    missing.sort((left, right) => left - right);
    const rangeOf = (first: number, last = first): ByteRange => ({
      start: blockOffset(first),
      end: blockOffset(last + 1),
    });
    if (missing.length <= MAX_SEPARATE_READS) {
      const read = yield missing.map((block) => rangeOf(block));
      for (const [at, block] of missing.entries()) this.#keep(block, read[at] ?? new Uint8Array());
      return;
    }
    const span = rangeOf(missing[0] ?? 0, missing.at(-1));
    const [read = new Uint8Array()] = yield [span];
    for (const block of missing) this.#keep(block, read.subarray(blockOffset(block) - span.start));
  }

  /** `stored` starts with the block, and may go on after it. */
  #keep(block: number, stored: Uint8Array): void {
    const length = Math.min(BLOCK_BYTES, this.#contentBytes - block * BLOCK_BYTES);
    const own = Buffer.from(stored.subarray(0, length + CHECKSUM_BYTES));
    const bytes = own.subarray(0, length);
    const isIntact =
      own.length === length + CHECKSUM_BYTES && own.readUInt32LE(length) === checksumOf(bytes, block, this.#seal);
    if (!isIntact) throw unusable();
    this.#blocks.set(block, bytes);
  }

  #content(range: ByteRange): Buffer {
    const blocks = blocksOf(range).map((block) => {
      const bytes = this.#blocks.get(block);
      assert(bytes !== undefined, "the block has been loaded");
      return bytes;
    });
    const [only] = blocks;
    const joined = blocks.length === 1 && only !== undefined ? only : Buffer.concat(blocks);
    const start = range.start % BLOCK_BYTES;
    return joined.subarray(start, start + range.end - range.start);
  }
}

function blocksOf({ start, end }: ByteRange): readonly number[] {
  const first = Math.floor(start / BLOCK_BYTES);
  return Array.from({ length: Math.ceil(end / BLOCK_BYTES) - first }, (_, block) => first + block);
}
