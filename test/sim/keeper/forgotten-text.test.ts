/** Forgotten text must not return through an edit or a restored file, and must leave no checksum. */

import { crc32 } from "node:zlib";
import { beforeAll, expect, test } from "vitest";
import { assert } from "../../../src/base/assert.js";
import { readFooter } from "../../../src/keep/segments/segment-format.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { decompressFrame, loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { RandomStream } from "../../support/random-stream.js";
import { DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const SEEDS = 300;
const PATH = "a/app.log";

let parser: TextParser;
beforeAll(async () => {
  await loadZstd();
  parser = await toyParser();
});

/** The records of ann are forgotten. The keeper gets only their offsets. */
const isSecret = (line: string): boolean => line.includes(" ann");
const textOf = (lines: readonly string[]): Buffer => Buffer.from(lines.map((line) => `${line}\n`).join(""));

function lineOf(n: number, user: string, perSecond: number): string {
  const time = perSecond === 0 ? "" : `${new Date(Date.UTC(2026, 2, 2, 0, 0, n / perSecond)).toISOString()} `;
  return `${time}INFO order ${n} of ${user} was paid by card`;
}

async function forget(node: SimulatedKeeper, lines: readonly string[]): Promise<void> {
  assert(node.keeper !== undefined, "the node runs");
  expect(await node.forget(node.keeper, new Set(lines.filter(isSecret)))).toEqual([]);
}

async function keeping(lines: readonly string[]): Promise<SimulatedKeeper> {
  const node = new SimulatedKeeper(parser, false);
  await node.start();
  node.disk.write(PATH, 0, textOf(lines));
  await node.run(3 * DELAY_MS);
  return node;
}

/** Returns the footers and the text of all segments. */
async function storedText({ objects }: SimulatedKeeper): Promise<string> {
  const parts: string[] = [];
  for (const bytes of objects.local.values()) {
    const footer = await readFooter(bytes.length, async (start, end) => bytes.subarray(start, end));
    assert(typeof footer === "object", "the segment is intact");
    parts.push(JSON.stringify(footer));
    for (const { at, storedBytes, bytes: size } of footer.frames)
      parts.push(decompressFrame(bytes.subarray(at, at + storedBytes), size).toString());
  }
  return parts.join("\n");
}

/** Returns the lines that the segments have in excess, and those that they lack. */
async function differences(node: SimulatedKeeper, lines: readonly string[]): Promise<readonly string[]> {
  await node.run(3 * DELAY_MS);
  const missing = new Set(lines.filter((line) => !isSecret(line)));
  const excess = (await node.standIn()).rows.flatMap(({ line }) => (missing.delete(line) ? [] : `+${line}`));
  const stored = (await storedText(node)).split("\n").filter(isSecret);
  return [...excess, ...[...missing].map((line) => `-${line}`), ...stored];
}

type Edit = (line: string, random: RandomStream) => string | readonly string[];

/** Without timestamps, a text in which every line has changed is another log. */
const FEW_LINES: Readonly<Record<string, Edit>> = {
  "change some": (line, random) => (random.chance(0.1) ? line.replace("paid", "refunded") : line),
  "delete some": (line, random) => (random.chance(0.05) ? [] : line),
  "delete the forgotten": (line) => (isSecret(line) ? [] : line),
  "change the forgotten": (line) => line.replace(" ann", " anne"),
};
const ALL_LINES: Readonly<Record<string, Edit>> = {
  "lengthen all": (line) => line.replace("card", "credit card"),
  "shorten all": (line) => line.replace(" by card", ""),
};

async function editAfterForgetting(seed: number): Promise<string | undefined> {
  const random = new RandomStream(seed, "edit");
  const perSecond = random.pick([0, 1, 1, 5]);
  const share = random.pick(perSecond === 0 ? [0.1] : [0.03, 0.1, 0.4]);
  const lines = Array.from({ length: random.pick([40, 200]) }, (_, n) =>
    lineOf(n, random.chance(share) ? "ann" : random.pick(["bob", "carol"]), perSecond),
  );
  const node = await keeping(lines);
  await forget(node, lines);
  const [name, edit] = random.pick(Object.entries({ ...FEW_LINES, ...(perSecond > 0 && ALL_LINES) }));
  const how = random.pick(["renamed", "in place", "while down"]);
  // A new version that lacks the first or last lines does not replace those.
  const edited = lines.flatMap((line, n) =>
    name === "delete some" && (n < 10 || n >= lines.length - 10) ? line : edit(line, random),
  );
  if (textOf(edited).equals(textOf(lines))) return undefined;
  if (how === "in place") node.disk.truncate(PATH, 0);
  node.disk.write(how === "in place" ? PATH : "a/.new", 0, textOf(edited));
  if (how !== "in place") node.disk.rename("a/.new", PATH);
  if (how === "while down") await node.start();
  await node.run(3 * DELAY_MS);
  const later = [lineOf(1000, "bob", perSecond)];
  node.disk.write(PATH, textOf(edited).length, textOf(later));
  const found = await differences(node, [...edited, ...later]);
  return found.length === 0 ? undefined : `seed ${seed}, ${perSecond}/s, ${name}, ${how}: ${found.length}, ${found[0]}`;
}

test("An edit copies none of the forgotten lines, and all the others", async () => {
  const failures = [];
  for (let seed = 1; seed <= SEEDS; seed += 1) failures.push(await editAfterForgetting(seed));
  // A line with the size and the time of a forgotten one takes its place.
  failures.push(await editAfterForgetting(2_269));
  expect(failures.filter((failure) => failure !== undefined)).toEqual([]);
});

test.each([
  ["the first line", (n: number) => n === 0],
  ["the last lines", (n: number) => n > 36],
  ["every other line", (n: number) => n % 2 === 1],
  ["all lines", () => true],
])("Forgetting %s leaves no checksum, and a restored file does not bring the text back", async (_, isChosen) => {
  for (const isLive of [false, true]) {
    const lines = Array.from({ length: 40 }, (_, n) => lineOf(n, isChosen(n) ? "ann" : "bob", 1));
    const checksums = lines
      .map((_, n) => lines.slice(0, n + 1))
      .filter((head) => head.some(isSecret))
      .map((head) => `:${crc32(textOf(head))}`);
    const node = await keeping(lines);
    const leaked = (): Promise<readonly string[]> =>
      storedText(node).then((text) => checksums.filter((sum) => text.includes(sum)));
    expect(await leaked()).not.toEqual([]);
    if (isLive) await forget(node, lines);
    node.disk.remove(PATH);
    await forget(node, lines);
    await node.run(30_000);
    expect(await leaked()).toEqual([]);
    expect((await storedText(node)).includes("startHash")).toBe(!isChosen(0));
    await node.start();
    const continued = [...lines, lineOf(50, "bob", 1)];
    node.disk.write(PATH, 0, textOf(continued));
    expect(await differences(node, continued)).toEqual([]);
  }
});
