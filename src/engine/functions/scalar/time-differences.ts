/** Differences between timestamps, timestamps built from numbers, and the names of days and months. */

import {
  type CivilDate,
  dateOfDays,
  dayOfMicros,
  daysOfDate,
  floorTo,
  MICROS_PER_DAY,
  MICROS_PER_HOUR,
  MICROS_PER_MINUTE,
  MICROS_PER_SECOND,
  timestampParts,
} from "../../time/calendar.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction } from "./define-function.js";
import { FIXED_UNITS } from "./time.js";
import { formatTime } from "./time-format.js";

const DAYS_PER_WEEK = 7n;
export const MONTHS_OF_UNITS: ReadonlyMap<string, number> = new Map([
  ["month", 1],
  ["quarter", 3],
  ["year", 12],
]);

const monthsOf = (micros: bigint): number => {
  const { year, month } = dateOfDays(dayOfMicros(micros));
  return year * 12 + month - 1;
};

/** Counts the unit boundaries between two timestamps. Negative if `end` is earlier. */
function boundariesBetween(unit: string, start: bigint, end: bigint): bigint | null {
  const months = MONTHS_OF_UNITS.get(unit);
  if (months !== undefined) {
    return BigInt(Math.floor(monthsOf(end) / months) - Math.floor(monthsOf(start) / months));
  }
  // DuckDB counts whole weeks of day boundaries.
  if (unit === "week") return (boundariesBetween("day", start, end) ?? 0n) / DAYS_PER_WEEK;
  const step = FIXED_UNITS.get(unit);
  return step === undefined ? null : (floorTo(end, step) - floorTo(start, step)) / step;
}

/** Adds months, clamping the day to the end of the month. */
export function shiftMonths(micros: bigint, months: number): bigint {
  const { year, month, day } = dateOfDays(dayOfMicros(micros));
  const at = year * 12 + month - 1 + months;
  const first = { year: Math.floor(at / 12), month: (((at % 12) + 12) % 12) + 1, day: 1 };
  const date = { ...first, day: Math.min(day, daysOfMonth(first)) };
  return BigInt(daysOfDate(date)) * MICROS_PER_DAY + micros - floorTo(micros, MICROS_PER_DAY);
}

const daysOfMonth = ({ year, month }: CivilDate): number =>
  daysOfDate({ year: month === 12 ? year + 1 : year, month: (month % 12) + 1, day: 1 }) -
  daysOfDate({ year, month, day: 1 });

/** Counts the whole units between two timestamps. Negative if `end` is earlier. */
function unitsBetween(unit: string, start: bigint, end: bigint): bigint | null {
  const months = MONTHS_OF_UNITS.get(unit);
  if (months !== undefined) {
    if (end < start) return -(unitsBetween(unit, end, start) ?? 0n);
    const apart = monthsOf(end) - monthsOf(start);
    const whole = shiftMonths(start, apart) > end ? apart - 1 : apart;
    return BigInt(Math.trunc(whole / months));
  }
  const step = unit === "week" ? DAYS_PER_WEEK * MICROS_PER_DAY : FIXED_UNITS.get(unit);
  return step === undefined ? null : (end - start) / step;
}

/** Returns NULL in the last representable month, whose end is out of range. */
function lastDay(micros: bigint): bigint | null {
  const { year, month } = dateOfDays(dayOfMicros(micros));
  const date = { year, month, day: daysOfMonth({ year, month, day: 1 }) };
  const last = BigInt(daysOfDate(date)) * MICROS_PER_DAY;
  return BigInt.asIntN(64, last) === last ? last : null;
}

/** Returns the start of a date, or NULL if the date is invalid. */
function midnight(year: bigint, month: bigint, day: bigint): bigint | null {
  const date = { year: Number(year), month: Number(month), day: Number(day) };
  if (Math.abs(date.year) > 200_000 || date.month < 1 || date.month > 12) return null;
  return date.day < 1 || date.day > daysOfMonth(date) ? null : BigInt(daysOfDate(date)) * MICROS_PER_DAY;
}

function timeOfParts(parts: readonly bigint[], seconds: number): bigint | null {
  const [year = 0n, month = 0n, day = 0n, hour = 0n, minute = 0n] = parts;
  const date = midnight(year, month, day);
  const isClock = hour >= 0n && hour < 24n && minute >= 0n && minute < 60n && seconds >= 0 && seconds < 60;
  if (date === null || !isClock) return null;
  const micros = BigInt(Math.round(seconds * Number(MICROS_PER_SECOND)));
  return date + hour * MICROS_PER_HOUR + minute * MICROS_PER_MINUTE + micros;
}

const between = (
  name: string,
  description: string,
  value: string,
  compute: (unit: string, start: bigint, end: bigint) => bigint | null,
  synonym: string,
): ScalarFunction =>
  documented(
    [
      `${name}(unit, start, end)`,
      description,
      `${name}('hour', TIMESTAMP '2024-03-04 08:58:00', TIMESTAMP '2024-03-04 10:05:00')`,
      value,
    ],
    inKernels(strictFunction(name, ["string", "timestamp", "timestamp"], "i64", compute)),
    synonym,
  );

export const TIME_DIFFERENCES: readonly ScalarFunction[] = [
  inKernels(strictFunction("date", ["timestamp"], "timestamp", (time) => floorTo(time, MICROS_PER_DAY))),
  strictFunction("date_text", ["timestamp"], "string", (time) => timestampParts(time).date),
  between(
    "date_diff",
    "The number of unit boundaries crossed between two timestamps.",
    "2",
    boundariesBetween,
    "datediff",
  ),
  between("date_sub", "The number of whole units between two timestamps.", "1", unitsBetween, "datesub"),
  documented(
    ["dayname(time)", "The English name of the weekday.", "dayname(TIMESTAMP '2024-03-04 08:58:30')", "Monday"],
    strictFunction("dayname", ["timestamp"], "string", (time) => formatTime(time, "%A")),
  ),
  documented(
    ["monthname(time)", "The English name of the month.", "monthname(TIMESTAMP '2024-03-04 08:58:30')", "March"],
    strictFunction("monthname", ["timestamp"], "string", (time) => formatTime(time, "%B")),
  ),
  documented(
    ["last_day(time)", "The last day of the month.", "last_day(TIMESTAMP '2024-02-04 08:58:30')", "2024-02-29"],
    strictFunction("last_day", ["timestamp"], "timestamp", lastDay),
  ),
  documented(
    ["make_date(year, month, day)", "Builds a date. NULL if it is invalid.", "make_date(2024, 2, 29)", "2024-02-29"],
    strictFunction("make_date", ["i64", "i64", "i64"], "timestamp", midnight),
  ),
  documented(
    [
      "make_timestamp(year, month, day, hour, minute, seconds)",
      "Builds a timestamp. NULL if it is invalid.",
      "make_timestamp(2024, 3, 4, 8, 58, 30.5)",
      "2024-03-04T08:58:30.5Z",
    ],
    strictFunction("make_timestamp", ["i64", "i64", "i64", "i64", "i64", "f64"], "timestamp", (...parts) =>
      timeOfParts(parts.slice(0, -1).map(BigInt), Number(parts.at(-1))),
    ),
  ),
];
