import { describe, expect, it } from "vitest";
import { editDistance, nearestName } from "../../../src/engine/errors/nearest-name.js";

describe("the nearest name", () => {
  it.each([
    ["statsu", "status", 1],
    ["", "abc", 3],
    ["abc", "abc", 0],
    ["kitten", "sitting", 3],
    ["byets", "bytes", 1],
  ])("between %j and %j is %i edits away", (left, right, distance) => expect(editDistance(left, right)).toBe(distance));

  it("is the first of the closest, ignoring case", () => {
    expect(nearestName("STATSU", ["state", "status", "bytes"])).toBe("status");
  });

  it("is undefined if no name is close", () => {
    expect(nearestName("xyz", ["status", "bytes"])).toBeUndefined();
    expect(nearestName("size", ["time", "path"])).toBeUndefined();
    expect(nearestName("tiem", ["time", "path"])).toBe("time");
    expect(nearestName("a".repeat(60_000), ["status"])).toBeUndefined();
  });
});
