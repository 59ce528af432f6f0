/** A search for text detects only the files that can match. Its result must be that of a search that detects all. */

import { mkdirSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { searchLogs, withReachableLogs } from "../../../src/client/search/search-logs.js";
import { type LogRecord, lineCondition, parseSearch } from "../../../src/engine/front/search.js";
import type { Seek } from "../../../src/job/request.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const root = temporaryDirectory("screen");
afterAll(() => removeDirectory(root));
const [directory, rotated] = [join(root, "mixed"), join(root, "rotated")];
for (const path of [directory, rotated]) mkdirSync(path);

const LOGS = {
  "java.log": "2026-03-02 10:15:30,123 [main] ERROR shop.Cart - no cart\n\tat shop.Cart.save(Cart.java:7)\n",
  "app.json": '{"time":"2026-03-02T10:15:31Z","level":"warn","msg":"M\\u00fcller pays"}\n',
  "old.log.gz": gzipSync("2026-03-02 10:15:32,000 - shop - INFO - Archived order\n"),
  "idle.log": "2026-03-02 10:15:33,000 - shop - INFO - idle\n",
  "colors.log": "2026-03-02T10:15:34Z INFO disk \x1b[31mfull\x1b[0m\n",
  "latin.log": Buffer.from("2026-03-02T10:15:35Z INFO caf\xe9 open\n", "latin1"),
  "journal.json": `${JSON.stringify({ __REALTIME_TIMESTAMP: "1772446537000000", MESSAGE: [...Buffer.from("\x1b[31mjammed")] })}\n`,
  "pod.log": "2026-03-02T10:15:36Z stdout P split in\n2026-03-02T10:15:36Z stdout F  two\n",
};
for (const [name, content] of Object.entries(LOGS)) writeFileSync(join(directory, name), content);

async function search(text: string) {
  const records: LogRecord[] = [];
  const onRecords = (batch: readonly LogRecord[]): void => void records.push(...batch);
  const request = { search: parseSearch(text) };
  const { lines, bytes, status } = await searchLogs({ inputs: [directory], threads: 1 }, request, { onRecords });
  return { records, lines, bytes, state: status.state };
}

test.each([
  ['"no cart" Cart.java', ["java.log"]],
  ["Müller", ["app.json"]],
  ["archived OR pays", ["app.json", "old.log.gz"]],
  ['"disk full"', ["colors.log"]],
  ["café", ["latin.log"]],
  ['"split in two"', ["pod.log"]],
  ["jammed", ["journal.json"]],
  ["shop -cart -order", ["idle.log"]],
  ["nowhere", []],
])("%s is found in %j", async (text, files) => {
  const unscreened = `(${text}) OR /^never$/`;
  expect([text, unscreened].map((one) => lineCondition(parseSearch(one)) !== undefined)).toEqual([true, false]);
  const result = await search(text);
  expect(result.records.map(({ file }) => basename(file))).toEqual(files);
  expect(result).toEqual(await search(unscreened));
});

test("a snapshot omits the files that cannot match, and a query can name fewer still", async () => {
  const options = { inputs: [directory], threads: 1, screen: { lineCondition: "contains(_raw, 'idle')" } };
  await withReachableLogs(options, "test", async ({ query }) => {
    const filesRead = async (onlyFiles?: ReadonlySet<string>): Promise<readonly string[]> => {
      const { table } = await query({ sql: "SELECT DISTINCT _file ORDER BY 1", ...(onlyFiles && { onlyFiles }) });
      return table.rows.map(([path]) => basename(String(path)));
    };
    expect(await filesRead()).toEqual(["colors.log", "idle.log", "journal.json", "latin.log", "pod.log"]);
    expect(await filesRead(new Set([join(directory, "idle.log")]))).toEqual(["idle.log"]);
  });
});

test.each(["-cart", "a*b", "cart level:error", "cart OR -order", ""])("%j requires no text", (text) => {
  expect(lineCondition(parseSearch(text))).toBeUndefined();
});

test("a start time omits the older archives, unless they are in another format than their log", async () => {
  const archives = {
    "app.log": ["12:00", "2026-03-02 12:00:00,000 - shop - ERROR - new\n"],
    "app.log.1.gz": ["11:40", "2026-03-02 10:00:00,000 - shop - ERROR - old\n"],
    "app.log.2.gz": ["09:00", "2026-03-02 09:00:00,000 - shop - ERROR - older\n"],
    "app.log.3.gz": ["08:00", '{"time":"2026-03-02T08:00:00Z","level":"error","msg":"oldest"}\n'],
  } as const;
  for (const [name, [clock, text]] of Object.entries(archives)) {
    writeFileSync(join(rotated, name), name.endsWith(".gz") ? gzipSync(text) : text);
    utimesSync(join(rotated, name), new Date(`2026-03-02T${clock}Z`), new Date(`2026-03-02T${clock}Z`));
  }
  const options = { inputs: [rotated], threads: 1 };
  const sinceMs = Date.parse("2026-03-02T11:30Z");
  const sizeOf = (name: string): number => statSync(join(rotated, name)).size;
  const omitted = (seek: Seek) =>
    withReachableLogs({ ...options, screen: { seek } }, "test", async (snapshot) => snapshot.skippedBytes);
  expect(await omitted({ sinceMs, bisects: true })).toBe(sizeOf("app.log.2.gz"));
  // By default, an archive must have been modified a day earlier.
  expect(await omitted({ sinceMs })).toBe(0);
  expect(await omitted({ sinceMs: sinceMs + 86_400_000 })).toBe(sizeOf("app.log.2.gz"));

  const messages: string[] = [];
  const onRecords = (batch: readonly LogRecord[]): void => void messages.push(...batch.map(({ message }) => message));
  const { skippedBytes } = await searchLogs(
    options,
    { search: parseSearch("level:error"), sinceMs, seeks: true },
    { onRecords },
  );
  expect(messages).toEqual(["new"]);
  expect(skippedBytes).toBe(sizeOf("app.log.2.gz") + sizeOf("app.log.3.gz"));
});
