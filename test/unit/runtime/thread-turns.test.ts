import { setImmediate, setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { takeTurn, urgently } from "../../../src/runtime/thread-turns.js";

/** Lets the current slice end. */
const rest = (): Promise<void> => setTimeout(30);

test("Other work resumes in order, after all steps of urgent work", async () => {
  await rest();
  const steps: string[] = [];
  const others = ["a", "b"].map((name) => takeTurn().then(() => steps.push(name)));
  await urgently(async () => {
    for (let step = 0; step < 5; step += 1) await setImmediate().then(() => steps.push("urgent"));
  });
  await Promise.all(others);
  expect(steps).toEqual([...new Array(5).fill("urgent"), "a", "b"]);
});

test("Work that never waits still lets timers fire", async () => {
  let hasFired = false;
  void setTimeout(1).then(() => {
    hasFired = true;
  });
  while (!hasFired) await takeTurn();
  expect(hasFired).toBe(true);
});

test("Urgent work that is stuck does not stop the rest", async () => {
  await rest();
  const controller = new AbortController();
  const stuck = urgently(() => setTimeout(3_600_000, undefined, controller));
  await takeTurn();
  controller.abort();
  await expect(stuck).rejects.toThrow("aborted");
});
