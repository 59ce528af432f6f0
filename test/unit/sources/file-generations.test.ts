import { appendFileSync, closeSync, fstatSync, linkSync, openSync, renameSync, writeFileSync } from "node:fs";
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

test("A rotated file keeps its generation, whichever name is listed first, but a second link gets its own", () => {
  const directory = temporaryDirectory("generations");
  onTestFinished(() => removeDirectory(directory));
  const generations = new FileGenerations(join(directory, "state"));
  const generationOf = (name: string): string => {
    const descriptor = openSync(join(directory, name), "r");
    onTestFinished(() => closeSync(descriptor));
    return generations.generationOf(join(directory, name), descriptor, fstatSync(descriptor));
  };
  appendFileSync(join(directory, "app.log"), "first\n");
  const first = generationOf("app.log");
  renameSync(join(directory, "app.log"), join(directory, "app.log.1"));
  appendFileSync(join(directory, "app.log"), "second\n");
  expect(generationOf("app.log")).not.toBe(first);
  expect(generationOf("app.log.1")).toBe(first);
  linkSync(join(directory, "app.log.1"), join(directory, "link"));
  appendFileSync(join(directory, "link"), "more\n");
  expect(generationOf("link")).not.toBe(first);
  renameSync(join(directory, "app.log.1"), join(directory, "app.log.2"));
  writeFileSync(join(directory, "app.log.2"), "a longer text that is no append\n");
  expect(generationOf("app.log.2")).not.toBe(first);
});
