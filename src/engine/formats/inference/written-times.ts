/**
 * Reads the times of day in a line without any format, as a person would. Comparing them with `_time` finds an ignored
 * zone or a misread timestamp in every format at once.
 */

import { timeZoneNamed } from "../../time/time-zone.js";
import { ZONE_MINUTES } from "../../time/zone-names.js";
import { formatByName } from "../definitions/formats.js";
import { hasProse } from "../lines/line-kinds.js";
import { spread } from "../lines/sample-lines.js";
import { latin1Of } from "../model/latin1.js";
import { lineTime } from "../parsing/parse-line.js";

interface Clock {
  /** Seconds since midnight, as written. */
  readonly seconds: number;
  /** An offset such as `+02:00`, an abbreviation or an IANA name. */
  readonly zone: string | undefined;
  readonly start: number;
  readonly end: number;
}

const DAY_SECONDS = 86_400;
const ZONE_STEP_SECONDS = 15 * 60;
/** Two timestamps of one event differ by at most this much. */
const MAX_DELAY_SECONDS = 2;
/** Number of leading bytes in which times are looked for. */
const REACH_BYTES = 2048;
const PROBED_LINES = 8;

const OFFSET = String.raw`[+-](?:0\d|1[0-4])(?::?(?:00|30|45))?(?![.:]\d|\w)`;
const REGION = String.raw`(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|Etc|US)\\?/[\w\\/+-]+`;
/** Of the words that end like an abbreviation, these are common after a timestamp. */
const ABBREVIATION = String.raw`(?:${Object.keys(ZONE_MINUTES).join("|")}|(?!GET|PUT|SET|NOT|OUT|NAT|JWT|INT)[A-Z]{2}T)\b`;
/** ModSecurity 2 repeats the sign of a negative offset. */
const DOUBLED_SIGN = String.raw`--(?:0\d|1[0-2])(?:00|-?30)\b`;
const ZONE = String.raw`Z\b|${DOUBLED_SIGN}|${OFFSET}|(?:UTC|GMT)[+-]\d\d?(?::?\d\d)?|${REGION}|${ABBREVIATION}`;
/** PHP serializes a date as an object. */
const ZONE_KEY = String.raw`","timezone_type":\d,"timezone":"`;
/** Digits and punctuation before what can only be an offset. */
const BEFORE_OFFSET = String.raw`(?:[ ;_'/-]\d{1,9})?[ \t,;|[\]()<>]{0,3}(?=(?:UTC|GMT)?[+-](?:0\d|1[0-4]):?(?:00|30|45)(?![\w.:]))`;
/** A time of day, then optionally AM or PM, the year of `ctime` or a fraction, and a zone. */
const CLOCKS = new RegExp(
  String.raw`(?<!\d)(\d\d?):(\d\d):(\d\d)(?![:]\d\d\b|\d)(?:[.,: ]\d{3}(?:[.,:_' ]\d{3}){1,2}(?!\d)|[.,:]\d+|[ ;_'/-]\d{1,9}(?= ?[AP]M\b| (?!GET|PUT)[A-Z]{2,3}T\b))?(?:[ \x80-\xff]*([AaPp])\.?[ \x80-\xff]*(?:m\b|M(?![A-Z]{2}|\d)))?(?: \d{4,6}(?![\w/.-]))?(?:(?: ?\(?|, (?=[+-]\d\d:\d\d)|${BEFORE_OFFSET}|${ZONE_KEY})(${ZONE}))?`,
  "g",
);
const ZONE_FIELD = new RegExp(String.raw`\b(?:tz|time_?[zZ]one)"?[=:] ?"?(${ZONE})`);
/** Timestamps that {@link CLOCKS} does not read: Unix times, and those without colons or seconds. */
const OTHER_TIME = /\d{10}|\d[-T:/ ]\d{6}(?!\d)|\d[ T-]\d\d([.-])\d\d\1\d\d|\d,? \d\d?:\d\d(?![:\d])|\de\+?\d/;

/** The names of days and months in a timestamp. */
const DATE_WORDS = /(?:[A-Z][a-z]{2},? +)?(?:\d+ )?[A-Z][a-z]{2} +[\d, ]+$/;
const TIME_KEY = /\b(?:time|timestamp|ts)"?[=:] ?"?[^"]{0,12}$/;

const textOf = (line: Uint8Array): string => latin1Of(line.subarray(0, REACH_BYTES));

/** Compiling {@link CLOCKS} takes milliseconds, which a log with Unix times does not need to spend. */
const clocksIn = (text: string): readonly Clock[] =>
  Array.from(
    /\d:\d\d:/.test(text) ? text.matchAll(CLOCKS) : [],
    ({ 0: all, 1: hour, 2: minute, 3: second, 4: half, 5: zone, index }) => {
      const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0);
      return {
        seconds: hours * 3600 + Number(minute) * 60 + Number(second),
        zone: zone?.replaceAll("\\", ""),
        start: index,
        end: index + all.length,
      };
    },
  );

/** Returns undefined for an IANA name and for an unknown abbreviation. */
function minutesEast(zone = "UTC"): number | undefined {
  const [, sign, hours, minutes = "0"] = /([+-])(\d\d?)[:-]?(\d\d)?$/.exec(zone) ?? [];
  if (sign === undefined || zone.includes("/")) return zone === "Z" ? 0 : ZONE_MINUTES[zone];
  return (Number(hours) * 60 + Number(minutes)) * (sign === "-" ? -1 : 1);
}

