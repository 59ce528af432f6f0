import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { type SeekableFile, seekOffsets } from "../../../src/planner/seek-offsets.js";
import { fileLocator } from "../../../src/sources/reading/open-reader.js";
import { seekTime } from "../../../src/sources/sampling/seek-time.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("seek");
afterAll(() => removeDirectory(directory));

const START_MS = Date.parse("2026-03-02T00:00:00Z");
const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];
const [LINES, LINE_BYTES, STEP_MS] = [24_000, 1024, 1000];
const END_MS = START_MS + LINES * STEP_MS;

/** Returns the seek offset and the offset of the first line that must be read, for each start time. */
function seekIn(timeOf: (line: number) => number, times: readonly number[]): readonly (readonly [number, number])[] {
  const written = Array.from({ length: LINES }, (_, line) => timeOf(line));
  const lines = written.map((ms) => `<14>1 ${new Date(ms).toISOString()} host app - - - `.padEnd(LINE_BYTES - 1, "x"));
  const path = join(directory, "app.log");
  writeFileSync(path, `${lines.join("\n")}\n`);
  const file = { path, locator: fileLocator(path), size: LINES * LINE_BYTES, format: "syslog5424", mtimeMs: END_MS };
  return times.map((sinceMs) => {
    const first = written.findIndex((ms) => ms >= sinceMs);
    return [seekTime(file, sinceMs, true).seekOffset ?? -1, (first < 0 ? LINES : first) * LINE_BYTES];
  });
}

const inOrder = (line: number): number => START_MS + line * STEP_MS;
const WINDOWS = [5 * MINUTE, HOUR, 3 * HOUR].map((ms) => END_MS - ms);

describe("in a plain file", () => {
  test.each<[string, (line: number) => number]>([
    ["ordered lines", inOrder],
    ["some lines that are an hour late", (line) => inOrder(line) - (line % 97 === 0 ? HOUR : 0)],
    [
      "buffers that are flushed five minutes late",
      (line) => inOrder(line) - (Math.floor(line / 64) % 3) * 2.5 * MINUTE,
    ],
  ])("with %s, seeking skips old lines and no others", (_name, timeOf) => {
    for (const [offset, needed] of seekIn(timeOf, WINDOWS)) {
      expect(offset).toBeGreaterThan(0);
      expect(offset).toBeLessThanOrEqual(needed);
    }
  });

  test.each<[string, (line: number) => number]>([
    ["two logs that were concatenated", (line) => START_MS + (line % (LINES / 2)) * 2 * STEP_MS],
    ["a clock that was set back", (line) => inOrder(line) + (line < LINES * 0.8 ? HOUR : 0)],
    ["the newest line first", (line) => inOrder(LINES - line)],
  ])("with %s, everything is read", (_name, timeOf) => {
    expect(seekIn(timeOf, WINDOWS).map(([offset]) => offset)).toEqual([0, 0, 0]);
  });

  test("a log that ended days earlier is skipped completely", () => {
    expect(seekIn(inOrder, [END_MS + 2 * DAY])).toEqual([[LINES * LINE_BYTES, LINES * LINE_BYTES]]);
  });
});

describe("among archives", () => {
  const file = (path: string, startDay: number, modifiedDay = -0.5): SeekableFile => ({
    ...{ path, size: 1000, isEncoded: path.endsWith(".gz") },
    ...{ startMs: START_MS + startDay * DAY, mtimeMs: START_MS + modifiedDay * DAY },
  });
  const skipped = (files: readonly SeekableFile[], seek: Parameters<typeof seekOffsets>[1]): readonly string[] =>
    seekOffsets(files, seek).flatMap((offset, index) => (offset === 1000 ? (files[index]?.path ?? []) : []));

  test.each<[string, readonly SeekableFile[], readonly string[]]>([
    [
      "a successor that starts earlier",
      [file("a.log", 1), file("a.log.1.gz", -1), file("a.log.2.gz", -2)],
      ["a.log.2.gz"],
    ],
    ["a writer that went on after the rotation", [file("a.log", -1), file("a.log.1.gz", -2, 0.1)], []],
    ["dated names", [file("syslog-20260301.gz", -1), file("syslog-20260228.gz", -2)], ["syslog-20260228.gz"]],
    ["an old modification time", [file("old.gz", -3, -2), file("copied.gz", -3)], ["old.gz"]],
    ["first lines that contradict the modification time", [file("a.log", -1), file("a.log.1.gz", 1, -5)], []],
    ["another log", [file("a.log", -1), file("b.log.1.gz", -2)], []],
    ["numbered workers", [file("worker.1.log.gz", -1), file("worker.2.log.gz", -2)], []],
    ["names that end in an address", [file("10.0.0.1.gz", -1), file("10.0.0.2.gz", -2)], []],
  ])("%s", (_name, files, expected) => {
    expect(skipped(files, { sinceMs: START_MS, bisects: true })).toEqual(expected);
    // By default, only the modification time counts.
    expect(skipped(files, { sinceMs: START_MS })).toEqual(expected.filter((path) => path === "old.gz"));
  });

  test("a byte limit keeps the archives that start latest", () => {
    expect(skipped([file("a.gz", -3), file("b.gz", -1), file("c.gz", -2)], { newestBytes: 25_000 })).toEqual(["a.gz"]);
  });
});
