/** Recognizes units in names, and formats values and axes in them. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../base/time-units.js";
import type { BucketWidth, Unit } from "./chart-model.js";

/** Each is tested against the words of a name, as in `duration ms`. */
const NAMED_UNITS: readonly (readonly [RegExp, Unit])[] = [
  [/\b(?:percent|percentage|pct)\b/, "percent"],
  [/\bbytes\b/, "bytes"],
  [/(?<!per )\b(?:ms|msec|millis|milliseconds)$/, "ms"],
  [/(?<!per) us$|\b(?:micros|microseconds)$/, "us"],
  [/(?<!per) ns$|\b(?:nanos|nanoseconds)$/, "ns"],
  [/(?<!per) s$|(?<!per )\b(?:secs?|seconds)$/, "s"],
];
/** nginx logs these in seconds. */
const NGINX_TIME = /^(?:request|upstream_(?:response|connect|header))_time$/;

export function unitOfAlias(name: string): Unit | undefined {
  // The name of a column without an alias is its expression.
  if (name.includes("(")) return undefined;
  const words = name.replace(/([a-z\d])([A-Z])|[_.\s-]+/g, "$1 $2").toLowerCase();
  return NAMED_UNITS.find(([pattern]) => pattern.test(words))?.[1];
}

export const unitOfField = (name: string): Unit | undefined => (NGINX_TIME.test(name) ? "s" : unitOfAlias(name));

/** A multiple of a unit: its size and its suffix. */
type Scale = readonly [size: number, suffix: string];

const MS_PER_UNIT: Readonly<Partial<Record<Unit, number>>> = { ns: 1e-6, us: 1e-3, ms: 1, s: 1000 };
const TIME_SCALES: readonly Scale[] = [
  [1e-6, " ns"],
  [1e-3, " µs"],
  [1, " ms"],
  [1000, " s"],
  [MINUTE_MS, " min"],
  [HOUR_MS, " h"],
];
const BYTE_SCALES = [" B", " KiB", " MiB", " GiB", " TiB"].map((suffix, power): Scale => [1024 ** power, suffix]);
const AXIS_SCALES = ["", "k", "M", "B", "T"].map((suffix, power): Scale => [1000 ** power, suffix]);

/** Returns the largest scale in which `value` is at least 1. */
function scaleOf(value: number, unit: Unit, plain: readonly Scale[] = []): Scale {
  const ms = MS_PER_UNIT[unit];
  if (unit === "percent") return [1, "%"];
  const times = ms === undefined ? undefined : TIME_SCALES.map(([size, suffix]): Scale => [size / ms, suffix]);
  const scales = times ?? (unit === "bytes" ? BYTE_SCALES : plain);
  const own = scales.find(([size]) => size === 1) ?? [1, ""];
  return value === 0 ? own : (scales.findLast(([size]) => size <= Math.abs(value)) ?? scales[0] ?? own);
}

const THREE_DIGITS = { maximumSignificantDigits: 3 };
const WHOLE = { maximumFractionDigits: 0 };

/** Formats a value with at least three significant digits, such as `1.72 s`, `5.8%` or `12,345`. */
export function valueText(value: number | null, unit: Unit): string {
  if (value === null) return "no data";
  const [size, suffix] = scaleOf(value, unit);
  return (value / size).toLocaleString("en-US", Math.abs(value / size) < 100 ? THREE_DIGITS : WHOLE) + suffix;
}

export interface ValueAxis {
  readonly isLogarithmic?: boolean;
  readonly min: number;
  readonly max: number;
  readonly ticks: readonly { readonly value: number; readonly text: string }[];
}

/** Returns an axis that includes 0 and both bounds, with at most `steps` round steps on either side of 0. */
export function valueAxis(lowest: number, highest: number, unit: Unit, steps: number): ValueAxis {
  const [low, high] = [Math.min(0, lowest), Math.max(0, highest) || (lowest < 0 ? 0 : 1)];
  const extent = Math.max(high, -low);
  const [size, suffix] = scaleOf(extent, unit, extent < 10_000 ? [] : AXIS_SCALES);
  const least = Math.max((high - low) / steps, unit === "count" ? 1 : 0) / size;
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
  // The axis ends at a tick, unless that would leave much of it empty.
  const end = (bound: number): number => Math.min(Math.ceil(bound / size / step) * step * size, bound * 1.2);
  const [min, max] = [0 - end(-low), end(high)];
  const [first, last] = [Math.ceil(min / size / step - 1e-9), Math.floor(max / size / step + 1e-9)];
  const ticks = Array.from({ length: last - first + 1 }, (_, index) => {
    const scaled = (first + index) * step;
    const text = scaled === 0 ? "0" : scaled.toLocaleString("en-US", { maximumSignificantDigits: 6 }) + suffix;
    return { value: scaled * size, text };
  });
  return { min, max, ticks };
}

/** Returns an axis between powers of ten that includes both bounds, which must be positive, in at most `steps` steps. */
export function logarithmicAxis(lowest: number, highest: number, unit: Unit, steps: number): ValueAxis {
  const first = Math.floor(Math.log10(lowest));
  const decades = Math.max(1, Math.ceil(Math.log10(highest)) - first);
  const stride = Math.ceil(decades / steps);
  const ticks = Array.from({ length: Math.floor(decades / stride) + 1 }, (_, index) => {
    const value = 10 ** (first + index * stride);
    return { value, text: valueText(value, unit) };
  });
  return { isLogarithmic: true, min: 10 ** first, max: 10 ** (first + decades), ticks };
}

/** Returns the height of a value, from 0 to 1. It is null for a gap, and for 0 or less on a logarithmic axis. */
export function heightOn({ min, max, isLogarithmic }: ValueAxis, value: number | null): number | null {
  if (value === null) return null;
  if (!isLogarithmic) return (value - min) / (max - min);
  return value > 0 ? Math.log(value / min) / Math.log(max / min) : null;
}

/** Returns `×10` from a doubling, and otherwise a percentage such as `−5%`. Undefined if there is no ratio. */
export function changeOf(
  value: number | null,
  earlier: number | null,
): { readonly text: string; readonly isLarge: boolean } | undefined {
  if (value === null || earlier === null || earlier <= 0 || value < 0) return undefined;
  const ratio = value / earlier;
  if (ratio >= 2) return { text: `×${ratio.toFixed(ratio < 9.95 ? 1 : 0)}`, isLarge: true };
  const percent = Math.round((ratio - 1) * 100);
  return { text: `${percent > 0 ? "+" : percent < 0 ? "−" : ""}${Math.abs(percent)}%`, isLarge: false };
}

const WIDTHS: readonly Scale[] = [
  [7 * DAY_MS, "week"],
  [DAY_MS, "day"],
  [HOUR_MS, "hour"],
  [MINUTE_MS, "minute"],
  [1000, "second"],
];

/** For example, `minute` or `5 minutes`. */
export function widthText(width: BucketWidth): string {
  const amount = "ms" in width ? width.ms : width.months;
  const whole = WIDTHS.find(([size]) => amount % size === 0) ?? [1, "millisecond"];
  const [size, name] = "ms" in width ? whole : amount === 12 ? [12, "year"] : [1, "month"];
  return amount === size ? name : `${amount / size} ${name}s`;
}
