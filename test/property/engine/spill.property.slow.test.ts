/** The partial's bytes and the result are independent of the memory budget and of which thread spilled. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { answerOf } from "../../../src/engine/answer/answer.js";
import { runStages } from "../../../src/engine/answer/stages.js";
import { finishQuery } from "../../../src/engine/finish/finish-query.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { MapPlan, QueryPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { inMemory, type Value } from "../../../src/job/result.js";
import { logText } from "../../support/log-text.js";
import { memorySpace } from "../../support/memory-space.js";
import { stageWorkspaces } from "../../support/stage-workspaces.js";
import {
  aggregate,
  BYTES,
  EVERY_LISTED_AGGREGATE,
  field,
  memoryReader,
  plan,
  STATUS,
  wholeRange,
} from "../../unit/engine/plans.js";

/** The first two are smaller than empty tables, so everything spills after each batch. */
const budgets = fc.constantFrom(100_000, 250_000, 3_000_000, 100_000_000);
const cutPlaces = fc.array(fc.nat(), { maxLength: 6 });

const bounded = (map: MapPlan, bytes: number): VertexAccumulator =>
  new VertexAccumulator(Kernels.instantiate(), map, undefined, { bytes, space: memorySpace() });

function rangesOf(text: Uint8Array, cuts: readonly number[]): readonly { start: number; end: number }[] {
  const borders = [0, ...cuts.map((cut) => cut % (text.length + 1)).sort((a, b) => a - b), text.length];
  return borders.slice(1).map((end, index) => ({ start: borders[index] ?? 0, end }));
}

function scanParts(accumulator: VertexAccumulator, text: Uint8Array, cuts: readonly number[]): void {
  for (const range of rangesOf(text, cuts)) accumulator.scan(memoryReader(text), { ...wholeRange(text), ...range });
}

describe("any budget gives the same partial,", () => {
  const map = plan({
    keys: [field("url"), STATUS],
    aggregates: [aggregate("count"), aggregate("sum", BYTES), aggregate("max", BYTES), ...EVERY_LISTED_AGGREGATE],
  });
  const whole = new VertexAccumulator(Kernels.instantiate(), map);
  const sealedWhole = (text: Uint8Array): Uint8Array => {
    whole.reset();
    whole.scan(memoryReader(text), wholeRange(text));
    return whole.seal();
  };

  test("when scanning ranges", () => {
    fc.assert(
      fc.property(logText(), cutPlaces, budgets, (text, cuts, bytes) => {
        const accumulator = bounded(map, bytes);
        scanParts(accumulator, text, cuts);
        expect(Buffer.compare(accumulator.seal(), sealedWhole(text))).toBe(0);
      }),
      { numRuns: 40 },
    );
  });

  test("when merging partials", () => {
    fc.assert(
      fc.property(logText(), cutPlaces, budgets, (text, cuts, bytes) => {
        const accumulator = bounded(map, bytes);
        for (const range of rangesOf(text, cuts)) {
          const part = new VertexAccumulator(Kernels.instantiate(), map);
          part.scan(memoryReader(text), { ...wholeRange(text), ...range });
          accumulator.absorb(part.seal());
        }
        expect(Buffer.compare(accumulator.seal(), sealedWhole(text))).toBe(0);
      }),
      { numRuns: 20 },
    );
  });

  test("and a reused accumulator retains no earlier state", () => {
    const accumulator = bounded(map, 250_000);
    fc.assert(
      fc.property(logText(), cutPlaces, (text, cuts) => {
        accumulator.reset();
        scanParts(accumulator, text, cuts);
        expect(Buffer.compare(accumulator.seal(), sealedWhole(text))).toBe(0);
      }),
      { numRuns: 20 },
    );
  });
});

const planOf = (sql: string): QueryPlan => compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });

