import { expect, test } from "vitest";
import { BoundedMap } from "../../../src/base/bounded-map.js";

test("A full map drops the entry that was set longest ago", () => {
  const map = new BoundedMap(2).set("a", 1).set("b", 2).set("a", 3);
  expect(map.get("b")).toBe(2);
  expect(Object.fromEntries(map.set("c", 4))).toEqual({ a: 3, c: 4 });
});
