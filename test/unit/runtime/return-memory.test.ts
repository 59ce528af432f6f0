import { expect, test } from "vitest";
import { CollectionPolicy } from "../../../src/runtime/return-memory.js";

const MIB = 2 ** 20;

test("a busy thread collects too, but spends little of its time on that", () => {
  const policy = new CollectionPolicy(30 * MIB);
  policy.noteCollection(30 * MIB, 0, 100);
  const dueAt = (seconds: number, isBusy: boolean): boolean => policy.isDue(60 * MIB, seconds * 1000, isBusy);
  expect([dueAt(5, false), dueAt(5, true), dueAt(30, true)]).toEqual([true, false, true]);
});

test("a busy thread does not collect for half a minute after it was short of CPU", () => {
  const policy = new CollectionPolicy(30 * MIB);
  const dueAt = (seconds: number, isBusy: boolean): boolean => policy.isDue(60 * MIB, seconds * 1000, isBusy);
  policy.noteInterval(4000, 3000, 5000);
  expect(dueAt(5, true)).toBe(true);
  policy.noteInterval(4000, 1000, 10_000);
  expect([dueAt(10, true), dueAt(10, false)]).toEqual([false, true]);
  policy.noteInterval(4000, 4000, 15_000);
  expect([dueAt(39, true), dueAt(40, true)]).toEqual([false, true]);
});

test("garbage is collected after growth, and ever more rarely if the memory is in use", () => {
  const policy = new CollectionPolicy(30 * MIB);
  expect(policy.isDue(38 * MIB, 1e9)).toBe(false);
  const minutes = Array.from({ length: 20 }, (_, minute) => minute).filter((minute) => {
    const isDue = policy.isDue(200 * MIB, minute * 60_000);
    if (isDue) policy.noteCollection(200 * MIB, minute * 60_000);
    return isDue;
  });
  expect(minutes).toEqual([0, 1, 3, 7, 15]);
});
