import { expect, test, vi } from "vitest";
import { budgetBytesOf, MemoryBudget } from "../../../src/node/memory-budget.js";
import { SimulatedTime } from "../../sim/simulated-time.js";

const MIB = 2 ** 20;

test.each([
  [64, 16_384, 448],
  [1024, 16_384, 1792],
  [256, 512, 384],
])("with %i MiB of --memory and a limit of %i MiB, the budget is %i MiB", (memory, limit, budget) => {
  expect(budgetBytesOf(memory * MIB, limit * MIB)).toBe(budget * MIB);
});

/** A node with a budget of 100 bytes, of which `used.caches` can be shed. */
function nodeUsing(used) {
  const time = new SimulatedTime();
  const clock = { nowMs: () => time.nowMs, setTimer: (ms, fire) => time.schedule(ms, fire) };
  const shedAtMs = [];
  const shed = async () => {
    shedAtMs.push(time.nowMs);
    used.caches = 0;
  };
  const budget = new MemoryBudget(100, {
    clock,
    log: { warn: vi.fn() },
    usedBytes: () => used.rest + used.caches,
    shed,
  });
  budget.start();
  return { time, budget, shedAtMs };
}

test("a node within its budget keeps its caches", () => {
  const { time, budget, shedAtMs } = nodeUsing({ rest: 60, caches: 25 });
  time.runUntil(600_000);
  expect([shedAtMs, budget.isExceeded]).toEqual([[], false]);
});

test("a node refuses nothing if emptying its caches is enough", () => {
  const { time, budget, shedAtMs } = nodeUsing({ rest: 60, caches: 50 });
  time.runUntil(600_000, () => budget.isExceeded);
  expect([shedAtMs.length, budget.isExceeded]).toEqual([1, false]);
});

test("a node that stays above its budget says so, empties its caches ever more rarely, and recovers", () => {
  const used = { rest: 120, caches: 10 };
  const { time, budget, shedAtMs } = nodeUsing(used);
  time.runUntil(500_000);
  expect([shedAtMs, budget.isExceeded]).toEqual([[2000, 32_000, 92_000, 212_000, 452_000], true]);
  used.rest = 95;
  time.runUntil(503_000);
  expect(budget.isExceeded).toBe(false);
});
