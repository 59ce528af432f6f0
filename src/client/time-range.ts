/** Parses `--since`, `--until` and `--tz`, and the library options with the same names. */

import { definedOnly } from "../base/defined-only.js";
import { orElse } from "../base/or-else.js";
import { DAY_MS } from "../base/time-units.js";
import { exactMsOf } from "../base/unix-time.js";
import { parseInterval, parseInZone, type TimeZone, timeZoneNamed } from "../engine/front/time.js";
import { seekTo } from "../job/request.js";
import { machineZone } from "../runtime/machine-zone.js";
import { type CommandError, usageError } from "./exit-codes.js";
import { isLoggedIso, isPastedWithoutZone, pastedTime } from "./pasted-time.js";
import type { TimeRange } from "./query-client.js";

export interface TimeFlags {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** The start of the window that `why` examines. */
  readonly from?: string | undefined;
  readonly tz?: string | undefined;
  /** The zone of the machine, if a command uses it in place of `tz`. Undefined for UTC. */
  readonly machineTz?: string | undefined;
  /** The zone of the logs' timestamps that have none. */
  readonly logTz?: string | undefined;
  /** Skips the parts of the files before `since`, assuming that they are in time order. */
  readonly seek?: boolean | undefined;
  /** The time from which `1h` counts back. The default is the current time. */
  readonly nowMs?: number;
}

/** `logZone` is the zone that `--tz log` selects. `prefix` precedes option names in errors. Throws a {@link CommandError}. */
export function timesOf(flags: TimeFlags, logZone?: string, prefix = "--"): TimeRange {
  const { since, until, tz, nowMs = Date.now() } = flags;
  if (tz === "log" && logZone === undefined) throw zoneError(`${prefix}tz`, tz, "is not available here");
  const named = tz === "log" ? logZone : zoneNameOf(tz, `${prefix}tz`);
  const timeZone = named ?? flags.machineTz;
  const zoneOf = (text: string): TimeZone | undefined => zoneOfTime(text, named, flags);
  const sinceMs = since === undefined ? undefined : parseTime(since, nowMs, `${prefix}since`, zoneOf(since));
  const untilMs = until === undefined ? undefined : parseTime(until, nowMs, `${prefix}until`, zoneOf(until), sinceMs);
  const seek = seekTo(sinceMs, flags.seek === true);
  return definedOnly({ sinceMs, untilMs, timeZone, seek });
}

/** Returns the zone in which to parse a time. `zone` is that of `--tz`. A timestamp that is copied from a log is in the zone of that log. */
export function zoneOfTime(
  text: string,
  zone: string | undefined,
  { logTz, machineTz }: TimeFlags,
): TimeZone | undefined {
  const isFromLog = isPastedWithoutZone(text) || (zone === undefined && isLoggedIso(text));
  const name = logTz !== undefined && isFromLog ? zoneNameOf(logTz, "--log-tz") : (zone ?? machineTz);
  return name === undefined ? undefined : timeZoneNamed(name);
}

const zoneError = (flag: string, zone: string, problem: string): CommandError =>
  usageError(
    `${flag} ${JSON.stringify(zone)} ${problem}; use a name such as Europe/Berlin, an offset such as +02:00, or local`,
  );

/** Returns the name of a zone, or of the machine's zone for `local`. Throws a {@link CommandError} that names `flag`. */
export function zoneNameOf(zone: string | undefined, flag: string): string | undefined {
  const name = zone === "local" ? (machineZone() ?? "UTC") : zone;
  if (name !== undefined && timeZoneNamed(name) === undefined) throw zoneError(flag, name, "is not a known time zone");
  return name;
}

const RECENT = /^(?=.)(?:(today|yesterday)(?: +|$))?(?:(\d{1,2})(:\d\d)(:\d\d(?:\.\d+)?)?(Z|[+-]\d\d:?\d\d)?)?$/i;

/**
 * Parses `today`, `yesterday`, `yesterday 21:32` and `21:32`. A time of day alone is its most recent occurrence, or the
 * next one if that is not after `afterMs`, so that a range may still be in progress.
 */
