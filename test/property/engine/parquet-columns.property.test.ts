/** The kernels must print the same lines as the library, and a scan of columns must equal a scan of those lines. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterAll, expect, test, vi } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { Kernels } from "../../../src/engine/front/bytes.js";
import { BatchProgram } from "../../../src/engine/pipeline/batch-program.js";
import { parquetLines } from "../../../src/sources/decoding/parquet.js";
import { loadCodecs, openCells, printedLines } from "../../../src/sources/decoding/parquet-cells.js";
import { boundsOf, type Leaf } from "../../../src/sources/decoding/parquet-leaves.js";
import { type Parts, readPrefix, type SeekableBytes } from "../../../src/sources/decoding/parts.js";
import { ParquetReader } from "../../../src/sources/reading/parquet-reader.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { FIRST_SECOND, oneOf, randomParquet } from "./random-parquet.js";

const directory = temporaryDirectory("parquet-columns");
afterAll(() => removeDirectory(directory));

const SEEDS = Array.from({ length: 8 }, (_, seed) => seed);
const ROWS = 1500;
const storedOf = (bytes: Buffer): SeekableBytes => ({
  size: bytes.length,
  read: (target, at) => bytes.copy(target, 0, at),
});
const linesOf = async (parts: Parts): Promise<string[]> =>
  Buffer.from((await readPrefix(parts, 2 ** 30)).bytes)
    .toString("latin1")
    .split("\n");
const timeAt = (row: number): string => `'${new Date((FIRST_SECOND + row) * 1000).toISOString()}'`;

function saved(name: string, bytes: Uint8Array): string {
  writeFileSync(join(directory, name), bytes);
  return join(directory, name);
}

async function outcomeOf(sql: string, path: string, threads = 1) {
  const { table, notes } = await runLocalQuery({ sql, files: [path], threads });
  return { rows: table.rows, columns: table.columns, notes, ...table.counters };
}

function randomQuery(random: SeededRandom): string {
  const row = 300 * random.below(6) + random.between(-1, 1);
  const comparison = (): string => oneOf(random, ["=", "<", "<=", ">", ">=", "<>"]);
  const condition = (): string =>
    oneOf(random, [
      `n ${comparison()} ${row - 100}`,
      `_time ${comparison()} ${timeAt(row)}`,
      `_time BETWEEN ${timeAt(row)} AND ${timeAt(row + 50)}`,
      `word ${comparison()} 'word ${random.below(5)}'`,
      `n IN (0, ${row})`,
      oneOf(random, ["bin = '0xff00'", "word IN ('', 'word 3')", "ratio > 5", "n IS NULL", "NOT n > 500", "ok"]),
    ]);
  const where = oneOf(random, [
    "",
    `WHERE ${condition()}`,
    `WHERE ${condition()} ${oneOf(random, ["AND", "OR"])} ${condition()}`,
  ]);
  const column = (): string => oneOf(random, ["n", "_time", "_time", "big", "ratio", "ok", "word", "bin"]);
  return oneOf(random, [
    `SELECT ${column()} AS a, ${column()} AS b ${where}`,
    `SELECT ${column()} AS a, count(*), first(${column()}), count(DISTINCT word) ${where} GROUP BY 1 ORDER BY 1`,
    `SELECT ${column()} AS a, n ${where} ORDER BY 1 DESC LIMIT 7`,
    `SELECT ${oneOf(random, ["*", "_offset", "_level", "_message", "single", "* EXCLUDE (single, born, huge)"])} ${where}`,
  ]);
}

test.each(SEEDS)("a random file has the same lines, answers, counters and notes both ways (seed %i)", async (seed) => {
  const random = new SeededRandom(seed);
  const bytes = randomParquet(random, ROWS);
  expect(openCells(storedOf(bytes), { kernels: Kernels.instantiate(), codecs: await loadCodecs() })).toBeDefined();
  expect(await linesOf(printedLines(storedOf(bytes)))).toEqual(await linesOf(parquetLines(storedOf(bytes))));
  const path = saved(`${seed}.parquet`, bytes);
  for (let round = 0; round < 10; round += 1) {
    const sql = randomQuery(random);
    const actual = await outcomeOf(sql, path);
    const asText = vi.spyOn(ParquetReader.prototype, "openColumnar").mockReturnValue(undefined);
    const expected = await outcomeOf(sql, path).finally(() => asText.mockRestore());
    // Skipped row groups count no bytes.
    expect(actual, sql).toEqual({
      ...expected,
      ...(sql.includes("WHERE") && { bytes: Math.min(actual.bytes, expected.bytes) }),
    });
  }
});

test("a damaged page gives an error or the right number of rows, and never a trap", async () => {
  const random = new SeededRandom(1);
  const errors: unknown[] = [];
  for (const _ of SEEDS) {
    const bytes = randomParquet(random, 60);
    for (let round = 0; round < 40; round += 1) {
      const damaged = Buffer.from(bytes);
      damaged[random.below(bytes.length - bytes.readUInt32LE(bytes.length - 8) - 8)] = random.below(256);
      await linesOf(printedLines(storedOf(damaged))).then(
        (lines) => expect(lines).toHaveLength(61),
        (error) => errors.push(error),
      );
    }
  }
  expect(errors.length).toBeGreaterThan(10);
  expect(errors.filter((error) => error instanceof WebAssembly.RuntimeError || /measured/.test(String(error)))).toEqual(
    [],
  );
});

/** Has 50 row groups of 100 seconds. */
function orderedFile(padding: number): Buffer {
  const rows = Array.from({ length: 5000 }, (_, row) => row);
  const columnData = [
    { name: "time", data: rows.map((row) => BigInt(FIRST_SECOND + row)) },
    { name: "word", data: rows.map((row) => `w${row}`) },
    { name: "padding", data: rows.map((row) => `${row}`.padEnd(padding, "x")) },
    { name: "document", data: rows.map((row) => ({ row })) },
  ];
  return Buffer.from(parquetWriteBuffer({ columnData, rowGroupSize: 100, codec: "UNCOMPRESSED" }));
}

