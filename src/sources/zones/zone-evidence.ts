/**
 * Compares the timestamps of one file with the times that its file system recorded. A program writes a line right after it has
 * read the clock, so if the last line says 15:04:05 and the file was modified at 14:04:05 UTC, the log is at +01:00.
 */

import { offsetText } from "../../base/offset-text.js";
import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import type { LastTime, WallClock } from "../../engine/front/formats.js";
import { offsetOfMoment, offsetsOf, timeZoneNamed } from "../../engine/front/time.js";

export const UTC = "UTC";

/** A zone, and a Unix time in milliseconds at which the log was seen to be in it. */
export interface ObservedZone {
  /** `UTC`, an offset such as `+01:00`, or an IANA name. */
  readonly zone: string;
  readonly atMs: number;
}

/** In Unix milliseconds. `createdMs` is 0 or undefined if the file system does not record it. */
export interface FileTimes {
  readonly mtimeMs: number;
  readonly createdMs?: number | undefined;
}

export interface ZoneContext {
  /** Undefined for UTC. */
  readonly machine: string | undefined;
  /** What was known of the log before. */
  readonly earlier?: ObservedZone | undefined;
}

interface Offset {
  readonly minutes: number;
  readonly atMs: number;
}

/** The offsets from UTC that are in use, in minutes. */
const OFFSETS = [
  ...Array.from({ length: 26 }, (_, index) => 60 * (index - 11)),
  ...[-570, -210, -150, 210, 270, 330, 345, 390, 525, 570, 630, 765, 825],
];

/** One zone for each common schedule of daylight saving time. */
const DAYLIGHT_SAVING_ZONES = [
  ...["Europe/London", "Europe/Berlin", "Europe/Athens", "Asia/Jerusalem", "Africa/Cairo"],
  ...["America/New_York", "America/Chicago", "America/Denver", "America/Los_Angeles", "America/Anchorage"],
  ...["America/Halifax", "America/St_Johns", "America/Santiago"],
  ...["Australia/Sydney", "Australia/Adelaide", "Pacific/Auckland"],
];

/** File systems and archives round times down by up to this much. */
const ROUNDING_MS = 2000;
/**
 * How long after its timestamp a line may reach the file. A copy that is made at a random time of day falls into such a window
 * by chance, so the window is narrow where it is tried for every offset.
 */
const MAX_DELAY_MS = { anyZone: 10_000, machineZone: 30_000, utc: 2 * MINUTE_MS };
/** Rotation creates a file before its first line. Offsets differ by at least 15 minutes. */
const MAX_EMPTY_MS = 10 * MINUTE_MS;
/** A file that is last modified this soon after its creation was written at once, as by `cp`. */
const AT_ONCE_MS = 2000;

/** Returns the minutes east of UTC that a zone has at a Unix time. */
export function minutesAt(zone: string | undefined, atMs: number): number {
  const rules = zone === undefined || zone === UTC ? undefined : timeZoneNamed(zone)?.rules;
  if (rules === undefined) return 0;
  return Number(offsetOfMoment(offsetsOf(rules), BigInt(Math.floor(atMs)) * 1000n) / 1000n) / MINUTE_MS;
}

export const isRegion = (zone: string): boolean => zone.includes("/");

/** `cp -p` and `tar` keep the modification time of the original, which then precedes the creation. */
export const isCopy = ({ mtimeMs, createdMs = 0 }: FileTimes): boolean =>
  createdMs > 0 && mtimeMs >= createdMs && mtimeMs - createdMs < AT_ONCE_MS;

/** Whether a line with a local time was written at `atMs`, or at most `maxDelayMs` earlier. */
function precedes(localMs: number, { minutes, atMs }: Offset, maxDelayMs: number): boolean {
  const delayMs = atMs - (localMs - minutes * MINUTE_MS);
  return delayMs >= -ROUNDING_MS && delayMs <= maxDelayMs;
}

/** Returns the zone that the distance between the last timestamp and the modification time shows. */
export function zoneByModification(clock: WallClock, times: FileTimes, context: ZoneContext): ObservedZone | undefined {
  const { last } = clock;
  const minutes = last && offsetOfLast(last, times, context.machine);
  if (last === undefined || minutes === undefined) return undefined;
  const zone = zoneWith({ minutes, atMs: times.mtimeMs }, clock, times, context);
  // A line that is exactly an hour late looks like another offset.
  const isTrusted = zone === UTC || isRegion(zone) || zone === context.earlier?.zone || last.isInOrder();
  return isTrusted ? { zone, atMs: times.mtimeMs } : undefined;
}

