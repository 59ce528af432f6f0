/** Reference implementation of the kernel for strftime patterns such as `%d-%b-%Y %T`. */

import { MONTH_ABBREVIATIONS } from "../../base/time-units.js";
import { fromLogZone, isLogZoneName } from "./log-zone.js";
import { monthNames } from "./month-names.js";
import { ZONE_MINUTES } from "./zone-names.js";

/** The parts parsed so far, and the offset of the next one. */
interface Reading {
  readonly text: string;
  cursor: number;
  year?: number;
  month: number;
  day: number;
  hour: number;
  minute: number;
  second: number;
  micros: bigint;
  /** Undefined if the timestamp has no zone. */
  zoneMinutes?: number;
}

function take(reading: Reading, pattern: RegExp): RegExpExecArray | undefined {
  pattern.lastIndex = reading.cursor;
  const match = pattern.exec(reading.text);
  if (match !== null) reading.cursor = pattern.lastIndex;
  return match ?? undefined;
}

function takeNumber(reading: Reading, pattern: RegExp): number | undefined {
  const digits = take(reading, pattern)?.[0];
  return digits === undefined ? undefined : Number(digits);
}

/** One or two digits, optionally padded with a space. */
const PADDED = / \d|\d{1,2}/y;

/** `AM`, `pm` or `p. m.`. JavaScript writes non-breaking spaces around them. */
const MERIDIEM = /[\x80-\xff]*([ap])(?:m|\.[ \x80-\xff]*m\.?)/iy;

/** The parser of each directive. It returns false if the directive does not match. */
const DIRECTIVES: Readonly<Record<string, (reading: Reading) => boolean>> = {
  Y: (reading) => set(reading, "year", takeNumber(reading, /\d{4}/y)),
  y: (reading) => {
    const year = takeNumber(reading, /\d{2}/y);
    return set(reading, "year", year === undefined ? year : year + (year < 69 ? 2000 : 1900));
  },
  m: (reading) => set(reading, "month", takeNumber(reading, PADDED)),
  d: (reading) => set(reading, "day", takeNumber(reading, PADDED)),
  b: (reading) =>
    set(reading, "month", MONTH_ABBREVIATIONS.indexOf(take(reading, /[\s\S]{3}/y)?.[0] ?? "") + 1) && reading.month > 0,
  B: (reading) => {
    const word = take(reading, /\d{0,2}[A-Za-z\x80-\xff]+\.?/y)?.[0] ?? "";
    const name = word.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
    return set(reading, "month", monthNames().find(([start]) => name.startsWith(start))?.[1]);
  },
  a: (reading) => take(reading, /[A-Za-z]{3}/y) !== undefined,
  H: (reading) => set(reading, "hour", takeNumber(reading, PADDED)),
  M: (reading) => set(reading, "minute", takeNumber(reading, /\d{2}/y)),
  S: (reading) => {
    if (!set(reading, "second", takeNumber(reading, /\d{2}/y))) return false;
    reading.micros = BigInt((take(reading, /[.,](\d+)/y)?.[1] ?? "").slice(0, 6).padEnd(6, "0"));
    return true;
  },
  f: (reading) => {
    const digits = take(reading, /\d+/y)?.[0];
    reading.micros = BigInt((digits ?? "").slice(0, 6).padEnd(6, "0"));
    return digits !== undefined;
  },
  // The groups of a fraction after its milliseconds, as in `.104.221` and `.104.221.950`.
  g: (reading) => {
    const micros = take(reading, /(?<=([^\d]))(\d{3})(?:\1?\d{3})?(?!\d)/y)?.[2];
    reading.micros += BigInt(micros ?? 0);
    return micros !== undefined;
  },
  i: (reading) => set(reading, "second", takeNumber(reading, /\d{2}/y)),
  p: (reading) => {
    const half = take(reading, MERIDIEM)?.[1]?.toLowerCase();
    if (half === undefined || reading.hour < 1 || reading.hour > 12) return false;
    return set(reading, "hour", (reading.hour % 12) + (half === "p" ? 12 : 0));
  },
  z: (reading) => {
    takeOffset(reading);
    return true;
  },
  // Like `z`. ModSecurity 2 repeats the sign of a negative offset, as in `--0500` and `--03-30`.
  o: (reading) => {
    const [doubled, hours, minutes] = take(reading, / --([01]\d|2[0-3])-?([0-5]\d)/y) ?? [];
    if (doubled === undefined) takeOffset(reading);
    else reading.zoneMinutes = -(Number(hours) * 60 + Number(minutes));
    return true;
  },
  Z: (reading) => {
    if (takeOffset(reading)) return true;
    const name = take(reading, /[A-Za-z]{1,6}/y)?.[0] ?? "";
    if (isLogZoneName(name)) return true;
    return set(reading, "zoneMinutes", Object.hasOwn(ZONE_MINUTES, name) ? ZONE_MINUTES[name] : undefined);
  },
};

