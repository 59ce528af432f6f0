import { expect, test } from "vitest";
import { sourceFileToWire } from "../../../src/wire/wire-cluster.js";
import { file, memberOf } from "../planner/planned-cluster.js";

test("the last write stands in for the last line", () => {
  const [holders, description] = [[memberOf({ name: "one" })], file("a.log", 1, { mtimeMs: 5 })];
  expect(sourceFileToWire({ source: "web", node: null, holders, description }).lastMs).toBe(5);
});
