/** Case beyond ASCII in searches, and in the needles of an index. */

import { expect, test } from "vitest";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { indexNeedlesOf } from "../../../src/engine/text-index/plan-needles.js";

const options = { nowMs: 0, fields: [{ name: "_raw", type: "string" }] } as const;

test.each(["logs", "records()", "unparsed()"])("ILIKE over %s folds all letters", (table) => {
  const { map } = compileQuery(`SELECT count(*) FROM ${table} WHERE _raw ILIKE '%kill%'`, options);
  expect(map.filter).toMatchObject({ function: "unicode_ilike" });
});

test('an index can use all letters of an ILIKE with COLLATE "C"', () => {
  const { map } = compileQuery(`SELECT count(*) FROM logs WHERE _raw ILIKE '%Istanbul%' COLLATE "C"`, options);
  expect(indexNeedlesOf(map, ["plain"])?.clauses).toEqual([["istanbul"]]);
});

test("an index requires no i or k of an ILIKE", () => {
  const { map } = compileQuery("SELECT count(*) FROM logs WHERE _raw ILIKE '%Istanbul%'", options);
  expect(indexNeedlesOf(map, ["plain"])?.clauses).toEqual([["stanbul"]]);
});

test("an index does not require an ASCII letter that lower() can produce from another", () => {
  const { map } = compileQuery("SELECT count(*) FROM records() WHERE contains(lower(_raw), 'istanbul')", options);
  expect(indexNeedlesOf(map, ["plain"])?.clauses).toEqual([["stanbul"]]);
});
