/** Writes a result as Parquet with Snappy, one row group at a time. The engine encodes the values, and the library the rest. */

import { ByteWriter, ParquetWriter, type SchemaElement } from "hyparquet-writer";
import { writePageHeader } from "hyparquet-writer/src/datapage.js";
import { writeRleBitPackedHybrid } from "hyparquet-writer/src/encoding.js";
import { type ParquetChunk, ParquetGroup, snappyCompressor, validBatches } from "../../engine/front/output.js";
import type { LazyResultTable, ResultColumn } from "../../job/result.js";

/** A row group ends when its values take this much memory. Each of its columns is one page. */
const GROUP_BYTES = 8 * 2 ** 20;

const TYPES: Readonly<Record<ResultColumn["type"], Omit<SchemaElement, "name">>> = {
  i64: { type: "INT64" },
  f64: { type: "DOUBLE" },
  bool: { type: "BOOLEAN" },
  string: { type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } },
  timestamp: {
    type: "INT64",
    converted_type: "TIMESTAMP_MICROS",
    logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit: "MICROS" },
  },
};

/** Readers find columns by name, so a repeated name gets a suffix. */
function fieldsOf(columns: readonly ResultColumn[]): SchemaElement[] {
  const taken = new Set(columns.map(({ name }) => name));
  const seen = new Set<string>();
  return columns.map(({ name, type }): SchemaElement => {
    let unique = name;
    for (let suffix = 1; seen.has(name) && taken.has(unique); suffix += 1) unique = `${name}_${suffix}`;
    seen.add(name);
    taken.add(unique);
    return { ...TYPES[type], name: unique, repetition_type: "OPTIONAL" };
  });
}

/** Yields the bytes of the file. Every column is nullable, and timestamps are microseconds in UTC. */
export async function* parquetFormat(table: Pick<LazyResultTable, "columns" | "rows">): AsyncGenerator<Uint8Array> {
  const fields = fieldsOf(table.columns);
  const writer = new ByteWriter();
  const file = new ParquetWriter({ writer, schema: [{ name: "root", num_children: fields.length }, ...fields] });
  const group = new ParquetGroup(table.columns);
  const compress = snappyCompressor();
  for (const batch of validBatches(table)) {
    group.add(batch);
    if (group.bytes < GROUP_BYTES) continue;
    writeGroup(file, group, compress);
    yield writer.getBytes().slice();
    // Empties the buffer. The writer counts the offset in the file separately.
    writer.index = 0;
  }
  if (group.rows > 0) writeGroup(file, group, compress);
  await file.finish();
  yield writer.getBytes();
}

type ColumnChunk = ParquetWriter["row_groups"][number]["columns"][number];
type Compress = (bytes: Uint8Array) => Uint8Array;

/** Writes the pages of a row group, and lists it for the footer. */
function writeGroup(file: ParquetWriter, group: ParquetGroup, compress: Compress): void {
  const [start, rows] = [file.writer.offset, BigInt(group.rows)];
  const columns = Array.from(group.take(), (chunk, index) => writeChunk(file, index, chunk, compress));
  file.num_rows += rows;
  file.row_groups.push({
    columns,
    num_rows: rows,
    total_byte_size: columns.reduce((sum, { meta_data }) => sum + (meta_data?.total_uncompressed_size ?? 0n), 0n),
    total_compressed_size: BigInt(file.writer.offset - start),
  });
}

function writeChunk(
  { writer, schema }: ParquetWriter,
  column: number,
  chunk: ParquetChunk,
  compress: Compress,
): ColumnChunk {
  const { name = "", type = "BYTE_ARRAY" } = schema[column + 1] ?? {};
  const { levels, nullCount, plain, dictionary, bounds } = chunk;
  const start = writer.offset;
  const dictionarySaving = dictionary ? writeDictionaryPage(writer, plain, dictionary.count, compress) : 0;
  const dataStart = writer.offset;
  const savedBytes = dictionarySaving + writeDataPage(writer, chunk, compress);
  return {
    file_offset: BigInt(start),
    meta_data: {
      type,
      encodings: dictionary ? ["PLAIN", "RLE", "RLE_DICTIONARY"] : ["PLAIN", "RLE"],
      path_in_schema: [name],
      codec: "SNAPPY",
      num_values: BigInt(levels.length),
      total_compressed_size: BigInt(writer.offset - start),
      total_uncompressed_size: BigInt(writer.offset - start + savedBytes),
      data_page_offset: BigInt(dataStart),
      ...(dictionary && { dictionary_page_offset: BigInt(start) }),
      statistics: {
        null_count: BigInt(nullCount),
        ...(bounds.min !== undefined && { min_value: bounds.min }),
        ...(bounds.max !== undefined && { max_value: bounds.max }),
        // Without a count, a reader assumes that there may be NaNs.
        ...(bounds.hasNaN === false && { nan_count: 0n }),
      },
    },
  };
}

type Writer = ParquetWriter["writer"];

/** Returns the number of bytes that compression has saved. */
function writeDictionaryPage(writer: Writer, plain: Uint8Array, count: number, compress: Compress): number {
  const compressed = compress(plain);
  writePageHeader(writer, {
    type: "DICTIONARY_PAGE",
    uncompressed_page_size: plain.length,
    compressed_page_size: compressed.length,
    dictionary_page_header: { num_values: count, encoding: "PLAIN" },
  });
  writer.appendBytes(compressed);
  return plain.length - compressed.length;
}

/** Returns the number of bytes that compression has saved. */
function writeDataPage(writer: Writer, chunk: ParquetChunk, compress: Compress): number {
  const { nullCount, plain, dictionary } = chunk;
  const [levels, indexes] = [new ByteWriter(), new ByteWriter()];
  writeRleBitPackedHybrid(levels, chunk.levels, 1);
  if (dictionary !== undefined) {
    const bitWidth = Math.ceil(Math.log2(dictionary.count));
    indexes.appendUint8(bitWidth);
    writeRleBitPackedHybrid(indexes, dictionary.indexes, bitWidth);
  }
  const values = dictionary ? indexes.getBytes() : plain;
  const compressed = compress(values);
  writePageHeader(writer, {
    type: "DATA_PAGE_V2",
    uncompressed_page_size: levels.offset + values.length,
    compressed_page_size: levels.offset + compressed.length,
    data_page_header_v2: {
      num_values: chunk.levels.length,
      num_nulls: nullCount,
      num_rows: chunk.levels.length,
      encoding: dictionary ? "RLE_DICTIONARY" : "PLAIN",
      definition_levels_byte_length: levels.offset,
      repetition_levels_byte_length: 0,
      is_compressed: true,
    },
  });
  writer.appendBytes(levels.getBytes());
  writer.appendBytes(compressed);
  return values.length - compressed.length;
}