function recentTime(
  text: string,
  nowMs: number,
  zone: TimeZone | undefined,
  afterMs = Number.NEGATIVE_INFINITY,
): number | undefined {
  const [all, day, hour = "0", minute = ":00", second = ":00", offset = ""] = RECENT.exec(text) ?? [];
  if (all === undefined) return undefined;
  const timesOn = (clock: string): readonly number[] =>
    [-2, -1, 0, 1, 2].flatMap((days) => {
      const date = new Date(nowMs + days * DAY_MS).toISOString().slice(0, "2026-01-31".length);
      const micros = parseInZone(`${date}T${clock}`, zone);
      return micros === undefined ? [] : exactMsOf(micros);
    });
  const times = timesOn(`${hour.padStart(2, "0")}${minute}${second}${offset}`);
  const latest = (day === undefined ? times : timesOn("00:00:00")).findLastIndex((ms) => ms <= nowMs);
  if (day !== undefined) return times[day.toLowerCase() === "today" ? latest : latest - 1];
  return times[(times[latest] ?? 0) > afterMs ? latest : latest + 1];
}

const ISO_WITHOUT_ZONE = /^\d{4}-\d\d?-\d\d?(?:[ T][\d:.]+)?$/i;

/** Whether the range has a date that is read in the machine's zone, because nothing names another one. */
export const rangeLacksZone = ({ since, until, from, tz, logTz }: TimeFlags): boolean =>
  tz === undefined && logTz === undefined && [since, until, from].some((text = "") => ISO_WITHOUT_ZONE.test(text));

const HALF_YEAR_MS = 183 * DAY_MS;

/** Returns a warning if `until` has no year and shortly precedes `since`, so that the range ends in the next year. */
export function reversedRangeWarning(flags: TimeFlags): string | undefined {
  const { until = "", tz, nowMs = Date.now() } = flags;
  const { sinceMs, untilMs, timeZone } = orElse<TimeRange>(() => timesOf(flags, tz === "log" ? "UTC" : undefined), {});
  if (sinceMs === undefined || untilMs === undefined || untilMs - sinceMs < HALF_YEAR_MS) return undefined;
  const earlierMs = pastedTime(until, nowMs, zoneOfTime(until, timeZone, flags), sinceMs - HALF_YEAR_MS);
  const [earlierYear, sinceYear, untilYear] = [earlierMs ?? untilMs, sinceMs, untilMs].map((ms) =>
    new Date(ms).getUTCFullYear(),
  );
  if (earlierMs === undefined || earlierMs > sinceMs || earlierYear !== sinceYear) return undefined;
  return `--until "${until}" is not after --since in ${sinceYear}, so it is read in ${untilYear}. Swap the two times, or add the year.`;
}

/** Turns `2026-3-8 9:39` into `2026-03-08 09:39`. */
const withLeadingZeros = (text: string): string =>
  text.replace(/^\d{4}-\d\d?-\d\d?(?:[ T]\d\d?(?=:))?/, (start) => start.replace(/(?<!\d)\d(?!\d)/g, "0$&"));

function epochMs(text: string): number {
  const [seconds = "", fraction = ""] = text.split(".");
  return exactMsOf(BigInt(seconds + fraction.padEnd(6, "0").slice(0, 6)));
}

/**
 * Parses `2024-01-31T12:00:00Z`, `2024-01-31`, `21:32`, `yesterday`, `Mar 27 13:06`, epoch seconds, or an age such as `2d` or `now-1h`, into
 * milliseconds since 1970 UTC, with microseconds as a fraction. A time without an offset is in `zone`, or in UTC. See {@link recentTime} for `afterMs`.
 * Throws a {@link CommandError} that names `flag`.
 */
export function parseTime(text: string, nowMs: number, flag: string, zone?: TimeZone, afterMs?: number): number {
  if (/^\d{9,12}(?:\.\d+)?$/.test(text)) return epochMs(text);
  const micros = parseInZone(withLeadingZeros(text), zone);
  if (micros !== undefined) return exactMsOf(micros);
  const recent = recentTime(text, nowMs, zone, afterMs) ?? pastedTime(text, nowMs, zone, afterMs);
  if (recent !== undefined) return recent;
  const span = /^now$/i.test(text) ? 0n : parseInterval(text.replace(/^now *[-+] *|^- *| ago$/gi, ""));
  // In Grafana and Kibana, `now-1M` is a month, which has no fixed length.
  if (span !== undefined && span >= 0n && !/:|^[nN]\w\w *[-+].*\dM\b/.test(text))
    return nowMs + (/^now *\+/i.test(text) ? 1 : -1) * Number(span / 1000n);
  const advice =
    "write 2024-01-31T12:00:00Z, 21:32, yesterday, 'Mar 27 13:06', epoch seconds, or an age such as 1h or 2d";
  throw usageError(`${flag} ${JSON.stringify(text)} is not a valid time; ${advice}`);
}
