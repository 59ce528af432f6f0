import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DuckDb, installedDuckDb } from "../../differential/duckdb.js";
import { CLIENT_FILE, runClient } from "../../support/node-process.js";
import { processes, server } from "../../support/servers/object-fixture.js";
import { environment } from "../../support/spawn-node.js";

const pathOf = (name: string): string => join(processes.directory, name);
const LOG = pathOf("app.ndjson");
const OURS = pathOf("tables/app.parquet");
const CODECS = ["snappy", "gzip", "zstd", "lz4"];
const ALL = "SELECT ts, n, ratio, ok, code";
const LINES = `{"ts":"2026-01-02T03:04:05.123456Z","n":9007199254740993,"ratio":0.5,"ok":true,"code":"9"}
{"ts":"2026-01-02T03:04:06.000001Z","n":null,"ratio":2.0,"ok":false,"code":"10"}
`;

async function query(...flags: string[]): Promise<string> {
  const { code, stdout, stderr } = await runClient(["query", ...flags], server.environment);
  expect(code, stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  mkdirSync(pathOf("tables"));
  writeFileSync(LOG, LINES);
  await query(ALL, LOG, "-o", OURS);
});

test("an export has the same rows as a file, in an archive, in a bucket and on a node", async () => {
  execFileSync("tar", ["-cf", pathOf("tables.tar"), "-C", processes.directory, "tables"]);
  server.put("logs/tables/app.parquet", readFileSync(OURS));
  const flags = ["--logs", `app=${pathOf("tables")}`, "--shared-logs", "bucket=s3://logs/tables/"];
  const { grpc } = await processes.node(flags, "127.0.0.1", server.environment);
  const sources = ["app:", "bucket:"].map((source) => [source, "--node", grpc]);
  const expected = await query(ALL, LOG);
  for (const input of [[OURS], [pathOf("tables.tar")], ["s3://logs/tables/"], ...sources]) {
    expect(await query(`${ALL} ORDER BY ts`, ...input), input[0]).toBe(expected);
  }
});

test("a node reads only the row groups of a time range, and later finds the rows that it skipped", async () => {
  const rows = Array.from({ length: 5000 }, (_, row) => row);
  const timeOf = (row: number): Date => new Date(Date.UTC(2026, 0, 2, 0, 0, row));
  const columnData = [
    { name: "ts", data: rows.map(timeOf) },
    { name: "word", data: rows.map((row) => `w${row}`) },
    { name: "padding", data: rows.map((row) => `p${row}`.padEnd(100, "x")) },
  ];
  const bytes = Buffer.from(parquetWriteBuffer({ columnData, rowGroupSize: 100, codec: "UNCOMPRESSED" }));
  // Damages a row group and a column that no query needs.
  for (const value of ["w4850", "p4950"]) bytes.writeUInt32LE(2 ** 31, bytes.indexOf(value) - 4);
  mkdirSync(pathOf("ordered"));
  writeFileSync(pathOf("ordered/a.parquet"), bytes);
  server.put("logs/ordered/a.parquet", bytes);
  const flags = ["--logs", `app=${pathOf("ordered")}`, "--shared-logs", "bucket=s3://logs/ordered/"];
  const { grpc } = await processes.node(flags, "127.0.0.1", server.environment);
  for (const row of [2000, 0, 4999, 5000]) {
    const sql = `SELECT max(word) AS word, count(*) AS n WHERE _time = '${timeOf(row).toISOString()}'`;
    for (const source of ["app:", "bucket:"]) {
      const { code, stdout, stderr } = await runClient(["query", sql, source, "--node", grpc, "--stats"]);
      expect(code, stderr).toBe(0);
      expect(JSON.parse(stdout)).toEqual(row in rows ? { word: `w${row}`, n: 1 } : { word: null, n: 0 });
      expect(Number(/"bytes": ?(\d+)/.exec(stderr)?.[1]), stderr).toBe(bytes.length);
    }
  }
});

