/** Estimates the memory that a Parquet row group needs, and divides it into batches that fit. */

import type { ColumnMetaData } from "hyparquet";
import { MemoryLimitError, UnsupportedDataError } from "./parts.js";

const MIB = 2 ** 20;
/** Each batch decodes the dictionaries and its first pages again, so smaller ones would be slow. */
const MIN_BATCH_BYTES = 8 * MIB;
const MAX_BATCH_BYTES = 128 * MIB;
/** Earlier batches occupy the heap until they are collected. */
const BATCHES_IN_MEMORY = 4;
/** Limit on the part of a row group that cannot be split into batches, whatever the memory limit is. */
export const MAX_GROUP_BYTES = 1024 * MIB;

/** Returns the limit on a row group, given a thread's share of the memory. */
export const groupLimitOf = (memoryBytes: number): number =>
  Math.min(MAX_GROUP_BYTES, Math.max(MAX_BATCH_BYTES, memoryBytes));

/** A reference in an array or a struct. */
const SLOT_BYTES = 8;
/** The header of a string or a bigint. */
const OBJECT_BYTES = 24;
/** The definition and repetition levels of a nested value, which are all that a NULL costs before its row is assembled. */
const LEVEL_BYTES = 4;
/** Values that are stored in fewer bytes are mostly references to a dictionary, and share its objects. */
const MIN_PLAIN_BYTES = 3;

function sizesOf(chunk: ColumnMetaData): { readonly assembledBytes: number; readonly leafBytes: number } {
  const [values, storedBytes] = [Number(chunk.num_values), Number(chunk.total_uncompressed_size)];
  const present = Math.max(0, values - Number(chunk.statistics?.null_count ?? 0));
  const isShared =
    storedBytes < MIN_PLAIN_BYTES * present && chunk.encodings.some((name) => name.endsWith("DICTIONARY"));
  const contentBytes = storedBytes + (isShared ? 0 : OBJECT_BYTES * present);
  return {
    assembledBytes: contentBytes + SLOT_BYTES * values,
    leafBytes: contentBytes + SLOT_BYTES * present + LEVEL_BYTES * values,
  };
}

/**
 * Returns the number of rows to decode at a time. Throws a {@link MemoryLimitError} or an {@link UnsupportedDataError} if the
 * group is too large.
 */
export function batchRowsOf(chunks: readonly ColumnMetaData[], rows: number, memoryBytes: number): number {
  let [compressedBytes, rowBytes, nestedBytes] = [0, 0, 0];
  const byColumn = new Map<string, number>();
  for (const chunk of chunks) {
    const { assembledBytes, leafBytes } = sizesOf(chunk);
    compressedBytes += Number(chunk.total_compressed_size);
    rowBytes += assembledBytes;
    const [column = "", member] = chunk.path_in_schema;
    if (member === undefined) continue;
    // For each batch, the library decodes all pages of one nested column at a time, but assembles only the batch's rows.
    const columnBytes = (byColumn.get(column) ?? 0) + leafBytes;
    byColumn.set(column, columnBytes);
    nestedBytes = Math.max(nestedBytes, columnBytes);
  }
  const fixedBytes = compressedBytes + nestedBytes;
  const need = `a row group that needs ${Math.ceil(fixedBytes / MIB)} MiB of memory`;
  if (fixedBytes > MAX_GROUP_BYTES) throw new UnsupportedDataError(need);
  if (fixedBytes > groupLimitOf(memoryBytes)) throw new MemoryLimitError(`has ${need}`);
  // A batch below the size of a nested column would save little memory, and decode that column more often.
  const batchBytes = Math.max(MIN_BATCH_BYTES, nestedBytes, (memoryBytes - fixedBytes) / BATCHES_IN_MEMORY);
  const batches = Math.ceil(rowBytes / Math.min(MAX_BATCH_BYTES, batchBytes));
  if (!(rows >= 0 && batches >= 0)) throw new Error("invalid row group size");
  return Math.ceil(rows / Math.max(1, batches));
}
