/** Decodes one column chunk of Parquet into cells in kernel memory, a page at a time. Field numbers are those of `parquet.thrift`. */

import type { ColumnMetaData } from "hyparquet";
import { deserializeTCompactProtocol } from "hyparquet/src/thrift.js";
import { CELL_KINDS, type Cells, type Kernels } from "../../engine/front/bytes.js";
import { readInto } from "../files/read-at.js";
import { KernelBuffers } from "./kernel-buffers.js";
import { MAX_GROUP_BYTES } from "./parquet-batches.js";
import type { Leaf } from "./parquet-leaves.js";
import { type SeekableBytes, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

export const CELL_BYTES = 8;
const PAGE = { data: 0, dictionary: 2, dataV2: 3 } as const;
const ENCODING = {
  plain: 0,
  plainDictionary: 2,
  rle: 3,
  deltas: 5,
  lengths: 6,
  prefixes: 7,
  dictionary: 8,
  streams: 9,
} as const;
/** A page may have this size even if the footer understates that of its chunk. */
const PLAUSIBLE_PAGE_BYTES = 128 * 2 ** 20;

/** Addresses in kernel memory. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Fills exactly `bytes` bytes at the address `target`, or throws. */
export type Decompress = (kernels: Kernels, page: Span, target: number, bytes: number) => void;

export interface ColumnChunk {
  readonly leaf: Leaf;
  readonly metadata: ColumnMetaData;
  /** Undefined if the pages are not compressed. */
  readonly decompress: Decompress | undefined;
}

export interface MeasuredCells extends Cells {
  /** One of `CELL_KINDS`. */
  readonly kind: number;
  readonly digits: number;
  readonly textBytes: number;
}

interface Dictionary {
  readonly cells: number;
  readonly size: number;
  readonly longestBytes: number;
  readonly isPlainText: boolean;
}

type Struct = Readonly<Record<`field_${number}`, unknown>> | undefined;
type BufferName = "chunk" | "page" | "cells" | "nulls" | "entries" | "dictionary" | "prefixes" | "strings" | "json";

/** All methods throw if the chunk is damaged. */
export class ParquetPages {
  readonly #kernels: Kernels;
  readonly #buffers: KernelBuffers<BufferName>;
  readonly #chunk: ColumnChunk;
  #unread: Span = { start: 0, end: 0 };
  #unreadRows: number;
  #dictionary: Dictionary | undefined;
  /** Set if the current page uses it. */
  #pageDictionary: Dictionary | undefined;
  /** The longest entry of that dictionary, or else the mean size of the values. */
  #valueBytes = 0;
  /** The rest of the current page. */
  #page = { cells: 0, nulls: 0, rows: 0 };

  constructor(kernels: Kernels, chunk: ColumnChunk) {
    this.#kernels = kernels;
    this.#buffers = new KernelBuffers(kernels);
    this.#chunk = chunk;
    this.#unreadRows = Number(chunk.metadata.num_values);
  }

  read({ read, size }: SeekableBytes): void {
    const { metadata } = this.#chunk;
    const offset = Number(metadata.dictionary_page_offset || metadata.data_page_offset);
    const bytes = Number(metadata.total_compressed_size);
    if (!(offset >= 0 && bytes >= 0 && offset + bytes <= size)) throw new Error("offset outside the file");
    const start = this.#buffers.take("chunk", bytes);
    if (readInto(read, offset, this.#kernels.memory.texts.subarray(start, start + bytes)).length < bytes)
      throw new Error(UNEXPECTED_END);
    this.#unread = { start, end: start + bytes };
  }

  /** Returns how many rows `take` can return, so that their values have about `maxBytes` at most. Invalidates earlier cells. */
  prepare(maxBytes: number): number {
    while (this.#page.rows === 0) this.#readPage();
    return Math.min(this.#page.rows, Math.ceil(maxBytes / this.#valueBytes));
  }

  take(rows: number): MeasuredCells {
    const { type, digits } = this.#chunk.leaf;
    const { cells, nulls } = this.#page;
    this.#page = { cells: cells + rows * CELL_BYTES, nulls: nulls + rows, rows: this.#page.rows - rows };
    if (type !== undefined) {
      const kind = CELL_KINDS[this.#pageDictionary?.isPlainText === true ? "plainString" : type];
      const textBytes = this.#kernels.call.measureCells(kind, digits, cells, nulls, rows);
      if (textBytes >= 0) return { cells, nulls, kind, digits, textBytes, isTyped: true };
    }
    return {
      cells,
      nulls,
      kind: CELL_KINDS.printed,
      digits,
      textBytes: this.#print(cells, nulls, rows),
      isTyped: false,
    };
  }

  release(): void {
    this.#buffers.release();
  }

  /** Replaces cells with the spans of their JSON, and returns its size. */
  #print(cells: number, nulls: number, rows: number): number {
    const { memory } = this.#kernels;
    const values: string[] = [];
    for (let row = 0; row < rows; row += 1)
      values.push(
        memory.bytes[nulls + row] === 1 ? "null" : this.#chunk.leaf.jsonOf(memory.texts, cells + row * CELL_BYTES),
      );
    const text = values.join("");
    const bytes = Buffer.byteLength(text);
    let [at, cell] = [this.#buffers.take("json", bytes), cells];
    memory.texts.subarray(at, at + bytes).write(text);
    for (const value of values) {
      const length = bytes === text.length ? value.length : Buffer.byteLength(value);
      memory.view.setUint32(cell, at, true);
      memory.view.setUint32(cell + 4, length, true);
      at += length;
      cell += CELL_BYTES;
    }
    return bytes;
  }

  #check(isValid: boolean | number, what: string): void {
    if (!isValid) throw new Error(`invalid ${what} in column ${this.#chunk.leaf.name}`);
  }

  #sizeOf(value: unknown, max: number): number {
    this.#check(typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max, "page header");
    return Number(value);
  }

  #readPage(): void {
    const { start, end } = this.#unread;
    if (start === end) throw new Error(`missing rows in column ${this.#chunk.leaf.name}`);
    const reader = { view: new DataView(this.#kernels.memory.bytes.buffer, start, end - start), offset: 0 };
    const header: NonNullable<Struct> = deserializeTCompactProtocol(reader);
    const first = start + reader.offset;
    const stored = { start: first, end: first + this.#sizeOf(header.field_3, end - first) };
    const bytes = this.#sizeOf(
      header.field_2,
      Math.max(PLAUSIBLE_PAGE_BYTES, Number(this.#chunk.metadata.total_uncompressed_size)),
    );
    this.#unread = { start: stored.end, end };
    if (header.field_1 === PAGE.dictionary)
      this.#readDictionary(header.field_7 as Struct, this.#expand("entries", stored, bytes));
    else if (header.field_1 === PAGE.data) this.#readV1(header.field_5 as Struct, this.#expand("page", stored, bytes));
    else {
      this.#check(header.field_1 === PAGE.dataV2, "page type");
      this.#readV2(header.field_8 as Struct, stored, bytes);
    }
  }

  #expand(buffer: BufferName, stored: Span, bytes: number): Span {
    const { decompress } = this.#chunk;
    if (decompress === undefined) {
      this.#check(stored.end - stored.start === bytes, "page size");
      return stored;
    }
    const start = this.#buffers.take(buffer, bytes);
    if (bytes > 0) decompress(this.#kernels, stored, start, bytes);
    return { start, end: start + bytes };
  }

  #readDictionary(header: Struct, page: Span): void {
    const size = this.#sizeOf(header?.field_1, 2 + (page.end - page.start) / 4);
    const cells = this.#buffers.take("dictionary", size * CELL_BYTES);
    const longestBytes = this.#decodePlain(page, cells, size);
    const isPlainText = this.#chunk.leaf.type === "string" && this.#kernels.call.measureEscapes(cells, size) === 0;
    this.#dictionary = { cells, size, longestBytes, isPlainText };
  }

  #readV1(header: Struct, { start, end }: Span): void {
    const levels = this.#chunk.leaf.isOptional ? this.#afterLength({ start, end }) : { start, end: start };
    this.#decode(header?.field_1, header?.field_2, levels, { start: levels.end, end });
  }

  #readV2(header: Struct, stored: Span, bytes: number): void {
    const start = stored.start + this.#sizeOf(header?.field_6, stored.end - stored.start);
    const end = start + this.#sizeOf(header?.field_5, Math.min(stored.end, stored.start + bytes) - start);
    const rest = { start: end, end: stored.end };
    const values = header?.field_7 === false ? rest : this.#expand("page", rest, bytes - (end - stored.start));
    this.#decode(header?.field_1, header?.field_4, { start, end }, values);
  }

  /** Returns the data that a length of four bytes announces. */
  #afterLength({ start, end }: Span): Span {
    const length = this.#kernels.memory.view.getUint32(start, true);
    this.#check(start + 4 + length <= end, "length");
    return { start: start + 4, end: start + 4 + length };
  }

  #decode(rowCount: unknown, encoding: unknown, levels: Span, values: Span): void {
    const { call } = this.#kernels;
    const rows = this.#sizeOf(rowCount, this.#unreadRows);
    const [cells, nulls] = [this.#buffers.take("cells", rows * CELL_BYTES), this.#buffers.take("nulls", rows)];
    let count = rows;
    if (this.#chunk.leaf.isOptional) count = call.decodeLevels(levels.start, levels.end, nulls, rows);
    else call.clearMemory(nulls, Math.ceil(rows / 16) * 16);
    this.#check(count >= 0, "definition levels");
    this.#pageDictionary = undefined;
    this.#valueBytes = (values.end - values.start) / Math.max(1, count);
    if (count > 0) this.#decodeValues(encoding, values, cells, count);
    call.spreadCells(cells, count, nulls, rows);
    this.#unreadRows -= rows;
    this.#page = { cells, nulls, rows };
  }

  #decodeValues(encoding: unknown, page: Span, cells: number, count: number): void {
    const { call, memory } = this.#kernels;
    const { bits } = this.#chunk.leaf;
    const { start, end } = page;
    if (encoding === ENCODING.plain) this.#decodePlain(page, cells, count);
    else if (encoding === ENCODING.dictionary || encoding === ENCODING.plainDictionary) {
      const { cells: entries = 0, size = 0 } = this.#dictionary ?? {};
      this.#check(
        call.decodeIndexes(start + 1, end, memory.view.getUint8(start), entries, size, cells, count),
        "dictionary index",
      );
      this.#pageDictionary = this.#dictionary;
      this.#valueBytes = this.#dictionary?.longestBytes ?? 0;
    } else if (encoding === ENCODING.rle && bits === 1) {
      const [runs, truths] = [this.#afterLength(page), this.#buffers.take("prefixes", 2 * CELL_BYTES)];
      new BigInt64Array(memory.bytes.buffer, truths, 2).set([0n, 1n]);
      this.#check(call.decodeIndexes(runs.start, runs.end, 1, truths, 2, cells, count), "booleans");
    } else if (encoding === ENCODING.streams && bits > 1) {
      this.#check(count * bits <= 8 * (end - start), "page size");
      call.decodeStreams(start, bits, cells, count);
    } else if (encoding === ENCODING.deltas && bits > 1) this.#decodeDeltas(page, cells, count);
    else if (encoding === ENCODING.lengths && bits === 0) this.#decodeLengths(page, cells, count);
    else {
      this.#check(encoding === ENCODING.prefixes && bits === 0, "encoding");
      this.#decodePrefixes(page, cells, count);
    }
  }

  /** Returns the size of the longest byte array. */
  #decodePlain({ start, end }: Span, cells: number, count: number): number {
    const { call } = this.#kernels;
    const { bits } = this.#chunk.leaf;
    const longestBytes = bits === 0 ? call.decodeArrays(start, end, cells, count) : 0;
    this.#check(longestBytes >= 0 && count * bits <= 8 * (end - start), "values");
    if (bits > 0) call.decodeFixed(start, bits, cells, count);
    return longestBytes;
  }

  /** Returns the rest of the page. The lengths of byte arrays have 32 bits. */
  #decodeDeltas({ start, end }: Span, cells: number, count: number): Span {
    const after = this.#kernels.call.decodeDeltas(start, end, this.#chunk.leaf.bits || 32, cells, count) >>> 0;
    this.#check(after, "deltas");
    return { start: after, end };
  }

  #decodeLengths(page: Span, cells: number, count: number): void {
    const { start, end } = this.#decodeDeltas(page, cells, count);
    this.#check(this.#kernels.call.locateArrays(start, end, cells, count), "lengths");
  }

  #decodePrefixes(page: Span, cells: number, count: number): void {
    const { call } = this.#kernels;
    const prefixes = this.#buffers.take("prefixes", count * CELL_BYTES);
    this.#decodeLengths(this.#decodeDeltas(page, prefixes, count), cells, count);
    const bytes = call.prefixedBytes(prefixes, cells, count);
    this.#check(bytes >= 0, "prefixes");
    if (bytes > MAX_GROUP_BYTES) throw new UnsupportedDataError("a page of more than 1 GiB");
    this.#valueBytes = bytes / count;
    call.prependPrefixes(prefixes, cells, count, this.#buffers.take("strings", bytes));
  }
}
