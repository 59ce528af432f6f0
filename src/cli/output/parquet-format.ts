/** Writes a result as Parquet with Snappy, one row group at a time. */

import { ByteWriter, ParquetWriter, type SchemaElement } from "hyparquet-writer";
import { snappyCompressor } from "../../engine/front/output.js";
import type { LazyResultTable, ResultColumn, Value } from "../../job/result.js";

/** A row group ends when its values take about this much memory. Encoding it takes several times as much. */
const GROUP_BYTES = 8 * 2 ** 20;
/** Approximate size of a value, without the characters of a string. */
const VALUE_BYTES = 32;
const SAMPLE_VALUES = 1024;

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
  const schema = [{ name: "root", num_children: fields.length }, ...fields];
  const file = new ParquetWriter({ writer, schema, compressors: { SNAPPY: snappyCompressor() } });
  for (const group of rowGroups(table.rows, fields.length)) {
    const columnData = fields.map(({ name }, index) => ({
      name,
      data: encoded(group[index] ?? []),
      offsetIndex: false,
    }));
    await file.write({ columnData, rowGroupSize: group[0]?.length ?? 1 });
    yield writer.getBytes().slice();
    // Empties the buffer. The writer counts the offset in the file separately.
    writer.index = 0;
  }
  await file.finish();
  yield writer.getBytes();
}

/** Encodes a column of mostly distinct ASCII strings at once, because the library would allocate a buffer for each. */
function encoded(values: Value[]): (Value | Uint8Array)[] {
  const sample = values.slice(0, SAMPLE_VALUES).filter((value) => typeof value === "string");
  if (new Set(sample).size < SAMPLE_VALUES * 0.75) return values;
  const text = values.join("");
  const bytes = new TextEncoder().encode(text);
  if (bytes.length > text.length) return values;
  let end = 0;
  return values.map((value) => {
    if (typeof value !== "string") return value;
    end += value.length;
    return bytes.subarray(end - value.length, end);
  });
}

/** Yields each group as one array per column. */
function* rowGroups(rows: Iterable<readonly Value[]>, width: number): Generator<Value[][]> {
  const emptyGroup = (): Value[][] => Array.from({ length: width }, () => []);
  let group = emptyGroup();
  let bytes = 0;
  for (const row of rows) {
    for (let index = 0; index < width; index += 1) {
      const value = row[index] ?? null;
      group[index]?.push(value);
      bytes += VALUE_BYTES + (typeof value === "string" ? value.length : 0);
    }
    if (bytes < GROUP_BYTES) continue;
    yield group;
    group = emptyGroup();
    bytes = 0;
  }
  if (bytes > 0) yield group;
}
