/** The internal functions for intervals as text, calendar months and times of day. */

import { ScalarError } from "../../errors/scalar-error.js";
import { MICROS_PER_DAY, parseTimestamp, timestampParts } from "../../time/calendar.js";
import type { ScalarFunction } from "../scalar-function.js";
import { strictFunction, stringFunction } from "./define-function.js";
import { shiftMonths } from "./time-differences.js";

function clockText(micros: bigint): string {
  const { time, fraction } = timestampParts(micros);
  return fraction === "" ? time : `${time}.${fraction}`;
}

/** Formats microseconds as DuckDB formats the difference of two timestamps, such as `2 days 03:00:00.5`. */
function intervalText(micros: bigint): string {
  const [days, rest] = [micros / MICROS_PER_DAY, micros % MICROS_PER_DAY];
  const clock = rest < 0n ? `-${clockText(-rest)}` : clockText(rest);
  return days === 0n ? clock : `${days} ${days * days === 1n ? "day" : "days"}${rest === 0n ? "" : ` ${clock}`}`;
}

/** Returns the time of day in `9:30` or in a timestamp as `09:30:00`, which sorts correctly as text. NULL if there is none. */
export function timeOfDay(text: string): string | null {
  const micros = parseTimestamp(`1970-01-01 ${text.trim().replace(/^\d:/, "0$&")}`) ?? parseTimestamp(text);
  return micros === undefined || text.trim() === "" ? null : clockText(micros);
}

/** Throws a ScalarError on overflow. */
export function addMonths(micros: bigint, months: number): bigint {
  const shifted = shiftMonths(micros, months);
  if (BigInt.asIntN(64, shifted) === shifted) return shifted;
  throw new ScalarError("overflow", `adding ${months} months is out of range`);
}

export const DURATIONS: readonly ScalarFunction[] = [
  strictFunction("interval_text", ["interval"], "string", intervalText),
  strictFunction("add_months", ["timestamp", "i64"], "timestamp", (time, months) => addMonths(time, Number(months))),
  stringFunction("time_of_day", "string", timeOfDay),
];
