/**
 * Exact, order-independent sums of doubles. A double is a 53-bit integer times a power of two. The kernels shift these
 * integers to every tenth exponent and sum them in 128 bits, with one side-table row per exponent. This module combines
 * the rows into one integer and rounds it once.
 */

import { invalidSideRow } from "./invalid-side-row.js";
import type { SideRows } from "./listed-aggregate.js";
import { SUM } from "./sum.js";

const ORDERS_OF_PART = 10n;
/** The unit of a sum of values is 2^-1075, and that of a sum of squares is 2^-2150. */
const VALUE_ORDER = 1075;
const SQUARE_ORDER = 2 * VALUE_ORDER;
const LAST_VALUES_KEY = 204n;
const KEY_NAN = 210n;
const KEY_INFINITY = 211n;
const KEY_MINUS_INFINITY = 212n;
const FIRST_SQUARES_KEY = 300n;
const LAST_SQUARES_KEY = 714n;
/** The key of the row that counts the values, in a side table of moments. */
export const COUNT_KEY = 900n;

/** The totals of a group's side-table rows. */
export interface ExactSums {
  /** In units of 2^-1075. */
  readonly sum: bigint;
  /** In units of 2^-2150. */
  readonly squares: bigint;
  readonly count: bigint;
  /** The sum, if any value was NaN or infinite. */
  readonly special: number | undefined;
}

export function exactSums(rows: SideRows): ExactSums {
  let sum = 0n;
  let squares = 0n;
  let count = 0n;
  let special: number | undefined;
  for (let index = 0; index < rows.count; index += 1) {
    const key = BigInt(rows.key(index) ?? 0n);
    const part = BigInt(SUM.value(rows.memory, rows.accumulator(index), "i64") ?? 0n);
    if (key === COUNT_KEY) count = part;
    else if (key >= 0n && key <= LAST_VALUES_KEY) sum += part << (ORDERS_OF_PART * key);
    else if (key >= FIRST_SQUARES_KEY && key <= LAST_SQUARES_KEY) {
      squares += part << (ORDERS_OF_PART * (key - FIRST_SQUARES_KEY));
    } else special = (special ?? 0) + specialOf(key);
  }
  return { sum, squares, count, special };
}

/** Infinities of opposite signs add up to NaN, as in IEEE 754. */
function specialOf(key: bigint): number {
  if (key === KEY_NAN) return Number.NaN;
  if (key === KEY_INFINITY) return Number.POSITIVE_INFINITY;
  if (key === KEY_MINUS_INFINITY) return Number.NEGATIVE_INFINITY;
  throw invalidSideRow("part", key);
}

/** Returns the double nearest to `numerator` / (`denominator` · 2^`order`), with ties to even. */
export function nearestDouble(numerator: bigint, denominator: bigint, order: number): number {
  if (numerator === 0n) return 0;
  const magnitude = numerator < 0n ? -numerator : numerator;
  // The quotient has more bits than a double, plus a sticky bit for the remainder.
  const shift = Math.max(0, QUOTIENT_BITS + bitLength(denominator) - bitLength(magnitude));
  const scaled = magnitude << BigInt(shift);
  const quotient = scaled / denominator;
  const isExact = quotient * denominator === scaled;
  const rounded = roundToDouble((quotient << 1n) | (isExact ? 0n : 1n), -(order + shift + 1));
  return numerator < 0n ? -rounded : rounded;
}

const QUOTIENT_BITS = 64;
const DOUBLE_BITS = 53;
const LOWEST_ORDER = -1074;

/** Returns the double nearest to `integer` · 2^`order`. */
function roundToDouble(integer: bigint, order: number): number {
  const drop = Math.max(0, bitLength(integer) - DOUBLE_BITS, LOWEST_ORDER - order);
  const half = drop === 0 ? 0n : 1n << BigInt(drop - 1);
  const kept = integer >> BigInt(drop);
  const rest = integer - (kept << BigInt(drop));
  const roundsUp = drop > 0 && (rest > half || (rest === half && (kept & 1n) === 1n));
  return scale(Number(roundsUp ? kept + 1n : kept), order + drop);
}

/** Returns `value` · 2^`order`, in steps that neither overflow nor round early. */
function scale(value: number, order: number): number {
  let scaled = value;
  let left = order;
  for (; left > 1000; left -= 1000) scaled *= 2 ** 1000;
  for (; left < -1000; left += 1000) scaled *= 2 ** -1000;
  return scaled * 2 ** left;
}

const bitLength = (value: bigint): number => value.toString(2).length;

/** Returns the sum, rounded once. */
export const sumOf = ({ sum, special }: ExactSums): number => special ?? nearestDouble(sum, 1n, VALUE_ORDER);

/** Returns the sample variance, rounded once: (Σx² - (Σx)² / n) / (n - 1). */
export const varianceOf = ({ sum, squares, count, special }: ExactSums): number =>
  special === undefined ? nearestDouble(squares * count - sum * sum, count * (count - 1n), SQUARE_ORDER) : Number.NaN;
