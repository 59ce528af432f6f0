/** The aggregates that queries can call, with their argument types, result types and manual entries. */

import type { AggregateCall, ValueType } from "../plan.js";
import { CODE_VALUES } from "./aggregates/code-values.js";
import type { FunctionManual } from "./scalar-function.js";

export interface AggregateFunction {
  readonly name: string;
  /** The accepted argument types. The binder casts only bool to i64, for `sum` and `avg`. */
  readonly takes: readonly ValueType[];
  resultType(argument: ValueType): ValueType;
  /** Whether a second argument gives the fraction of a quantile, a constant from 0 to 1. */
  readonly takesFraction: boolean;
}

const NUMBERS: readonly ValueType[] = ["i64", "f64"];
const EVERY_TYPE: readonly ValueType[] = ["i64", "f64", "bool", "timestamp", "interval", "string"];
const same = (argument: ValueType): ValueType => argument;
const count = (): ValueType => "i64";
const double = (): ValueType => "f64";

type Manual = readonly [form: string, description: string, example: string, value: string];

interface Documented extends AggregateFunction {
  readonly manual: FunctionManual;
}

const manualOf = ([form, description, example, value]: Manual, ...synonyms: readonly string[]): FunctionManual => ({
  form,
  description,
  example,
  value,
  synonyms,
});

const entry = (
  name: string,
  takes: readonly ValueType[],
  resultType: AggregateFunction["resultType"],
  manual: Manual,
  {
    takesFraction = false,
    synonyms = [],
  }: { readonly takesFraction?: boolean; readonly synonyms?: readonly string[] } = {},
): Documented => ({ name, takes, resultType, takesFraction, manual: manualOf(manual, ...synonyms) });

/** The examples query the sample log in docs/reference/functions.md. */
const AGGREGATES: readonly Documented[] = [
  entry("count", EVERY_TYPE, count, [
    "count(*), count(x), count(DISTINCT x)",
    "The number of rows, non-NULL values or distinct values. `count(DISTINCT (a, b))` counts distinct pairs.",
    "count(DISTINCT client)",
    "2",
  ]),
  entry("sum", NUMBERS, same, ["sum(x)", "The sum. For integers it is exact up to 128 bits.", "sum(bytes)", "1000"]),
  entry("min", EVERY_TYPE, same, ["min(x)", "The minimum.", "min(took)", "0.25"]),
  entry("max", EVERY_TYPE, same, ["max(x)", "The maximum.", "max(time)", "2024-03-04T10:05:00Z"]),
  entry("median", NUMBERS, double, [
    "median(x)",
    "The middle value, or the mean of the two middle values.",
    "median(bytes)",
    "200",
  ]),
  entry(
    "quantile",
    [...NUMBERS, "timestamp"],
    same,
    [
      "quantile(x, fraction)",
      "The exact quantile (percentile), for a fraction from 0 to 1, or a list of fractions.",
      "quantile(bytes, 0.75)",
      "300",
    ],
    { takesFraction: true, synonyms: ["quantile_disc"] },
  ),
  entry(
    "quantile_cont",
    NUMBERS,
    double,
    [
      "quantile_cont(x, fraction)",
      "The interpolated quantile. Also written `percentile_cont(fraction) WITHIN GROUP (ORDER BY x)`.",
      "quantile_cont(bytes, 0.5)",
      "200",
    ],
    { takesFraction: true },
  ),
  entry(
    "approx_quantile",
    NUMBERS,
    same,
    [
      "approx_quantile(x, fraction)",
      "An estimate of `quantile`, within 1% and between the minimum and the maximum. It is faster for many distinct values.",
      "approx_quantile(bytes, 0.5)",
      "100",
    ],
    { takesFraction: true },
  ),
  entry("approx_count_distinct", EVERY_TYPE, count, [
    "approx_count_distinct(x)",
    "Like `count(DISTINCT x)`, accurate to within 2%, in bounded memory (HyperLogLog).",
    "approx_count_distinct(url)",
    "3",
  ]),
  entry(
    "stddev",
    NUMBERS,
    double,
    ["stddev(x)", "The sample standard deviation.", "round(stddev(bytes), 2)", "191.49"],
    { synonyms: ["stddev_samp"] },
  ),
  entry("stddev_pop", NUMBERS, double, [
    "stddev_pop(x)",
    "The population standard deviation.",
    "round(stddev_pop(bytes), 2)",
    "165.83",
  ]),
  entry("var_samp", NUMBERS, double, ["var_samp(x)", "The sample variance.", "round(var_samp(bytes), 2)", "36666.67"], {
    synonyms: ["variance"],
  }),
  entry("var_pop", NUMBERS, double, ["var_pop(x)", "The population variance.", "var_pop(bytes)", "27500"]),
  entry("first", EVERY_TYPE, same, ["first(x)", "The value in the earliest row.", "first(url)", "/cart/17"]),
  entry("last", EVERY_TYPE, same, ["last(x)", "The value in the latest row.", "last(url)", "/pay/23"]),
  entry("any_value", EVERY_TYPE, same, ["any_value(x)", "The earliest non-NULL value.", "any_value(client)", "ada"], {
    synonyms: ["arbitrary"],
  }),
  entry("mode", ["i64", "f64", "bool", "timestamp", "string"], same, [
    "mode(x)",
    "The most frequent value. In a tie, the lowest wins.",
    "mode(url)",
    "/cart/17",
  ]),
  entry(
    "list",
    ["i64", "f64", "bool", "timestamp", "string"],
    () => "string",
    [
      "list(x [ORDER BY y])",
      "All values as a JSON array, in time order by default. DISTINCT removes duplicates.",
      "list(status)",
      "[200,404,200,200]",
    ],
    { synonyms: ["array_agg"] },
  ),
  entry("histogram", ["i64", "f64", "bool", "string"], () => "string", [
    "histogram(x)",
    "The count of each value, as a JSON object.",
    "histogram(status)",
    '{"200":3,"404":1}',
  ]),
];

