/** Defines which values are timestamps for `_time`. The kernel handles the common forms and falls back to this code. */

import { parseSpelledTime } from "../../functions/scalar/spelled-times.js";
import { fromLogZone } from "../../time/log-zone.js";
import { parseTime } from "../../time/time-layouts.js";
import { hasOffset } from "../../time/time-zone.js";

const NUMBER = /^(\d+)(?:\.(\d+))?(?:[eE]\+?(\d+))?$/;
/** Digits of a Unix time in seconds, milliseconds, microseconds and nanoseconds. */
const EPOCH_DIGITS: readonly number[] = [10, 13, 16, 19];
const MICROSECOND_DIGITS = 16;
/** Must match kernels/assembly/picks.ts. */
const MIN_LENGTH = 8;
/** The weekday of `Mon, 02 Mar 2026 10:15:30 GMT`. */
const WEEKDAY = /^[A-Z][a-z]{2}, /;
/** `Mon Mar 02 2026 11:15:30 GMT+0100 (Central European Standard Time)`. */
const JAVASCRIPT = /^\w{3} \w{3} \d\d \d{4} [\d:]{8} GMT[+-]\d{4}(?: \(.*\))?$/;
/** What Go and Java append to a time with an offset: ` CET m=+0.01`, `[Europe/Berlin]`. */
const ZONE_SUFFIX = /(?<=[+-]\d\d:?\d\d|Z)(?: [A-Z]{3,5}(?: m=\S+)?|\[[\w/+-]+\])$/;

/**
 * Returns Unix microseconds, or null unless the whole text is a timestamp. A number counts only if it falls between 2001
 * and 2128 in one of the four units. That range determines the unit, and excludes most durations and counters.
 */
export function timeOfText(text: string): bigint | null {
  if (text.length < MIN_LENGTH) return null;
  const [, whole, fraction = "", exponent = "0"] = NUMBER.exec(text) ?? [];
  if (whole !== undefined) {
    if (!/^[1-4]/.test(whole) || !EPOCH_DIGITS.includes(whole.length + Number(exponent))) return null;
    return BigInt((whole + fraction).slice(0, MICROSECOND_DIGITS).padEnd(MICROSECOND_DIGITS, "0"));
  }
  if (JAVASCRIPT.test(text)) return parseTime({ strptime: "%a %b %d %Y %T GMT%z" }, text)?.micros ?? null;
  const bare = text.replace(ZONE_SUFFIX, "").replace(WEEKDAY, "");
  const time = /^[\d,.]+$/.test(bare) ? undefined : parseTime("any", bare);
  if (time?.length === bare.length) return time.micros;
  const spelled = bare.replace(/ (?:GMT|UTC)$/, "Z");
  const micros = parseSpelledTime(spelled) ?? null;
  return micros === null || hasOffset(spelled) ? micros : fromLogZone(micros);
}
