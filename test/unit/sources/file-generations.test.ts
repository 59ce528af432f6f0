import { appendFileSync, closeSync, fstatSync, openSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { resetDerivedState } from "../../../src/base/derived-state.js";
import { MemoryBudget } from "../../../src/node/memory-budget.js";
import { FileGenerations } from "../../../src/sources/table/file-generations.js";
import { SimulatedTime } from "../../sim/simulated-time.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

test("A growing file keeps its cache keys when a node is short of memory, but not when the cache is cleared", async () => {
  const directory = temporaryDirectory("generations");
  onTestFinished(() => removeDirectory(directory));
  const [path, generations] = [join(directory, "app.log"), new FileGenerations(join(directory, "state"))];
  const grow = (): string => {
    appendFileSync(path, "line\n");
    const descriptor = openSync(path, "r");
    onTestFinished(() => closeSync(descriptor));
    return generations.generationOf(path, descriptor, fstatSync(descriptor));
  };
  const first = grow();
  const [time, warn] = [new SimulatedTime(), vi.fn()];
  const clock = { nowMs: () => time.nowMs, setTimer: (ms, fire) => time.schedule(ms, fire) };
  new MemoryBudget(100, { clock, log: { warn }, usedBytes: () => 200 }).start();
  time.runUntil(3000);
  expect(warn).toHaveBeenCalledOnce();
  expect(grow()).toBe(first);
  await resetDerivedState();
  expect(grow()).not.toBe(first);
});
