/** Writes random Parquet files. Most columns are regular, and some have a few extreme values, usually after the sample. */

import type { SchemaElement } from "hyparquet";
import { type ColumnSource, parquetWriteBuffer } from "hyparquet-writer";
import type { SeededRandom } from "../../../src/base/seeded-random.js";

export const FIRST_SECOND = 1_772_409_600;

export const oneOf = <Item>(random: SeededRandom, items: readonly Item[]): Item =>
  items[random.below(items.length)] as Item;

interface RandomColumn {
  readonly element: SchemaElement;
  readonly usual: (row: number) => unknown;
  readonly extremes: readonly unknown[];
}

const ENCODINGS: Readonly<Record<string, readonly string[]>> = {
  BOOLEAN: ["RLE"],
  INT32: ["RLE_DICTIONARY", "DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"],
  INT64: ["RLE_DICTIONARY", "DELTA_BINARY_PACKED", "BYTE_STREAM_SPLIT"],
  DOUBLE: ["BYTE_STREAM_SPLIT"],
  BYTE_ARRAY: ["RLE_DICTIONARY", "DELTA_LENGTH_BYTE_ARRAY", "DELTA_BYTE_ARRAY"],
};
const TEXTS = [
  "",
  "-",
  "007",
  'a "b" \\ c',
  "\b\t\n\v\f\r\0\x1f\x7f",
  "\ufeffé\u2028😀\ufffd",
  "z".repeat(300),
  "2026-03-02 10:00:00",
];
const BYTES = [[0xff, 0], [0xed, 0xa0, 0x80], [0x61, 0xc3], [0xef, 0xbf], []].map((bytes) => Uint8Array.from(bytes));
const DOUBLES = [-0, 0, 1e-6, 1e-7, 1e14, 1e21, 2 ** 53, 0.1 + 0.2, Number.NaN, Number.POSITIVE_INFINITY];

function timeColumn(random: SeededRandom, name: string, isInteger: boolean): RandomColumn {
  const digits = oneOf(random, isInteger ? [0, 3, 6, 9] : [3, 6, 9]);
  const [perSecond, unit] = [
    10n ** BigInt(digits),
    digits === 3 ? "MILLIS" : digits === 6 ? "MICROS" : "NANOS",
  ] as const;
  return {
    element: {
      name,
      type: "INT64",
      ...(!isInteger && { logical_type: { type: "TIMESTAMP", isAdjustedToUTC: true, unit } }),
    },
    usual: (row) => BigInt(FIRST_SECOND + row) * perSecond + (BigInt(random.next()) % perSecond),
    extremes: [
      0n,
      -1n,
      2n ** 63n - 1n,
      ...[951_782_400n, 4_107_542_400n, 5_000_000_000n, 8_999_999_999n].map((at) => at * perSecond),
    ],
  };
}

function columnsOf(random: SeededRandom): readonly RandomColumn[] {
  const column = (
    element: SchemaElement,
    usual: RandomColumn["usual"],
    extremes: readonly unknown[],
  ): RandomColumn => ({ element, usual, extremes });
  const text = (name: string, usual: RandomColumn["usual"]): RandomColumn =>
    column({ name, type: "BYTE_ARRAY", converted_type: "UTF8" }, usual, TEXTS);
  return [
    column({ name: "n", type: "INT32" }, (row) => row - 100, [2 ** 31 - 1, -(2 ** 31), 0]),
    timeColumn(random, oneOf(random, ["time", "start", "@timestamp", "Time_Stamp"]), random.chance(0.5)),
    timeColumn(random, oneOf(random, ["ts", "seen"]), false),
    column({ name: "big", type: "INT64" }, () => 10n ** BigInt(random.below(15)) - BigInt(random.below(3)), [
      2n ** 63n - 1n,
      -(2n ** 63n),
    ]),
    column({ name: "ratio", type: "DOUBLE" }, () => (random.next() - 2 ** 31) / 10 ** random.below(10), DOUBLES),
    column({ name: "ok", type: "BOOLEAN" }, () => random.chance(0.3), [true]),
    text("word", (row) => `word ${Math.floor(row / 300)}`),
    text("level", () => oneOf(random, ["info", "error"])),
    text(oneOf(random, ["a.b", 'q"é', "tz", "message"]), () => `${random.below(50)}`),
    column({ name: "bin", type: "BYTE_ARRAY" }, (row) => Buffer.from(`b${row % 7}`), BYTES),
    column({ name: "single", type: "FLOAT" }, (row) => row / 10, DOUBLES),
    column({ name: "born", type: "INT32", converted_type: "DATE" }, (row) => row, [-1]),
    column({ name: "huge", type: "INT64", converted_type: "UINT_64" }, (row) => BigInt(row), [2n ** 63n - 1n]),
  ];
}

export function randomParquet(random: SeededRandom, rows: number): Buffer {
  const columns = columnsOf(random).map(({ element, usual, extremes }) => {
    const [nulls, odd] = [oneOf(random, [0, 0, 0, 0, 0, 0.001, 0.3, 0.3]), oneOf(random, [0, 0, 1, 10]) / rows];
    const data = Array.from({ length: rows }, (_, row) =>
      random.chance(nulls) ? null : random.chance(odd) ? oneOf(random, extremes) : usual(row),
    );
    const encoding = oneOf(random, ["PLAIN", ...(ENCODINGS[element.type ?? ""] ?? [])]);
    const repetition = nulls > 0 || random.chance(0.5) ? "OPTIONAL" : "REQUIRED";
    return {
      element: { ...element, repetition_type: repetition } as const,
      source: { name: element.name, data, encoding } as ColumnSource,
    };
  });
  const file = parquetWriteBuffer({
    columnData: columns.map(({ source }) => source),
    schema: [{ name: "root", num_children: columns.length }, ...columns.map(({ element }) => element)],
    codec: oneOf(random, ["SNAPPY", "UNCOMPRESSED"] as const),
    rowGroupSize: oneOf(random, [100, 300, 333, 10_000]),
    pageSize: oneOf(random, [500, 3000, 2 ** 20]),
    statistics: random.chance(0.8),
  });
  return Buffer.from(file);
}
