/** Surges, floods and slow nodes on finite CPUs. `npm run tool -- sim-overload` runs more seeds. All times are simulated. */

import { expect, test } from "vitest";
import { RandomStream } from "../support/random-stream.js";
import { OVERLOAD_MUTATIONS } from "./overload-mutations.js";
import { drawOverload, type OverloadPlan } from "./overload-plan.js";
import { simulateOverload } from "./overload-simulation.js";
import { SimulatedCpu } from "./simulated-cpu.js";
import { SimulatedProcess } from "./simulated-process.js";
import { SimulatedTime } from "./simulated-time.js";

test("Concurrent work shares a CPU, and canceled work frees it", () => {
  const time = new SimulatedTime();
  const process = new SimulatedProcess(time, 0, new RandomStream(1, "lateness"));
  process.start();
  const cpu = new SimulatedCpu(time, process, { listMs: 0, leafMs: 0, planMs: 0, finishMs: 0 });
  const endsMs: number[] = [];
  const run = (costMs: number): (() => void) => cpu.run(costMs, () => endsMs.push(Math.round(time.nowMs)));
  run(100);
  run(300);
  time.schedule(150, run(1000));
  time.schedule(350, () => cpu.throttle(10));
  time.runUntil(10_000);
  expect(endsMs).toEqual([250, 1350]);
});

test.each<[string, number, Partial<OverloadPlan>]>([
  ["a surge", 3, {}],
  ["a surge at one node", 9, {}],
  ["a surge of searches with two queries", 12, {}],
  ["a surge of commands", 24, {}],
  ["a surge at 20 nodes", 4, { trouble: "surge", members: 20 }],
  ["a flood beside other users", 16, {}],
  ["a flood that reaches its user's limit on jobs", 22, {}],
  ["a flood at 20 nodes", 4, { trouble: "flood", members: 20 }],
  ["a slow node", 8, {}],
  ["a slow holder", 5, {}],
  ["a slow node behind the only entry node", 1, { trouble: "slow-node", members: 3, entryNodes: 1 }],
  ["a node that is only a few seconds slow", 12, { trouble: "slow-node", members: 3, entryNodes: 1 }],
  ["a slow node among 20 that take searches", 26, {}],
])("A cluster answers what it can during %s, and recovers", (_, seed, fixed) => {
  expect(simulateOverload(drawOverload(seed, fixed)).violations).toEqual([]);
});

test.each(Object.entries(OVERLOAD_MUTATIONS))("The simulator finds that %s", (_, mutation) => {
  const plan = drawOverload(3, mutation.plan);
  expect(simulateOverload(plan, mutation).violations.join("; ")).toMatch(mutation.found);
  expect(simulateOverload(plan).violations, "passes without the mutation").toEqual([]);
});
