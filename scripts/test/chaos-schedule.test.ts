import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../test/support/directories.js";
import { Arena, NODE_NAMES } from "../check/chaos/arena.js";
import { Inputs } from "../check/chaos/inputs.js";
import { openLoopback } from "../check/chaos/loopback-host.js";
import { Oracle } from "../check/chaos/oracle.js";
import { runSchedule } from "../check/chaos/run-schedule.js";
import { drawSchedule } from "../check/chaos/schedule.js";

const NODES = 3;
const KINDS = ["kill -9", "SIGSTOP", "append"];
/** A seed whose schedule has all three faults. */
const SEED = 16;
const SIZES = { commonBytes: 2_000_000, copies: 6, privateBytes: 200_000, liveBytes: 400_000 };

const directory = temporaryDirectory("chaos");
let arena: Arena | undefined;
afterAll(async () => {
  await arena?.close();
  removeDirectory(directory);
});

test("A short schedule of kills, freezes and growing logs leaves every result exact or correctly marked", async () => {
  const names = NODE_NAMES.slice(0, NODES);
  const inputs = await Inputs.create(join(directory, "cache"), join(directory, "logs"), names, SIZES);
  arena = new Arena(directory, await openLoopback(NODES + 1), inputs, NODES);
  await arena.open();
  expect(await arena.unsettled()).toEqual([]);
  const schedule = drawSchedule(SEED, { nodes: NODES, capabilities: arena.capabilities, only: KINDS });
  const oracleDirectory = join(directory, "oracle");
  mkdirSync(oracleDirectory);
  const report = await runSchedule(arena, new Oracle(oracleDirectory), schedule);
  expect(report.violations).toEqual([]);
  expect([...new Set(report.faults)].sort()).toEqual([...KINDS].sort());
  expect(report.searches.length).toBeGreaterThan(schedule.searches.length);
  expect(report.verdicts).toContain("exact");
  expect(report.verdicts).toHaveLength(schedule.queries.length + 1);
});
