/** Starts an object server with sample logs for the tests of the importing file. */

import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, beforeEach, expect } from "vitest";
import { type Finished, Processes, runClient } from "../node-process.js";
import { ObjectServer } from "./object-server.js";

export const processes = new Processes();
export const server = new ObjectServer();

/** `count` requests on one day. Their sizes are 0, 1, 2 and so on. */
export const accessLog = (count: number, day = "02"): string =>
  Array.from(
    { length: count },
    (_, line) =>
      `10.0.0.1 - - [${day}/Mar/2026:10:00:00 +0000] "GET /${(line * 2654435761) % 2 ** 32} HTTP/1.1" 200 ${line} "-" "curl"\n`,
  ).join("");

export const LARGE_LINES = 110_000;
export const LARGE = accessLog(LARGE_LINES);
export const SUM = "SELECT count(*) AS n, sum(bytes) AS total";
export const sumOf = (...counts: readonly number[]): unknown => [
  {
    n: counts.reduce((sum, count) => sum + count),
    total: counts.reduce((sum, count) => sum + (count * (count - 1)) / 2, 0),
  },
];

export const logmr = (...words: readonly string[]): Promise<Finished> => runClient(words, server.environment);

export async function rows(...words: readonly string[]): Promise<unknown> {
  const { code, stdout, stderr } = await logmr("query", ...words, "--output", "json");
  expect(code, stderr).toBe(0);
  return JSON.parse(stdout);
}

function tarOf(files: Readonly<Record<string, string>>): Buffer {
  const directory = join(processes.directory, "members");
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text);
  return execFileSync("tar", ["-c", "-C", directory, ...Object.keys(files)]);
}

export const MIXED = [LARGE_LINES, LARGE_LINES, 1, 2, 3, 4, 5, 6, 7];

beforeAll(async () => {
  await server.start();
  server.put("logs/mixed/large.log", LARGE);
  // Without compression, it takes several range requests.
  server.put("logs/mixed/large-stored.gz", gzipSync(LARGE, { level: 0 }));
  server.put("logs/mixed/a b+c&ü%41 (1).log", accessLog(1));
  server.put("logs/mixed/deep/small.gz", gzipSync(accessLog(2)));
  server.put("logs/mixed/plain.tar", tarOf({ "a.log": accessLog(3), "b.log": accessLog(4) }));
  server.put("logs/mixed/packed.tar.gz", gzipSync(tarOf({ "c.log": accessLog(5) })));
  server.put("logs/mixed/hole.log", `${"\0".repeat(5000)}${accessLog(6)}`);
  server.put("logs/mixed/utf16.log", Buffer.from(`\ufeff${accessLog(7)}`, "utf16le"));
  server.put("logs/mixed/empty.log", "");
  server.put("logs/mixed/folder/", "");
  server.put("logs/mixed-secret.log", accessLog(9));
  for (const day of ["02", "10", "20"]) {
    for (const part of [1, 2, 3])
      server.put(`logs/AWSLogs/1/alb/2026/03/${day}/${part}.gz`, gzipSync(accessLog(5, day)));
  }
});
beforeEach(() => server.reset());
afterAll(async () => {
  await processes.close();
  server.close();
});
