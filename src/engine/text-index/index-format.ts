/**
 * The stored form of a substring index. A *column* is a Bloom filter of the grams in a part of the text. The index stores *rows*:
 * row r has bit r of every column, so that a search reads only the rows of its needles. Integers are little-endian.
 *
 *     header   "LMRI", version (u16), rows divided by 8 (u16), columns (u32), CRC-32 of the content, CRC-32 of these 16 bytes
 *     content  for each column, the offset at which its text ends (u48) and its flags (u16); then the rows, without padding
 *
 * The content is stored in blocks of 1 KiB, each followed by a checksum that also covers its position and the header.
 */

import { crc32Of } from "../../base/crc32.js";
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

/** Returns up to `length` bytes of the stored index, from `start`. It may throw. */
export type ReadRange = (start: number, length: number) => Uint8Array;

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
class UnusableIndexError extends Error {
  constructor() {
    super("the index is damaged or of an unknown version");
    this.name = "UnusableIndexError";
  }
}

/** Reads and verifies the parts of a stored index on demand. Every method throws if the index is unusable. */
export class StoredIndex {
  readonly columns: readonly Column[];
  readonly #read: ReadRange;
  readonly #seal: number;
  readonly #rowCount: number;
  readonly #contentBytes: number;
  readonly #blocks = new Map<number, Buffer>();

  constructor(read: ReadRange) {
    const header = Buffer.from(read(0, HEADER_BYTES));
    if (header.length !== HEADER_BYTES || header.toString("latin1", 0, 4) !== MAGIC) throw new UnusableIndexError();
    this.#seal = header.readUInt32LE(16);
    if (header.readUInt16LE(4) !== VERSION || crc32Of(header.subarray(0, 16)) !== this.#seal)
      throw new UnusableIndexError();
    const count = header.readUInt32LE(8);
    this.#read = read;
    this.#rowCount = header.readUInt16LE(6) * 8;
    this.#contentBytes = count * (ENTRY_BYTES + this.#rowCount / 8);
    const entries = this.#content(0, count * ENTRY_BYTES);
    this.columns = Array.from({ length: count }, (_, index) => ({
      end: entries.readUIntLE(index * ENTRY_BYTES, OFFSET_BYTES),
      flags: entries.readUInt16LE(index * ENTRY_BYTES + OFFSET_BYTES),
    }));
  }

  /** Returns those of the `candidates` columns that have a bit set. */
  columnsWith(bit: number, candidates: readonly number[]): readonly number[] {
    const count = this.columns.length;
    const first = rowOf(bit, this.#rowCount) * count;
    const offset = first % 8;
    const row = this.#content(count * ENTRY_BYTES + Math.floor(first / 8), Math.ceil((offset + count) / 8));
    return candidates.filter((column) => ((row[(offset + column) >> 3] ?? 0) & (1 << ((offset + column) & 7))) !== 0);
  }

  /** Reads every block. */
  verify(): void {
    for (let block = 0; block * BLOCK_BYTES < this.#contentBytes; block += 1) this.#readBlock(block);
  }

  #content(start: number, length: number): Buffer {
    const blocks: Buffer[] = [];
    for (let block = Math.floor(start / BLOCK_BYTES); block * BLOCK_BYTES < start + length; block += 1) {
      const bytes = this.#blocks.get(block) ?? this.#readBlock(block);
      this.#blocks.set(block, bytes);
      blocks.push(bytes);
    }
    const [only] = blocks;
    const joined = blocks.length === 1 && only !== undefined ? only : Buffer.concat(blocks);
    return joined.subarray(start % BLOCK_BYTES, (start % BLOCK_BYTES) + length);
  }

  #readBlock(block: number): Buffer {
    const length = Math.min(BLOCK_BYTES, this.#contentBytes - block * BLOCK_BYTES);
    const stored = Buffer.from(this.#read(blockOffset(block), length + CHECKSUM_BYTES));
    const bytes = stored.subarray(0, length);
    const isIntact =
      stored.length === length + CHECKSUM_BYTES && stored.readUInt32LE(length) === checksumOf(bytes, block, this.#seal);
    if (!isIntact) throw new UnusableIndexError();
    return bytes;
  }
}
