/** Queries whose groups exceed their memory budget. */

import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, describe, expect, test, vi } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import type { VertexKey } from "../../../src/base/ids.js";
import { runLocalQuery, streamLocalQuery } from "../../../src/client/local/local-query.js";
import { encodeResult } from "../../../src/cluster/job/result-codec.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { ThreadPool } from "../../../src/executor/thread-pool.js";
import type { LazyResultTable } from "../../../src/job/result.js";
import type { PartialHandle, TaskEvents } from "../../../src/ports/executor.js";
import {
  defaultMemoryBytes,
  parseMemorySize,
  threadMemoryBytes,
  threadsWithin,
} from "../../../src/runtime/memory-size.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("budget");
afterAll(() => removeDirectory(directory));
afterEach(() => vi.unstubAllEnvs());

/** Each URL occurs twice, and does not compress well. */
function logOf(urls: number, prefix: string): string {
  const lines = Array.from({ length: urls }, (_, index) => {
    const url = `/${prefix}/${digestOf("url", String(index))}`;
    return `10.0.0.${index % 250} - - [10/Oct/2024:13:00:00 +0000] "GET ${url} HTTP/1.1" 200 ${index} "-" "-"\n`;
  }).join("");
  return lines + lines;
}

const TEXT = logOf(30_000, "a");
const log = join(directory, "access.log");
writeFileSync(log, TEXT);

describe.each([
  "SELECT url, count(*) AS n, sum(bytes) GROUP BY url",
  "SELECT url, max(bytes) AS most GROUP BY url ORDER BY most DESC LIMIT 7",
  "SELECT remote_addr, count(DISTINCT url) AS urls, max(url), median(bytes) GROUP BY 1 ORDER BY urls, 1",
  "SELECT count(DISTINCT url)",
  "SELECT bytes, url WHERE status = 200",
])("%s", (sql) => {
  test("has the same rows in 2 MB as with unlimited memory", async () => {
    const scratch = mkdtempSync(join(directory, "scratch-"));
    vi.stubEnv("TMPDIR", scratch);
    const little = await runLocalQuery({ sql, files: [log], threads: 1, memoryBytes: 2_000_000 });
    const ample = await runLocalQuery({ sql, files: [log], threads: 1 });
    expect(ample.stats.spilledBytes).toBe(0);
    expect(little.stats.spilledBytes).toBeGreaterThan(1_000_000);
    expect(little.stats.groups).toBe(ample.stats.groups);
    expect(little.table).toEqual(ample.table);
    expect(readdirSync(scratch)).toEqual([]);
  });
});

test("a second concurrent reader makes the first fail instead of losing rows", async () => {
  const sql = "SELECT url, count(*) AS n GROUP BY url";
  const options = { sql, files: [log], threads: 1, memoryBytes: 2_000_000 };
  await streamLocalQuery(options, async ({ table }) => {
    const first = table.rows[Symbol.iterator]();
    first.next();
    expect([...table.rows]).toHaveLength(30_000);
    expect(() => first.next()).toThrow("one reader at a time");
  });
});

test("threads that spill give the same result as one that does not", async () => {
  const files = ["b", "c"].map((prefix) => join(directory, `${prefix}.log.gz`));
  // Two files of more than 5 MiB get a second thread.
  for (const [index, file] of files.entries())
    writeFileSync(file, gzipSync(logOf(170_000, String(index)), { level: 1 }));
  const sql = "SELECT url, count(*) AS n GROUP BY url, _raw, _raw || url ORDER BY n DESC, url LIMIT 100";
  const little = await runLocalQuery({ sql, files, threads: 3, memoryBytes: 2 ** 27 });
  const ample = await runLocalQuery({ sql, files, threads: 1 });
  expect(little.stats).toMatchObject({ threads: 2, groups: 340_000 });
  expect(little.stats.spilledBytes).toBeGreaterThan(10_000_000);
  expect(little.table).toEqual(ample.table);
}, 60_000);