test.each(["count(*)", "max(_time)", "sum(ratio) WHERE ok", "code ORDER BY ts DESC", "count(_user)"])(
  "SELECT %s decodes only some columns",
  async (rest) => {
    const bytesOf = async (sql: string): Promise<number> =>
      Number(/"bytes": ?(\d+)/.exec((await runClient(["query", sql, OURS, "--stats"])).stderr)?.[1]);
    expect(await query(`SELECT ${rest}`, OURS)).toBe(await query(`SELECT ${rest}`, LOG));
    expect(await bytesOf(`SELECT ${rest}`)).toBeLessThan(await bytesOf(ALL));
  },
);

test.each(["_raw", "_offset", "_message"])("%s is that of the whole row", async (column) => {
  expect(await query(`SELECT ${column}`, OURS)).toBe(await query(`SELECT ${column}`, LOG));
});

test("strings of digits are ordered as text", async () => {
  expect(await query("SELECT code ORDER BY code", OURS)).toBe('{"code":"10"}\n{"code":"9"}\n');
});

test("a file without rows keeps its columns", async () => {
  await query(`${ALL} WHERE ratio > 5`, LOG, "-o", pathOf("empty.parquet"));
  expect((await query("SELECT *", pathOf("empty.parquet"), "--output", "csv")).trim()).toBe("ts,n,ratio,ok,code");
});

test("Parquet can be piped out and in", () => {
  const env = environment();
  const input = execFileSync(process.execPath, [CLIENT_FILE, "query", ALL, LOG, "--output", "parquet"], { env });
  expect(input).toEqual(readFileSync(OURS));
  const rowsOf = (file: string) => execFileSync(process.execPath, [CLIENT_FILE, "query", ALL, file], { env, input });
  expect(String(rowsOf("-"))).toBe(String(rowsOf(OURS)));
});

test("a Parquet file inside gzip is rejected", async () => {
  writeFileSync(pathOf("app.parquet.gz"), gzipSync(readFileSync(OURS)));
  const { code, stderr } = await runClient(["query", ALL, pathOf("app.parquet.gz")]);
  expect(stderr).toContain("an outer layer of compression");
  expect(code).not.toBe(0);
});

test("an export that fails while it writes leaves no file", () => {
  mkdirSync(pathOf("full"));
  const command = [process.execPath, CLIENT_FILE, "query", ALL, LOG, "-o", pathOf("full/out.parquet")];
  const { stderr } = spawnSync("sh", ["-c", 'ulimit -f 0; exec "$@"', "sh", ...command], { env: environment() });
  expect(String(stderr)).toContain("cannot write");
  expect(readdirSync(pathOf("full"))).toEqual([]);
});

/** Checks the table that DuckDB and PyArrow both write. */
async function expectTypedRows(path: string): Promise<void> {
  const values = `CAST(big AS VARCHAR) AS big, code, price, born, bin, absent, tags, "http.port", "labels.app"`;
  expect(JSON.parse(await query(`SELECT ${values} WHERE n = 9999`, path))).toEqual({
    big: "9007199254740993",
    code: "12",
    price: -1.25,
    born: "2026-01-02",
    bin: "0xff00",
    absent: null,
    tags: '["a",null]',
    "http.port": 80,
    "labels.app": "web",
  });
  expect(await query("SELECT max(ts)", path)).toContain("03:04:05.123456");
  expect(await query("SELECT count(*) AS c, sum(n) AS s", path)).toBe('{"c":10000,"s":49995000}\n');
}

const DUCKDB_TABLE = `SELECT range AS n, 9007199254740993 AS big, '12' AS code, (-1.25)::DECIMAL(20, 2) AS price,
  DATE '2026-01-02' AS born, unhex('ff00') AS bin, NULL AS absent, ['a', NULL] AS tags, {'port': 80} AS http,
  MAP {'app': 'web'} AS labels, TIMESTAMP '2026-01-02 03:04:05.123456' AS ts FROM range(10000)`;

