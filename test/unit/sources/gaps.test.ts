import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { DAY_MS, HOUR_MS } from "../../../src/base/time-units.js";
import { randomKey } from "../../../src/runtime/encryption.js";
import { convertGapRecords, loadRecords, saveRecords } from "../../../src/sources/gaps/gap-records.js";
import { judgeLosses, type RecordedGap } from "../../../src/sources/gaps/judge-losses.js";
import type { SeenFile } from "../../../src/sources/gaps/seen-file.js";
import { SourceCensus } from "../../../src/sources/gaps/source-census.js";
import { temporaryDirectory } from "../../support/directories.js";

const START_MS = Date.UTC(2026, 2, 2);
let root: string;
beforeEach(() => {
  root = temporaryDirectory("gaps");
});
afterEach(() => fs.rmSync(root, { recursive: true }));

const at = (path: string): string => join(root, path);
/** Returns a line for each minute of an hour. */
const hour = (index: number): string =>
  Array.from({ length: 60 }, (_, minute) => {
    const time = new Date(START_MS + index * HOUR_MS + minute * 60_000).toISOString();
    return `${time} INFO order ${minute} was paid, and will be shipped within two days\n`;
  }).join("");
function write(path: string, text: string): void {
  fs.mkdirSync(dirname(at(path)), { recursive: true });
  fs.writeFileSync(at(path), path.endsWith(".gz") ? gzipSync(text) : text);
}
const move = (from: string, to: string): void => fs.renameSync(at(from), at(to));
const remove = (...paths: string[]): void => {
  for (const path of paths) fs.rmSync(at(path), { recursive: true });
};
const age = (path: string, days: number): void =>
  fs.utimesSync(at(path), new Date(), new Date(Date.now() - days * DAY_MS));

/** Polls before each step and after the last. Returns each gap as its kind, its path and its hours. */
async function gapsAfter(files: Readonly<Record<string, number>>, steps: readonly (() => void)[]): Promise<string[]> {
  for (const [path, index] of Object.entries(files)) write(path, hour(index));
  const census = new SourceCensus({ directory: root, linkTargets: [] }, undefined);
  let [seen, gaps]: [readonly SeenFile[], readonly RecordedGap[]] = [[], []];
  for (const step of [() => undefined, ...steps]) {
    step();
    do {
      const found = await census.take(seen);
      const kept = gaps.filter(({ head }) => head === undefined || !found.hasReturned(head));
      [seen, gaps] = [found.files, judgeLosses(kept, { ...found, sinceMs: Date.now(), nowMs: Date.now() })];
    } while (seen.some(({ size }) => size < 0));
  }
  const hourOf = (ms: number): number => Math.round((ms - START_MS) / HOUR_MS);
  return gaps.map(({ kind, path, fromMs, toMs }) => `${kind} ${path} ${hourOf(fromMs)}-${hourOf(toMs)}`).sort();
}

const ROTATED = { "app.log.2.gz": 0, "app.log.1": 1, "app.log": 2 };
const POD = { "pod/web/0.log.20260302-010000.gz": 0, "pod/web/0.log.20260302-020000": 1, "pod/web/0.log": 2 };

const rotation = (next: number, how: "rename" | "copytruncate"): (() => void)[] => [
  () => move("app.log.2.gz", "app.log.3.gz"),
  () => write("app.log.2.gz", fs.readFileSync(at("app.log.1"), "utf8")),
  () => remove("app.log.1"),
  () => (how === "rename" ? move("app.log", "app.log.1") : fs.copyFileSync(at("app.log"), at("app.log.1"))),
  () => write("app.log", ""),
  () => remove("app.log.3.gz"),
  () => fs.appendFileSync(at("app.log"), hour(next)),
];
const atOnce = (...steps: (() => void)[]): (() => void)[] => [
  () => {
    for (const step of steps) step();
  },
];
const rewrite = (text: string): (() => void)[] => [() => write("sedX1", text), () => move("sedX1", "app.log")];

