/** `strftime`, which formats timestamps with C's format specifiers. */

import {
  type CivilDate,
  dateOfDays,
  dayOfMicros,
  daysOfDate,
  floorTo,
  isoWeekOf,
  MICROS_PER_DAY,
} from "../../time/calendar.js";

const MONTHS = "January February March April May June July August September October November December".split(" ");
const DAYS = "Sunday Monday Tuesday Wednesday Thursday Friday Saturday".split(" ");

const DAYS_PER_WEEK = 7;

const pad = (value: number, width = 2): string => String(value).padStart(width, "0");
const monthName = ({ month }: TimeFields): string => MONTHS[month - 1] ?? "";
const dayName = ({ weekday }: TimeFields): string => DAYS[weekday] ?? "";
const twoDigitYear = ({ year }: TimeFields): number => ((year % 100) + 100) % 100;
const halfDayHour = ({ hour }: TimeFields): number => hour % 12 || 12;
/** Returns the week of the year, where week 1 starts on the first `firstDay`. Earlier days are in week 0. */
const weekFrom = (firstDay: number, { yearDay, weekday }: TimeFields): number =>
  Math.floor((yearDay + DAYS_PER_WEEK - 1 - ((weekday - firstDay + DAYS_PER_WEEK) % DAYS_PER_WEEK)) / DAYS_PER_WEEK);

interface TimeFields extends CivilDate {
  readonly weekday: number;
  readonly yearDay: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  readonly micros: number;
  readonly epochSeconds: bigint;
  /** Per ISO 8601. */
  readonly isoYear: number;
  readonly isoWeek: number;
}

const SPECIFIERS: Readonly<Record<string, (time: TimeFields) => string>> = {
  Y: ({ year }) => pad(year, 4),
  y: (time) => pad(twoDigitYear(time)),
  m: ({ month }) => pad(month),
  d: ({ day }) => pad(day),
  H: ({ hour }) => pad(hour),
  I: (time) => pad(halfDayHour(time)),
  M: ({ minute }) => pad(minute),
  S: ({ second }) => pad(second),
  f: ({ micros }) => pad(micros, 6),
  g: ({ micros }) => pad(Math.floor(micros / 1000), 3),
  p: ({ hour }) => (hour < 12 ? "AM" : "PM"),
  B: monthName,
  b: (time) => monthName(time).slice(0, 3),
  A: dayName,
  a: (time) => dayName(time).slice(0, 3),
  j: ({ yearDay }) => pad(yearDay, 3),
  w: ({ weekday }) => String(weekday),
  u: ({ weekday }) => String(weekday || DAYS_PER_WEEK),
  G: ({ isoYear }) => pad(isoYear, 4),
  V: ({ isoWeek }) => pad(isoWeek),
  U: (time) => pad(weekFrom(0, time)),
  W: (time) => pad(weekFrom(1, time)),
  s: ({ epochSeconds }) => String(epochSeconds),
  "%": () => "%",
  "-d": ({ day }) => String(day),
  "-m": ({ month }) => String(month),
  "-y": (time) => String(twoDigitYear(time)),
  "-H": ({ hour }) => String(hour),
  "-I": (time) => String(halfDayHour(time)),
  "-M": ({ minute }) => String(minute),
  "-S": ({ second }) => String(second),
  "-j": ({ yearDay }) => String(yearDay),
};

/** Specifiers that are shorthand for several others. */
const SHORT_FORMS: ReadonlyMap<string, string> = new Map([
  ["F", "%Y-%m-%d"],
  ["T", "%H:%M:%S"],
  ["R", "%H:%M"],
  ["x", "%Y-%m-%d"],
  ["X", "%H:%M:%S"],
  ["c", "%Y-%m-%d %H:%M:%S"],
]);

/** All format specifiers, without `%`. */
export const STRFTIME_SPECIFIERS: readonly string[] = [...Object.keys(SPECIFIERS), ...SHORT_FORMS.keys()];

