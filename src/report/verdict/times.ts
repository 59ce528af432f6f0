/** Formats times and durations. All times are seconds since 1970 in the cube's time zone. */

import { MONTH_ABBREVIATIONS } from "../../base/time-units.js";
import { DAY, HOUR, MINUTE } from "../time-slots.js";

export const WEEKDAYS = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"] as const;

const dateOf = (seconds: number): Date => new Date(seconds * 1000);
export const twoDigits = (value: number): string => String(value).padStart(2, "0");
export const hourOfDay = (seconds: number): number => dateOf(seconds).getUTCHours();
export const weekdayOf = (seconds: number): number => dateOf(seconds).getUTCDay();
export const yearOf = (seconds: number): number => dateOf(seconds).getUTCFullYear();

/** For example, `17 May`. */
const dateText = (seconds: number): string => `${dateOf(seconds).getUTCDate()} ${monthName(seconds)}`;
/** For example, `Sun 17 May`. */
export const dayText = (seconds: number): string => `${WEEKDAYS[weekdayOf(seconds)]} ${dateText(seconds)}`;
/** For example, `10:05`. */
export const clockText = (seconds: number): string =>
  `${twoDigits(hourOfDay(seconds))}:${twoDigits(dateOf(seconds).getUTCMinutes())}`;
export const monthName = (seconds: number): string => MONTH_ABBREVIATIONS[dateOf(seconds).getUTCMonth()] ?? "";
/** Formats a time for a SQL literal. */
export const wallTimeText = (seconds: number): string => dateOf(seconds).toISOString().slice(0, 19).replace("T", " ");

/** Returns the start of every `step`-th month between two times. */
export function monthsBetween(from: number, to: number, step: number): readonly number[] {
  const first = dateOf(from);
  const found: number[] = [];
  for (let month = 1; ; month += step) {
    const time = Date.UTC(first.getUTCFullYear(), first.getUTCMonth() + month, 1) / 1000;
    if (time >= to) return found;
    found.push(time);
  }
}

/** For example, `24 hours`, `7 days` or `hour`. */
export function lengthText(seconds: number): string {
  if (seconds % DAY === 0 && seconds > DAY) return `${seconds / DAY} days`;
  if (seconds === DAY) return "24 hours";
  if (seconds % HOUR === 0) return seconds === HOUR ? "hour" : `${seconds / HOUR} hours`;
  return `${seconds / MINUTE} minutes`;
}

/** Formats a time range, with times of day unless `areDays` is set. */
export function rangeText(from: number, to: number, areDays: boolean): string {
  const last = dayText(to - 1);
  if (areDays) return dayText(from) === last ? last : `${dayText(from)} to ${last}`;
  if (dayText(from) === last) return `${last}, ${clockText(from)} to ${clockText(to)}`;
  return `${dayText(from)} ${clockText(from)} to ${dayText(to)} ${clockText(to)}`;
}
