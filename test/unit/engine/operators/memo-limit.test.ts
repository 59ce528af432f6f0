import { describe, expect, it } from "vitest";
import { MemoLimit } from "../../../../src/engine/operators/calls/memo-limit.js";
import { RandomStream } from "../../../support/random-stream.js";

const MAX = 1 << 17;

/** Simulates a memo under the limit. Returns its hits and its largest and smallest size. */
function remember(rows: number, drawn: (row: number) => number): { found: number; most: number; least: number } {
  const limit = new MemoLimit();
  const min = limit.results;
  const known = new Set<number>();
  let [found, max] = [0, 0];
  for (let row = 0; row < rows; row += 1) {
    if (known.size > limit.results && !limit.grow()) known.clear();
    const value = drawn(row);
    const isKnown = known.has(value);
    limit.record(1, Number(isKnown));
    found += Number(isKnown);
    known.add(value);
    max = Math.max(max, known.size);
  }
  return { found, most: max, least: min };
}

describe("the memo size limit", () => {
  it("stays at the minimum for values that never repeat", () => {
    const { found, most: max, least: min } = remember(500_000, (row) => row);
    expect(found).toBe(0);
    expect(max).toBeLessThanOrEqual(min + 1);
  });

  it("grows to the maximum for values that repeat at long distances", () => {
    const random = new RandomStream(1, "values");
    const { found, most: max } = remember(2_000_000, () => random.integer(1, MAX));
    expect(max).toBeGreaterThan(MAX / 2);
    expect(found).toBeGreaterThan(1_000_000);
  });

  it("returns to the minimum when values stop repeating", () => {
    const random = new RandomStream(2, "values");
    const limit = new MemoLimit();
    while (limit.results < MAX) {
      limit.record(limit.results, Math.round(limit.results * random.between(0.3, 0.9)));
      limit.grow();
    }
    limit.record(MAX, 0);
    expect(limit.grow()).toBe(false);
    expect(limit.results).toBe(new MemoLimit().results);
  });

  it("stays at the maximum while the hit rate is high", () => {
    const limit = new MemoLimit();
    while (limit.results < MAX) {
      limit.record(10, 5);
      expect(limit.grow()).toBe(true);
    }
    limit.record(10, 5);
    expect(limit.grow()).toBe(false);
    expect(limit.results).toBe(MAX);
  });
});
