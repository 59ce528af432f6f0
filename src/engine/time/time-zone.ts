import { orElse } from "../../base/or-else.js";
import { daysOfDate, MICROS_PER_SECOND, parseTimestamp } from "./calendar.js";
import { LOCAL_ABBREVIATIONS } from "./zone-names.js";

/** A name such as `Europe/Berlin`, and its serialized offsets. */
export interface TimeZone {
  readonly name: string;
  readonly rules: string;
  /** A name such as `CST` that means this zone in a log that is written in it, and another zone in other logs. */
  readonly abbreviation?: string | undefined;
  /** Set if the order of the lines has decided which occurrence of a repeated hour they mean. See {@link logZoneNamed}. */
  readonly isUnambiguous?: true;
}

/**
 * The offsets and the instants at which they take effect, ascending, in microseconds. The first also applies to all
 * earlier times.
 */
export interface ZoneOffsets {
  readonly starts: readonly bigint[];
  readonly offsets: readonly bigint[];
}

const SECONDS_PER_DAY = 86_400;
const SECONDS_PER_MINUTE = 60;
/** Transitions are collected from 1970 up to this year. */
const LAST_YEAR = 2050;
/**
 * No zone keeps an offset for less than this. The shortest period is Morocco's 29 days without daylight saving time.
 */
const STEP_SECONDS = 20 * SECONDS_PER_DAY;
const FIXED = /^(?:UTC|GMT)?([+-])(\d{1,2})(?::?(\d{2}))?$/i;

const cache = new Map<string, TimeZone>();

/** Resolves an IANA name or a fixed offset such as `+02:00`. Returns undefined for anything else. */
export function timeZoneNamed(written: string): TimeZone | undefined {
  const cached = cache.get(written);
  if (cached !== undefined) return cached;
  const [, sign, hours = "0", minutes = "0"] = FIXED.exec(written) ?? [];
  const seconds = (Number(hours) * 60 + Number(minutes)) * SECONDS_PER_MINUTE * (sign === "-" ? -1 : 1);
  const found = sign === undefined ? regionNamed(written) : { name: written, rules: `0:${seconds}` };
  if (found === undefined) return undefined;
  const abbreviation = LOCAL_ABBREVIATIONS[sign === undefined ? found.name : found.rules];
  const zone = abbreviation === undefined ? found : { ...found, abbreviation };
  cache.set(written, zone);
  return zone;
}

/**
 * Like {@link timeZoneNamed}, for the prefix `tz(…)`. In `Europe/Berlin@1761440400`, the hour that repeats at that Unix time means its
 * second occurrence. Any other repeated hour means its first.
 */
export function logZoneNamed(written: string): TimeZone | undefined {
  const [name = "", seconds] = written.split("@");
  const zone = timeZoneNamed(name);
  if (zone === undefined || seconds === undefined) return zone;
  const periods = zone.rules.split(" ").map((rule) => rule.split(":").map(Number));
  // If the later offset takes effect one such hour earlier, it applies to all of the repeated local times.
  const rules = periods.map(([start = 0, offset = 0], period) => {
    const setBack = String(start) === seconds ? (periods[period - 1]?.[1] ?? offset) - offset : 0;
    return `${start - Math.max(0, setBack)}:${offset}`;
  });
  return { ...zone, rules: rules.join(" "), isUnambiguous: true };
}

function regionNamed(written: string): TimeZone | undefined {
  const options = { timeZone: written, timeZoneName: "longOffset" } as const;
  const format = orElse(() => new Intl.DateTimeFormat("en-US", options), undefined);
  return format && { name: format.resolvedOptions().timeZone, rules: rulesOf(format) };
}

/** Serializes the transitions as `start:offset` pairs, in seconds. */
function rulesOf(format: Intl.DateTimeFormat): string {
  const end = daysOfDate({ year: LAST_YEAR, month: 1, day: 1 }) * SECONDS_PER_DAY;
  let offset = offsetAt(format, 0);
  const rules = [`0:${offset}`];
  for (let seconds = 0; seconds < end; seconds += STEP_SECONDS) {
    const next = offsetAt(format, seconds + STEP_SECONDS);
    if (next === offset) continue;
    let [before, from] = [seconds, seconds + STEP_SECONDS];
    while (from - before > SECONDS_PER_MINUTE) {
      const middle = before + Math.floor((from - before) / 2 / SECONDS_PER_MINUTE) * SECONDS_PER_MINUTE;
      if (offsetAt(format, middle) === offset) before = middle;
      else from = middle;
    }
    rules.push(`${from}:${next}`);
    offset = next;
  }
  return rules.join(" ");
}

/** Returns the offset in seconds east of UTC. The formatted date ends with `GMT+01:00`, or just `GMT`. */
function offsetAt(format: Intl.DateTimeFormat, seconds: number): number {
  const [, sign, hours, minutes, rest = "0"] =
    /([+-])(\d\d):(\d\d)(?::(\d\d))?$/.exec(format.format(seconds * 1000)) ?? [];
  const offset = Number(hours ?? 0) * 3600 + Number(minutes ?? 0) * SECONDS_PER_MINUTE + Number(rest);
  return sign === "-" ? -offset : offset;
}

let lastRules = "";
let lastOffsets: ZoneOffsets = { starts: [], offsets: [] };

/** Parses serialized rules, caching the last result. */
export function offsetsOf(rules: string): ZoneOffsets {
  if (rules === lastRules) return lastOffsets;
  const parts = rules.split(" ").map((rule) => rule.split(":").map((text) => BigInt(text) * MICROS_PER_SECOND));
  lastOffsets = { starts: parts.map(([start = 0n]) => start), offsets: parts.map(([, offset = 0n]) => offset) };
  lastRules = rules;
  return lastOffsets;
}

/** Returns the offset at an instant. */
export function offsetOfMoment({ starts, offsets }: ZoneOffsets, micros: bigint): bigint {
  let at = starts.length - 1;
  while (at > 0 && micros < (starts[at] ?? 0n)) at -= 1;
  return offsets[at] ?? 0n;
}

/**
 * Converts a local time to an instant. An ambiguous time takes its first occurrence, and a skipped time uses the
 * previous offset.
 */
export function momentOf({ starts, offsets }: ZoneOffsets, local: bigint): bigint {
  for (const [at, offset] of offsets.entries()) {
    const next = starts[at + 1];
    if (next !== undefined && local - offset >= next) continue;
    const isSkipped = at > 0 && local - offset < (starts[at] ?? 0n);
    return local - (isSkipped ? (offsets[at - 1] ?? offset) : offset);
  }
  return local;
}

const WRITTEN_OFFSET = /:\d{2}(?:\.\d+)?\s*(?:Z|UTC|[+-]\d{2}(?::?\d{2})?)\s*$/i;

/** Returns whether a timestamp string has a UTC offset after its time of day. */
export const hasOffset = (text: string): boolean => WRITTEN_OFFSET.test(text);

/**
 * Parses a timestamp such as `2024-01-31 12:00:00` in the zone, unless it has an offset. Returns undefined if it is
 * invalid.
 */
export function parseInZone(text: string, zone: TimeZone | undefined): bigint | undefined {
  const local = parseTimestamp(text);
  return local === undefined || zone === undefined || hasOffset(text) ? local : momentOf(offsetsOf(zone.rules), local);
}
