/** Slices of partials by hash bucket, and the groups of a bucket that can be in the result. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sealFirstRows } from "../../../src/engine/answer/parallel-finish.js";
import { finishLazily } from "../../../src/engine/finish/finish-query.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { groupBucketOf } from "../../../src/engine/partial/group-bucket.js";
import { isSliceable, partialSize } from "../../../src/engine/partial/partial-size.js";
import type { MapPlan, QueryPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { ALL_BUCKETS, hashBuckets } from "../../../src/job/hash-bucket.js";
import type { Value } from "../../../src/job/result.js";
import { logText } from "../../support/log-text.js";
import { aggregate, BYTES, field, memoryReader, plan, STATUS, TIME, wholeRange } from "../../unit/engine/plans.js";
import { FIELDS } from "../../unit/sql/fields.js";

const MAP = plan({
  keys: [field("url"), STATUS, field("remote_addr")],
  aggregates: [aggregate("count"), aggregate("sum", BYTES), aggregate("min", TIME), aggregate("max", BYTES)],
});

const DETAILED = plan({
  keys: [field("url"), STATUS],
  aggregates: [aggregate("count"), aggregate("median", BYTES), aggregate("min", field("remote_addr"))],
});

const bits = fc.integer({ min: 0, max: 5 });

function accumulatorOf(map: MapPlan) {
  const accumulator = new VertexAccumulator(Kernels.instantiate(), map);
  const merged = (partials: readonly Uint8Array[], part = ALL_BUCKETS): Uint8Array => {
    accumulator.reset();
    for (const partial of partials) accumulator.absorb(partial, groupBucketOf(part));
    return accumulator.seal();
  };
  return {
    accumulator,
    sealed: (text: Uint8Array): Uint8Array => {
      accumulator.reset();
      accumulator.scan(memoryReader(text), wholeRange(text));
      return accumulator.seal();
    },
    /** Returns their groups that are in a bucket. */
    merged,
    slicesOf: (partial: Uint8Array, width: number): readonly Uint8Array[] =>
      hashBuckets(width).map((part) => merged([partial], part)),
  };
}

describe.each([
  ["with one table", MAP],
  ["with side tables", DETAILED],
])("the slices of a partial %s", (_, map) => {
  const { sealed, merged, slicesOf } = accumulatorOf(map);

  test("merge to it, in any number of them and in any order", () => {
    fc.assert(
      fc.property(logText(), bits, fc.boolean(), (text, width, isReversed) => {
        const partial = sealed(text);
        const slices = slicesOf(partial, width);
        expect(Buffer.compare(merged(isReversed ? slices.toReversed() : slices), partial)).toBe(0);
        const groups = slices.map((slice) => partialSize(slice).groups);
        expect(groups.reduce((sum, count) => sum + count, 0)).toBe(partialSize(partial).groups);
      }),
      { numRuns: 100 },
    );
  });

  test("equal the merged slices of its inputs", () => {
    fc.assert(
      fc.property(logText(20), logText(20), bits, (left, right, width) => {
        const partials = [sealed(left), sealed(right)];
        for (const [prefix, slice] of slicesOf(merged(partials), width).entries()) {
          expect(Buffer.compare(merged(partials, { bits: width, prefix }), slice)).toBe(0);
        }
      }),
      { numRuns: 20 },
    );
  });

  test("have a partial digest that no other partial has", () => {
    fc.assert(
      fc.property(logText(), logText(), (left, right) => {
        const [first, second] = [sealed(left), sealed(right)];
        const isSame = Buffer.compare(first, second) === 0;
        expect(partialSize(first).partialDigest === partialSize(second).partialDigest).toBe(isSame);
      }),
    );
  });
});

describe("bytes that are not a partial", () => {
  const partial = accumulatorOf(MAP).sealed(Buffer.from('1.2.3.4 - - [10/Oct/2000:13:55:36 -0700] "GET /" 200 1\n'));

  test.each([
    ["that are truncated", partial.subarray(0, 80)],
    ["without a header", partial.subarray(1)],
    ["with another version", Uint8Array.from(partial, (byte, at) => (at === 4 ? byte + 1 : byte))],
    ["that are empty", new Uint8Array()],
  ])("have no size: those %s", (_, bytes) => {
    expect(() => partialSize(bytes)).toThrow(/partial/);
  });
});

test("plans without groups, of single rows, or that share a scan are not sliced", () => {
  expect(isSliceable(MAP)).toBe(true);
  expect(isSliceable(DETAILED)).toBe(true);
  expect(isSliceable({ ...MAP, also: [MAP] })).toBe(false);
  expect(isSliceable(plan({}))).toBe(false);
  expect(isSliceable({ ...MAP, rows: { limit: 3, orderBy: [] } })).toBe(false);
});

describe("the result candidates of each bucket", () => {
  const QUERIES = [
    "SELECT url, count(*) AS hits GROUP BY url ORDER BY hits DESC LIMIT 3",
    "SELECT url, status, sum(bytes) GROUP BY url, status ORDER BY 3 NULLS FIRST LIMIT 2 OFFSET 2",
    "SELECT status, count(*) GROUP BY status HAVING count(*) > 2",
    "SELECT url, max(bytes) GROUP BY url HAVING min(bytes) < 500 ORDER BY url DESC LIMIT 4",
    "SELECT method, url, count(*) GROUP BY method, url",
    "SELECT url FROM logs GROUP BY url LIMIT 0",
    "SELECT url, count(DISTINCT bytes) AS sizes, max(method) GROUP BY url ORDER BY sizes DESC LIMIT 2",
  ];

  test.each(QUERIES)("merge to the overall result: %s", (sql) => {
    const query = compileQuery(sql, { nowMs: 0, fields: FIELDS });
    const { accumulator, sealed, merged, slicesOf } = accumulatorOf(query.map);
    const result = (): readonly (readonly Value[])[] => rowsOf(query, accumulator);
    fc.assert(
      fc.property(logText(), fc.integer({ min: 1, max: 4 }), (text, width) => {
        const partial = sealed(text);
        const whole = result();
        const { counters } = accumulator;
        const firsts = slicesOf(partial, width).map((slice) => {
          merged([slice]);
          return sealFirstRows(query, accumulator).toBytes();
        });
        const kept = firsts.reduce((sum, first) => sum + partialSize(first).groups, 0);
        expect(kept).toBeLessThanOrEqual(partialSize(partial).groups);
        merged(firsts);
        expect(result()).toEqual(whole);
        expect(accumulator.counters).toEqual(counters);
      }),
      { numRuns: 50 },
    );
  });

  test("are no more per bucket than LIMIT and OFFSET require", () => {
    const query = compileQuery("SELECT bytes GROUP BY bytes ORDER BY bytes LIMIT 2 OFFSET 1", {
      nowMs: 0,
      fields: FIELDS,
    });
    const line = (bytes: number): string => `1.2.3.4 - - [10/Oct/2000:13:55:36 -0700] "GET / HTTP/1.1" 200 ${bytes}\n`;
    const { accumulator, sealed } = accumulatorOf(query.map);
    sealed(Buffer.from(Array.from({ length: 100 }, (_, bytes) => line(bytes)).join("")));
    expect(partialSize(sealFirstRows(query, accumulator).toBytes()).groups).toBe(3);
  });
});

const rowsOf = (query: QueryPlan, accumulator: VertexAccumulator): readonly (readonly Value[])[] => [
  ...finishLazily(query, accumulator.rows(), accumulator.counters).rows,
];