describe.skipIf(installedDuckDb() === undefined)("DuckDB (skipped unless it is installed)", () => {
  let duckDb: DuckDb;
  beforeAll(async () => {
    duckDb = await DuckDb.open();
  });
  afterAll(() => duckDb.close());

  test.each(CODECS)("writes files with %s that logmr reads", async (codec) => {
    const path = pathOf(`duckdb-${codec}.parquet`);
    await duckDb.query(`COPY (${DUCKDB_TABLE}) TO '${path}' (COMPRESSION ${codec}, ROW_GROUP_SIZE 6144)`);
    await expectTypedRows(path);
  });

  test("writes summaries of a dataset, which have no rows", async () => {
    const dataset = pathOf("dataset");
    execFileSync(python, ["-c", PYARROW_DATASET, dataset]);
    const run = (path: string) => runClient(["query", "SELECT count(*) AS n, count(_time) AS timed", path]);
    expect(await run(dataset)).toMatchObject({ code: 0, stdout: '{"n":2,"timed":2}\n', stderr: "" });
    expect(await run(join(dataset, "_metadata"))).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/Query its directory/),
    });
  });

  test("reads an export", async () => {
    const micros = BigInt(Date.parse("2026-01-02T03:04:05Z")) * 1000n;
    expect(await duckDb.query(`${ALL} FROM '${OURS}'`)).toEqual([
      [micros + 123_456n, 9007199254740993n, 0.5, true, "9"],
      [micros + 1_000_001n, null, 2, false, "10"],
    ]);
  });
});

const PYARROW_WRITE = `
import datetime, decimal, sys, pyarrow as pa, pyarrow.parquet as pq
row = dict(big=9007199254740993, code="12", price=decimal.Decimal("-1.25"), born=datetime.date(2026, 1, 2),
           bin=bytes([255, 0]), absent=None, tags=["a", None], http={"port": 80},
           ts=datetime.datetime(2026, 1, 2, 3, 4, 5, 123456))
table = pa.Table.from_pylist([dict(row, n=n) for n in range(10000)])
table = table.append_column("labels", pa.array([[("app", "web")]] * 10000, pa.map_(pa.string(), pa.string())))
pq.write_table(table, sys.argv[1], compression=sys.argv[2], data_page_version=sys.argv[3], row_group_size=6000,
               data_page_size=512)
`;
const PYARROW_READ = `
import sys, pyarrow.parquet as pq
table = pq.read_table(sys.argv[1])
print(table["ts"].type, table["ts"][0].value % 10**6, *(column.to_pylist() for column in table.columns[1:]))
`;
const PYARROW_DATASET = `
import os, sys, pyarrow as pa, pyarrow.parquet as pq
table, parts = pa.table({"time": ["2026-03-02T10:00:00Z"] * 2}), []
pq.write_to_dataset(table, sys.argv[1], metadata_collector=parts)
pq.write_metadata(table.schema, sys.argv[1] + "/_common_metadata")
pq.write_metadata(table.schema, sys.argv[1] + "/_metadata", metadata_collector=parts)
# A writer need not record the paths of the files.
os.mkdir(sys.argv[1] + "/unlinked")
unlinked = []
pq.write_table(table, pa.BufferOutputStream(), metadata_collector=unlinked)
pq.write_metadata(table.schema, sys.argv[1] + "/unlinked/_metadata", metadata_collector=unlinked)
`;
const python = process.env.LOGMR_TEST_PYTHON ?? "python3";
const hasPyArrow = spawnSync(python, ["-c", "import pyarrow"]).status === 0;

describe.skipIf(!hasPyArrow)("PyArrow (skipped unless LOGMR_TEST_PYTHON has it)", () => {
  test.each([...CODECS, "brotli"])("writes files with %s that logmr reads", async (codec) => {
    for (const pageVersion of ["1.0", "2.0"]) {
      const path = pathOf(`pyarrow-${codec}-${pageVersion}.parquet`);
      execFileSync(python, ["-c", PYARROW_WRITE, path, codec, pageVersion]);
      await expectTypedRows(path);
    }
  });

  test("reads an export", () => {
    expect(String(execFileSync(python, ["-c", PYARROW_READ, OURS]))).toBe(
      "timestamp[us, tz=UTC] 123456 [9007199254740993, None] [0.5, 2.0] [True, False] ['9', '10']\n",
    );
  });
});