test.each<[string, Record<string, number>, (() => void)[]]>([
  ...(["rename", "copytruncate"] as const).flatMap((how): [string, Record<string, number>, (() => void)[]][] => [
    [`each step of two rotations by ${how}`, ROTATED, [...rotation(3, how), ...rotation(4, how)]],
    [`a whole rotation by ${how}`, ROTATED, atOnce(...rotation(3, how))],
    [`more rotations by ${how} than are retained`, ROTATED, atOnce(...[3, 4, 5, 6].flatMap((n) => rotation(n, how)))],
  ]),
  ["expiry next to a leftover", { ...ROTATED, "app.log-20250101": -9000 }, rotation(3, "rename")],
  ["the oldest dated file", { "a-2026-03-01.log": 0, "a-2026-03-02.log": 1 }, [() => remove("a-2026-03-01.log")]],
  ["the oldest dated directory", { "2026/03/01/a.log": 0, "2026/03/02/a.log": 1 }, [() => remove("2026/03/01")]],
  ["the cleanup of an old log", { "job.log": 0 }, [() => age("job.log", 8), () => remove("job.log")]],
  ["a move to another directory", ROTATED, [() => fs.mkdirSync(at("old")), () => move("app.log", "old/x.txt")]],
  ["a file that returns", ROTATED, [() => remove("app.log"), () => write("app.log", hour(2))]],
  ["an edit of every line", ROTATED, rewrite(hour(2).replaceAll("order", "job"))],
  ["a PID file", ROTATED, [() => write("app.pid", "1\n"), () => write("app.pid", "22\n"), () => remove("app.pid")]],
])("There is no gap after %s", async (_, files, steps) => {
  expect(await gapsAfter(files, steps)).toEqual([]);
});

test.each<[string, Record<string, number>, (() => void)[], string[]]>([
  ["truncation", ROTATED, [() => write("app.log", "")], ["truncated app.log 2-3"]],
  ["truncation and growth", ROTATED, [() => write("app.log", hour(3) + hour(4))], ["truncated app.log 2-3"]],
  [
    "loss of the end",
    { "app.log": 0 },
    [
      () => write("app.log", hour(0) + hour(1)),
      () => write("app.log", hour(0)),
      () => write("app.log", hour(0) + hour(2)),
    ],
    ["truncated app.log 1-2"],
  ],
  ["removal of the live file", ROTATED, atOnce(() => remove("app.log")), ["removed app.log 2-3"]],
  ["removal of a middle file", ROTATED, [() => remove("app.log.1")], ["removed app.log.1 1-2"]],
  [
    "removal of a file that grew",
    { "app.log": 0 },
    [() => fs.appendFileSync(at("app.log"), hour(1)), () => remove("app.log")],
    ["removed app.log 0-2"],
  ],
  [
    "deletion of a pod",
    POD,
    [() => remove("pod")],
    [
      "removed pod/web/0.log 2-3",
      "removed pod/web/0.log.20260302-010000.gz 0-1",
      "removed pod/web/0.log.20260302-020000 1-2",
    ],
  ],
  [
    "rotation by the kubelet",
    POD,
    [() => remove("pod/web/0.log.20260302-010000.gz"), () => remove("pod/web/0.log.20260302-020000")],
    ["rotated pod/web/0.log.20260302-020000 0-2"],
  ],
  [
    "a truncation that rotation has since passed",
    ROTATED,
    [() => write("app.log", hour(3)), ...[4, 5, 6].flatMap((n) => rotation(n, "rename"))],
    [],
  ],
])("The gaps after %s have the times of the lost lines", async (_, files, steps, expected) => {
  expect(await gapsAfter(files, steps)).toEqual(expected);
});

test("The records survive a change of the key, even if the conversion is repeated", () => {
  const gaps = [{ kind: "removed", path: "app.log", fromMs: 1, toMs: 2, foundMs: 3 }] as const;
  const records = new Map([["web", { directory: root, polledAtMs: 3, files: [], gaps }]]);
  saveRecords(root, records);
  const key = randomKey();
  for (const _ of [1, 2]) convertGapRecords(root, { key, oldKey: undefined });
  expect(fs.readFileSync(at("gaps.json"), "latin1")).not.toContain("app.log");
  for (const _ of [1, 2]) convertGapRecords(root, { key: undefined, oldKey: key });
  expect(loadRecords(root)).toEqual(records);
});
