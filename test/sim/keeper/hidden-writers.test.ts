/** A keeper that cannot see the writers of removed files judges them by the log's successor. */

import { expect, test } from "vitest";
import { DAY_MS } from "../../../src/base/time-units.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const lineOf = (word: string): Buffer => Buffer.from(`2026-03-03T00:00:01.000Z INFO ${word}\n`);

/** Returns a node whose log has just been removed, and a function that writes to the removed file. */
async function afterRemoval(): Promise<readonly [SimulatedKeeper, (word: string) => void]> {
  await loadZstd();
  const node = new SimulatedKeeper(await toyParser(), false);
  Object.assign(node.disk, { writerOf: () => "unknown" });
  node.disk.write("app.log", 0, lineOf("first"));
  await node.start();
  await node.run(6_000);
  const inode = node.disk.names.get("app.log");
  node.disk.remove("app.log");
  await node.run(1_000);
  const append = (word: string): void => {
    if (inode !== undefined)
      [inode.bytes, inode.mtimeMs] = [Buffer.concat([inode.bytes, lineOf(word)]), node.disk.wallMs()];
  };
  return [node, append];
}

test.each([
  ["the new log is empty", "", false, 60_000, true],
  ["it has grown since its removal", undefined, true, 60_000, true],
  ["the new log has text", "reopened", true, 60_000, false],
  ["nothing has followed its removal", undefined, false, 60_000, false],
  ["it has been idle for more than a day", "", false, DAY_MS + 60_000, false],
])("Whether a removed file stays open if %s", async (_case, successor, hasGrown, idleMs, staysOpen) => {
  const [node, append] = await afterRemoval();
  if (successor !== undefined) node.disk.write("app.log", 0, successor === "" ? Buffer.alloc(0) : lineOf(successor));
  if (hasGrown) append("prompt");
  await node.run(30_000);
  node.nowMs += idleMs;
  await node.run(6_000);
  append("late");
  await node.run(30_000);
  expect([...(await node.storedTexts()).values()].join().includes("late")).toBe(staysOpen);
});
