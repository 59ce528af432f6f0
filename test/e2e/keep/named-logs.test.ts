/** The name of a log covers its rotated and kept files, on a real node. */

import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";

const cluster = new KeepCluster();
const pathOf = (name: string): string => join(cluster.logs("a"), name);
const output = async (...command: string[]): Promise<string> => (await cluster.run("a", command)).stdout;
const cellOf = async (sql: string): Promise<string | undefined> =>
  (await output("query", sql, "--output", "csv")).trim().split(/\s+/).at(-1);

beforeAll(async () => {
  await cluster.start("a", ["--keep", "web=1d", ...QUICKLY]);
  const commit = (): Promise<string> => output("forget", "nothing", "web:none", "--dry-run");
  writeFileSync(pathOf("app.log"), numberedLines(0, 10));
  await commit();
  renameSync(pathOf("app.log"), pathOf("app.log.3"));
  await commit();
  rmSync(pathOf("app.log.3"));
  writeFileSync(pathOf("app.log.2.gz"), gzipSync(numberedLines(10, 30)));
  writeFileSync(pathOf("app.log.1"), numberedLines(30, 70));
  writeFileSync(pathOf("app.log"), numberedLines(70, 150));
  writeFileSync(pathOf("app-2.log"), numberedLines(1_000, 1_300));
  for (const name of ["hosts.csv", "hosts-20260301.csv"]) writeFileSync(pathOf(name), `host,version\na,${name}\n`);
});
afterAll(() => cluster.close());

test("A name covers the kept, compressed, rotated and current file, and _file selects one", async () => {
  expect(await output("search", "-c", "order", "web:app.log")).toBe("150\n");
  expect(await output("search", "-c", "order", "web:app.log", "web:app.log.1")).toBe("150\n");
  expect(await cellOf("SELECT count(*) FROM 'web:app.log' WHERE _file = 'web:app.log'")).toBe("80");
});

test("A joined table does not include its earlier versions", async () => {
  expect(await cellOf("SELECT count(*) FROM 'web:app.log' l JOIN 'web:hosts.csv' h ON l._node = h.host")).toBe("150");
});

test("detect counts the lines of each covered file once", async () => {
  const files: { lines: number }[] = JSON.parse(await output("detect", "web:app.log", "--output", "json"));
  expect(files.map(({ lines }) => lines).sort((left, right) => left - right)).toEqual([10, 20, 40, 80]);
});

test("forget lists the covered files", async () => {
  const preview = await output("forget", "order", "web:app.log", "--dry-run");
  expect(preview).toMatch(/^These files are searched:\n {2}web:app\.log\n {2}web:app\.log-\d+T\d+Z\n/);
  expect(preview).not.toContain("app-2.log");
});
