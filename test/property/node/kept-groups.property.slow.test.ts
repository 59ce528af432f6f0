/** A query with cached groups gives the same result as one without, however its files changed in between. */

import { appendFileSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { GroupCache } from "../../../src/client/local/group-cache.js";
import type { LocalQueryOptions } from "../../../src/client/local/local-options.js";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";

const directory = temporaryDirectory("kept");
afterAll(() => removeDirectory(directory));
const newLog = () => join(mkdtempSync(join(directory, "case-")), "a.log");

const generated = (format: "combined" | "traces", lines: number) =>
  Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, format, brokenRate: 0.02, length: { lines } })]);
const lines = (count: number, lineOf: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${lineOf(index)}\n`).join("");

const OF_REQUESTS = {
  sql: "SELECT status, count(DISTINCT concat(remote_addr, ' ', user_agent)), p95(bytes), last(url) GROUP BY 1 ORDER BY 1",
  also: [
    "SELECT url, count(*), sum(bytes) GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 5",
    "SELECT url_route(url), count(*), sum(bytes) GROUP BY 1 ORDER BY 2 DESC, 1",
    "SELECT ua_browser(user_agent), approx_count_distinct(remote_addr) GROUP BY 1 ORDER BY 1",
  ],
};
const OF_LINES = { sql: "SELECT _raw, count(*) GROUP BY 1 ORDER BY 1" };

const CASES = [
  { name: "queries that share a scan", text: generated("combined", 200), asked: OF_REQUESTS },
  {
    name: "the latest rows",
    text: generated("combined", 200),
    asked: { sql: "SELECT url ORDER BY time DESC LIMIT 7" },
  },
  {
    name: "the first rows",
    text: generated("combined", 200),
    asked: { sql: "SELECT url WHERE bytes > 9000 LIMIT 40" },
  },
  {
    name: "a query within a query",
    text: generated("combined", 200),
    asked: { sql: "SELECT count(*) FROM logs WHERE bytes > (SELECT avg(bytes) FROM logs)" },
  },
  { name: "stack traces", text: generated("traces", 300), asked: OF_LINES },
  {
    name: "CSV with line breaks in quotes",
    text: `id,text\n${lines(200, (id) => (id % 3 === 0 ? `${id},"a\n${id},b\nc"` : `${id},plain`))}`,
    asked: OF_LINES,
  },
  {
    name: "lines of a container in pieces",
    text: lines(200, (id) => `2026-03-02T00:00:00.000000000Z stdout ${id % 3 === 0 ? "P" : "F"} piece ${id}`),
    asked: OF_LINES,
  },
  {
    name: "columns that change",
    text: [" c-ip sc-status", " sc-status c-ip"]
      .map((fields, turn) => {
        const values = (id: number) => (turn === 0 ? `10.0.0.${id} 200` : `404 10.0.0.${id}`);
        return `#Fields: date time${fields}\n${lines(100, (id) => `2026-03-02 10:00:00 ${values(id)}`)}`;
      })
      .join(""),
    asked: { sql: "SELECT status, count(*) GROUP BY 1 ORDER BY 1" },
  },
];

async function resultOf(options: LocalQueryOptions) {
  try {
    const { table, also, leftOut } = await runLocalQuery({ threads: 1, ...options });
    return { table, also, leftOut };
  } catch (error) {
    return String(error);
  }
}

const step = fc.record({
  kind: fc.constantFrom("lines", "lines", "lines", "bytes", "nothing", "rename", "cut"),
  bytes: fc.integer({ min: 1, max: 3000 }),
});

describe.each(CASES)("$name", ({ text: written, asked }) => {
  const text = Buffer.from(written);

  it("give the same result as a full rescan", async () => {
    const property = fc.asyncProperty(fc.array(step, { minLength: 3, maxLength: 6 }), async (steps) => {
      const [log, kept] = [newLog(), new GroupCache()];
      let end = text.indexOf("\n", 2000) + 1;
      writeFileSync(log, text.subarray(0, end));
      for (const { kind, bytes } of [{ kind: "nothing", bytes: 0 }, ...steps]) {
        const start = end;
        if (kind === "bytes") end += bytes;
        else if (kind !== "nothing") end = text.indexOf("\n", end + bytes) + 1 || text.length;
        if (kind === "rename") renameSync(log, `${log}.1`);
        if (kind === "cut") writeFileSync(log, "");
        if (end > start || kind === "rename") appendFileSync(log, text.subarray(start, end));
        const options = { ...asked, files: [log] };
        expect(await resultOf({ ...options, kept })).toEqual(await resultOf(options));
        kept.sweep();
      }
    });
    await fc.assert(property, { numRuns: 12 });
  });
});

describe("cached groups", () => {
  const text = generated("combined", 40_000);
  const half = text.indexOf("\n", text.length / 2) + 1;

  async function isReadWhole(options: LocalQueryOptions): Promise<boolean> {
    let isRead = false;
    const result = await resultOf({ ...options, onProgress: () => (isRead = true) });
    expect(result).toEqual(await resultOf({ ...options, kept: undefined }));
    return isRead;
  }

  it("avoid rereading a log and its compressed predecessor, until they are no longer used", async () => {
    const [log, kept] = [newLog(), new GroupCache()];
    writeFileSync(`${log}.1.gz`, gzipSync(text.subarray(0, half)));
    writeFileSync(log, text.subarray(half));
    const options = { ...OF_REQUESTS, files: [`${log}.1.gz`, log], kept, threads: 2 };
    expect(await isReadWhole(options)).toBe(true);
    appendFileSync(log, text.subarray(0, half));
    kept.sweep();
    expect(await isReadWhole(options)).toBe(false);
    expect(await isReadWhole(options)).toBe(false);
    kept.sweep();
    kept.sweep();
    expect(await isReadWhole(options)).toBe(true);
  });

  it("are dropped once they exceed the memory limit", async () => {
    const [log, kept] = [newLog(), new GroupCache()];
    const sql = "SELECT _raw || _raw || _raw || _raw AS k, count(*) GROUP BY 1 ORDER BY 1 LIMIT 3";
    const options = { sql, files: [log], format: "combined", kept, memoryBytes: 16 * 2 ** 20 };
    const first = text.indexOf("\n", 5000) + 1;
    writeFileSync(log, text.subarray(0, first));
    await isReadWhole(options);
    appendFileSync(log, text.subarray(first));
    expect(await isReadWhole(options)).toBe(false);
    expect(await isReadWhole(options)).toBe(true);
    expect(await isReadWhole(options)).toBe(true);
  });
});
