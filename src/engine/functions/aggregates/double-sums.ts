/** `sum` of doubles, standard deviations and variances. All are exact until the final rounding, and so independent of order. */

import { type ExactSums, exactSums, sumOf, varianceOf } from "./exact-parts.js";
import { type ListedAggregate, sideTableKind } from "./listed-aggregate.js";
import { SUM } from "./sum.js";

export const SUM_DOUBLES: ListedAggregate = {
  name: "sum",
  argumentTypes: ["f64"],
  tableKind: sideTableKind("parts", SUM),
  value: (rows) => (rows.count === 0 ? null : sumOf(exactSums(rows))),
};

const populationVariance = (sums: ExactSums): number =>
  sums.count === 1n && sums.special === undefined
    ? 0
    : (varianceOf(sums) * Number(sums.count - 1n)) / Number(sums.count);

/** The standard deviations and variances, by name. Those of a sample are NULL for fewer than two values. */
export const DISPERSIONS: ReadonlyMap<string, (sums: ExactSums) => number | null> = new Map([
  ["stddev", (sums: ExactSums) => (sums.count < 2n ? null : Math.sqrt(varianceOf(sums)))],
  ["var_samp", (sums) => (sums.count < 2n ? null : varianceOf(sums))],
  ["stddev_pop", (sums) => (sums.count === 0n ? null : Math.sqrt(populationVariance(sums)))],
  ["var_pop", (sums) => (sums.count === 0n ? null : populationVariance(sums))],
]);

const MOMENTS = sideTableKind("moments", SUM);

export const DISPERSION_AGGREGATES: readonly ListedAggregate[] = Array.from(DISPERSIONS, ([name, compute]) => ({
  name,
  argumentTypes: ["i64", "f64"],
  tableKind: MOMENTS,
  value: (rows) => compute(exactSums(rows)),
}));
