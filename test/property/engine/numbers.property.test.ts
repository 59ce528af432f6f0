/** Compares the kernels for numbers, times and packing with the catalog, on values that access logs do not have. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { exactReader } from "../../../src/engine/finish/evaluate.js";
import { memoizedCalls } from "../../../src/engine/javascript-steps.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { Expression, ValueType } from "../../../src/engine/plan.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import type { Value } from "../../../src/job/result.js";
import { call, field, literal, plan, tableOf } from "../../unit/engine/plans.js";

const doubles = fc.oneof(
  fc.double(),
  fc.integer({ min: -9999, max: 9999 }).map((value) => value / 200),
  fc.constantFrom(0.49999999999999994, -1e-7, 2 ** 52 + 1, 9223372036854.775, -9223372036854.775, 9223372036854.9),
);
const integers = fc.oneof(fc.bigInt(-(2n ** 61n), 2n ** 61n), fc.bigInt(-3n, 3n), fc.bigInt(-(10n ** 11n), 10n ** 11n));
const texts = fc.oneof(
  fc.stringMatching(
    /^[ +-]?[0-9]{0,3}(9007199254740993)?[.]?[0-9]{0,3}([eE]-?[0-9]{1,3})?(s|ms|us|µs|μs|ns|m|m3s| )?$/u,
  ),
  fc.string({ unit: "binary", maxLength: 5 }),
);
const row = fc.tuple(
  ...[doubles, doubles, integers, integers, integers, integers, texts, fc.boolean()].map((values) =>
    fc.option<Value>(values),
  ),
);
const TYPES: readonly ValueType[] = ["f64", "f64", "i64", "i64", "timestamp", "timestamp", "string", "bool"];
const COLUMNS = TYPES.map((type, index) => ({ name: `c${index}`, type }));
const column = (index: number): Expression => field(`c${index}`, TYPES[index]);

const CALLS: readonly Expression[] = [
  ...["abs", "floor", "ceil", "trunc", "round"].map((name) => call("f64", name, column(0))),
  ...[-400, -1, 2, 400].map((digits) => call("f64", "round", column(0), literal("i64", String(digits)))),
  call("i64", "abs", column(2)),
  call("i64", "int_div", column(2), column(3)),
  call("f64", "greatest", column(0), column(1)),
  call("f64", "least", column(0), column(1), literal("f64", 1)),
  call("bool", "greatest", column(7), literal("bool", false)),
  call("f64", "epoch", column(4)),
  call("i64", "epoch_ms", column(4)),
  call("timestamp", "to_timestamp", column(0)),
  ...["date_diff", "date_sub"].flatMap((name) =>
    ["microsecond", "second", "day"].map((unit) => call("i64", name, literal("string", unit), column(4), column(5))),
  ),
  call("f64", "cast", column(6)),
  call("f64", "quantity", column(6)),
  call("string", "pack", ...TYPES.map((_, index) => column(index))),
];

/** Makes an expression read its fields as the keys of a row. */
function overKeys(expression: Expression): Expression {
  if (expression.kind === "call") return { ...expression, arguments: expression.arguments.map(overKeys) };
  if (expression.kind !== "field") return expression;
  return { kind: "key", type: expression.type, index: Number(expression.name.slice(1)) };
}

const kernels = Kernels.instantiate();

test.each(CALLS.map((expression, index) => [expression.kind === "call" && expression.function, index] as const))(
  "the kernel for %s agrees with the catalog (case %i)",
  (_, index) => {
    const expression = CALLS[index] ?? column(0);
    const map = plan({ keys: [expression] });
    expect(memoizedCalls(map)).toEqual([]);
    const accumulator = new VertexAccumulator(kernels, map);
    fc.assert(
      fc.property(row, (values) => {
        accumulator.reset();
        accumulator.feed(COLUMNS, [values]);
        const reader = { keyValue: (_row: number, key: number) => values[key] ?? null, aggregateValue: () => null };
        const expected = exactReader(overKeys(expression), reader)(0);
        // Grouping turns -0 into 0.
        expect(tableOf(accumulator, map)[0]?.[0]).toBe(typeof expected === "number" ? expected + 0 : expected);
      }),
      { numRuns: 200 },
    );
  },
);
