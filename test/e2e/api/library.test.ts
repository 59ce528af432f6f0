/** Tests the library from a calling program. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { LogmrError, query, search } from "../../../src/client/library/query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("library");
const temporary = join(directory, "tmp");
const large = join(directory, "large.log");
const LARGE_ROWS = 300_000;
const originalTmpdir = process.env.TMPDIR;

beforeAll(() => {
  mkdirSync(temporary);
  process.env.TMPDIR = temporary;
  mkdirSync(join(directory, "node_modules"));
  symlinkSync(packageRoot(), join(directory, "node_modules/logmr"), "dir");
  const lines = Array.from({ length: LARGE_ROWS }, (_, index) => `{"time":"2026-03-02T10:00:00Z","n":${index}}\n`);
  writeFileSync(large, lines.join(""));
});
afterAll(() => {
  if (originalTmpdir === undefined) delete process.env.TMPDIR;
  else process.env.TMPDIR = originalTmpdir;
  removeDirectory(directory);
});

/** Lists the running child processes. */
function children(): readonly string[] {
  const { stdout } = spawnSync("ps", ["-o", "args=", "--ppid", String(process.pid)], { encoding: "utf8" });
  return stdout.split("\n").filter((line) => line.includes("answer.js"));
}

async function rowsOf(sql: string, options: Parameters<typeof query>[1]): Promise<readonly unknown[]> {
  const rows: unknown[] = [];
  for await (const row of query(sql, options)) rows.push(row);
  return rows;
}

test("A long result, which is sent by column, has the same rows and records as a short one", async () => {
  const files = join(directory, "types.log");
  const record = `{"time":"2026-03-02T10:00:00.25Z","level":"warn","msg":"caf\u00e9","big":9007199254740993,"ratio":0.5,"ok":true}`;
  writeFileSync(files, `${record}\n{"time":"2026-03-02T10:00:01Z","big":-1}\n`.repeat(2000));
  const sql = 'SELECT *, msg AS "__proto__"';
  const [all, first] = await Promise.all([rowsOf(sql, { files }), rowsOf(`${sql} LIMIT 2`, { files })]);
  expect(all.length).toBe(4000);
  expect(all.slice(-2).map((row) => Object.entries(row ?? {}))).toEqual(first.map((row) => Object.entries(row ?? {})));
  const records: unknown[][] = [[], []];
  for await (const match of search("", { files })) records[0]?.push(match);
  for await (const match of search("", { files, limit: 2001 })) records[1]?.push(match);
  expect(records[0]?.slice(-2001)).toEqual(records[1]);
});

test("The type declarations compile under the strictest settings", () => {
  const file = join(directory, "caller.mts");
  const code = `import { type Column, defineJob, LogmrError, query, type Row, run } from "logmr";
const answer = query("SELECT 1", { files: ["a.log"], signal: AbortSignal.timeout(1) });
export const columns: Promise<readonly Column[]> = answer.columns;
export async function* rows(): AsyncGenerator<Row> { yield* answer; }
export const codeOf = (error: unknown): number => (error instanceof LogmrError ? error.exitCode : 0);
// @ts-expect-error No such option
query("SELECT 1", { tables: 1 });
defineJob({ map(row, emit) { emit(row.url.split("/")[1], row.bytes ?? 0); }, reduce: (a, b) => a + b });
defineJob({ map: (row: { url: string }, emit) => emit([1, null], new Set([row.url])), reduce: (a: Set<string>) => a, finalize: (all) => all.size });
// @ts-expect-error The value is not a number
defineJob({ map: (_row, emit) => emit("a", "b"), reduce: (a: number, b: number) => a + b });
export const pairs: AsyncIterable<{ key: string; value: number }> = run<number, string>("job.ts");
`;
  writeFileSync(file, code);
  const compiler = join(packageRoot(), "node_modules/typescript/bin/tsc");
  const types = join(packageRoot(), "node_modules/@types");
  const flags = [
    "--noEmit",
    "--skipDefaultLibCheck",
    "--strict",
    "--module",
    "nodenext",
    "--target",
    "es2022",
    "--typeRoots",
    types,
    "--types",
    "node",
  ];
  // The compiler would leave its cache in the temporary directory.
  const env = { ...process.env, NODE_DISABLE_COMPILE_CACHE: "1" };
  const { stdout, status } = spawnSync(process.execPath, [compiler, ...flags, file], { env, encoding: "utf8" });
  expect({ stdout, status }).toEqual({ stdout: "", status: 0 });
});

