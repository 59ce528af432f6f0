/** Decodes a Parquet file into JSON lines, one row group at a time. */

import { brotliDecompressSync, gunzipSync } from "node:zlib";
import {
  type AsyncBuffer,
  type ColumnData,
  type ColumnMetaData,
  type Compressors,
  type FileMetaData,
  parquetMetadata,
  parquetRead,
  parquetSchema,
  type RowGroup,
  type SchemaTree,
} from "hyparquet";
import { getOrCreate } from "../../base/get-or-create.js";
import type { DeclaredColumn } from "../../engine/front/formats.js";
import { readRange } from "../files/read-at.js";
import { batchRowsOf, MAX_GROUP_BYTES } from "./parquet-batches.js";
import { columnsOf, encoderOf, rawSchema } from "./parquet-schema.js";
import { TIME_PARSERS } from "./parquet-values.js";
import { type Parts, type SeekableBytes, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

const MAGIC = "PAR1";
/** Most footers fit in this, which saves a request. */
const TAIL_BYTES = 64 * 1024;
const PART_CHARACTERS = 64 * 1024;
/** A file's first batches are small, because a sample needs no more. */
const FIRST_BATCH_ROWS = 4096;
const BATCH_GROWTH = 16;

interface RowGroupReader {
  readonly file: AsyncBuffer;
  readonly metadata: FileMetaData;
  readonly compressors: Compressors;
}

/** Keeps the ranges that it has read, because each batch asks for the same column chunks. */
function cachedFile({ read, size }: SeekableBytes): AsyncBuffer {
  const ranges = new Map<string, ArrayBuffer>();
  const slice = (start: number, end: number = size): ArrayBuffer => {
    if (!(start >= 0 && start <= end && end <= size)) throw new Error("offset outside the file");
    return getOrCreate(ranges, `${start}-${end}`, () => {
      const bytes = readRange(read, start, end - start);
      if (bytes.length < end - start) throw new Error(UNEXPECTED_END);
      return bytes.buffer as ArrayBuffer;
    });
  };
  return { byteLength: size, slice };
}

const asTicks = (ticks: bigint): bigint => ticks;
const STATISTICS_PARSERS = {
  timestampFromMilliseconds: asTicks,
  timestampFromMicroseconds: asTicks,
  timestampFromNanoseconds: asTicks,
};

/** A sample and a scan parse the same footer several times. */
let lastFooter: WeakRef<{ readonly bytes: Buffer; readonly metadata: FileMetaData }> | undefined;

function parseFooter(bytes: Buffer): FileMetaData {
  const known = lastFooter?.deref();
  if (known?.bytes.equals(bytes)) return known.metadata;
  const metadata = parquetMetadata(bytes, { geoparquet: false, parsers: STATISTICS_PARSERS });
  lastFooter = new WeakRef({ bytes, metadata });
  return metadata;
}

/** The statistics of timestamps are in their stored unit. Throws if the footer is damaged. */
export function readFooter({ read, size }: SeekableBytes): FileMetaData {
  const tail = readRange(read, Math.max(0, size - TAIL_BYTES), Math.min(size, TAIL_BYTES));
  if (tail.length < 8 || tail.toString("latin1", tail.length - MAGIC.length) !== MAGIC) throw new Error(UNEXPECTED_END);
  const length = tail.readUInt32LE(tail.length - 8) + 8;
  if (length > size) throw new Error("invalid footer length");
  const metadata = parseFooter(length <= tail.length ? tail.subarray(-length) : readRange(read, size - length, length));
  const rows = metadata.row_groups.reduce((sum, group) => sum + Number(group.num_rows), 0);
  // Some writers leave the total at 0.
  if (metadata.num_rows !== 0n && rows !== Number(metadata.num_rows)) throw new Error("inconsistent row counts");
  return metadata;
}

export const chunksOf = ({ columns }: RowGroup): ColumnMetaData[] =>
  columns.map((chunk) => {
    if (chunk.crypto_metadata !== undefined) throw new UnsupportedDataError("encrypted columns");
    if (chunk.meta_data === undefined) throw new Error("missing column metadata");
    return chunk.meta_data;
  });

async function decompressorsOf({ row_groups: groups }: FileMetaData): Promise<Compressors> {
  const codecs = new Set(groups.flatMap(chunksOf).map(({ codec }) => codec));
  const known: Compressors = {
    GZIP: (page, bytes) => new Uint8Array(gunzipSync(page, { maxOutputLength: bytes + 1 })),
    BROTLI: (page, bytes) => new Uint8Array(brotliDecompressSync(page, { maxOutputLength: bytes + 1 })),
  };
  if (codecs.has("ZSTD")) known.ZSTD = await (await import("./unzstd.js")).loadBlockDecompressor();
  for (const codec of ["LZ4", "LZ4_RAW"] as const) {
    const decompress = codecs.has(codec) && (await import("hyparquet-compressors")).compressors[codec];
    // The library rejects an empty page, such as the dictionary of a column without values.
    if (decompress) known[codec] = (page, bytes) => (bytes === 0 ? new Uint8Array(0) : decompress(page, bytes));
  }
  for (const codec of codecs) {
    if (codec === "UNCOMPRESSED" || codec === "SNAPPY" || codec in known) continue;
    throw new UnsupportedDataError(`${codec ?? "unknown"} compression`);
  }
  return known;
}

async function readColumn(reader: RowGroupReader, name: string, rowStart: number, rowEnd: number): Promise<unknown[]> {
  const pages: ColumnData[] = [];
  const onChunk = (page: ColumnData): void => void pages.push(page);
  await parquetRead({ ...reader, columns: [name], rowStart, rowEnd, utf8: false, parsers: TIME_PARSERS, onChunk });
  const values: unknown[] = [];
  for (const page of pages) {
    const end = Math.min(rowEnd, page.rowEnd) - page.rowStart;
    for (let at = Math.max(0, rowStart - page.rowStart); at < end; at += 1) values.push(page.columnData[at]);
  }
  if (values.length !== rowEnd - rowStart) throw new Error(`missing rows in column ${name}`);
  return values;
}

/**
 * Whether a file summarizes a dataset: it is only a footer, and has the name of a summary or lists row groups in other files.
 * Throws if its footer is damaged.
 */
export async function isParquetSummary(path: string, stored: SeekableBytes): Promise<boolean> {
  const length = stored.size < 3 * MAGIC.length ? 0 : readRange(stored.read, stored.size - 8, 4).readUInt32LE();
  if (length + 3 * MAGIC.length !== stored.size) return false;
  const { row_groups: groups } = readFooter(stored);
  if (/(?:^|[/\\])_(?:common_)?metadata$/.test(path)) return true;
  return groups.some(({ columns }) => columns.some((chunk) => chunk.file_path !== undefined));
}

/** Returns the columns in a file's schema. Throws if its footer is damaged. */
export async function parquetColumns(stored: SeekableBytes): Promise<readonly DeclaredColumn[]> {
  return parquetSchema(readFooter(stored)).children.flatMap(columnsOf);
}

/** Returns the top-level fields to decode for `keys`, or all. Throws an {@link UnsupportedDataError}. */
export function fieldsOf(footer: FileMetaData, keys: readonly string[] | undefined): readonly SchemaTree[] {
  const { children } = parquetSchema(footer);
  const names = children.map(({ element }) => element.name);
  if (new Set(names).size < names.length) throw new UnsupportedDataError("duplicate column names");
  // Without any column, nothing would verify the number of rows.
  const wanted = new Set(keys?.some((key) => names.includes(key)) === false ? names.slice(0, 1) : (keys ?? names));
  return children.filter(({ element }) => wanted.has(element.name));
}

/**
 * Yields one JSON object per row, with only the top-level `keys` if they are given.
 * Throws an {@link UnsupportedDataError}, a `MemoryLimitError` if a row group needs more
 * than `memoryBytes`, or another error if the file is damaged.
 */
export async function* parquetLines(
  stored: SeekableBytes,
  memoryBytes: number = MAX_GROUP_BYTES,
  keys?: readonly string[],
): Parts {
  const footer = readFooter(stored);
  const compressors = await decompressorsOf(footer);
  const schema = rawSchema(parquetSchema(footer));
  const fields = fieldsOf(footer, keys);
  const wanted = new Set(fields.map(({ element }) => element.name));
  const isWanted = (name = ""): boolean => wanted.has(name);
  const groups = footer.row_groups.map((group) => ({
    group,
    batchRows: batchRowsOf(
      chunksOf(group).filter((chunk) => isWanted(chunk.path_in_schema[0])),
      Number(group.num_rows),
      memoryBytes,
    ),
  }));
  let maxRows = FIRST_BATCH_ROWS;
  for (const { group, batchRows } of groups) {
    const metadata = { ...footer, schema, row_groups: [group], num_rows: group.num_rows };
    const reader = { file: cachedFile(stored), metadata, compressors };
    for (let start = 0; start < group.num_rows; maxRows *= BATCH_GROWTH) {
      const rows = Math.min(maxRows, batchRows, Number(group.num_rows) - start);
      const columns: BatchColumn[] = [];
      for (const field of fields) {
        const prefix = `${columns.length === 0 ? "" : ","}${JSON.stringify(field.element.name)}:`;
        const values = await readColumn(reader, field.element.name, start, start + rows);
        columns.push({ prefix, values, encode: encoderOf(field) });
      }
      yield* linesOf(columns, rows);
      start += rows;
    }
  }
}

interface BatchColumn {
  /** The text before each value: a separator and the key. */
  readonly prefix: string;
  readonly values: readonly unknown[];
  readonly encode: (value: unknown) => string;
}

function* linesOf(columns: readonly BatchColumn[], rows: number): Generator<Uint8Array> {
  let text = "";
  for (let row = 0; row < rows; row += 1) {
    text += "{";
    for (const { prefix, values, encode } of columns) text += prefix + encode(values[row]);
    text += "}\n";
    if (text.length < PART_CHARACTERS && row < rows - 1) continue;
    yield Buffer.from(text);
    text = "";
  }
}
