import { expect, test } from "vitest";
import { rewrittenRange } from "../../../src/keep/sameness/rewritten-range.js";
import { detectFormat, textInMemory } from "../../../src/keep/streams/stream-format.js";

type Line = (n: number) => string;
const timeOf = (seconds: number): string => new Date(Date.UTC(2026, 2, 2) + seconds * 1000).toISOString();
const timed: Line = (n) => `${timeOf(n)} INFO order ${n} was paid\n`;
const coarse: Line = (n) => `${timeOf(Math.floor(n / 100))} INFO health check passed\n`;
const untimed: Line = (n) => `order ${n} was paid\n`;
const text = (line: Line, from: number, until: number): string =>
  Array.from({ length: until - from }, (_, index) => line(from + index)).join("");

test.each<[string, Line, number, string, readonly [number, number] | undefined]>([
  ["every line is edited", timed, 100, text(timed, 0, 100).replaceAll("paid", "settled"), [0, 100]],
  ["it is edited and has grown", timed, 100, text(timed, 0, 150).replace("order 0", "x"), [0, 100]],
  ["lines are deleted", timed, 100, text(timed, 0, 100).replace(/.*order \d*[18] .*\n/g, ""), [0, 100]],
  ["its start is cut off", timed, 30_000, text(timed, 20_000, 30_000), [20_000, 30_000]],
  ["the old file got more lines", timed, 100, text(timed, 0, 90).replaceAll("paid", "settled"), [0, 90]],
  ["a backup is restored and continued", timed, 100, text(timed, 0, 50) + text(timed, 200, 210), [0, 50]],
  ["it has no timestamps", untimed, 100, text(untimed, 10, 100).replace("order 50", "x"), [10, 100]],
  ["the next log follows", timed, 100, text(timed, 100, 200), undefined],
  ["the next log starts in the same second", coarse, 150, text(coarse, 150, 300), undefined],
  ["another log has those times", timed, 100, text(timed, 50, 100).replaceAll("paid", "lost"), undefined],
  ["the next run starts alike", untimed, 100, text(untimed, 0, 40) + text(untimed, 200, 260), undefined],
])("The lines that a new file repeats if %s", async (_, line, count, next, expected) => {
  const old = Buffer.from(text(line, 0, count));
  const { format } = await detectFormat({ path: "app.log", mtimeMs: 0, ...textInMemory(old) }, undefined);
  const compared = (bytes: Buffer) => ({
    size: bytes.length,
    read: (at: number, length: number) => bytes.subarray(at, at + length),
  });
  const [start, end] = (expected ?? []).map((lines) => text(line, 0, lines).length);
  expect(await rewrittenRange(compared(old), compared(Buffer.from(next)), format)).toEqual(
    expected && { start, end, ...(line === untimed && { cause: "doubt" }) },
  );
});
