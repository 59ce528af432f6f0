/** `npm run tool -- sim-keeper` runs other seeds. */

import { expect, test } from "vitest";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { simulateKeeper } from "./keeper-simulation.js";
import { SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const [FIRST, LAST] = [1, 300];

test(`The keeper agrees with the ledger for the seeds ${FIRST} to ${LAST}`, {
  timeout: 1_000 * (LAST - FIRST + 300),
}, async () => {
  for (let seed = FIRST; seed <= LAST; seed += 1) expect(await simulateKeeper(seed)).toBeUndefined();
});

const RARE_SEEDS = [
  4_820, 5_772, 10_111, 10_316, 10_430, 10_473, 11_191, 11_310, 11_569, 11_588, 12_331, 12_748, 14_606, 14_877, 15_418,
  16_335, 16_601, 17_709, 28_918, 29_659, 30_317, 34_412, 37_965, 49_218, 57_282, 57_575, 66_998, 69_105, 69_746,
  73_430, 74_223, 75_136, 77_739, 87_866, 93_921, 95_846, 96_745,
];

test.each(RARE_SEEDS)("The keeper agrees with the ledger for the rare seed %i", async (seed) => {
  expect(await simulateKeeper(seed)).toBeUndefined();
});

test("A file that repeats a removed log of one record counts too, with a note", async () => {
  await loadZstd();
  const node = new SimulatedKeeper(await toyParser(), false);
  const first = "2026-03-02T00:00:01.000Z INFO started\n";
  await node.start();
  node.disk.write("a/app.log", 0, Buffer.from(first));
  await node.run(6_000);
  node.disk.remove("a/app.log");
  await node.run(30_000);
  node.disk.write("a/other.log", 0, Buffer.from(`${first}2026-03-02T00:00:02.000Z INFO ready\n`));
  await node.run(9_000);
  const { rows, notes } = await node.standIn();
  expect([rows.length, notes]).toEqual([3, [expect.stringContaining('"a/other.log" has the same lines as')]]);
});