/** The descriptions of the specifiers for the manual, grouped by kind. */
export const SPECIFIER_MANUALS: readonly (readonly [letters: readonly string[], description: string])[] = [
  [["Y", "y", "-y"], "the year, or its last two digits"],
  [["m", "-m", "B", "b"], "the month: 03, 3, March, Mar"],
  [["d", "-d", "j", "-j"], "the day of the month: 04, 4; the day of the year: 064, 64"],
  [["A", "a", "w", "u"], "the day of the week: Monday, Mon; 0 to 6 from Sunday; 1 to 7 from Monday"],
  [["H", "-H", "I", "-I", "p"], "the hour on a 24-hour clock, on a 12-hour clock, and AM or PM"],
  [["M", "-M", "S", "-S"], "the minute, the second"],
  [["f", "g"], "microseconds, milliseconds"],
  [["G", "V"], "the ISO 8601 year and week"],
  [["U", "W"], "the week of the year, counted from the first Sunday or the first Monday"],
  [["s"], "seconds since 1970"],
  [["F", "x"], "`%Y-%m-%d`"],
  [["T", "X", "R"], "`%H:%M:%S`, `%H:%M:%S`, `%H:%M`"],
  [["c"], "`%Y-%m-%d %H:%M:%S`"],
  [["%"], "a percent sign"],
];

/** Returns the first specifier of a format that is not in `known`, including its `%`, or undefined. */
export const unknownSpecifier = (format: string, known: readonly string[]): string | undefined =>
  Array.from(format.matchAll(/%(-?.?)/gsu)).find(([, specifier = ""]) => !known.includes(specifier))?.[0];

/** Units of `date_trunc`, largest first. */
const UNITS = ["day", "hour", "minute", "second", "millisecond", "microsecond"] as const;
type Unit = (typeof UNITS)[number];

/** The time-of-day specifiers, with the smallest unit that each needs. */
const CLOCK_UNITS: ReadonlyMap<string, Unit> = new Map([
  ...["H", "-H", "I", "-I", "p"].map((specifier) => [specifier, "hour"] as const),
  ...["M", "-M"].map((specifier) => [specifier, "minute"] as const),
  ...["S", "-S"].map((specifier) => [specifier, "second"] as const),
  ["g", "millisecond"],
  ["f", "microsecond"],
]);

/** A part of a format that depends on either the time of day or the whole timestamp, truncated to a unit. */
export interface TimeFormatPiece {
  readonly format: string;
  readonly unit: Unit;
  readonly isClock: boolean;
}

export const finerUnit = (one: Unit, other: Unit): Unit => (UNITS.indexOf(one) > UNITS.indexOf(other) ? one : other);

const withLongForms = (format: string): string =>
  format.replace(/%(.?)/gsu, (specifier, name: string) => SHORT_FORMS.get(name) ?? specifier);

/**
 * Splits `%F at %T` into `%Y-%m-%d at ` for the date and `%H:%M:%S` for the time of day. Concatenating their output
 * gives the whole.
 */
export function timeFormatPieces(format: string): readonly TimeFormatPiece[] {
  const pieces: TimeFormatPiece[] = [];
  for (const [token, specifier = "%"] of withLongForms(format).matchAll(/%(-?.?)|[^%]+/gsu)) {
    const clockUnit = CLOCK_UNITS.get(specifier);
    const last = pieces.at(-1);
    const isClock = specifier === "%" ? last?.isClock === true : clockUnit !== undefined;
    const unit = clockUnit ?? (specifier === "s" ? "second" : "day");
    if (last?.isClock !== isClock) pieces.push({ format: token, unit, isClock });
    else pieces.splice(-1, 1, { format: last.format + token, unit: finerUnit(last.unit, unit), isClock });
  }
  return pieces;
}

export function formatTime(micros: bigint, format: string): string {
  const days = dayOfMicros(micros);
  const { year, month, day } = dateOfDays(days);
  const ofDay = Number(micros - floorTo(micros, MICROS_PER_DAY));
  const seconds = Math.floor(ofDay / 1e6);
  const iso = isoWeekOf(days);
  const fields: TimeFields = {
    year,
    month,
    day,
    weekday: (((days + 4) % 7) + 7) % 7,
    yearDay: days - daysOfDate({ year, month: 1, day: 1 }) + 1,
    hour: Math.floor(seconds / 3600),
    minute: Math.floor(seconds / 60) % 60,
    second: seconds % 60,
    micros: ofDay % 1e6,
    epochSeconds: floorTo(micros, 1_000_000n) / 1_000_000n,
    isoYear: iso.year,
    isoWeek: iso.week,
  };
  return withLongForms(format).replace(
    /%(-?.?)/gsu,
    (form, specifier: string) => SPECIFIERS[specifier]?.(fields) ?? form,
  );
}
