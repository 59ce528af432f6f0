import fc from "fast-check";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import { expect, test } from "vitest";
import { parquetFormat } from "../../../src/cli/output/parquet-format.js";
import type { ColumnBatch, ResultColumn, RowSequence, Value } from "../../../src/job/result.js";

async function written(type: ResultColumn["type"], rows: RowSequence) {
  const parts: Uint8Array[] = [];
  for await (const part of parquetFormat({ columns: [{ name: "x", type }], rows })) parts.push(part);
  const file = new Uint8Array(Buffer.concat(parts)).buffer;
  const values = (await parquetReadObjects({ file })).map(({ x }) => x as Value);
  return { values, chunk: parquetMetadata(file).row_groups[0]?.columns[0]?.meta_data };
}

const compareValues = (left: Value, right: Value): number =>
  typeof left === "string"
    ? Buffer.compare(Buffer.from(left), Buffer.from(String(right)))
    : Number((left ?? 0) > (right ?? 0)) - Number((left ?? 0) < (right ?? 0));

test.each<[ResultColumn["type"], fc.Arbitrary<Value>]>([
  ["string", fc.string({ unit: "binary", maxLength: 4 })],
  ["string", fc.string({ unit: fc.constantFrom("aaaaa", "b"), maxLength: 3 })],
  ["i64", fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })],
  ["f64", fc.double({ noNaN: true }).filter((value) => value !== 0)],
  ["bool", fc.boolean()],
])("a column of type %s keeps its values and has their bounds", async (type, value) => {
  const repeats = fc.constantFrom(1, 20);
  const property = fc.asyncProperty(fc.array(fc.option(value), { minLength: 1 }), repeats, async (some, count) => {
    const all = Array.from({ length: count }, () => some).flat();
    const rows = all.map((one) => [one]);
    const { values, chunk } = await written(type, rows);
    const sorted = all.filter((one) => one !== null).sort(compareValues);
    const { min_value, max_value, null_count } = chunk?.statistics ?? {};
    expect(values).toEqual(all);
    expect([min_value, max_value, null_count]).toEqual([sorted[0], sorted.at(-1), BigInt(all.length - sorted.length)]);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test.each([
  [10, true],
  [50_000, false],
])("a column with %d distinct values has a dictionary: %s", async (distinct, hasDictionary) => {
  const rows = Array.from({ length: 50_000 }, (_, row) => [`value ${row % distinct}`]);
  const { values, chunk } = await written("string", rows);
  expect(values.join() === rows.join()).toBe(true);
  expect(chunk?.encodings.includes("RLE_DICTIONARY")).toBe(hasDictionary);
});

test("a chunk with NaN has no bounds, because readers would skip it", async () => {
  const { values, chunk } = await written("f64", [[Number.NaN], [0]]);
  expect(values).toEqual([Number.NaN, 0]);
  expect([chunk?.statistics?.min_value, chunk?.statistics?.max_value]).toEqual([undefined, undefined]);
});

test("a bound of zero has both signs", async () => {
  const { chunk } = await written("f64", [[0]]);
  expect([chunk?.statistics?.min_value, chunk?.statistics?.max_value]).toEqual([-0, 0]);
});

test("a character that is split between two strings is replaced in both", async () => {
  const column = { type: "string", values: Uint32Array.of(0, 2, 2, 2).buffer, nulls: new Uint8Array(2) } as const;
  const batch: ColumnBatch = { length: 2, columns: [column], texts: Buffer.from("aéb") };
  const rows = { length: 2, batches: () => [batch], [Symbol.iterator]: () => [].values() };
  expect((await written("string", rows)).values).toEqual(["a\ufffd", "\ufffdb"]);
});

test("an integer of more than 64 bits is refused", async () => {
  await expect(written("i64", [[2n ** 63n]])).rejects.toThrow("does not fit in a 64-bit integer; cast it to DOUBLE");
});
