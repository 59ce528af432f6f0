/** Queries whose subqueries, aggregates or joined files are at the edges of what the engine handles. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { findPatterns } from "../../../src/analysis/patterns/find-patterns.js";
import { EXIT, exitCodeOf } from "../../../src/client/exit-codes.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { SpillError } from "../../../src/engine/spill-space.js";

const directory = mkdtempSync(join(tmpdir(), "logmr-large-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

function write(name: string, count: number, lineOf: (index: number) => string): string {
  const path = join(directory, name);
  writeFileSync(path, Array.from({ length: count }, (_, index) => `${lineOf(index)}\n`).join(""));
  return path;
}

const rowsOf = async (sql: string, path: string) =>
  (await runLocalQuery({ sql, files: [path], threads: 1 })).table.rows;

test("IN takes a subquery with 130,000 values", { timeout: 120_000 }, async () => {
  const path = write("ids.log", 130_000, (index) => `a=${index} b=${index * 2}`);
  expect(await rowsOf("SELECT count(*) FROM logs WHERE a IN (SELECT b FROM logs)", path)).toEqual([[65_000n]]);
});

test.each([
  ["numbers.csv", ["a,weight", "0,n/a", "1,2.25"], 2.25],
  ["header.csv", ["a,weight"], null],
])("the joined file %s has the types that it has alone", async (name, lines, sum) => {
  const table = write(name, lines.length, (index) => lines[index] ?? "");
  const path = write("left.log", 3, (index) => `a=${index} b=1`);
  const sql = `SELECT count(*), sum(weight) FROM logs LEFT JOIN '${table}' USING (a)`;
  expect(await rowsOf(sql, path)).toEqual([[3n, sum]]);
});

test("a failure keeps its own pattern among 12,000 similar messages", { timeout: 120_000 }, async () => {
  const wordOf = (index: number): string =>
    `zq${String(index).replace(/\d/g, (digit) => "ghjklmnpqr".charAt(Number(digit)))}`;
  const path = write(
    "shards.log",
    12_003,
    (index) => `level=info msg="backup of shard ${index < 12_000 ? wordOf(index) : "failed"}"`,
  );
  const { patterns } = await findPatterns((request) => runLocalQuery({ ...request, files: [path], threads: 1 }));
  expect(patterns.map(({ pattern, lines }) => [pattern, lines])).toEqual([
    ["backup of shard <*>", 12_000],
    ["backup of shard failed", 3],
  ]);
});

test("exceeding --memory is a usage error, but a full disk is not", () => {
  expect(exitCodeOf(new SpillError("memory", ""))).toBe(EXIT.usage);
  expect(exitCodeOf(new SpillError("disk-full", ""))).toBe(EXIT.internal);
});

test("min_by keeps one value per group when its rows spill", { timeout: 120_000 }, async () => {
  const path = write("long.log", 300_000, (index) => `k=${index % 2} t=${index} m=${"0".repeat(400)}`);
  const sql = "SELECT k, left(min_by(_raw, t), 7) GROUP BY k";
  const { table } = await runLocalQuery({ sql, files: [path], threads: 1, memoryBytes: 64 * 2 ** 20 });
  expect(table.rows).toEqual([
    [0n, "k=0 t=0"],
    [1n, "k=1 t=1"],
  ]);
});