type NumberPart = "year" | "month" | "day" | "hour" | "minute" | "second" | "zoneMinutes";

function set(reading: Reading, part: NumberPart, value: number | undefined): boolean {
  if (value !== undefined) reading[part] = value;
  return value !== undefined;
}

/** Reads `Z`, `+hh:mm`, `+hhmm` or `+hh`, with an optional space before the sign. */
function takeOffset(reading: Reading): boolean {
  // After the name of UTC, one digit suffices, as in `GMT+2`.
  const offset = take(reading, /[Zz]| ?([+-])([01]\d|2[0-3]|(?<=[A-Za-z][CT].)\d(?!\d))(?::?([0-5]\d))?/y);
  if (offset === undefined) return false;
  const [, sign, hours = "0", minutes = "0"] = offset;
  reading.zoneMinutes = (Number(hours) * 60 + Number(minutes)) * (sign === "-" ? -1 : 1);
  return true;
}

/** Parses the timestamp at the start of a Latin-1 string. Returns Unix microseconds and the length consumed. */
export function parseStrptime(
  pattern: string,
  lastMonth: number,
  text: string,
): { readonly micros: bigint; readonly length: number } | undefined {
  const reading: Reading = {
    text,
    cursor: 0,
    month: 1,
    day: 1,
    hour: 0,
    minute: 0,
    second: 0,
    micros: 0n,
  };
  if (text === "") return undefined;
  for (const [part] of partsOf(pattern)) {
    const directive = part.startsWith("%") ? DIRECTIVES[part.slice(1)] : undefined;
    if (directive !== undefined ? !directive(reading) : text[reading.cursor] !== part) return undefined;
    if (directive === undefined) reading.cursor += 1;
  }
  const { month, day, hour, minute, second, zoneMinutes } = reading;
  if (hour > 23 || minute > 59 || second > 60 || month < 1) return undefined;
  const year = reading.year ?? Math.floor(lastMonth / 12) - (month - 1 <= lastMonth % 12 ? 0 : 1);
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  if (date.getUTCMonth() !== month - 1 || date.getUTCDate() !== day) return undefined;
  const seconds = BigInt(hour * 3600 + (minute - (zoneMinutes ?? 0)) * 60 + second);
  const micros = BigInt(date.getTime()) * 1000n + seconds * 1_000_000n + reading.micros;
  return { micros: zoneMinutes === undefined ? fromLogZone(micros) : micros, length: reading.cursor };
}

/** Splits a pattern into directives and characters, expanding `%T` and `%F`. */
function partsOf(pattern: string): Iterable<RegExpExecArray> {
  return pattern
    .replaceAll("%T", "%H:%M:%S")
    .replaceAll("%F", "%Y-%m-%d")
    .matchAll(/%[A-Za-z]|[\s\S]/g);
}

const KNOWN = new Set(Object.keys(DIRECTIVES));

/** The directive letters of SQL. Only inferred layouts have `g` and `o`. */
export const STRPTIME_LETTERS: readonly string[] = [...KNOWN, "F", "T"].filter((letter) => !"go".includes(letter));

/**
 * Encodes a pattern for the kernel: NUL-terminated, with the high bit set on directive letters. For `%B`, a list of
 * {u8 length, u8 month, bytes} and another NUL follow.
 */
export function patternBytes(pattern: string): Uint8Array {
  const codes = Array.from(partsOf(pattern), ([part]) => {
    const letter = part.startsWith("%") ? part.slice(1) : "";
    return KNOWN.has(letter) ? letter.charCodeAt(0) | 0x80 : part.charCodeAt(0);
  });
  if (!pattern.includes("%B")) return Uint8Array.from([...codes, 0]);
  const names = monthNames().flatMap(([start, month]) => [start.length, month, ...Buffer.from(start, "latin1")]);
  return Uint8Array.from([...codes, 0, ...names, 0]);
}
