/**
 * `quantity` parses numbers in text columns: `"12.5"`, durations such as `9ms` in seconds, and sizes such as `1.2GB` in
 * bytes. Anything else is NULL. The binder inserts it where such a column is used as a number. Queries cannot call it.
 */

import type { ScalarFunction } from "../scalar-function.js";
import { stringFunction } from "./define-function.js";

const NUMBER = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i;
/** Go's notation, with days. Accepts both the micro sign and the Greek letter mu. */
const COMPOUND = /^-?(?:\d+(?:\.\d+)?(?:ns|us|\u00b5s|\u03bcs|ms|s|m|h|d))+$/;
const PART = /(\d+(?:\.\d+)?)([a-z\u00b5\u03bc]+)/g;
const WITH_UNIT = /^(-?\d+(?:\.\d+)?) ?([A-Za-z]+)$/;

/** A number whose commas can only separate thousands, as in `1,200.75`. `1,200,098` may be a list. */
const GROUPED = /^-?[1-9]\d{0,2}(?:,\d{3})+\.\d/;

const withoutSeparators = (text: string): string => text.replace(GROUPED, (number) => number.replaceAll(",", ""));

/** A unit is a fraction, so that a number is rounded only once. */
type Unit = readonly [multiplier: number, divisor: number];

const unitsOf = (entries: readonly (readonly [names: string, ...Unit])[]): ReadonlyMap<string, Unit> =>
  new Map(entries.flatMap(([names, ...unit]) => names.split(" ").map((name) => [name, unit] as const)));

/** The names in these tables must match assembly/token-classes.ts. */
const TIME_UNITS = unitsOf([
  ["ns nanos nsec nanoseconds", 1, 1e9],
  ["us \u00b5s \u03bcs micros usec microseconds", 1, 1e6],
  ["ms millis msec milliseconds", 1, 1e3],
  ["s sec secs second seconds", 1, 1],
  ["m min mins minute minutes", 60, 1],
  ["h hour hours", 3600, 1],
  ["d day days", 86_400, 1],
]);
/** Case is ignored. */
const SIZE_UNITS = unitsOf([
  ["b byte bytes", 1, 1],
  ...[..."kmgtp"].flatMap((prefix, index) => [
    [`${prefix}b`, 1000 ** (index + 1), 1] as const,
    [`${prefix}ib ${prefix}i`, 1024 ** (index + 1), 1] as const,
  ]),
]);
/** As `du -h` and the JVM write them. In lowercase, `m` is a minute. */
const SIZE_LETTERS = unitsOf([..."KMGT"].map((letter, index) => [letter, 1024 ** (index + 1), 1]));

/** Returns the bytes of a size such as `35MB` or `1.5 GiB`, or null for any other text. */
export function bytesOf(text: string): number | null {
  const [, count, name = ""] = WITH_UNIT.exec(text) ?? [];
  const [multiplier] = SIZE_LETTERS.get(name) ?? SIZE_UNITS.get(name.toLowerCase()) ?? [];
  return multiplier === undefined ? null : Math.round(Number(count) * multiplier);
}

function secondsOf(text: string): number | null {
  const [, count, name = ""] = WITH_UNIT.exec(text) ?? [];
  const unit = TIME_UNITS.get(name);
  if (unit !== undefined) return (Number(count) * unit[0]) / unit[1];
  if (!COMPOUND.test(text)) return null;
  let seconds = 0;
  for (const [, part, partName = ""] of text.matchAll(PART)) {
    const [multiplier, divisor] = TIME_UNITS.get(partName) ?? [1, 1];
    seconds += (Number(part) * multiplier) / divisor;
  }
  return text.startsWith("-") ? -seconds : seconds;
}

/** Whether a text is a duration or a size. */
const hasUnit = (text: string): boolean => (secondsOf(text) ?? bytesOf(text)) !== null;

/** Like {@link hasUnit}, except for texts that are as likely to be labels, such as the seat `12B`, `5G` and `3d`. */
export const hasClearUnit = (text: string): boolean => hasUnit(text) && !/^\d+[bBKMGTd]$/.test(text);

export type Measure = "duration" | "size";

/** Returns what a text such as `9ms` or `2 MB` measures, unless its unit is seconds or bytes. */
export function scaledMeasureOf(text: string): Measure | undefined {
  const value = hasClearUnit(text) ? quantityOf(text) : null;
  if (value === null || value === Number.parseFloat(text)) return undefined;
  return secondsOf(text) === null ? "size" : "duration";
}

/** Parses a number, duration or size, ignoring surrounding whitespace. Returns null for anything else. */
export function quantityOf(input: string): number | null {
  const text = withoutSeparators(input.trim());
  const number = NUMBER.test(text) ? Number(text) : (secondsOf(text) ?? bytesOf(text));
  return number !== null && Number.isFinite(number) ? number : null;
}

export const QUANTITY: ScalarFunction = stringFunction("quantity", "f64", quantityOf);
