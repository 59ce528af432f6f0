/** Opens the flat columns of a Parquet file for the kernels. `parquet.ts` reads all other files, and defines the result. */

import { brotliDecompressSync, gunzipSync } from "node:zlib";
import type { FileMetaData, RowGroup } from "hyparquet";
import { assert } from "../../base/assert.js";
import { type CellBatch, type ColumnarFile, Kernels, type RowGroupCells } from "../../engine/front/bytes.js";
import { KernelBuffers } from "./kernel-buffers.js";
import { chunksOf, fieldsOf, parquetLines, readFooter } from "./parquet.js";
import { groupLimitOf, MAX_GROUP_BYTES } from "./parquet-batches.js";
import { boundsOf, type Leaf, leafOf } from "./parquet-leaves.js";
import { CELL_BYTES, type ColumnChunk, type Decompress, type MeasuredCells, ParquetPages } from "./parquet-pages.js";
import type { Parts, SeekableBytes } from "./parts.js";
import { loadBlockDecompressor } from "./unzstd.js";

/** Approximate limit on the values of a batch, counting each use of a dictionary entry. */
const MAX_BATCH_BYTES = 32 * 2 ** 20;
const PRINTED_ROWS = 512;
/** The size of `PrintedColumn` in assembly/cells.ts. */
const COLUMN_WORDS = 6;

const withZlib =
  (decompress: (page: Uint8Array, options: { maxOutputLength: number; chunkSize: number }) => Buffer): Decompress =>
  ({ memory }, { start, end }, target, bytes) => {
    const page = decompress(memory.bytes.subarray(start, end), { maxOutputLength: bytes + 1, chunkSize: bytes + 64 });
    if (page.length !== bytes) throw new Error("incorrect page size");
    // Unlike `set`, `fill` copies to shared memory at full speed.
    memory.texts.subarray(target, target + bytes).fill(page);
  };

const unsnappy: Decompress = ({ call }, { start, end }, target, bytes) => {
  if (!call.unsnappy(start, end, target, bytes)) throw new Error("corrupt Snappy data");
};

type Codecs = ReadonlyMap<string, Decompress | undefined>;

export async function loadCodecs(): Promise<Codecs> {
  const unzstd = await loadBlockDecompressor();
  const zstd: Decompress = ({ memory: { texts } }, { start, end }, target, bytes) =>
    void unzstd(texts.subarray(start, end), bytes, texts.subarray(target, target + bytes));
  const [GZIP, BROTLI] = [withZlib(gunzipSync), withZlib(brotliDecompressSync)];
  return new Map(Object.entries({ UNCOMPRESSED: undefined, SNAPPY: unsnappy, ZSTD: zstd, GZIP, BROTLI }));
}

interface CellOptions {
  readonly kernels: Kernels;
  readonly codecs: Codecs;
  readonly memoryBytes?: number | undefined;
  /** The top-level columns to decode. By default, all are. */
  readonly keys?: readonly string[] | undefined;
}

/** Returns undefined if the group is unusual, or if it may not fit in memory. In the worst case, each chunk is one page. */
function chunksFor(group: RowGroup, leaves: readonly Leaf[], options: CellOptions): readonly ColumnChunk[] | undefined {
  const { codecs, memoryBytes = MAX_GROUP_BYTES } = options;
  const byName = new Map(chunksOf(group).map((chunk) => [chunk.path_in_schema[0], chunk]));
  if (
    !(group.num_rows >= 0) ||
    group.columns.some((chunk) => chunk.file_path || !codecs.has(chunk.meta_data?.codec ?? ""))
  )
    return undefined;
  const chunks: ColumnChunk[] = [];
  let bytes = 0;
  for (const leaf of leaves) {
    const metadata = byName.get(leaf.name);
    if (metadata?.num_values !== group.num_rows || metadata.type !== leaf.storedType) return undefined;
    for (const size of [metadata.total_compressed_size, metadata.total_uncompressed_size])
      bytes += Math.abs(Number(size));
    bytes += Number(group.num_rows) * (CELL_BYTES + 1);
    chunks.push({ leaf, metadata, decompress: codecs.get(metadata.codec) });
  }
  return bytes <= groupLimitOf(memoryBytes) ? chunks : undefined;
}