/** Returns the seconds by which a clock, in its zone or else in UTC, is ahead of a time. The result is below one day. */
function leadOf({ seconds, zone }: Pick<Clock, "seconds" | "zone">, micros: bigint): number {
  const lead = seconds - (minutesEast(zone) ?? Number.NaN) * 60 - Number(micros / 1_000_000n);
  return ((lead % DAY_SECONDS) + DAY_SECONDS) % DAY_SECONDS;
}

/** Whether `micros` is none of the times in a line, or ignores a zone under a key such as `tz`. Times without a zone must have been read as UTC. */
export function isMisread(line: Uint8Array, micros: bigint): boolean {
  const text = textOf(line);
  const clocks = clocksIn(text);
  if (clocks.length > 0 && minutesEast(ZONE_FIELD.exec(text)?.[1]) !== 0 && lacksZone(line, micros)) return true;
  if (clocks.length === 0 || line.length > REACH_BYTES || clocks.some((clock) => leadOf(clock, micros) === 0))
    return false;
  return ignoredZoneIn(clocks, micros) !== undefined || !OTHER_TIME.test(text);
}

/** Whether `micros` comes from a time without a zone. */
export function lacksZone(line: Uint8Array, micros: bigint): boolean {
  const sources = clocksIn(textOf(line)).filter((clock) => leadOf(clock, micros) === 0);
  return sources.length > 0 && sources.every(({ zone }) => zone === undefined);
}

/** Finds Unix seconds in the place of a timestamp: in brackets, or before a colon. */
function epochIn(text: string): Clock | undefined {
  const { 0: digits, index = 0 } = /(?<=[ [])1\d{9}(?=(?:\.\d+)?[\]:] )/.exec(text) ?? { 0: undefined };
  if (digits === undefined) return undefined;
  return { seconds: Number(digits) % DAY_SECONDS, zone: "Z", start: index, end: index + digits.length };
}

/** Whether a line has two timestamps that differ by the offset of a zone, and one of them has no zone. */
export function showsLocalTime(line: Uint8Array): boolean {
  const text = textOf(line);
  const [first, second = epochIn(text)] = clocksIn(text);
  if (first === undefined || second === undefined || (first.zone !== undefined && second.zone !== undefined))
    return false;
  // A time in a sentence is that of another event.
  const between = text.slice(first.end, second.start);
  if (hasProse(between.replace(/^ \S+ \S+: /, "").replace(DATE_WORDS, "")) && !TIME_KEY.test(between)) return false;
  const micros = BigInt(leadOf(first, 0n) || 0) * 1_000_000n;
  const lead = (leadOf(second, micros) + MAX_DELAY_SECONDS) % DAY_SECONDS;
  return lead >= 2 * ZONE_STEP_SECONDS && lead % ZONE_STEP_SECONDS <= 2 * MAX_DELAY_SECONDS;
}

/** Returns the zone of the first clock if that clock was read as UTC in spite of it. */
function ignoredZoneIn([clock]: readonly Clock[], micros: bigint): string | undefined {
  if (clock === undefined || minutesEast(clock.zone) === 0) return undefined;
  return leadOf({ seconds: clock.seconds, zone: undefined }, micros) === 0 ? clock.zone : undefined;
}

/** Matches wherever {@link CLOCKS} finds a zone other than `Z`, and takes far less time to compile. */
const MAY_HAVE_ZONE = /\d:\d\d:\d\d[\d.,:;_'/|\t ()[\]<>AaPpMm\x80-\xff]*(?:[+-]\d|[A-Z][A-Za-z]|",")/;

/**
 * Returns the zone for `tz(…)` if the timestamps all name the same one in a way that the format does not parse, as in
 * `10:15:30 Europe/Berlin` and `10:15:30 2026 +0100`.
 */
export function unparsedZone(text: string, lines: readonly Uint8Array[]): string | undefined {
  // Such a timestamp parses only with its offset.
  if (formatByName(text).required.some(({ kind }) => kind === "clf-time")) return undefined;
  const zoneOf = (line: Uint8Array): readonly (string | undefined)[] => {
    const clocks = clocksIn(textOf(line));
    if (minutesEast(clocks[0]?.zone) === 0) return clocks.length === 0 ? [] : [undefined];
    const time = lineTime(formatByName(text), line);
    return typeof time === "bigint" ? [ignoredZoneIn(clocks, time)] : [];
  };
  const probes = [...spread(lines, PROBED_LINES), ...lines.slice(-1)];
  if (!probes.some((line) => MAY_HAVE_ZONE.test(textOf(line)))) return undefined;
  let found: string | undefined;
  for (const line of probes) {
    for (const zone of zoneOf(line)) {
      if (zone === undefined || zone !== (found ?? zone)) return undefined;
      found = zone;
    }
  }
  if (found === undefined) return undefined;
  const minutes = minutesEast(found);
  if (minutes === undefined) return found.includes("/") && timeZoneNamed(found) !== undefined ? found : undefined;
  return `${minutes < 0 ? "-" : "+"}${new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16)}`;
}
