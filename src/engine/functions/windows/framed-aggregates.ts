/**
 * Aggregates over window frames. Frame bounds only move forward, so each row is added once and removed once. Sums are
 * exact until the final rounding, so a removed row leaves no error behind.
 */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { DISPERSIONS } from "../aggregates/double-sums.js";
import { type ExactSums, sumOf } from "../aggregates/exact-parts.js";
import { compareValues } from "../scalar/compare-values.js";
import {
  type ArgumentValues,
  eachRow,
  type PartitionValues,
  type Run,
  type WindowFunction,
} from "./window-function.js";

/** The running state of a frame. NULLs are never added. */
export interface RunningValue {
  add(value: Exclude<Value, null>): void;
  remove(value: Exclude<Value, null>): void;
  value(): Value;
}

export function overFrames({ length, frames }: Run, values: ArgumentValues, running: RunningValue): readonly Value[] {
  let start = 0;
  let end = 0;
  const change = (row: number, how: "add" | "remove"): void => {
    const value = values[row] ?? null;
    if (value !== null) running[how](value);
  };
  return eachRow(length, (row) => {
    const [from, to] = [frames.starts[row] ?? 0, frames.ends[row] ?? 0];
    // An empty frame may start after the last row that was added.
    for (; end < to; end += 1) change(end, "add");
    for (; start < Math.min(from, end); start += 1) change(start, "remove");
    return running.value();
  });
}

class RunningCount implements RunningValue {
  #count = 0;
  add(): void {
    this.#count += 1;
  }
  remove(): void {
    this.#count -= 1;
  }
  value(): Value {
    return BigInt(this.#count);
  }
}

class RunningDistinct implements RunningValue {
  readonly #counts = new Map<Value, number>();
  add(value: Value): void {
    this.#counts.set(value, (this.#counts.get(value) ?? 0) + 1);
  }
  remove(value: Value): void {
    const left = (this.#counts.get(value) ?? 0) - 1;
    if (left > 0) this.#counts.set(value, left);
    else this.#counts.delete(value);
  }
  value(): Value {
    return BigInt(this.#counts.size);
  }
}

class RunningInteger implements RunningValue {
  #sum = 0n;
  #count = 0;
  add(value: Value): void {
    this.#sum += BigInt(value ?? 0);
    this.#count += 1;
  }
  remove(value: Value): void {
    this.#sum -= BigInt(value ?? 0);
    this.#count -= 1;
  }
  value(): Value {
    return this.#count === 0 ? null : this.#sum;
  }
}

const MANTISSA_BITS = 52n;
const EXPONENT_MASK = 0x7ffn;
const scratch = new DataView(new ArrayBuffer(8));

/** Converts a finite double to units of 2^-1075. */
function exactInteger(value: number): bigint {
  scratch.setFloat64(0, value);
  const bits = scratch.getBigUint64(0);
  const exponent = (bits >> MANTISSA_BITS) & EXPONENT_MASK;
  const fraction = BigInt.asUintN(Number(MANTISSA_BITS), bits);
  const magnitude = exponent === 0n ? fraction << 1n : ((1n << MANTISSA_BITS) | fraction) << exponent;
  return value < 0 ? -magnitude : magnitude;
}

class RunningDouble implements RunningValue {
  readonly #result: (sums: ExactSums) => Value;
  readonly #hasSquares: boolean;
  #sum = 0n;
  #squares = 0n;
  #count = 0n;
  /** The counts of NaN, infinity and negative infinity. */
  readonly #special = new Map<number, number>();

  constructor(result: (sums: ExactSums) => Value, hasSquares: boolean) {
    this.#result = result;
    this.#hasSquares = hasSquares;
  }

  add(value: Value): void {
    this.#change(Number(value), 1n);
  }

  remove(value: Value): void {
    this.#change(Number(value), -1n);
  }

  value(): Value {
    const special = [...this.#special].filter(([, count]) => count > 0).map(([value]) => value);
    return this.#result({
      sum: this.#sum,
      squares: this.#squares,
      count: this.#count,
      special: special.length === 0 ? undefined : special.reduce((sum, value) => sum + value, 0),
    });
  }

  #change(value: number, by: 1n | -1n): void {
    this.#count += by;
    if (!Number.isFinite(value)) {
      this.#special.set(value, (this.#special.get(value) ?? 0) + Number(by));
      return;
    }
    const exact = exactInteger(value);
    this.#sum += by * exact;
    if (this.#hasSquares) this.#squares += by * exact * exact;
  }
}

/** Returns the minimum of each frame if `sign` is 1, or the maximum if it is -1. */
function extremes({ length, frames }: Run, values: ArgumentValues, sign: 1 | -1): readonly Value[] {
  // A monotonic queue: each candidate row precedes, and is better than, those after it.
  const candidates: number[] = [];
  let first = 0;
  let end = 0;
  const isBetter = (value: Exclude<Value, null>, row: number | undefined): boolean => {
    const other = row === undefined ? null : (values[row] ?? null);
    return other !== null && compareValues(value, other) * sign <= 0;
  };
  return eachRow(length, (row) => {
    for (const to = frames.ends[row] ?? 0; end < to; end += 1) {
      const value = values[end] ?? null;
      if (value === null) continue;
      while (candidates.length > first && isBetter(value, candidates.at(-1))) candidates.pop();
      candidates.push(end);
    }
    while (first < candidates.length && (candidates[first] ?? 0) < (frames.starts[row] ?? 0)) first += 1;
    const best = candidates[first];
    return best === undefined ? null : (values[best] ?? null);
  });
}

/** Like {@link extremes}, for frames that start with the partition. It carries the best value across runs. */
function runningExtremes(sign: 1 | -1): PartitionValues {
  let best: Value = null;
  const better = (value: Value): Value => {
    if (best === null || value === null) return value ?? best;
    return compareValues(value, best) * sign <= 0 ? value : best;
  };
  return (run, values = []) => {
    const own = extremes(run, values, sign).map(better);
    best = own.at(-1) ?? null;
    return own;
  };
}

const aggregate = (
  name: string,
  resultType: (argument: ValueType) => ValueType,
  begin: () => PartitionValues,
): WindowFunction => ({ name, minArguments: 1, maxArguments: 1, isFramed: true, takesRuns: true, resultType, begin });

const running = (
  name: string,
  resultType: (argument: ValueType) => ValueType,
  start: () => RunningValue,
): WindowFunction =>
  aggregate(name, resultType, () => {
    const known = start();
    return (run, values = []) => overFrames(run, values, known);
  });

const integer = (): ValueType => "i64";
const double = (): ValueType => "f64";
const ofArgument = (argument: ValueType): ValueType => argument;

export const FRAMED_AGGREGATES: readonly WindowFunction[] = [
  running("count", integer, () => new RunningCount()),
  running("count_distinct", integer, () => new RunningDistinct()),
  running("sum", ofArgument, () => new RunningInteger()),
  running("sum_doubles", double, () => {
    return new RunningDouble((sums) => (sums.count === 0n ? null : sumOf(sums)), false);
  }),
  ...Array.from(DISPERSIONS, ([name, compute]) => running(name, double, () => new RunningDouble(compute, true))),
  aggregate("min", ofArgument, () => runningExtremes(1)),
  aggregate("max", ofArgument, () => runningExtremes(-1)),
];
