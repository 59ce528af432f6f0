import { describe, expect, test } from "vitest";
import { PartialError } from "../../../../src/engine/errors/partial-error.js";
import { listedAggregate } from "../../../../src/engine/functions/aggregates/aggregates.js";
import type { SideRows } from "../../../../src/engine/functions/aggregates/listed-aggregate.js";
import type { ValueType } from "../../../../src/engine/plan.js";

/** Side-table rows with these keys, whose accumulators hold `low` and 1. */
function sideRows(keys: readonly bigint[], low: bigint): SideRows {
  const memory = new DataView(new ArrayBuffer(16));
  memory.setBigUint64(0, low, true);
  memory.setBigUint64(8, 1n, true);
  return {
    count: keys.length,
    key: (index) => keys[index] ?? null,
    compareTexts: () => 0,
    accumulator: () => 0,
    memory,
  };
}

describe("invalid side-table rows raise an error instead of giving a number:", () => {
  const oneTooMany = Array.from({ length: 2 ** 15 + 1 }, (_, index) => BigInt(index));
  test.each<[string, string, ValueType, SideRows]>([
    ["a part above the range of doubles", "sum", "f64", sideRows([205n], 1n)],
    ["a part far above that range", "stddev", "f64", sideRows([2n ** 62n], 1n)],
    ["a part below that range", "sum", "f64", sideRows([-1n], 1n)],
    ["a rank of 0", "approx_count_distinct", "i64", sideRows([1n], 0n)],
    ["a rank above the maximum", "approx_count_distinct", "i64", sideRows([1n], 51n)],
    ["too many registers", "approx_count_distinct", "i64", sideRows(oneTooMany, 1n)],
    ["a non-integer bin", "approx_quantile", "i64", sideRows([2n ** 17n - 1n], 1n)],
  ])("%s", (_what, name, type, wrong) => {
    expect(() => listedAggregate(name, type)?.value(wrong, type, [])).toThrow(PartialError);
  });
});
