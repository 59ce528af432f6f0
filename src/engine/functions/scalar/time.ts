/** Units of time and `date_trunc`, in UTC. */

import {
  dateOfDays,
  dayOfMicros,
  daysOfDate,
  floorTo,
  MICROS_PER_DAY,
  MICROS_PER_HOUR,
  MICROS_PER_MINUTE,
  MICROS_PER_SECOND,
} from "../../time/calendar.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction } from "./define-function.js";

/** The units that have a fixed length, in microseconds. */
export const FIXED_UNITS: ReadonlyMap<string, bigint> = new Map([
  ["microsecond", 1n],
  ["millisecond", 1000n],
  ["second", MICROS_PER_SECOND],
  ["minute", MICROS_PER_MINUTE],
  ["hour", MICROS_PER_HOUR],
  ["day", MICROS_PER_DAY],
]);

/** The canonical names that `date_trunc` accepts. */
export const TRUNCATION_UNITS: readonly string[] = [...FIXED_UNITS.keys(), "week", "month", "quarter", "year"];

/** 1970-01-01 was a Thursday, and weeks start on Monday. */
const MONDAY_OFFSET_DAYS = 3;

/** Returns the start of the unit that contains a timestamp, or undefined for an unknown unit. */
export function truncateTime(unit: string, micros: bigint): bigint | undefined {
  const step = FIXED_UNITS.get(unit);
  if (step !== undefined) return floorTo(micros, step);
  const days = dayOfMicros(micros);
  if (unit === "week") {
    const sinceMonday = (((days + MONDAY_OFFSET_DAYS) % 7) + 7) % 7;
    return BigInt(days - sinceMonday) * MICROS_PER_DAY;
  }
  const { year, month } = dateOfDays(days);
  const firstMonths = new Map([
    ["month", month],
    ["quarter", month - ((month - 1) % 3)],
    ["year", 1],
  ]);
  const first = firstMonths.get(unit);
  return first === undefined ? undefined : BigInt(daysOfDate({ year, month: first, day: 1 })) * MICROS_PER_DAY;
}

export const TIME: readonly ScalarFunction[] = [
  documented(
    [
      "date_trunc(unit, time)",
      "Truncates a timestamp to an hour, day, week, month or other unit.",
      "date_trunc('hour', TIMESTAMP '2024-03-04 08:58:30')",
      "2024-03-04T08:00:00Z",
    ],
    inKernels(
      strictFunction(
        "date_trunc",
        ["string", "timestamp"],
        "timestamp",
        (unit, time) => truncateTime(unit, time) ?? null,
      ),
    ),
    "datetrunc",
  ),
];
