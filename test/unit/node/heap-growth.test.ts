import { expect, test } from "vitest";
import { growthPercent } from "../../../src/runtime/heap-growth.js";

const MIB = 1024 * 1024;

test.each([
  ["a node at rest may keep several times what it uses: partials pass through it", 40, 0, 220],
  ["partials that are in use leave less room for others", 32, 48, 150],
  ["one with much in use keeps half as much garbage", 400, 0, 50],
  ["half of all that is in use, wherever that is", 100, 300, 200],
])("%s", (_case, heapMib, externalMib, percent) => {
  expect(growthPercent(heapMib * MIB, externalMib * MIB)).toBe(percent);
});

test("nothing in use is no division by zero", () => {
  expect(growthPercent(0, 0)).toBe(128 * MIB * 100);
});
