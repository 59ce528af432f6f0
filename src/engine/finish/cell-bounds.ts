/** Finds the minimum and the maximum of values in kernel memory, in the order that Parquet's statistics use. */

import type { ResultColumn } from "../../job/result.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { LinearMemory } from "../kernels/linear-memory.js";

/** An array of values of eight bytes each. A string is {u32 address, u32 length}, and a boolean is 0 or 1. */
export interface Cells {
  readonly address: Address;
  readonly count: number;
}

type Bound = Uint8Array | bigint | number | boolean;

/**
 * `min` and `max` are absent if there is no value, or if any is NaN. Parquet forbids NaN as a bound, but DuckDB orders it after
 * all numbers, and would skip it because of the bounds of the other values.
 */
export interface Bounds {
  readonly min?: Bound;
  readonly max?: Bound;
  /** Set for doubles. */
  readonly hasNaN?: boolean;
}

/** Strings are copied, and compared by their bytes. */
export function boundsOf({ bytes, view }: LinearMemory, type: ResultColumn["type"], { address, count }: Cells): Bounds {
  if (type === "f64") return doubleBounds(new Float64Array(bytes.buffer, address, count));
  if (count === 0) return {};
  const words = new Uint32Array(bytes.buffer, address, 2 * count);
  const compare = type === "string" ? stringComparison(view, words) : integerComparison(words);
  let [lowest, highest] = [0, 0];
  for (let cell = 1; cell < count; cell += 1) {
    if (compare(cell, highest) > 0) highest = cell;
    else if (compare(cell, lowest) < 0) lowest = cell;
  }
  const boundAt = (cell: number): Bound => {
    const [low = 0, high = 0] = words.subarray(2 * cell);
    if (type === "string") return bytes.slice(low, low + high);
    return type === "bool" ? low !== 0 : view.getBigInt64(address + 8 * cell, true);
  };
  return { min: boundAt(lowest), max: boundAt(highest) };
}

type Comparison = (left: number, right: number) => number;

const integerComparison =
  (words: Uint32Array): Comparison =>
  (left, right) =>
    ((words[2 * left + 1] ?? 0) | 0) - ((words[2 * right + 1] ?? 0) | 0) ||
    (words[2 * left] ?? 0) - (words[2 * right] ?? 0);

const stringComparison =
  (view: DataView, spans: Uint32Array): Comparison =>
  (left, right) => {
    const leftStart = spans[2 * left] ?? 0;
    const rightStart = spans[2 * right] ?? 0;
    const lengthDifference = (spans[2 * left + 1] ?? 0) - (spans[2 * right + 1] ?? 0);
    const length = spans[2 * (lengthDifference < 0 ? left : right) + 1] ?? 0;
    let at = 0;
    while (at + 4 <= length && view.getInt32(leftStart + at) === view.getInt32(rightStart + at)) at += 4;
    while (at < length && view.getUint8(leftStart + at) === view.getUint8(rightStart + at)) at += 1;
    return at < length ? view.getUint8(leftStart + at) - view.getUint8(rightStart + at) : lengthDifference;
  };

function doubleBounds(values: Float64Array): Bounds {
  let [min, max, hasNaN] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY, false];
  for (const value of values) {
    if (value < min) min = value;
    if (value > max) max = value;
    hasNaN ||= Number.isNaN(value);
  }
  // Parquet requires that a zero bound covers both signs.
  return hasNaN || min > max ? { hasNaN } : { min: min === 0 ? -0 : min, max: max === 0 ? 0 : max, hasNaN };
}
