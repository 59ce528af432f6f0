/** Lines that were erased from the start of a log must not be reported as expired. */

import { expect, test } from "vitest";
import { filesWithExpiredText } from "../../../src/keep/serving/expired-text.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { DELAY_MS, SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const FILTER = { request: { source: "s", glob: "**", detail: "names" }, excludes: () => false } as const;

/** Keeps a log of five lines, each in a commit of its own. */
async function keptLog() {
  await loadZstd();
  const node = new SimulatedKeeper(await toyParser(), false);
  await node.start();
  const lines: string[] = [];
  for (let size = 0; lines.length < 5; ) {
    const line = `${new Date(node.disk.wallMs()).toISOString()} INFO line ${lines.length}`;
    node.disk.write("a/app.log", size, Buffer.from(`${line}\n`));
    size += line.length + 1;
    lines.push(line);
    await node.run(3 * DELAY_MS);
  }
  const forget = async (indexes: readonly number[]): Promise<void> =>
    expect(await node.forget(node.keeper, new Set(indexes.map((index) => lines[index])))).toEqual([]);
  return { set: node.keeper.options.archive.set, forget };
}

test.each([
  ["at once", [[0, 1, 2]]],
  ["with a later one", [[0, 1, 3]]],
  ["from the first", [[0], [1], [2]]],
  ["from the last", [[2], [1], [0]]],
  ["with all others", [[4], [0, 1, 2, 3]]],
])("Leading lines that are forgotten %s have not expired", async (_, rounds) => {
  const { set, forget } = await keptLog();
  for (const indexes of rounds) await forget(indexes);
  expect(filesWithExpiredText(set, FILTER)).toEqual([]);
});

test("A line that has expired between forgotten ones is reported", async () => {
  const { set, forget } = await keptLog();
  await forget([0]);
  const last = set.segments.findIndex(({ frames }) => frames.length > 0);
  set.remove(set.segments.slice(0, last + 1));
  await forget([2]);
  expect(filesWithExpiredText(set, FILTER)).toEqual(["a/app.log"]);
});
