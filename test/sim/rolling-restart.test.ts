import { expect, test } from "vitest";
import { RollingRestart } from "./rolling-restart.js";

const SEEDS = 4;
/** After the node is back for which a query waits. */
const MAX_MS = 2000;

test("A rolling restart of five nodes: no answer lacks a log, none is refused, and who waits goes on within 2 s", () => {
  const waitedMs: number[] = [];
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const restart = new RollingRestart(seed);
    restart.run();
    expect(restart.refusals, `seed ${seed}`).toEqual([]);
    expect(new Set(restart.plannedFiles), `seed ${seed}`).toEqual(new Set([5]));
    waitedMs.push(...restart.waitedMs);
  }
  expect(waitedMs.length).toBeGreaterThan(SEEDS);
  expect(Math.max(...waitedMs)).toBeLessThanOrEqual(MAX_MS);
});
