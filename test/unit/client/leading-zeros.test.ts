/** Logs that start with a hole, because a program kept writing at its old offset after logrotate truncated them. */

import { closeSync, openSync, writeFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("zeros");
afterAll(() => removeDirectory(directory));

const lineOf = (n: number): string => `192.0.2.${n % 7} - - [02/Mar/2026:10:00:00 +0000] "GET /${n} HTTP/1.1" 200 5\n`;
const LINES = 5000;
const TEXT = Array.from({ length: LINES }, (_, n) => lineOf(n)).join("");

test.each([
  ["a few zeros", 100],
  ["a hole that ends within a page", 3_000_000_001],
  ["a hole of whole pages", 8192],
])("reads the text after %s", async (_what, zeros) => {
  const path = join(directory, `${zeros}.log`);
  const descriptor = openSync(path, "w");
  writeSync(descriptor, `started\n${TEXT}`, zeros);
  closeSync(descriptor);
  const { table, leftOut } = await runLocalQuery({
    sql: "SELECT count(*), count(DISTINCT remote_addr), max(length(_raw))",
    files: [path],
  });
  expect(table.rows).toEqual([[BigInt(LINES), 7n, BigInt(lineOf(LINES - 1).length - 1)]]);
  expect(leftOut).toMatchObject({ unparsed: 1, first: { place: "line 1" } });
});

test("finds no line in a file of zeros", async () => {
  const path = join(directory, "zeros.log");
  writeFileSync(path, Buffer.alloc(10_000));
  const { table } = await runLocalQuery({ sql: "SELECT count(*)", files: [path] });
  expect(table.rows).toEqual([[0n]]);
});