function offsetOfLast(last: LastTime, times: FileTimes, machine: string | undefined): number | undefined {
  const { mtimeMs: atMs } = times;
  const fits = (minutes: number, maxDelayMs: number): boolean => precedes(last.localMs, { minutes, atMs }, maxDelayMs);
  if (fits(0, MAX_DELAY_MS.utc)) return 0;
  // A copy or a line without a timestamp moves the modification time forward. That cannot put a timestamp in the future.
  const wasWrittenLast = last.isLastLine && !isCopy(times);
  const own = minutesAt(machine, atMs);
  if ((wasWrittenLast || own > 0) && fits(own, MAX_DELAY_MS.machineZone)) return own;
  return wasWrittenLast ? OFFSETS.find((minutes) => fits(minutes, MAX_DELAY_MS.anyZone)) : undefined;
}

/** Names the zone that has an offset. If the log had another one earlier, a zone with daylight saving time may explain both. */
function zoneWith(offset: Offset, clock: WallClock, times: FileTimes, { machine, earlier }: ZoneContext): string {
  const has = (zone: string, { minutes, atMs }: Offset): boolean => minutesAt(zone, atMs) === minutes;
  if (machine !== undefined && offset.minutes !== 0 && has(machine, offset)) return machine;
  if (earlier !== undefined && isRegion(earlier.zone) && has(earlier.zone, offset)) return earlier.zone;
  // In winter, the time in London is UTC.
  const { createdMs = 0 } = times;
  if (machine !== undefined && has(machine, offset) && minutesAt(machine, createdMs) !== 0)
    if (startsAtCreation(machine, clock, times)) return machine;
  const before = [
    earlier && { minutes: minutesAt(earlier.zone, earlier.atMs), atMs: earlier.atMs },
    offsetOfFirst(clock, times),
  ].find((other) => other !== undefined && Math.abs(other.minutes - offset.minutes) * MINUTE_MS === HOUR_MS);
  const zones = [...(machine === undefined ? [] : [machine]), ...DAYLIGHT_SAVING_ZONES];
  const region = before && zones.find((zone) => has(zone, offset) && has(zone, before));
  return region ?? (offset.minutes === 0 ? UTC : offsetText(offset.minutes));
}

/** Returns the offset at the start of a file that its first line created. */
function offsetOfFirst({ firstMs }: WallClock, { mtimeMs, createdMs = 0 }: FileTimes): Offset | undefined {
  if (firstMs === undefined || createdMs <= 0 || createdMs > mtimeMs) return undefined;
  const minutes = OFFSETS.find((one) => Math.abs(firstMs - one * MINUTE_MS - createdMs) <= MAX_DELAY_MS.anyZone);
  return minutes === undefined ? undefined : { minutes, atMs: createdMs };
}

/** Whether, in a zone, the first line follows the creation of the file closely, and no line follows its modification. */
function startsAtCreation(zone: string, { firstMs, last }: WallClock, { mtimeMs, createdMs = 0 }: FileTimes): boolean {
  if (firstMs === undefined || createdMs <= 0 || createdMs > mtimeMs) return false;
  const emptyMs = firstMs - minutesAt(zone, createdMs) * MINUTE_MS - createdMs;
  const latestMs = (last?.localMs ?? firstMs) - minutesAt(zone, mtimeMs) * MINUTE_MS;
  return emptyMs >= -MAX_DELAY_MS.machineZone && emptyMs <= MAX_EMPTY_MS && latestMs <= mtimeMs + ROUNDING_MS;
}

/** Returns the machine's zone, or else UTC, if the first timestamp matches the birth time of the file there. */
export function zoneByCreation(clock: WallClock, times: FileTimes, machine = UTC): ObservedZone | undefined {
  const zone = [machine, UTC].find((one) => startsAtCreation(one, clock, times));
  return zone === undefined ? undefined : { zone, atMs: times.createdMs ?? 0 };
}
