/** Compares the kernels' ordering of groups with a sort in JavaScript. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { rowComparison } from "../../../src/engine/finish/row-order.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { SortKey } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { logText } from "../../support/log-text.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

/** Keys and accumulators of every kind. The first have few distinct values, to produce many ties. */
const SQL = `SELECT status = 200, status, url, remote_user, bytes / 3, time,
  count(*), count(remote_user), sum(bytes), sum(0 - bytes), max(bytes), min(time), max(bytes / -7) GROUP BY 1, 2, 3, 4, 5, 6`;
const plan = compileQuery(SQL, { nowMs: 0, fields: COMBINED.fields });
const columns = plan.finish.columns.map(({ expression }) => expression);

const sortKeys = fc
  .uniqueArray(fc.nat(columns.length - 1), { minLength: 1 })
  .chain((places) =>
    fc.tuple(
      ...places.map((place) =>
        fc.record({ place: fc.constant(place), descending: fc.boolean(), nullsFirst: fc.boolean() }),
      ),
    ),
  )
  .map((keys) =>
    keys.flatMap(({ place, descending, nullsFirst }): readonly SortKey[] => {
      const expression = columns[place];
      return expression === undefined ? [] : [{ expression, descending, nullsFirst }];
    }),
  );

const ROWS = 6000;
const MAX_REPEATS = 300;

/** Strings that differ after a long common prefix, or only in length. */
const logOfLongTexts = (): Uint8Array => {
  const lines = Array.from({ length: ROWS }, (_, index) => {
    const url = `/${"a".repeat((index * 7919) % MAX_REPEATS)}${index % 3 === 0 ? "b" : ""}`;
    const user = index % 2 === 0 ? "-" : `user-number-${index % 5}`;
    return `10.0.0.1 - ${user} [01/Nov/2026:00:00:00 +0000] "GET ${url} HTTP/1.1" 200 ${(index * 31) % 97} "-" "-"\n`;
  });
  return new TextEncoder().encode(lines.join(""));
};

test.each([
  "remote_user, url DESC, bytes",
  "url, remote_user DESC NULLS FIRST, bytes DESC",
  "remote_user DESC, bytes, url",
])("the kernels sort very many rows by %s", (order) => {
  const sorted = compileQuery(`SELECT url, remote_user, bytes, count(*) GROUP BY 1, 2, 3 ORDER BY ${order}`, {
    nowMs: 0,
    fields: COMBINED.fields,
  });
  const accumulator = new VertexAccumulator(Kernels.instantiate(), sorted.map);
  const text = logOfLongTexts();
  accumulator.scan(memoryReader(text), wholeRange(text));
  const rows = accumulator.rows();
  const all: number[] = [];
  rows.forEachRow((row) => all.push(row));
  const { orderBy } = sorted.finish;
  expect([...(rows.firstInOrder(orderBy, ROWS) ?? [])]).toEqual(all.sort(rowComparison(orderBy, rows)));
});

test("the kernels find and sort the first groups as a comparison of their values does", () => {
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);
  fc.assert(
    fc.property(logText(80), sortKeys, fc.nat(90), (text, keys, wanted) => {
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text));
      const rows = accumulator.rows();
      const compare = rowComparison(keys, rows);
      const all: number[] = [];
      rows.forEachRow((row) => all.push(row));
      const expected = all.sort(compare).slice(0, wanted);
      const found = rows.firstInOrder(keys, wanted);
      expect(found?.length).toBe(expected.length);
      // Groups that tie may appear in either order.
      expect(found?.every((row, index) => compare(row, expected[index] ?? 0) === 0)).toBe(true);
      expect(new Set(found).size).toBe(expected.length);
    }),
    { numRuns: 300 },
  );
});
