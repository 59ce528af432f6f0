/** Every log counts in full, even if a listing misses it or another log starts alike. */

import { assert, beforeEach, expect, test } from "vitest";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const START = "2026-03-02T10:00:00.000Z INFO starting\n2026-03-02T10:00:01.000Z INFO listening\n";
const requestOf = (name: string): string => `2026-03-02T10:00:02.000Z INFO request ${name}\n`;

let node: SimulatedKeeper;
async function append(path: string, text: string): Promise<void> {
  node.disk.write(path, node.disk.read(path).length, Buffer.from(text));
  await node.run(6_000);
}

beforeEach(async () => {
  await loadZstd();
  node = new SimulatedKeeper(await toyParser(), false);
  await node.start();
  await append("a/worker-1.log", START + requestOf("A"));
});

test.each([
  ["a/worker-2.log", false, [START + requestOf("B")], 6],
  ["a/worker-2.log", false, [START, requestOf("B")], 6],
  ["b/worker-1.log", true, [START + requestOf("B")], 6],
  ["a/worker-1.log.bak", false, [START + requestOf("B")], 4],
])("%s starts like another log, and then differs (case %$)", async (path, isRemoved, writes, count) => {
  if (isRemoved) node.disk.remove("a/worker-1.log");
  for (const text of writes) await append(path, text);
  await node.run(15_000);
  expect((await node.standIn()).rows).toHaveLength(count);
});

test.each([false, true])("Replicas that diverge after a minute count in full (restart: %s)", async (restarts) => {
  await append("a/worker-2.log", START + requestOf("A"));
  await node.run(60_000);
  if (restarts) await node.start();
  await append("a/worker-1.log", requestOf("B"));
  expect((await node.standIn()).notes).toEqual([expect.stringContaining("their common lines count once")]);
  await append("a/worker-2.log", requestOf("C"));
  expect(await node.standIn()).toMatchObject({ rows: { length: 8 }, notes: [] });
});

test("A replica that has only the first lines of another log counts too, with a note", async () => {
  await append("a/worker-2.log", START);
  expect(await node.standIn()).toMatchObject({ rows: { length: 5 }, notes: [expect.stringContaining("worker-2")] });
});

test("The segments answer for a file that was elsewhere during the listing", async () => {
  node.disk.rename("a/worker-1.log", "outside");
  const answer = node.list("a");
  node.disk.rename("outside", "a/worker-1.log");
  assert(node.keeper !== undefined);
  expect((await answer(node.keeper)).rows).toHaveLength(3);
});

test.each([
  { waitMs: 0, isRemoved: false },
  { waitMs: 15_000, isRemoved: false },
  { waitMs: 0, isRemoved: true },
  { waitMs: 15_000, isRemoved: true },
])("A compressed file and its decompressed copy count once: %o", async ({ waitMs, isRemoved }) => {
  const text = Buffer.from(requestOf("B") + requestOf("C"));
  node.disk.write("b/app.log.1.gz", 0, node.disk.compress(text));
  await node.run(30_000);
  node.disk.write("b/app.log.1", 0, text);
  node.disk.copyMtime("b/app.log.1.gz", "b/app.log.1");
  await node.run(waitMs);
  const answer = node.list("b", ["b/app.log.1.gz"]);
  if (isRemoved) node.disk.remove("b/app.log.1");
  assert(node.keeper !== undefined);
  expect((await answer(node.keeper)).rows).toHaveLength(2);
});
