/** Date parts, time buckets, and conversions of timestamps. All of these work in UTC. */

import {
  dateOfDays,
  dayOfMicros,
  dayOfWeek,
  dayOfYear,
  daysOfDate,
  floorTo,
  isoDayOfWeek,
  isoWeekOf,
  MICROS_PER_DAY,
  MICROS_PER_HOUR,
  MICROS_PER_MINUTE,
  MICROS_PER_SECOND,
} from "../../time/calendar.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, inKernels, strictFunction } from "./define-function.js";
import { timeByPattern } from "./spelled-times.js";
import { formatTime } from "./time-format.js";

/** The origin of `time_bucket`: a Monday, as in DuckDB. */
export const BUCKET_ORIGIN_MICROS = BigInt(daysOfDate({ year: 2000, month: 1, day: 3 })) * MICROS_PER_DAY;

const ofDay = (micros: bigint): bigint => micros - floorTo(micros, MICROS_PER_DAY);
const ofMinute = (micros: bigint): bigint => micros - floorTo(micros, MICROS_PER_MINUTE);

/** The parts of a date. */
const DAY_PARTS: ReadonlyMap<string, (days: number) => number> = new Map([
  ["year", (days: number) => dateOfDays(days).year],
  ["quarter", (days: number) => Math.ceil(dateOfDays(days).month / 3)],
  ["month", (days: number) => dateOfDays(days).month],
  ["week", (days: number) => isoWeekOf(days).week],
  ["isoyear", (days: number) => isoWeekOf(days).year],
  ["day", (days: number) => dateOfDays(days).day],
  ["dow", dayOfWeek],
  ["isodow", isoDayOfWeek],
  ["doy", dayOfYear],
  ["yearweek", (days: number) => isoWeekOf(days).year * 100 + isoWeekOf(days).week],
  ["decade", (days: number) => Math.trunc(dateOfDays(days).year / 10)],
  ["century", (days: number) => Math.ceil(dateOfDays(days).year / 100)],
  ["millennium", (days: number) => Math.ceil(dateOfDays(days).year / 1000)],
]);

/** The parts of a time of day. */
const CLOCK_PARTS: ReadonlyMap<string, (micros: bigint) => bigint> = new Map([
  ["hour", (micros: bigint) => ofDay(micros) / MICROS_PER_HOUR],
  ["minute", (micros: bigint) => (ofDay(micros) / MICROS_PER_MINUTE) % 60n],
  ["second", (micros: bigint) => ofMinute(micros) / MICROS_PER_SECOND],
  ["millisecond", (micros: bigint) => ofMinute(micros) / 1000n],
  ["microsecond", ofMinute],
]);

/** The canonical names that `date_part` accepts. */
export const DATE_PARTS: readonly string[] = [...DAY_PARTS.keys(), ...CLOCK_PARTS.keys()];

function datePart(part: string, micros: bigint): bigint | null {
  const ofDays = DAY_PARTS.get(part);
  if (ofDays !== undefined) return BigInt(ofDays(dayOfMicros(micros)));
  return CLOCK_PARTS.get(part)?.(micros) ?? null;
}

/** Returns NULL beyond 64 bits of microseconds. The whole seconds are converted separately, so that they stay exact. */
function timeOfSeconds(seconds: number): bigint | null {
  if (!Number.isFinite(seconds)) return null;
  const whole = Math.floor(seconds);
  const fraction = Math.round((seconds - whole) * Number(MICROS_PER_SECOND));
  const micros = BigInt(whole) * MICROS_PER_SECOND + BigInt(fraction);
  return BigInt.asIntN(64, micros) === micros ? micros : null;
}

export const TIME_PARTS: readonly ScalarFunction[] = [
  documented(
    [
      "date_part(part, time)",
      "A date part as a number. Also written `extract(part FROM time)`.",
      "date_part('hour', TIMESTAMP '2024-03-04 08:58:30')",
      "8",
    ],
    inKernels(strictFunction("date_part", ["string", "timestamp"], "i64", datePart)),
    "datepart",
  ),
  documented(
    [
      "time_bucket(width, time)",
      "The start of the fixed-width bucket that contains a timestamp.",
      "time_bucket('15 minutes', TIMESTAMP '2024-03-04 08:58:30')",
      "2024-03-04T08:45:00Z",
    ],
    inKernels(
      strictFunction(
        "time_bucket",
        ["interval", "timestamp"],
        "timestamp",
        (width, time) => floorTo(time - BUCKET_ORIGIN_MICROS, width) + BUCKET_ORIGIN_MICROS,
      ),
    ),
  ),
  documented(
    ["epoch(time)", "Seconds since 1970.", "epoch(TIMESTAMP '1970-01-02 00:00:00')", "86400"],
    inKernels(strictFunction("epoch", ["timestamp"], "f64", (time) => Number(time) / Number(MICROS_PER_SECOND))),
  ),
  documented(
    ["epoch_ms(time)", "Milliseconds since 1970.", "epoch_ms(TIMESTAMP '1970-01-01 00:00:01.5')", "1500"],
    // Rounds toward zero even before 1970, as DuckDB does.
    inKernels(strictFunction("epoch_ms", ["timestamp"], "i64", (time) => time / 1000n)),
  ),
  documented(
    ["epoch_us(time)", "Microseconds since 1970.", "epoch_us(TIMESTAMP '1970-01-01 00:00:01.5')", "1500000"],
    inKernels(strictFunction("epoch_us", ["timestamp"], "i64", (time) => time)),
  ),
  documented(
    [
      "to_timestamp(seconds)",
      "Converts seconds since 1970 to a timestamp.",
      "to_timestamp(1.5)",
      "1970-01-01T00:00:01.5Z",
    ],
    inKernels(strictFunction("to_timestamp", ["f64"], "timestamp", timeOfSeconds)),
  ),
  documented(
    [
      "strftime(time, format)",
      "Formats a timestamp with [format specifiers](#format-specifiers).",
      "strftime(TIMESTAMP '2024-03-04 08:58:30', '%d.%m.%Y %H:%M')",
      "04.03.2024 08:58",
    ],
    strictFunction("strftime", ["timestamp", "string"], "string", formatTime),
  ),
  documented(
    [
      "strptime(text, format)",
      "Parses a timestamp. NULL if the string does not match the format.",
      "strptime('04.03.2024 08:58', '%d.%m.%Y %H:%M')",
      "2024-03-04T08:58:00Z",
    ],
    strictFunction("strptime", ["string", "string"], "timestamp", timeByPattern),
    "try_strptime",
  ),
];
