import { readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { growthTimeOf } from "../../../src/sources/files/growth-time.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("crash-times");
afterAll(() => removeDirectory(directory));

const LOGGED = new Date("2026-03-02T10:00:00Z");
/** It follows the creation of the files, as if they had grown. */
const MODIFIED = new Date((Math.floor(Date.now() / 1000) + 3600) * 1000);
const RECORD = `${JSON.stringify({ time: LOGGED, level: "info", msg: "listening" })}\n`;
const panic = (name: string): string =>
  `panic: ${name}\n\ngoroutine 1 [running]:\nmain.main()\n\t/app/main.go:12 +0x1d\n`;

function write(name: string, text: string | Uint8Array, modified?: Date): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  if (modified !== undefined) utimesSync(path, modified, modified);
  return path;
}

/** Returns the number of crashes at each time. */
async function crashesIn(files: readonly string[], condition = "_exception IS NOT NULL"): Promise<readonly unknown[]> {
  const sql = `SELECT epoch_ms(_time), count(*) WHERE ${condition} GROUP BY 1 ORDER BY 1`;
  const { table } = await runLocalQuery({ sql, files, threads: 1 });
  return table.rows.map(([time, count]) => [time === null ? null : new Date(Number(time)), Number(count)]);
}

test.each(["", "\n", "exit status 2\n"])(
  "Only the last crash has the modification time, if %j follows it",
  async (rest) => {
    const path = write("end.log", RECORD.repeat(3) + panic("first") + panic("second") + rest, MODIFIED);
    const compressed = write("end.log.gz", gzipSync(readFileSync(path)), MODIFIED);
    const expected = [
      [LOGGED, 1],
      [MODIFIED, 1],
    ];
    expect([await crashesIn([path]), await crashesIn([compressed])]).toEqual([expected, expected]);
  },
);

test("A crash that a record follows has the time of the preceding one", async () => {
  expect(await crashesIn([write("middle.log", RECORD + panic("x") + RECORD, MODIFIED)])).toEqual([[LOGGED, 1]]);
});

test("Each of many small files has its own modification time", async () => {
  const files = Array.from({ length: 120 }, (_, at) =>
    write(`${at}.json`, RECORD.repeat(3) + panic(`${at}`), at % 2 ? MODIFIED : LOGGED),
  );
  expect(await crashesIn(files)).toEqual([
    [LOGGED, 60],
    [MODIFIED, 60],
  ]);
});

test("Inside a wrapper without a time, too, only the last crash has the modification time", async () => {
  const text = RECORD.repeat(20) + panic("first") + RECORD.repeat(20) + panic("second");
  const path = write("compose.log", text.replace(/^(?=.*\n)/gm, "api-1  | "), MODIFIED);
  expect(await crashesIn([path])).toEqual([
    [LOGGED, 1],
    [MODIFIED, 1],
  ]);
});

test("The preceding record may be megabytes away, also in a compressed file and for a search of one crash", async () => {
  const loop = panic("again").repeat(20_000);
  const text = RECORD.repeat(3000) + loop + panic("needle") + loop + RECORD.repeat(300);
  for (const path of [write("loop.log", text), write("loop.log.gz", gzipSync(text))]) {
    expect(await crashesIn([path])).toEqual([[LOGGED, 40_001]]);
    expect(await crashesIn([path], "contains(_raw, 'needle')")).toEqual([[LOGGED, 1]]);
  }
});

test.each([
  ["a copy", 1_000, 3, false],
  ["a download", 50_000_000, 20_000, false],
  ["a log that has grown", 1_000, 5_000, true],
  ["a copy that keeps the time", 1_000, -5_000, false],
])("Whether the modification time of %s dates its end", (_, size, afterCreationMs, isDated) => {
  expect(growthTimeOf({ size, birthtimeMs: 1e12, mtimeMs: 1e12 + afterCreationMs }) !== undefined).toBe(isDated);
});