describe("a node's threads", () => {
  const query = compileQuery(
    "SELECT url, count(*) AS n, count(DISTINCT bytes), max(user_agent) GROUP BY url ORDER BY n DESC, url",
    { nowMs: 0, fields: COMBINED.fields },
  );
  const scratch = mkdtempSync(join(directory, "node-"));
  const poolOf = (bytes: number) => new ThreadPool(1, { bytes, directory: scratch, wayOut: "free some" });
  const [little, ample] = [poolOf(2_000_000), poolOf(2 ** 30)];
  afterAll(() => Promise.all([little.close(), ample.close()]));
  const awaited = <Result>(start: (events: TaskEvents<Result>) => unknown): Promise<Result> =>
    new Promise((onDone, onFailed) => start({ onDone, onFailed }));
  const scanned = (pool: ThreadPool, start: number, end: number): Promise<Uint8Array> => {
    const location = { locator: { kind: "file", path: log }, fileName: log, nodeName: null, fileIndex: 0 };
    const range = { ...location, format: "combined", start, end, scanSize: TEXT.length };
    return awaited<PartialHandle>((events) =>
      pool.scan({ work: "vertex", map: query.map, ranges: [range] }, events),
    ).then((handle) => handle.encoded());
  };
  const merged = (pool: ThreadPool, partials: readonly Uint8Array[]): Promise<Uint8Array> =>
    awaited<PartialHandle>((events) => pool.merge(query.map, partials, events)).then((handle) => handle.encoded());
  const half = Math.floor(TEXT.length / 2);

  test("scan, merge and finish in 2 MB as with unlimited memory", async () => {
    const whole = await scanned(ample, 0, TEXT.length);
    expect(Buffer.compare(await scanned(little, 0, TEXT.length), whole)).toBe(0);
    const halves = [await scanned(little, 0, half), await scanned(little, half, TEXT.length)];
    expect(Buffer.compare(await merged(little, halves), whole)).toBe(0);
    const finished = (pool: ThreadPool) => awaited<LazyResultTable>((events) => pool.finish(query, [whole], events));
    expect(await finished(little)).toEqual(await finished(ample));
    expect(readdirSync(scratch)).toEqual([]);
  });

  test("write spilled groups to a file, from which all threads finish", async () => {
    const whole = await scanned(ample, 0, TEXT.length);
    const draft = { key: "spilled" as VertexKey, path: join(directory, "spilled"), maxBytes: 1e9 };
    const handle = await awaited<PartialHandle>((events) => little.merge(query.map, [whole], events, { draft }));
    expect(Buffer.compare(handle.encoded(), whole)).toBe(0);
    const files = handle.written === undefined ? [] : [handle.written];
    expect(files).toHaveLength(1);
    const expected = encodeResult(await awaited<LazyResultTable>((events) => ample.finish(query, [whole], events)));
    // With the smaller limit, the buckets do not fit and one thread takes over.
    for (const outputBytes of [2 ** 30, expected.length * 2]) {
      const pool = new ThreadPool(2, { bytes: 2_000_000, outputBytes, directory: scratch, wayOut: "free some" });
      const table = await awaited<LazyResultTable>((events) => pool.finish(query, files, events));
      expect(Buffer.compare(encodeResult(table), expected)).toBe(0);
      await pool.close();
    }
  });

  test("produce no result above its size limit", async () => {
    const whole = await scanned(ample, 0, half);
    const table = await awaited<LazyResultTable>((events) => ample.finish(query, [whole], events));
    const { length } = encodeResult(table);
    const capped = (maxBytes: number) =>
      awaited<LazyResultTable>((events) => little.finish(query, [whole], events, maxBytes));
    expect(await capped(length)).toEqual(table);
    await expect(capped(length - 1)).rejects.toMatchObject({ code: "result-too-large" });
    await expect(capped(length - 1)).rejects.toThrow(/add LIMIT or raise --max-result/);
  });
});

test("a group whose values do not fit is rejected with a remedy", async () => {
  const outcome = runLocalQuery({ sql: "SELECT mode(url)", files: [log], threads: 1, memoryBytes: 4_000_000 });
  await expect(outcome).rejects.toMatchObject({ name: "SpillError", code: "memory" });
  await expect(outcome).rejects.toThrow(/values of one group, but a thread has only 1\.9 MiB: raise --memory/);
});

test("a missing temporary directory is named", async () => {
  vi.stubEnv("TMPDIR", join(directory, "missing"));
  const outcome = runLocalQuery({ sql: "SELECT url GROUP BY url", files: [log], threads: 1, memoryBytes: 2_000_000 });
  await expect(outcome).rejects.toMatchObject({ name: "SpillError", code: "io" });
  await expect(outcome).rejects.toThrow(/missing.*TMPDIR to another directory, or raise --memory/);
});

describe("a memory size", () => {
  test.each([
    ["64MiB", 67_108_864],
    ["512MB", 512_000_000],
    ["4 GiB", 4_294_967_296],
  ])("%s is valid", (text, bytes) => expect(parseMemorySize(text)).toBe(bytes));
  test.each(["", "0", "63MiB", "512", "many", "-1GB"])("%j is invalid", (text) => {
    expect(parseMemorySize(text)).toBeUndefined();
  });
  test("defaults to enough memory, but not all of it", () => {
    const defaults = [200, 300, 512, 65_536].map((mib) => defaultMemoryBytes(mib * 2 ** 20) / 2 ** 20);
    expect(defaults).toEqual([64, 108, 256, 4096]);
  });
  test("is divided among the threads, up to their address space", () => {
    expect(threadMemoryBytes(2 ** 29, 4)).toBe(96 * 2 ** 20);
    expect([threadsWithin(2 ** 28, 32), threadsWithin(2 ** 28, 2)]).toEqual([4, 2]);
    expect(threadMemoryBytes(16 * 2 ** 30, 2)).toBe(3 * 2 ** 30);
  });
});
