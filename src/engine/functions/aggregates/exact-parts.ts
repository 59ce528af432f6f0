/**
 * Exact, order-independent sums of doubles. A double is a 53-bit integer times a power of two. The kernels shift these
 * integers to every tenth exponent and sum them in 128 bits, with one side-table row per exponent. This module combines
 * the rows into one integer and rounds it once.
 */

import { KEY_INFINITY, KEY_MINUS_INFINITY, KEY_NAN } from "../../kernels/kernel-constants.js";
import { invalidSideRow } from "./invalid-side-row.js";
import type { SideRows } from "./listed-aggregate.js";
import { SUM } from "./sum.js";

const ORDERS_OF_PART = 10;
/** The unit of a sum of values is 2^-1075, and that of a sum of squares is 2^-2150. */
const VALUE_ORDER = 1075;
const SQUARE_ORDER = 2 * VALUE_ORDER;
const LAST_VALUES_KEY = 204;
const FIRST_SQUARES_KEY = 300;
const LAST_SQUARES_KEY = 714;
/** The key of the row that counts the values, in a side table of moments. */
export const COUNT_KEY = 900n;

/** The totals of a group's side-table rows. */
export interface ExactSums {
  /** The low zero bits that `sum` omits, which keeps it short. `squares` omits twice as many. */
  readonly shift: number;
  /** In units of 2^(shift - 1075). */
  readonly sum: bigint;
  /** In units of 2^(2 · shift - 2150). */
  readonly squares: bigint;
  readonly count: bigint;
  /** The sum, if any value was NaN or infinite. */
  readonly special: number | undefined;
}

export function exactSums(rows: SideRows): ExactSums {
  const keys = Array.from({ length: rows.count }, (_, index) => Number(rows.key(index) ?? 0));
  const isValue = (key: number): boolean => key >= 0 && key <= LAST_VALUES_KEY;
  const isSquare = (key: number): boolean => key >= FIRST_SQUARES_KEY && key <= LAST_SQUARES_KEY;
  const lowest = keys.reduce(
    (min, key) => Math.min(min, isValue(key) ? key : isSquare(key) ? (key - FIRST_SQUARES_KEY) >> 1 : min),
    LAST_VALUES_KEY,
  );
  let sum = 0n;
  let squares = 0n;
  let count = 0n;
  let special: number | undefined;
  for (const [index, key] of keys.entries()) {
    const part = BigInt(SUM.value(rows.memory, rows.accumulator(index), "i64") ?? 0n);
    if (key === Number(COUNT_KEY)) count = part;
    else if (isValue(key)) sum += part << BigInt(ORDERS_OF_PART * (key - lowest));
    else if (isSquare(key)) squares += part << BigInt(ORDERS_OF_PART * (key - FIRST_SQUARES_KEY - 2 * lowest));
    else special = (special ?? 0) + specialOf(BigInt(key));
  }
  return { shift: ORDERS_OF_PART * lowest, sum, squares, count, special };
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

function bitLength(value: bigint): number {
  const digits = value.toString(16);
  return 4 * (digits.length - 1) + 32 - Math.clz32(Number.parseInt(digits.charAt(0), 16));
}

/** Returns the sum, rounded once. */
export const sumOf = ({ shift, sum, special }: ExactSums): number =>
  special ?? nearestDouble(sum, 1n, VALUE_ORDER - shift);

/** Returns the sample variance, rounded once: (Σx² - (Σx)² / n) / (n - 1). */
export const varianceOf = ({ shift, sum, squares, count, special }: ExactSums): number =>
  special === undefined
    ? nearestDouble(squares * count - sum * sum, count * (count - 1n), SQUARE_ORDER - 2 * shift)
    : Number.NaN;
