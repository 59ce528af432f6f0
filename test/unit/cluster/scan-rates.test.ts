import { describe, expect, it } from "vitest";
import { isSlow, isVerySlow } from "../../../src/cluster/reduction/speeds/slowness.js";

describe("A span is slow", () => {
  it.each([
    ["at less than half the median rate of its siblings", 4, 40, [4, 10, 10, 10], true],
    ["but not at exactly half", 5, 40, [5, 10, 10, 10], false],
    ["but not when it is nearly done, since another node would finish later", 4, 70, [4, 10, 10, 10], false],
    ["but not when there are too few siblings to compare with", 1, 0, [1, 10, 10], false],
    ["compared with the median, not the fastest", 4, 40, [4, 6, 6, 6, 100], false],
    ["when it is stalled", 0, 0, [0, 10, 10, 10], true],
    ["but not when all are stalled", 0, 0, [0, 0, 0, 0], false],
  ])("%s", (_, rate, doneBytes, rates, expected) => {
    expect(isSlow({ doneBytes, rate }, 100, rates)).toBe(expected);
  });
});

describe("A span is very slow", () => {
  it.each([
    ["at less than a quarter of another node's rate", 2, 0, [10], true],
    ["but not at exactly a quarter, since spans of equal size vary", 2.5, 0, [10], false],
    ["compared with the median of several", 2, 0, [1, 10, 12], true],
    ["but not when it is nearly done, since another node would finish later", 2, 81, [10], false],
    ["but not when no other rates are known", 0, 0, [], false],
  ])("%s", (_, rate, doneBytes, others, expected) => {
    expect(isVerySlow({ doneBytes, rate }, 100, others)).toBe(expected);
  });
});
