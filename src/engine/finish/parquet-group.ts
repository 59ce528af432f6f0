/**
 * Collects the batches of one Parquet row group in kernel memory, and encodes the values of each column, without making
 * JavaScript values of them. See https://parquet.apache.org/docs/file-format/data-pages/encodings/.
 */

import type { ColumnBatch, ColumnValues, ResultColumn } from "../../job/result.js";
import { Batch } from "../batches/batch.js";
import { VALUE_DICTIONARY } from "../kernels/kernel-constants.js";
import type { Address } from "../kernels/kernel-exports.js";
import { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import { type Bounds, boundsOf, type Cells } from "./cell-bounds.js";

/** The values of one column in a row group. */
export interface ParquetChunk {
  /** One byte per row, 0 for NULL. */
  readonly levels: Uint8Array;
  readonly nullCount: number;
  /** The values that are not NULL, or those of the dictionary, in the PLAIN encoding. */
  readonly plain: Uint8Array;
  /** If `plain` is a dictionary: the number of its values, and an index for each row that is not NULL. */
  readonly dictionary?: { readonly count: number; readonly indexes: Int32Array };
  readonly bounds: Bounds;
}

const CELL_BYTES = 8;
/** The size of the length that precedes a string. */
const LENGTH_BYTES = 4;
/** `stageCodes` has 16-bit slots, and fills at most half of them. */
const DICTIONARY_SLOTS = 2 ** 16;

/** The values of a column in one batch, without its NULLs. */
interface Piece extends Cells {
  readonly nulls: Uint8Array;
  readonly textBytes: number;
}

export class ParquetGroup {
  rows = 0;
  readonly #kernels = Kernels.instantiate();
  readonly #types: readonly ResultColumn["type"][];
  #pieces: Piece[][];

  constructor(columns: readonly ResultColumn[]) {
    this.#types = columns.map(({ type }) => type);
    this.#pieces = columns.map(() => []);
  }

  /** The size of the collected values. */
  get bytes(): number {
    return this.#kernels.memory.allocatedBytes;
  }

  /** Copies a batch, whose strings must be valid UTF-8. */
  add({ length, columns, texts }: ColumnBatch): void {
    const textsAt = this.#allocate(texts.length);
    this.#kernels.memory.write(texts, textsAt);
    for (const [index, column] of columns.entries()) this.#pieces[index]?.push(this.#store(column, length, textsAt));
    this.rows += length;
  }

  /** Yields the columns, and then empties the group. Each chunk is valid until the next. */
  *take(): Iterable<ParquetChunk> {
    for (const [index, type] of this.#types.entries()) {
      const arena = this.#kernels.withArena();
      yield encode(arena, type, this.#pieces[index] ?? [], this.rows);
      arena.memory.releaseAll();
    }
    this.#kernels.memory.releaseAll();
    this.#pieces = this.#types.map(() => []);
    this.rows = 0;
  }

  #store({ type, values, nulls }: ColumnValues, rows: number, textsAt: Address): Piece {
    const address = this.#allocate(rows * CELL_BYTES);
    const cells = new Uint32Array(this.#kernels.memory.bytes.buffer, address, 2 * rows);
    const words = type === "bool" ? widened(new Uint8Array(values)) : new Uint32Array(values);
    const isText = type === "string";
    let [count, textBytes] = [0, 0];
    for (let row = 0; row < rows; row += 1) {
      if (nulls[row] !== 0) continue;
      const high = words[2 * row + 1] ?? 0;
      cells[2 * count] = (words[2 * row] ?? 0) + (isText ? textsAt : 0);
      cells[2 * count + 1] = high;
      if (isText) textBytes += high;
      count += 1;
    }
    return { address, count, nulls: nulls.slice(0, rows), textBytes };
  }

  #allocate(sizeBytes: number): Address {
    return this.#kernels.memory.allocate(sizeBytes).address;
  }
}

function widened(flags: Uint8Array): Uint32Array {
  const words = new Uint32Array(2 * flags.length);
  for (let row = 0; row < flags.length; row += 1) words[2 * row] = flags[row] === 0 ? 0 : 1;
  return words;
}

function encode(kernels: Kernels, type: ResultColumn["type"], pieces: readonly Piece[], rows: number): ParquetChunk {
  const { call, memory } = kernels;
  const { address } = memory.enlarge(undefined, rows * CELL_BYTES + LOAD_SLACK_BYTES);
  const levels = new Uint8Array(rows);
  let [row, count, textBytes] = [0, 0, 0];
  for (const piece of pieces) {
    call.copyMemory(address + count * CELL_BYTES, piece.address, piece.count * CELL_BYTES);
    const { nulls } = piece;
    for (let at = 0; at < nulls.length; at += 1) levels[row + at] = nulls[at] === 0 ? 1 : 0;
    row += nulls.length;
    count += piece.count;
    textBytes += piece.textBytes;
  }
  const valueBytes = type === "string" ? textBytes : count * CELL_BYTES;
  const coded = type === "bool" ? undefined : dictionaryOf(kernels, type, { address, count }, valueBytes / 2);
  const cells = coded?.cells ?? { address, count };
  return {
    levels,
    nullCount: rows - count,
    plain: plainOf(kernels, type, cells, textBytes),
    ...(coded && { dictionary: { count: cells.count, indexes: coded.indexes } }),
    bounds: boundsOf(memory, type, cells),
  };
}

/** Returns the distinct values and the index of each value among them, or undefined if they take more than `maxBytes`. */
function dictionaryOf(
  kernels: Kernels,
  type: ResultColumn["type"],
  { address, count }: Cells,
  maxBytes: number,
): { readonly cells: Cells; readonly indexes: Int32Array } | undefined {
  if (count === 0) return undefined;
  const { call, memory } = kernels;
  const allocate = (sizeBytes: number): Address => memory.enlarge(undefined, sizeBytes).address;
  const [state, slots] = [allocate(VALUE_DICTIONARY.sizeBytes), allocate(2 * DICTIONARY_SLOTS)];
  const [bounds, values] = [allocate(4 * (count + 1)), allocate(maxBytes)];
  const [live, codes] = [allocate(count), allocate(count * CELL_BYTES)];
  const { vector } = new Batch(kernels, 1).newColumnOver(type, address);
  const { view, bytes } = memory;
  call.clearMemory(slots, 2 * DICTIONARY_SLOTS);
  bytes.fill(1, live, live + count);
  view.setUint32(bounds, values, true);
  view.setUint32(state + VALUE_DICTIONARY.slots, slots, true);
  view.setUint32(state + VALUE_DICTIONARY.mask, DICTIONARY_SLOTS - 1, true);
  view.setUint32(state + VALUE_DICTIONARY.count, 0, true);
  view.setUint32(state + VALUE_DICTIONARY.bounds, bounds, true);
  view.setUint32(state + VALUE_DICTIONARY.textEnd, values + Math.floor(maxBytes), true);
  if (call.stageCodes(state, vector, Number(type === "string"), live, codes, count) === 0) return undefined;
  const words = new Uint32Array(bytes.buffer, codes, 2 * count);
  const indexes = new Int32Array(count);
  for (let at = 0; at < count; at += 1) indexes[at] = (words[2 * at] ?? 0) - 1;
  const distinct = view.getUint32(state + VALUE_DICTIONARY.count, true);
  if (type !== "string") return { cells: { address: values, count: distinct }, indexes };
  // The spans of the distinct strings replace the codes.
  const starts = new Uint32Array(bytes.buffer, bounds, distinct + 1);
  for (let at = 0; at < distinct; at += 1) {
    words[2 * at] = starts[at] ?? 0;
    words[2 * at + 1] = (starts[at + 1] ?? 0) - (starts[at] ?? 0);
  }
  return { cells: { address: codes, count: distinct }, indexes };
}

/** The strings have at most `textBytes` in all. */
function plainOf({ call, memory }: Kernels, type: ResultColumn["type"], cells: Cells, textBytes: number): Uint8Array {
  const { address, count } = cells;
  if (type === "bool") {
    const bits = new Uint8Array(Math.ceil(count / 8));
    for (let at = 0; at < count; at += 1)
      bits[at >> 3] = (bits[at >> 3] ?? 0) | ((memory.bytes[address + at * CELL_BYTES] ?? 0) << (at & 7));
    return bits;
  }
  if (type !== "string") return memory.bytes.subarray(address, address + count * CELL_BYTES);
  const start = memory.enlarge(undefined, textBytes + count * LENGTH_BYTES + LOAD_SLACK_BYTES).address;
  const { view, bytes } = memory;
  const spans = new Uint32Array(bytes.buffer, address, 2 * count);
  let end = start;
  for (let at = 0; at < count; at += 1) {
    const length = spans[2 * at + 1] ?? 0;
    view.setUint32(end, length, true);
    call.copyMemory(end + LENGTH_BYTES, spans[2 * at] ?? 0, length);
    end += LENGTH_BYTES + length;
  }
  return bytes.subarray(start, end);
}
