/**
 * The proleptic Gregorian calendar in UTC, in microseconds since 1970, without leap seconds. It avoids Date, and years
 * may be negative. Day numbers follow Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms".
 */

export const MICROS_PER_SECOND = 1_000_000n;
export const MICROS_PER_MINUTE = 60n * MICROS_PER_SECOND;
export const MICROS_PER_HOUR = 60n * MICROS_PER_MINUTE;
export const MICROS_PER_DAY = 24n * MICROS_PER_HOUR;

export interface CivilDate {
  readonly year: number;
  /** 1 to 12. */
  readonly month: number;
  /** 1 to 31. */
  readonly day: number;
}

const DAYS_PER_ERA = 146_097;
const YEARS_PER_ERA = 400;
/** Days from 0000-03-01, the start of an era, to 1970-01-01. */
const DAYS_TO_1970 = 719_468;

/** Converts a date to days since 1970-01-01. */
export function daysOfDate({ year, month, day }: CivilDate): number {
  const marchYear = month <= 2 ? year - 1 : year;
  const era = Math.floor(marchYear / YEARS_PER_ERA);
  const yearOfEra = marchYear - era * YEARS_PER_ERA;
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const dayOfEra = yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + dayOfYear;
  return era * DAYS_PER_ERA + dayOfEra - DAYS_TO_1970;
}

/** The inverse of {@link daysOfDate}. */
export function dateOfDays(days: number): CivilDate {
  const shifted = days + DAYS_TO_1970;
  const era = Math.floor(shifted / DAYS_PER_ERA);
  const dayOfEra = shifted - era * DAYS_PER_ERA;
  const yearOfEra = Math.floor(
    (dayOfEra - Math.floor(dayOfEra / 1460) + Math.floor(dayOfEra / 36_524) - Math.floor(dayOfEra / 146_096)) / 365,
  );
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const marchMonth = Math.floor((5 * dayOfYear + 2) / 153);
  const day = dayOfYear - Math.floor((153 * marchMonth + 2) / 5) + 1;
  const month = marchMonth < 10 ? marchMonth + 3 : marchMonth - 9;
  return { year: era * YEARS_PER_ERA + yearOfEra + (month <= 2 ? 1 : 0), month, day };
}

/** 1970-01-01 was four days after a Sunday. */
const SUNDAY_OFFSET = 4;
const DAYS_PER_WEEK = 7;

/** Returns 0 for Sunday through 6 for Saturday. */
export const dayOfWeek = (days: number): number =>
  (((days + SUNDAY_OFFSET) % DAYS_PER_WEEK) + DAYS_PER_WEEK) % DAYS_PER_WEEK;

export const isoDayOfWeek = (days: number): number => dayOfWeek(days) || DAYS_PER_WEEK;

export const dayOfYear = (days: number): number =>
  days - daysOfDate({ year: dateOfDays(days).year, month: 1, day: 1 }) + 1;

/** Returns the ISO 8601 week and year. A week belongs to the year of its Thursday. */
export function isoWeekOf(days: number): { readonly year: number; readonly week: number } {
  const thursday = days - isoDayOfWeek(days) + 4;
  return { year: dateOfDays(thursday).year, week: Math.ceil(dayOfYear(thursday) / DAYS_PER_WEEK) };
}

/** Rounds toward negative infinity, so that times before 1970 are also truncated downward. */
export function floorTo(value: bigint, step: bigint): bigint {
  const remainder = value % step;
  return value - (remainder < 0n ? remainder + step : remainder);
}

export const dayOfMicros = (micros: bigint): number => Number(floorTo(micros, MICROS_PER_DAY) / MICROS_PER_DAY);

const TIMESTAMP =
  /^\s*(\d{4})-(\d{1,2})-(\d{1,2})(?:[T ](\d{1,2}):(\d{2})(?::(\d{2})(?:\.(\d{1,9}))?)?\s*(Z|UTC|[+-]\d{2}(?::?\d{2})?)?)?\s*$/i;

/**
 * Parses `2024-01-31` or `2024-01-31 12:30[:59[.123456]]`, optionally with `T` and a zone (`Z`, `+02:00`), into
 * microseconds since 1970. The default zone is UTC. Returns undefined for other text and for invalid dates.
 */
export function parseTimestamp(text: string): bigint | undefined {
  const match = TIMESTAMP.exec(text);
  if (match === null) return undefined;
  const [, year, month, day, hour = "0", minute = "0", second = "0", fraction = "", zone = "Z"] = match;
  const date = { year: Number(year), month: Number(month), day: Number(day) };
  const days = daysOfDate(date);
  const back = dateOfDays(days);
  if (date.month < 1 || date.month > 12 || back.month !== date.month || back.day !== date.day) return undefined;
  if (Number(hour) > 23 || Number(minute) > 59 || Number(second) > 59) return undefined;
  return (
    BigInt(days) * MICROS_PER_DAY +
    BigInt(hour) * MICROS_PER_HOUR +
    BigInt(minute) * MICROS_PER_MINUTE +
    BigInt(second) * MICROS_PER_SECOND +
    BigInt(fraction.slice(0, 6).padEnd(6, "0")) -
    zoneMicros(zone)
  );
}

function zoneMicros(zone: string): bigint {
  const match = /^([+-])(\d{2}):?(\d{2})?$/.exec(zone);
  if (match === null) return 0n;
  const [, sign, hours = "0", minutes = "0"] = match;
  const distance = BigInt(hours) * MICROS_PER_HOUR + BigInt(minutes) * MICROS_PER_MINUTE;
  return sign === "-" ? -distance : distance;
}

const pad = (value: number | bigint, width: number): string => value.toString().padStart(width, "0");

/** The most recently formatted second, which consecutive records usually share. */
let lastSecond = { start: 0n, end: 0n, date: "", time: "" };

/** Formats the date, the time of day, and the fraction without trailing zeros, which may be empty. */
export function timestampParts(micros: bigint): { date: string; time: string; fraction: string } {
  if (micros < lastSecond.start || micros >= lastSecond.end) lastSecond = secondOf(micros);
  const { start, date, time } = lastSecond;
  let [digits, places] = [Number(micros - start), 6];
  for (; places > 0 && digits % 10 === 0; places -= 1) digits /= 10;
  return { date, time, fraction: places === 0 ? "" : pad(digits, places) };
}

function secondOf(micros: bigint): typeof lastSecond {
  const { year, month, day } = dateOfDays(dayOfMicros(micros));
  const start = floorTo(micros, MICROS_PER_SECOND);
  const seconds = Number((start - floorTo(micros, MICROS_PER_DAY)) / MICROS_PER_SECOND);
  const yearText = year < 0 ? `-${pad(-year, 6)}` : year > 9999 ? `+${pad(year, 6)}` : pad(year, 4);
  return {
    start,
    end: start + MICROS_PER_SECOND,
    date: `${yearText}-${pad(month, 2)}-${pad(day, 2)}`,
    time: `${pad(Math.floor(seconds / 3600), 2)}:${pad(Math.floor(seconds / 60) % 60, 2)}:${pad(seconds % 60, 2)}`,
  };
}

/** Formats as ISO 8601 in UTC, such as `2024-01-31T12:30:59Z`. A zero fraction is omitted. */
export function isoTimestamp(micros: bigint): string {
  const { date, time, fraction } = timestampParts(micros);
  return `${date}T${time}${fraction === "" ? "" : `.${fraction}`}Z`;
}