function* batchesOf(
  kernels: Kernels,
  stored: SeekableBytes,
  chunks: readonly ColumnChunk[],
  maxRows: number,
): Generator<CellBatch> {
  const { call, memory } = kernels;
  const buffers = new KernelBuffers<"prefixes" | "columns" | "text">(kernels);
  const readers = chunks.map((chunk) => new ParquetPages(kernels, chunk));
  const prefixes = chunks.map(({ leaf }, index) =>
    Buffer.from(`${index === 0 ? "{" : ","}${JSON.stringify(leaf.name)}:`),
  );
  const joined = Buffer.concat(prefixes);
  const print = (columns: readonly MeasuredCells[], rows: number, bytes: number): Uint8Array => {
    const [table, text] = [buffers.take("columns", 4 * COLUMN_WORDS * columns.length), buffers.take("text", bytes)];
    let prefix = buffers.take("prefixes", joined.length);
    memory.bytes.set(joined, prefix);
    const words = new Uint32Array(memory.bytes.buffer, table, COLUMN_WORDS * columns.length);
    for (const [index, { kind, digits, cells, nulls }] of columns.entries()) {
      const length = prefixes[index]?.length ?? 0;
      words.set([kind, digits, cells, nulls, prefix, length], index * COLUMN_WORDS);
      prefix += length;
    }
    const end = call.printCells(table, columns.length, rows, text) >>> 0;
    assert(end === text + bytes, "cells are printed as they were measured");
    return memory.bytes.subarray(text, end);
  };
  const batchRows = Math.min(maxRows, Math.ceil(MAX_BATCH_BYTES / joined.length));
  try {
    let left = Number(chunks[0]?.metadata.num_values);
    if (left > 0) for (const reader of readers) reader.read(stored);
    while (left > 0) {
      const rows = readers.reduce(
        (least, reader) => Math.min(least, reader.prepare(MAX_BATCH_BYTES / readers.length)),
        batchRows,
      );
      const columns = readers.map((reader) => reader.take(rows));
      const textBytes = columns.reduce((sum, column) => sum + column.textBytes, rows * (joined.length + "}\n".length));
      yield { rows, columns, textBytes, print: () => print(columns, rows, textBytes) };
      left -= rows;
    }
  } finally {
    for (const owner of [buffers, ...readers]) owner.release();
  }
}

/** Returns undefined if the file needs {@link parquetLines}. Throws the same errors as that. */
export function openCells(stored: SeekableBytes, options: CellOptions): ColumnarFile | undefined {
  const footer: FileMetaData = readFooter(stored);
  const columns = fieldsOf(footer, options.keys).map(leafOf);
  if (columns.length === 0 || !columns.every((leaf) => leaf !== undefined)) return undefined;
  const groups: RowGroupCells[] = [];
  for (const group of footer.row_groups) {
    const chunks = chunksFor(group, columns, options);
    if (chunks === undefined) return undefined;
    groups.push({
      rows: Number(group.num_rows),
      boundsOf(column) {
        const chunk = chunks[column];
        assert(chunk !== undefined, "a row group has all columns of its file");
        return boundsOf(chunk.leaf, chunk.metadata.statistics);
      },
      batches: (maxRows) => batchesOf(options.kernels, stored, chunks, maxRows),
    });
  }
  return { columns, groups };
}

/** Consecutive files share a memory, which is collected afterward. */
let printingKernels: WeakRef<Kernels> | undefined;

/** Like {@link parquetLines}, but faster if the kernels can decode the file. */
export async function* printedLines(stored: SeekableBytes, memoryBytes?: number, keys?: readonly string[]): Parts {
  const kernels = printingKernels?.deref() ?? Kernels.instantiate();
  printingKernels = new WeakRef(kernels);
  const file = openCells(stored, { kernels, codecs: await loadCodecs(), memoryBytes, keys });
  if (file === undefined) yield* parquetLines(stored, memoryBytes, keys);
  for (const group of file?.groups ?? [])
    for (const batch of group.batches(PRINTED_ROWS)) yield Buffer.from(batch.print());
}