describe.each([
  "SELECT url, count(*) GROUP BY url",
  "SELECT url, status, sum(bytes) AS sent, min(bytes) GROUP BY url, status ORDER BY sent DESC LIMIT 3",
  "SELECT status, count(*) AS n GROUP BY status HAVING n > 1 ORDER BY n DESC, status LIMIT 2 OFFSET 1",
  "SELECT count(*), count(DISTINCT url), count(DISTINCT status)",
  "SELECT url, count(DISTINCT status) AS kinds, count(DISTINCT referer) GROUP BY url ORDER BY kinds DESC",
  "SELECT user_agent, status, count(DISTINCT url), max(url), mode(bytes) GROUP BY 1, 2",
  "SELECT status, median(bytes), approx_quantile(bytes, 0.9), stddev(bytes), sum(bytes / 3), first(url), histogram(status) GROUP BY 1",
  "SELECT url, first(user_agent) AS f, count(*) GROUP BY url ORDER BY f NULLS FIRST, 1 DESC LIMIT 4",
  "SELECT bytes, url, _raw",
  "SELECT url, status WHERE status = 200 ORDER BY bytes DESC, url LIMIT 5 OFFSET 1",
])("%s", (sql) => {
  const query = planOf(sql);
  const whole = new VertexAccumulator(Kernels.instantiate(), query.map);
  const expectedOf = (text: Uint8Array) => {
    whole.reset();
    whole.scan(memoryReader(text), wholeRange(text));
    return finishQuery(query, whole.rows(), whole.counters);
  };

  test("has the same result for any memory budget", () => {
    fc.assert(
      fc.property(logText(), cutPlaces, budgets, (text, cuts, bytes) => {
        const accumulator = bounded(query.map, bytes);
        scanParts(accumulator, text, cuts);
        const expected = expectedOf(text);
        const { table, groups } = answerOf(query, accumulator);
        expect(table.rows.length).toBe(expected.rows.length);
        expect(inMemory(table)).toEqual(expected);
        expect(inMemory(table)).toEqual(expected);
        if (query.map.keys.length > 0 && query.map.rows === undefined) expect(groups).toBe(whole.groupCount);
      }),
      { numRuns: 25 },
    );
  });

  test("has the same result whichever threads spill", () => {
    fc.assert(
      fc.property(logText(), cutPlaces, fc.array(budgets, { minLength: 1, maxLength: 3 }), (text, cuts, bytes) => {
        const threads = bytes.map((budget) => bounded(query.map, budget));
        rangesOf(text, cuts).forEach((range, index) => {
          threads[index % threads.length]?.scan(memoryReader(text), { ...wholeRange(text), ...range });
        });
        const [first, ...others] = threads;
        if (first === undefined) return;
        for (const other of others) {
          const runs = other.spilledRuns();
          if (runs === undefined) for (const block of other.rowBlocks()) first.absorbRows(block);
          else first.absorbRuns(runs);
          first.addCounters(other.counters);
        }
        expect(inMemory(answerOf(query, first).table)).toEqual(expectedOf(text));
      }),
      { numRuns: 25 },
    );
  });
});

describe("a rank limit keeps", () => {
  const rooms = stageWorkspaces();
  const result = (
    sql: string,
    text: Uint8Array,
    cuts: readonly number[],
    bytes: number,
  ): readonly (readonly Value[])[] => {
    const query = planOf(sql);
    const accumulator = bounded(query.map, bytes);
    scanParts(accumulator, text, cuts);
    return [...runStages(query, answerOf(query, accumulator), () => rooms).table.rows];
  };

  test.each([
    "row_number() OVER w AS place, lag(url) OVER w AS before",
    "rank() OVER w AS place, count(*) OVER w AS so_far",
    "row_number() OVER w AS place, lead(url) OVER w AS next",
  ])("the rows with those ranks overall: %s", (columns) => {
    const sql = `SELECT ${columns}, url FROM logs WINDOW w AS (PARTITION BY status ORDER BY bytes DESC)`;
    fc.assert(
      fc.property(logText(), cutPlaces, budgets, fc.nat(4), (text, cuts, bytes, max) => {
        const first = result(`SELECT * FROM (${sql}) AS found WHERE place <= ${max}`, text, cuts, bytes);
        const all = result(sql, text, cuts, 100_000_000);
        expect(first).toEqual(all.filter(([place]) => Number(place) <= max));
      }),
      { numRuns: 15 },
    );
  });
});
