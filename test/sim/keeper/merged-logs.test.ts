/** A file may have the lines of several logs, changed or in another order. It hides only the lines that it replaces. */

import { beforeAll, expect, test } from "vitest";
import { HOUR_MS } from "../../../src/base/time-units.js";
import type { GlobRule } from "../../../src/keep/glob-rules.js";
import { containmentOf } from "../../../src/keep/sameness/contained-range.js";
import { LineIndex, visitLines } from "../../../src/keep/sameness/line-index.js";
import type { ComparedText } from "../../../src/keep/sameness/rewritten-range.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import type { Answer } from "./ledger.js";
import { DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

type Lines = readonly string[];

const [LOG, ROTATED] = ["a/app.log", "a/app.log.1"];

let parser: TextParser;
beforeAll(async () => {
  await loadZstd();
  parser = await toyParser();
});

/** Several records have each timestamp. */
const linesOf = (from: number, to: number, word = "paid", perSecond = 4): Lines =>
  Array.from({ length: to - from }, (_, index) => {
    const time = new Date(Date.UTC(2026, 2, 2, 0, 0, Math.floor((from + index) / perSecond)));
    return `${time.toISOString()} INFO order n${((from + index) * 7919) % 1000} was ${word}`;
  });
const textOf = (lines: Lines): Buffer => Buffer.from(lines.map((line) => `${line}\n`).join(""));
const sorted = ({ rows }: Answer): Lines => rows.map(({ line }) => line).sort();

async function keeping(files: Record<string, Lines>, globs: readonly GlobRule[] = []): Promise<SimulatedKeeper> {
  const node = Object.assign(new SimulatedKeeper(parser, false), { globs });
  await node.start();
  for (const [path, lines] of Object.entries(files)) node.disk.write(path, 0, textOf(lines));
  await node.run(10 * DELAY_MS);
  return node;
}

/** Like `cat … > tmp; mv tmp app.log; rm …`. */
async function replace(node: SimulatedKeeper, lines: Lines, removed: Lines): Promise<void> {
  node.disk.write("a/tmp", 0, textOf(lines));
  await node.run(DELAY_MS);
  node.disk.rename("a/tmp", LOG);
  for (const path of removed) node.disk.remove(path);
  await node.run(10 * DELAY_MS);
}

const ORDERS: Readonly<Record<string, (lines: Lines) => Lines>> = {
  joined: (lines) => lines,
  reversed: (lines) => lines.toReversed(),
  "sorted by a field": (lines) => lines.toSorted((one, other) => one.slice(25).localeCompare(other.slice(25))),
};

test.each(Object.keys(ORDERS).flatMap((order) => [true, false].map((isCompressed) => ({ order, isCompressed }))))(
  "Forgotten lines stay removed if every line changes and is $order (compressed: $isCompressed)",
  async ({ order, isCompressed }) => {
    const [all, forgotten] = [linesOf(0, 400), [0, 77, 78, 150, 201, 202, 333]];
    const node = await keeping({ [ROTATED]: all.slice(0, 202), [LOG]: all.slice(202) });
    const rotated = isCompressed ? `${ROTATED}.gz` : ROTATED;
    if (isCompressed) {
      node.disk.write(rotated, 0, node.disk.compress(node.disk.read(ROTATED), ".gz"));
      node.disk.remove(ROTATED);
      await node.run(10 * DELAY_MS);
    }
    const removed = new Set(all.filter((_, index) => forgotten.includes(index)));
    expect(node.keeper && (await node.forget(node.keeper, removed))).toEqual([]);
    const next = linesOf(0, 400, "settled in full");
    await replace(node, ORDERS[order]?.(next) ?? [], [rotated]);
    expect(sorted(await node.standIn())).toEqual(next.filter((_, index) => !forgotten.includes(index)).sort());
  },
);

test("A merge with the end of a rotated file counts once, and lacks its forgotten lines", async () => {
  const all = linesOf(0, 400);
  const node = await keeping({ [ROTATED]: all.slice(0, 300), [LOG]: all.slice(300) });
  expect(node.keeper && (await node.forget(node.keeper, new Set(all.slice(280, 281))))).toEqual([]);
  await replace(node, all.slice(250), [ROTATED]);
  expect(sorted(await node.standIn())).toEqual(all.toSpliced(280, 1).sort());
});

test("A busier log with the same seconds does not hide the log that it replaces", async () => {
  const [old, other] = [linesOf(40, 200), linesOf(0, 600, "shipped", 7)];
  const node = await keeping({ [LOG]: old });
  await replace(node, other, []);
  expect(sorted(await node.standIn())).toEqual([...old, ...other].sort());
});

test("A merge with some lines of another log hides none of the others, and has a note", async () => {
  const [own, other] = [linesOf(0, 200), linesOf(0, 200, "shipped")];
  const taken = other.filter((_, index) => index % 5 !== 2);
  const node = await keeping({ [LOG]: own, "a/worker.log": other });
  await replace(node, [...own, ...taken].sort(), ["a/worker.log"]);
  const answer = await node.standIn();
  expect(sorted(answer)).toEqual([...own, ...other, ...taken].sort());
  expect(answer.notes).toEqual([expect.stringMatching(/has many of the lines of "a\/worker\.log/)]);
});

test("A merged log appears again when its lines expire in the merge", async () => {
  const [own, other, later] = [linesOf(0, 200), linesOf(0, 200, "shipped"), linesOf(200, 204)];
  const globs = [{ glob: LOG, ageMs: HOUR_MS, maxBytes: 2 ** 30 }];
  const node = await keeping({ [LOG]: own, "a/worker.log": other }, globs);
  await replace(node, [...own, ...other].sort(), ["a/worker.log"]);
  expect(sorted(await node.standIn())).toEqual([...own, ...other].sort());
  node.nowMs += 3 * HOUR_MS;
  node.disk.write(LOG, node.disk.read(LOG).length, textOf(later));
  await node.run(100 * DELAY_MS);
  expect(sorted(await node.standIn())).toEqual([...other, ...later].sort());
});

async function resultOf<Result>(steps: AsyncGenerator<void, Result>): Promise<Result> {
  for (let step = await steps.next(); ; step = await steps.next()) if (step.done) return step.value;
}

test("One share of a very long text finds the exact range of its lines", async () => {
  const compared = (bytes: Buffer): ComparedText => ({
    size: bytes.length,
    read: (offset, length) => bytes.subarray(offset, offset + length),
  });
  const all = linesOf(0, 600);
  const format = (await keeping({ [LOG]: all })).keeper?.options.archive.set.streams.get("00000001")?.stream.format;
  const [text, lines, share] = [compared(textOf(all.slice(100, 500).sort())), new LineIndex(), { index: 0, count: 16 }];
  await resultOf(visitLines(text, share, ({ hash }) => lines.add(hash, 0)));
  const found = await resultOf(containmentOf(compared(textOf(all)), { text, lines, share }, format?.format ?? ""));
  expect(found?.range).toEqual({ start: textOf(all.slice(0, 100)).length, end: textOf(all.slice(0, 500)).length });
});
