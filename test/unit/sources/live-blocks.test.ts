import { appendFileSync, closeSync, openSync, readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { afterEach, beforeEach, expect, test } from "vitest";
import { cacheSizes } from "../../../src/base/cache.js";
import { resetDerivedState } from "../../../src/base/derived-state.js";
import type { BlockFile } from "../../../src/ports/source-catalog.js";
import { candidateRanges } from "../../../src/sources/blocks/candidate-ranges.js";
import { LiveBlocks } from "../../../src/sources/blocks/live-blocks.js";
import { exactFstat, identityOf } from "../../../src/sources/files/file-identity.js";
import { fingerprintAt, pagesOf } from "../../../src/sources/files/fingerprint.js";
import { readerAt } from "../../../src/sources/files/read-at.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { RandomStream } from "../../support/random-stream.js";

const START_MS = Date.UTC(2026, 2, 2, 10);
const MINUTE_MS = 60_000;
const FORMAT = 'json:[["time","timestamp"],["id","string"]]';
const LINES = 30_000;
const [OLD_ID, NEW_ID] = ["0badc0ffee15dead", "5eed1e55f00dbabe"];

let [directory, path] = ["", ""];
let blocks: LiveBlocks;
let edited: string[];

const lineOf = (n: number, id = ((n * 2654435761) % 2 ** 32).toString(16).padStart(16, "7")): string =>
  `{"time":"${new Date(START_MS + n * 1000).toISOString()}","id":"${id}"}\n`;
const LINE_BYTES = lineOf(0).length;

beforeEach(async () => {
  await resetDerivedState();
  directory = realpathSync(temporaryDirectory("blocks"));
  path = join(directory, "app.log");
  writeFileSync(path, Array.from({ length: LINES }, (_, n) => lineOf(n, n === 9000 ? OLD_ID : undefined)).join(""));
  edited = [];
  blocks = new LiveBlocks((location) => edited.push(location));
});
afterEach(() => removeDirectory(directory));

function listed(generation = "first"): BlockFile {
  const descriptor = openSync(path, "r");
  const stats = exactFstat(descriptor);
  const fingerprint = fingerprintAt(pagesOf(readerAt(descriptor)), stats.size);
  closeSync(descriptor);
  const version = { kind: "file", identity: identityOf(stats), mtimeMs: stats.mtimeMs, ...fingerprint } as const;
  return { path: "app.log", format: FORMAT, start: 0, scanSize: stats.size, generation, version };
}

const narrow = async (file: BlockFile, wallMs: number, question: object) =>
  (await blocks.narrow({ source: "app", directory, linkTargets: [], files: [file], wallMs, ...question }))[0];

/** Returns the text that a scan for the ID would read, or undefined if that is the whole file. */
async function textFor(id: string, wallMs = 0, file = listed()): Promise<string | undefined> {
  const narrowed = await narrow(file, wallMs, { needles: { clauses: [[id]], joinsLines: false } });
  const text = readFileSync(path, "latin1");
  return narrowed?.ranges.map(({ start, end }) => text.slice(start, end)).join("");
}

function editAndAppend(): void {
  writeFileSync(path, readFileSync(path, "latin1").replace(OLD_ID, NEW_ID), { flag: "r+" });
  appendFileSync(path, lineOf(LINES));
}

test("A search for an ID reads a small part of the file, and none if the ID is absent", async () => {
  const text = await textFor(OLD_ID);
  expect(text).toContain(OLD_ID);
  expect(text?.length).toBeLessThan((LINES * LINE_BYTES) / 4);
  expect(await textFor(NEW_ID)).toBe("");
});

test("A search for a word at the end of a long crash reads that crash from its first line", async () => {
  const frames = "\tat com.shop.Cart.total(Cart.java:10)\n".repeat(2500);
  // Several of these cross the end of a block.
  const ids = Array.from({ length: 12 }, (_, index) => `c0ffee${index}c0ffee`);
  const crashOf = (id: string): string => `java.lang.Error: no cart\n${frames}Caused by: java.lang.Error: ${id}\n`;
  appendFileSync(path, ids.map((id, index) => crashOf(id) + lineOf(LINES + index)).join(""));
  for (const id of ids) expect((await textFor(id))?.includes(crashOf(id)), id).toBe(true);
});

test("The next search finds a new line, even before its newline is written", async () => {
  await textFor(NEW_ID);
  appendFileSync(path, lineOf(LINES, NEW_ID).trimEnd());
  expect(await textFor(NEW_ID)).toContain(NEW_ID);
  appendFileSync(path, `\n${lineOf(LINES + 1)}`);
  expect(await textFor(NEW_ID)).toContain(NEW_ID);
});

test("Another generation of a file has blocks of its own", async () => {
  await textFor(NEW_ID);
  editAndAppend();
  expect(await textFor(NEW_ID, 0, listed("second"))).toContain(NEW_ID);
});

test.each([
  { how: "a search", between: async () => undefined },
  { how: "the upkeep", between: () => blocks.upkeep(4.5 * MINUTE_MS) },
])("An edit that looks like an append is noticed by $how within five minutes", async ({ how, between }) => {
  await textFor(NEW_ID);
  editAndAppend();
  expect(await textFor(NEW_ID, MINUTE_MS)).toBe("");
  await between();
  const text = await textFor(NEW_ID, (how === "a search" ? 5.01 : 4.6) * MINUTE_MS);
  expect(text ?? NEW_ID).toContain(NEW_ID);
  expect(edited).toEqual([path]);
});

test("An edit after the upkeep's check is noticed although the file grows no further", async () => {
  await textFor(NEW_ID);
  appendFileSync(path, lineOf(LINES));
  await blocks.upkeep(4.5 * MINUTE_MS);
  await new Promise((resolve) => setTimeout(resolve, 30));
  writeFileSync(path, readFileSync(path, "latin1").replace(OLD_ID, NEW_ID), { flag: "r+" });
  expect((await textFor(NEW_ID, 9.6 * MINUTE_MS)) ?? NEW_ID).toContain(NEW_ID);
});

test.each([
  { change: "truncated", apply: () => writeFileSync(path, lineOf(1).repeat(2 * LINES)) },
  { change: "renamed", apply: () => renameSync(path, `${path}.1`) },
])("Nothing is ruled out in a file that was $change after its listing", async ({ apply }) => {
  const file = listed();
  apply();
  expect(await narrow(file, 0, { needles: { clauses: [[OLD_ID]], joinsLines: false } })).toBeUndefined();
});

test("A kept frame rules out text only while the file has it, and needs no filter in memory", async () => {
  const text = readFileSync(path);
  const frames = [0, 1, 2].map((n) => {
    const [start, end] = [n * 9900 * LINE_BYTES, (n + 1) * 9900 * LINE_BYTES];
    return { start, end, crc32: crc32(text.subarray(start, end)), absentClauses: 1 };
  });
  const textWithFrames = (wallMs: number) => textFor(NEW_ID, wallMs, { ...listed(), kept: frames });
  expect(await textWithFrames(0)).toBe("");
  expect(cacheSizes()["live-blocks"]).toBeLessThan(0.03 * text.length);
  editAndAppend();
  expect(await textWithFrames(5.01 * MINUTE_MS)).toHaveLength(9900 * LINE_BYTES);
  await resetDerivedState();
  expect(await textWithFrames(0)).toContain(NEW_ID);
});

test("Blocks take a few percent of the text, and are dropped when they are idle or the cache is cleared", async () => {
  const bytes = (): number => cacheSizes()["live-blocks"] ?? 0;
  await textFor(OLD_ID);
  expect(bytes()).toBeGreaterThan(0);
  expect(bytes()).toBeLessThan(0.06 * LINES * LINE_BYTES);
  await blocks.upkeep(16 * MINUTE_MS);
  expect(bytes()).toBe(0);
  await textFor(OLD_ID);
  await resetDerivedState();
  expect(bytes()).toBe(0);
});

test.each([1, 2, 3, 4])("The candidates are the offsets from which each clause is within reach (seed %d)", (seed) => {
  const random = new RandomStream(seed, "ranges");
  for (let round = 0; round < 200; round += 1) {
    const cuts = [...new Set(Array.from({ length: 12 }, () => random.integer(0, 100)))].sort(
      (one, other) => one - other,
    );
    const searched = cuts
      .slice(1)
      .map((end, at) => ({ start: cuts[at] ?? 0, end, absentClauses: random.pick([7, 7, 7, 6, 5, 3, 1, 0]) }))
      .filter(() => random.chance(0.9));
    const whole = { start: random.integer(0, 30), end: random.integer(60, 100) };
    const reach = random.pick([0, 5, 20, Number.POSITIVE_INFINITY]);
    const offsets = Array.from({ length: whole.end - whole.start }, (_, index) => whole.start + index);
    const absentAt = (offset: number): number =>
      searched.find(({ start, end }) => start <= offset && offset < end)?.absentClauses ?? 0;
    const expected = offsets.filter((offset) =>
      [1, 2, 4].every((bit) =>
        offsets.some((at) => at >= offset && at <= offset + reach && (absentAt(at) & bit) === 0),
      ),
    );
    const candidates = candidateRanges(searched, whole, reach);
    expect(offsets.filter((at) => candidates.some(({ start, end }) => start <= at && at < end))).toEqual(expected);
  }
});
