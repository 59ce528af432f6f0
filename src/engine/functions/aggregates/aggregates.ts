/** Looks up the aggregates that partials can hold, by name and argument type. */

import type { ValueType } from "../../plan.js";
import type { Aggregate } from "./aggregate.js";
import { APPROX_COUNT_DISTINCT } from "./approximate-distinct.js";
import { APPROX_QUANTILE } from "./approximate-quantile.js";
import { CODE_VALUES } from "./code-values.js";
import { COUNT } from "./count.js";
import { COUNT_DISTINCT, MAX_TEXT, MIN_TEXT } from "./distinct.js";
import { DISPERSION_AGGREGATES, SUM_DOUBLES } from "./double-sums.js";
import { MAX, MIN } from "./extremes.js";
import { ANY_VALUE, FIRST, LAST } from "./first-last.js";
import { HISTOGRAM, MEDIAN, MODE, QUANTILE, QUANTILE_CONT } from "./frequencies.js";
import type { ListedAggregate } from "./listed-aggregate.js";
import { LIST, LIST_DISTINCT } from "./lists.js";
import { SUM } from "./sum.js";

const FIXED: readonly Aggregate[] = [COUNT, SUM, MIN, MAX];
const LISTED: readonly ListedAggregate[] = [
  ANY_VALUE,
  APPROX_COUNT_DISTINCT,
  APPROX_QUANTILE,
  CODE_VALUES,
  COUNT_DISTINCT,
  FIRST,
  HISTOGRAM,
  LAST,
  LIST,
  LIST_DISTINCT,
  MAX_TEXT,
  MEDIAN,
  MIN_TEXT,
  MODE,
  QUANTILE,
  QUANTILE_CONT,
  ...DISPERSION_AGGREGATES,
  SUM_DOUBLES,
];

interface Named {
  readonly name: string;
  readonly argumentTypes: readonly ValueType[];
}

const finder =
  <Entry extends Named>(entries: readonly Entry[]) =>
  (name: string, type: ValueType): Entry | undefined =>
    entries.find((entry) => entry.name === name && entry.argumentTypes.includes(type));

/** Finds an aggregate whose accumulator is in the group's row. */
export const fixedAggregate = finder(FIXED);

/** Finds an aggregate that uses a side table. */
export const listedAggregate = finder(LISTED);

/** Returns the argument types that an aggregate accepts, or none if the name is unknown. */
export const argumentTypesOf = (name: string): readonly ValueType[] =>
  [...FIXED, ...LISTED].filter((entry) => entry.name === name).flatMap((entry) => entry.argumentTypes);

/** Returns whether an aggregate is 0 without input. The others are NULL. */
export const isCounting = (name: string): boolean =>
  [COUNT.name, COUNT_DISTINCT.name, APPROX_COUNT_DISTINCT.name].includes(name);
