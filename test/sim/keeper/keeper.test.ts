/** `npm run tool -- sim-keeper` runs other seeds. */

import { expect, test } from "vitest";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { simulateKeeper } from "./keeper-simulation.js";
import { namedScripts } from "./script.js";
import { shrinkScript } from "./shrink-script.js";
import { SimulatedKeeper } from "./simulated-keeper.js";
import { toyParser } from "./simulated-ports.js";

const [FIRST, LAST] = [1, 300];

test(`The keeper agrees with the ledger for the seeds ${FIRST} to ${LAST}`, {
  timeout: 3_000 * (LAST - FIRST + 300),
}, async () => {
  for (let seed = FIRST; seed <= LAST; seed += 1) expect(await simulateKeeper(seed)).toBeUndefined();
});

test.each([...namedScripts()])("%s", async (_name, script) => {
  expect(await simulateKeeper(script)).toBeUndefined();
});

test("Shrinking keeps only the steps and options that a failure needs", async () => {
  const script = "start: bucket\ncrash: calls=2\n  a rotate: olddir poll=2,3,5\nwait";
  expect(await shrinkScript(script, async (text) => /rotate.*3/.test(text))).toBe("a rotate: poll=3");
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
