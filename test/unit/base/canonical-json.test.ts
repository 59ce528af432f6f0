import { expect, test } from "vitest";
import { canonicalJson } from "../../../src/base/canonical-json.js";
import { columnOfValues } from "../../../src/engine/constant-table.js";
import { lookupTable } from "../../../src/engine/functions/scalar/lookup.js";

test("a user's key named contentDigest hides no other key", () => {
  expect(canonicalJson({ team: "shop", contentDigest: "x" })).toBe('{"contentDigest":"x","team":"shop"}');
});

test("a lookup table is represented by its digest, also on another thread", () => {
  const table = lookupTable([columnOfValues("string", ["x".repeat(1000)])]);
  expect(canonicalJson(table).length).toBeLessThan(100);
  expect(canonicalJson(structuredClone(table))).toBe(canonicalJson(table));
  expect(canonicalJson(lookupTable([columnOfValues("string", ["y".repeat(1000)])]))).not.toBe(canonicalJson(table));
});
