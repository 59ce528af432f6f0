import { expect, test } from "vitest";
import { cpuShortageTest } from "../../../src/runtime/cpu-wait.js";

test("a thread is short of CPU time if it has waited for much of the last period", () => {
  let [nowMs, waitedMs] = [0, 500_000];
  const isShort = cpuShortageTest(
    () => `26752887642 ${waitedMs * 1e6} 76606\n`,
    () => nowMs,
  );
  const after = (elapsedMs, waitingMs) => {
    nowMs += elapsedMs;
    waitedMs += waitingMs;
    return isShort();
  };
  expect([after(0, 0), after(10_000, 9000), after(5000, 0), after(5000, 1000)]).toEqual([false, true, true, false]);
});

test("a system without the statistics has no shortage", () => {
  let nowMs = 0;
  const isShort = cpuShortageTest(
    () => "",
    () => nowMs,
  );
  isShort();
  nowMs = 20_000;
  expect(isShort()).toBe(false);
});