test("a time range parses no text, and reads only its row groups", async () => {
  const bytes = orderedFile(100);
  bytes.writeUInt32LE(2 ** 31, bytes.indexOf("w4950") - 4);
  const path = saved("damaged.parquet", bytes);
  const parse = vi.spyOn(BatchProgram.prototype, "run");
  const outcome = await outcomeOf(
    `SELECT count(word) WHERE _time >= ${timeAt(2000)} AND _time < ${timeAt(2100)}`,
    path,
  );
  expect(parse).not.toHaveBeenCalled();
  parse.mockRestore();
  expect(outcome).toMatchObject({
    rows: [[100n]],
    lines: 5000,
    bytes: 100 * `{"time":${FIRST_SECOND},"word":"w2000"}\n`.length,
  });
  await expect(outcomeOf("SELECT count(word)", path)).rejects.toThrow(/is damaged.*invalid values in column word/);
});

test("a time zone that the sample lacks is reported, although the query does not name its column", async () => {
  const zones = Array.from({ length: 30_000 }, (_, row) => (row < 29_000 ? null : "+02:00"));
  const bytes = parquetWriteBuffer({
    columnData: [
      { name: "ts", data: zones.map(() => "2026-01-01 10:00:00") },
      { name: "tz", data: zones, type: "STRING" },
    ],
  });
  const { notes } = await outcomeOf("SELECT min(_time)", saved("zones.parquet", new Uint8Array(bytes)));
  expect(JSON.stringify(notes)).toContain("whose time zone is in a key of its own");
});

test("threads that share a file give the answers of one thread", async () => {
  const path = saved("large.parquet", orderedFile(2600));
  expect((await runLocalQuery({ sql: "SELECT count(*)", files: [path], threads: 2 })).stats.threads).toBe(2);
  for (const rest of ["word", "word, _level", "first(word), last(word)", "max(_offset)", 'sum("document.row")'])
    expect(await outcomeOf(`SELECT ${rest}`, path, 2), rest).toEqual(await outcomeOf(`SELECT ${rest}`, path));
});

test.each([
  ["string", { min: "a", max: "b" }],
  ["string", { min_value: "a", max_value: "é" }],
  ["i64", { min_value: 5, max_value: -1 }],
  ["f64", { min_value: 1, max_value: Number.NaN }],
])("the bounds of a %s column are unknown with the statistics %j", (type, statistics) => {
  expect(boundsOf({ type, isOptional: true } as Leaf, statistics)).toEqual({ mayHaveNulls: true });
});
