/** Quantiles over window frames. A row takes logarithmic time, whatever the size of its frame. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { rankOfQuantile } from "../aggregates/frequencies.js";
import { compareValues } from "../scalar/compare-values.js";
import { overFrames, type RunningValue } from "./framed-aggregates.js";
import type { ArgumentValues, WindowFunction } from "./window-function.js";

type Present = Exclude<Value, null>;

/** Computes a quantile of `count` values, given the value at each 0-based rank. */
type Quantile = (valueAt: (rank: number) => Present, count: number, fraction: number) => Value;

/** Counts the values of a frame in a Fenwick tree over the sorted distinct values of the partition. */
class RunningQuantile implements RunningValue {
  readonly #sorted: readonly Present[];
  /** The 1-based position of each value in `#sorted`. */
  readonly #positions: ReadonlyMap<Present, number>;
  readonly #tree: Int32Array;
  readonly #compute: (valueAt: (rank: number) => Present, count: number) => Value;
  #count = 0;
  /** Undefined after the frame has changed. */
  #result: Value | undefined;

  constructor(values: ArgumentValues, quantile: Quantile, fraction: number) {
    this.#sorted = [...new Set(values)].filter((value) => value !== null).sort(compareValues);
    this.#positions = new Map(this.#sorted.map((value, index) => [value, index + 1]));
    this.#tree = new Int32Array(this.#sorted.length + 1);
    this.#compute = (valueAt, count) => quantile(valueAt, count, fraction);
  }

  add(value: Present): void {
    this.#change(value, 1);
  }

  remove(value: Present): void {
    this.#change(value, -1);
  }

  value(): Value {
    this.#result ??= this.#count === 0 ? null : this.#compute((rank) => this.#valueAt(rank), this.#count);
    return this.#result;
  }

  #change(value: Present, by: 1 | -1): void {
    const tree = this.#tree;
    for (let at = this.#positions.get(value) ?? tree.length; at < tree.length; at += at & -at)
      tree[at] = (tree[at] ?? 0) + by;
    this.#count += by;
    this.#result = undefined;
  }

  #valueAt(rank: number): Present {
    let position = 0;
    let remaining = rank;
    for (let step = 2 ** (31 - Math.clz32(this.#sorted.length)); step > 0; step >>= 1) {
      const count = this.#tree[position + step];
      if (count === undefined || count > remaining) continue;
      position += step;
      remaining -= count;
    }
    return this.#sorted[position] ?? Number.NaN;
  }
}

/** Rounds as the aggregate of the same name does. */
const interpolated =
  (between: (lower: number, upper: number, weight: number) => number): Quantile =>
  (valueAt, count, fraction) => {
    const rank = (count - 1) * fraction;
    const [lower, upper] = [Number(valueAt(Math.floor(rank))), Number(valueAt(Math.ceil(rank)))];
    return lower === upper ? lower : between(lower, upper, rank % 1);
  };

/** The second argument is the fraction, a constant. */
const framed = (name: string, resultType: (argument: ValueType) => ValueType, quantile: Quantile): WindowFunction => ({
  name,
  minArguments: name === "median" ? 1 : 2,
  maxArguments: name === "median" ? 1 : 2,
  isFramed: true,
  takesRuns: false,
  resultType,
  begin:
    () =>
    (run, values = [], fractions = []) =>
      overFrames(run, values, new RunningQuantile(values, quantile, Number(fractions[0] ?? 0.5))),
});

export const FRAMED_QUANTILES: readonly WindowFunction[] = [
  framed(
    "median",
    () => "f64",
    interpolated((lower, upper, weight) => lower + (upper - lower) * weight),
  ),
  framed(
    "quantile_cont",
    () => "f64",
    interpolated((lower, upper, weight) => lower * (1 - weight) + upper * weight),
  ),
  framed(
    "quantile",
    (argument) => argument,
    (valueAt, count, fraction) => valueAt(rankOfQuantile(count, fraction)),
  ),
];
