/**
 * The timestamps that CAST parses, as spreadsheets and servers write them, such as `14.03.2026 08:15` and `14/Mar/2026:08:15:00
 * +0100`. With dots, the month always comes second. With slashes, the order depends on the country, so `03/04/2026` is
 * not accepted.
 */

import { STRPTIME_LETTERS } from "../../time/strptime.js";
import { parseTime } from "../../time/time-layouts.js";

/** strftime formats. `%z` accepts an optional offset, and `%T` an optional fraction. */
const PATTERNS = [
  "%FT%T%z",
  "%F %T%z",
  "%FT%H:%M%z",
  "%F %H:%M",
  "%F",
  "%d/%b/%Y:%T%z",
  "%d.%m.%Y",
  "%d.%m.%Y %H:%M",
  "%d.%m.%Y %T",
  "%d.%m.%Y, %T",
  "%d %b %Y %T%z",
  "%d-%b-%Y %T",
];

const SPELLED = /^(?:\d{4}-\d\d-\d\d|\d{1,2}\.\d{1,2}\.\d{4}|\d{1,2}([/ -])[A-Z][a-z]{2}\1\d{4})/;

/** Returns microseconds since 1970, or undefined unless the whole string is such a timestamp. */
export function parseSpelledTime(text: string): bigint | undefined {
  if (!SPELLED.test(text)) return undefined;
  for (const pattern of PATTERNS) {
    const micros = parseWhole(text, pattern);
    if (micros !== undefined) return micros;
  }
  return undefined;
}

/** Returns UTF-8 with one character per byte. */
const asBytes = (text: string): string => (/[^\0-\x7f]/.test(text) ? Buffer.from(text).toString("latin1") : text);

function parseWhole(text: string, pattern: string): bigint | undefined {
  const bytes = asBytes(text);
  const time = parseTime({ strptime: asBytes(pattern) }, bytes);
  return time?.length === bytes.length ? time.micros : undefined;
}

/** The format specifiers of `strptime`. */
export const STRPTIME_SPECIFIERS: readonly string[] = [...STRPTIME_LETTERS, "I", "A", "-d", "-m", "-H", "-I"];

const LONG_NAMES =
  /(?<![a-z])(January|February|March|April|June|July|August|September|October|November|December|(?:Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day)(?![a-z])/g;

/** Maps specifiers to those of the timestamp parser, which accepts one or two digits, and a fraction after `%S`. */
const asRead = (pattern: string): string =>
  pattern
    .replace(/%-([dmHI])/g, "%$1")
    .replaceAll("%S.%f", "%S")
    .replace(/%([IAB])/g, (_, letter: string) => (letter === "I" ? "%H" : `%${letter.toLowerCase()}`));

/** Parses a whole string with a strftime format. Returns null if it does not match. */
export function timeByPattern(text: string, pattern: string): bigint | null {
  const written = /%[AB]/.test(pattern) ? text.replace(LONG_NAMES, (name) => name.slice(0, 3)) : text;
  return parseWhole(written, asRead(pattern)) ?? null;
}