const ordered = (name: string, manual: Manual, ...synonyms: readonly string[]): readonly [string, FunctionManual] => [
  name,
  manualOf(manual, ...synonyms),
];

/** Order-sensitive aggregates, which the binder rewrites to `first`, `last` and `list`. */
const ORDERED: ReadonlyMap<string, FunctionManual> = new Map([
  ordered(
    "max_by",
    ["max_by(x, y)", "The value of x in the row with the highest y.", "max_by(url, took)", "/pay/23"],
    "arg_max",
    "argmax",
  ),
  ordered(
    "min_by",
    ["min_by(x, y)", "The value of x in the row with the lowest y.", "min_by(url, took)", "/cart/17"],
    "arg_min",
    "argmin",
  ),
  ordered(
    "string_agg",
    [
      "string_agg(x, separator [ORDER BY y])",
      "All values joined into one string, in time order by default. DISTINCT removes duplicates.",
      "string_agg(url, ' ' ORDER BY took DESC)",
      "/pay/23 /cart/17 /cart/23 /cart/17",
    ],
    "group_concat",
    "listagg",
  ),
]);

/** Other aggregates that the binder rewrites. */
const REWRITTEN: readonly FunctionManual[] = [
  manualOf(["avg(x)", "The mean.", "avg(took)", "1"], "mean"),
  manualOf(
    ["count_if(condition)", "The number of rows for which a condition is true.", "count_if(status >= 400)", "1"],
    "countif",
  ),
  manualOf([
    "bool_or(condition), bool_and(condition)",
    "Whether a condition is true in any row, or in all.",
    "bool_or(status >= 400)",
    "true",
  ]),
  manualOf([
    "p50(x), p90(x), p95(x), p99(x), p999(x)",
    "Shorthand for `quantile` with 0.5, 0.9, 0.95, 0.99 and 0.999.",
    "p95(took)",
    "2.5",
  ]),
];

/** The aggregates in docs/reference/functions.md. */
export const AGGREGATE_MANUALS: readonly FunctionManual[] = [
  ...AGGREGATES.map(({ manual }) => manual),
  ...ORDERED.values(),
  ...REWRITTEN,
];

/** `list(DISTINCT x)` in a plan. */
const LIST_DISTINCT: AggregateFunction = {
  name: "list_distinct",
  takes: EVERY_TYPE,
  resultType: () => "string",
  takesFraction: false,
};

/** `count(DISTINCT x)` in a plan. */
export const COUNT_DISTINCT: AggregateFunction = {
  name: "count_distinct",
  takes: EVERY_TYPE,
  resultType: count,
  takesFraction: false,
};

/** Shorthands for `quantile`, with their fractions. */
export const NAMED_QUANTILES: ReadonlyMap<string, number> = new Map([
  ["p50", 0.5],
  ["p90", 0.9],
  ["p95", 0.95],
  ["p99", 0.99],
  ["p999", 0.999],
]);

const BY_NAME: ReadonlyMap<string, AggregateFunction> = new Map(AGGREGATES.map((known) => [known.name, known]));

export const aggregateFunction = (name: string): AggregateFunction | undefined =>
  BY_NAME.get(name) ?? (name === LIST_DISTINCT.name ? LIST_DISTINCT : undefined);

/** Returns an aggregate by its name in a plan. Throws a RangeError if there is none. */
export function planAggregate(name: string): AggregateFunction {
  const known = name === COUNT_DISTINCT.name ? COUNT_DISTINCT : aggregateFunction(name);
  if (known === undefined) throw new RangeError(`the catalog has no aggregate ${name}`);
  return known;
}

/** Returns the result type of an aggregate in a plan. */
export const resultTypeOf = ({ function: name, argument }: AggregateCall): ValueType =>
  name === CODE_VALUES.name ? "string" : planAggregate(name).resultType(argument?.type ?? "i64");

/** The names that a query can call. `avg` is rewritten to sum / count, so it has no definition. */
export const AGGREGATE_NAMES: readonly string[] = [
  "avg",
  "bool_or",
  "bool_and",
  ...NAMED_QUANTILES.keys(),
  ...ORDERED.keys(),
  ...BY_NAME.keys(),
].sort();

/** Maps synonyms to canonical names. */
export const AGGREGATE_SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["mean", "avg"],
  ...[...AGGREGATES.map(({ name, manual }) => [name, manual] as const), ...ORDERED].flatMap(([name, manual]) =>
    (manual.synonyms ?? []).map((synonym): [string, string] => [synonym, name]),
  ),
]);