test("Values keep their precision: integers beyond 2^53 are bigints, and timestamps are strings", async () => {
  const file = join(directory, "values.log");
  writeFileSync(file, '{"time":"2026-03-02T10:00:00.123456Z","n":9007199254740993,"m":7,"x":0.5,"b":true,"s":"é"}\n');
  const result = query("SELECT time, n, m, x, b, s, NULL AS nothing", { files: file });
  const rows = [];
  for await (const row of result) rows.push(row);
  const time = "2026-03-02T10:00:00.123456Z";
  expect(rows).toEqual([{ time, n: 9007199254740993n, m: 7, x: 0.5, b: true, s: "é", nothing: null }]);
  expect((await result.columns).slice(0, 3)).toEqual([
    { name: "time", type: "timestamp" },
    { name: "n", type: "i64" },
    { name: "m", type: "i64" },
  ]);
  expect(result.summary).toMatchObject({ lines: 1, unparsed: 0, missing: [] });
});

test("All rows arrive, in blocks", async () => {
  const rows = await rowsOf("SELECT n", { files: large });
  expect(rows.length).toBe(LARGE_ROWS);
  expect(rows.at(-1)).toEqual({ n: LARGE_ROWS - 1 });
});

test("Stopping early or aborting leaves no process and no temporary file", async () => {
  const spilling = { files: large, memory: "64MiB", threads: 1 };
  const sql = "SELECT n, _raw, count(*) GROUP BY n, _raw";
  for await (const row of query(sql, spilling)) {
    expect(row).toHaveProperty("n");
    expect(children()).toHaveLength(1);
    break;
  }
  expect(children()).toEqual([]);
  const betweenRows = new AbortController();
  const read = async (): Promise<void> => {
    for await (const _row of query("SELECT n", { files: large, signal: betweenRows.signal })) betweenRows.abort();
  };
  await expect(read()).rejects.toMatchObject({ name: "AbortError" });
  const reason = new Error("enough");
  const duringScan = new AbortController();
  const result = rowsOf(sql, { ...spilling, signal: duringScan.signal });
  setImmediate(() => duringScan.abort(reason));
  await expect(result).rejects.toBe(reason);
  await expect(rowsOf(sql, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
  expect(children()).toEqual([]);
  expect(readdirSync(temporary)).toEqual([]);
});

test("Errors have the code and the exit code of the command line", async () => {
  const files = "access.log";
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await new Promise((resolve) => server.once("listening", resolve));
  const address = server.address();
  const node = `127.0.0.1:${typeof address === "object" ? address?.port : ""}`;
  const cases: readonly [string, object, string, number][] = [
    ["SELECT nothing", { files: large }, "unknown-column", 2],
    ["SELECT 1", { files: join(directory, "none.log") }, "missing", 3],
    ["SELECT 1", { files, node }, "usage", 2],
    ["SELECT 1", { files, tables: 1 }, "usage", 2],
    ["SELECT 1", { files, threads: 0 }, "usage", 2],
    ["SELECT 1 FROM 'web:a.log'", { node }, "unreachable", 6],
  ];
  for (const [sql, options, code, exitCode] of cases) {
    const error = await rowsOf(sql, options).catch((error: unknown) => error);
    expect(error).toBeInstanceOf(LogmrError);
    expect(error).toMatchObject({ code, exitCode });
    expect(children()).toEqual([]);
  }
  server.close();
});
