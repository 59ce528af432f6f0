import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { HOUR_MS, MINUTE_MS } from "../../../src/base/time-units.js";
import { analyzeLogs } from "../../../src/client/analyze-logs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const root = temporaryDirectory("time-index");
afterAll(() => removeDirectory(root));

const START_MS = Date.UTC(2026, 2, 2);
const ENCODINGS: Readonly<Record<string, (text: string) => string | Buffer>> = {
  "plain.log": (text) => text,
  "marked.log": (text) => `\uFEFF${text.replaceAll("\n", "\r\n")}`,
  "truncated.log": (text) => "\0".repeat(9000) + text,
  "pod.log": (text) => text.replace(/^(?=.)/gm, "2026-03-02T00:00:00.000000000Z stdout F "),
  "old.log.gz": (text) => gzipSync(text),
};

test.each([1, 2, 3])("After an overview, a scan reads less and misses no late record (seed %i)", async (seed) => {
  const random = new SeededRandom(seed);
  const directory = mkdtempSync(join(root, "case-"));
  const timesMs = Object.entries(ENCODINGS).flatMap(([name, encode]) => {
    const own = Array.from(
      { length: 600 },
      (_, minute) => START_MS + (minute + (random.next() % 50 === 0 ? (random.next() % 300) - 150 : 0)) * MINUTE_MS,
    );
    const records = own.map(
      (ms) => `${new Date(ms).toISOString()} ERROR ${name}\n${"\tat a.B.c(B.java:1)\n".repeat(random.next() % 3)}`,
    );
    writeFileSync(join(directory, name), encode(records.join("")));
    return own;
  });
  await analyzeLogs({ inputs: [directory], threads: 1 }, { title: "test" }, async (run) => {
    const sql = "SELECT count(_time) FROM records()";
    const whole = await run({ sql, isOverview: true, ...(seed === 3 && { sinceMs: START_MS + 3 * HOUR_MS }) });
    expect(whole.also).toEqual([]);
    for (let round = 0; round < 10; round++) {
      const sinceMs = START_MS + (random.next() % 900) * MINUTE_MS;
      const untilMs = sinceMs + (1 + (random.next() % 200)) * MINUTE_MS;
      const { rows, counters } = (await run({ sql, sinceMs, untilMs })).table;
      expect(rows).toEqual([[BigInt(timesMs.filter((ms) => ms >= sinceMs && ms < untilMs).length)]]);
      if (sinceMs > START_MS + 4 * HOUR_MS) expect(counters.bytes).toBeLessThan(whole.table.counters.bytes);
    }
  });
});

test("After an overview, a scan skips the files that its queries do not select", async () => {
  const directory = mkdtempSync(join(root, "case-"));
  const [small, line] = [join(directory, "small.log"), `${new Date(START_MS).toISOString()} ERROR failed\n`];
  writeFileSync(small, line.repeat(3));
  writeFileSync(join(directory, "large.log"), line.repeat(100));
  await analyzeLogs({ inputs: [directory], threads: 1 }, { title: "test" }, async (run) => {
    const sql = "SELECT count(_time) FROM records()";
    await run({ sql, isOverview: true });
    const { rows, counters } = (await run({ sql, sinceMs: START_MS, selectedFiles: new Set([small]) })).table;
    expect([rows, counters.bytes]).toEqual([[[3n]], 3 * line.length]);
  });
});

test("A query that needs no rows has its columns, and reads nothing", async () => {
  const directory = mkdtempSync(join(root, "case-"));
  writeFileSync(join(directory, "app.log.gz"), gzipSync('{"level":"info","tenant":"acme"}\n'));
  await analyzeLogs({ inputs: [directory], threads: 1 }, { title: "test" }, async (run) => {
    const { columns, counters } = (await run({ sql: "SELECT * FROM logs LIMIT 0", needsNoRows: true })).table;
    expect([columns.map(({ name }) => name), counters.bytes]).toEqual([["level", "tenant"], 0]);
  });
});
