/** Reference implementation of the timestamp kernels, which defines each layout. */

import { unreachable } from "../../base/assert.js";
import { MONTH_ABBREVIATIONS } from "../../base/time-units.js";
import { parseClfTime } from "./clf-time.js";
import { fromLogZone, isLogZoneName } from "./log-zone.js";
import { parseStrptime } from "./strptime.js";
import type { TimeLayout } from "./time-layout.js";
import { ZONE_MINUTES } from "./zone-names.js";

export interface ParsedTime {
  /** Unix microseconds. */
  readonly micros: bigint;
  readonly length: number;
}

const CLF_TIME_LENGTH = 26;
const CLOCK = String.raw`(\d\d):(\d\d):(\d\d)`;
const FRACTION = String.raw`(?:[.,](\d+))?`;
const ISO = new RegExp(String.raw`^(\d{4})([-/])(\d\d)\2(\d\d)[Tt \t]${CLOCK}${FRACTION}`);
const ZONE = /^ ?([+-])([01]\d|2[0-3])(?::?([0-5]\d)|(?![A-Za-z0-9:]))/;
/** After the name of UTC, as in `GMT+2` and `GMT+5:30`. */
const SHORT_OFFSET = /^([+-])(\d)(?![A-Za-z0-9])(?::([0-5]\d))?/;
/** Most other words after a timestamp, such as levels, do not end like a zone name. */
const ZONE_NAME = /^ ([A-Z]{2,4}[BCKTZ])(?![A-Za-z0-9])/;
const CLF_LOCAL = new RegExp(String.raw`^(\d\d)/([A-Z][a-z]{2})/(\d{4}):${CLOCK}${FRACTION}`);
const CTIME = new RegExp(String.raw`^[\s\S]{3} ([A-Z][a-z]{2}) (\d\d| \d) ${CLOCK}${FRACTION} (\d{4})`);
/** As in `Sun Oct 26 01:30:00 2025 +0200`. Other numbers there belong to the message. */
const OFFSET_AFTER_YEAR = /^ ([+-])(0\d|1[0-4]):?(00|30|45)(?![A-Za-z0-9])/;
const SYSLOG = new RegExp(String.raw`^([A-Z][a-z]{2}) (\d\d| ?\d) ${CLOCK}${FRACTION}`);
const EPOCH = /^(\d{1,17})(?!\d)(?:[.,](\d+))?/;
const MAX_EPOCH_SECONDS = 253_402_300_800n;

/** Parses the timestamp at the start of a Latin-1 string. Returns undefined if there is none. */
export function parseTime(layout: TimeLayout, text: string): ParsedTime | undefined {
  if (typeof layout === "object") {
    if ("strptime" in layout) return parseStrptime(layout.strptime, layout.lastMonth ?? 0, text);
    return "syslog" in layout ? parseSyslog(text, layout.syslog.lastMonth) : parseEpoch(text, layout.epoch);
  }
  switch (layout) {
    case "clf": {
      const micros = parseClfTime(text.slice(0, CLF_TIME_LENGTH));
      return micros === undefined ? undefined : { micros, length: CLF_TIME_LENGTH };
    }
    case "clf-local":
      return parseLocalClf(text);
    case "iso":
      return parseIso(text);
    case "rfc3339":
      return text[10] === "T" ? parseIso(text) : undefined;
    case "ctime":
      return parseCTime(text);
    case "any":
      return parseAny(text);
    default:
      return unreachable(layout);
  }
}

/** Returns the first timestamp that starts a word within `reach` characters, and its offset. */
export function findTime(
  layout: TimeLayout,
  text: string,
  reach: number,
): (ParsedTime & { readonly start: number }) | undefined {
  for (const { index } of text.slice(0, reach).matchAll(/[A-Za-z0-9]+/g)) {
    const time = parseTime(layout, text.slice(index));
    if (time !== undefined) return { ...time, start: index };
  }
  return undefined;
}

/** Infers the layout from the first characters, and the unit of an epoch number from its length. */
function parseAny(text: string): ParsedTime | undefined {
  if (!/^\d/.test(text)) return parseCTime(text);
  if (text.length > 10 && text[2] === "/")
    return parseTime(text.length < 26 || text[20] !== " " ? "clf-local" : "clf", text);
  if (/^.{4}[-/]/s.test(text)) return parseIso(text);
  const [digits = ""] = /^\d+/.exec(text) ?? [];
  return parseEpoch(text, digits.length > 14 ? 1_000_000 : digits.length > 11 ? 1000 : 1);
}

function parseIso(text: string): ParsedTime | undefined {
  const match = ISO.exec(text);
  if (match === null) return undefined;
  const [all, year, , month, day, hour, minute, second, fraction] = match;
  const micros = microsOf([year, month, day], [hour, minute, second], fraction);
  if (micros === undefined) return undefined;
  const after = text.slice(all.length);
  if (/^[Zz]/.test(after)) return { micros, length: all.length + 1 };
  if (/^ Z(?![A-Za-z0-9])/.test(after)) return { micros, length: all.length + 2 };
  const named = ZONE_NAME.exec(after);
  if (named !== null && isLogZoneName(named[1] ?? ""))
    return { micros: fromLogZone(micros), length: all.length + named[0].length };
  const minutesEast = ZONE_MINUTES[named?.[1] ?? ""];
  // An offset may follow the name of UTC, as in `GMT+0200`.
  const name = minutesEast === 0 && named !== null && /^[+-]/.test(after.slice(named[0].length)) ? named[0] : "";
  if (named !== null && minutesEast !== undefined && name === "") {
    return { micros: micros - BigInt(minutesEast) * 60_000_000n, length: all.length + named[0].length };
  }
  const offset = after.slice(name.length);
  const [zone = "", sign, zoneHours = "0", zoneMinutes = "0"] =
    (name === "" ? null : SHORT_OFFSET.exec(offset)) ?? ZONE.exec(offset) ?? [];
  if (name + zone === "") return { micros: fromLogZone(micros), length: all.length };
  const shift = BigInt((Number(zoneHours) * 60 + Number(zoneMinutes)) * 60) * 1_000_000n;
  return { micros: sign === "-" ? micros + shift : micros - shift, length: all.length + name.length + zone.length };
}

function parseLocalClf(text: string): ParsedTime | undefined {
  const match = CLF_LOCAL.exec(text);
  if (match === null) return undefined;
  const [all, day, month = "", year, hour, minute, second, fraction] = match;
  const micros = microsOf([year, numberOfMonth(month), day], [hour, minute, second], fraction);
  return micros === undefined ? undefined : { micros: fromLogZone(micros), length: all.length };
}

function parseCTime(text: string): ParsedTime | undefined {
  const match = CTIME.exec(text);
  if (match === null) return undefined;
  const [all, month = "", day, hour, minute, second, fraction, year] = match;
  const micros = microsOf([year, numberOfMonth(month), day], [hour, minute, second], fraction);
  if (micros === undefined) return undefined;
  const [zone, sign, zoneHours, zoneMinutes] = OFFSET_AFTER_YEAR.exec(text.slice(all.length)) ?? [];
  if (zone === undefined) return { micros: fromLogZone(micros), length: all.length };
  const shift = BigInt(Number(zoneHours) * 60 + Number(zoneMinutes)) * 60_000_000n;
  return { micros: sign === "-" ? micros + shift : micros - shift, length: all.length + zone.length };
}

function parseSyslog(text: string, lastMonth: number): ParsedTime | undefined {
  const match = SYSLOG.exec(text);
  if (match === null) return undefined;
  const [all, monthName = "", day, hour, minute, second, fraction] = match;
  const month = Number(numberOfMonth(monthName));
  const lastYear = Math.floor(lastMonth / 12);
  const year = month - 1 <= lastMonth % 12 ? lastYear : lastYear - 1;
  const micros = microsOf([String(year), String(month), day], [hour, minute, second], fraction);
  return micros === undefined ? undefined : { micros: fromLogZone(micros), length: all.length };
}

function parseEpoch(text: string, unitsPerSecond: number): ParsedTime | undefined {
  const match = EPOCH.exec(text);
  if (match === null) return undefined;
  const [all, digits = "", fraction] = match;
  const value = BigInt(digits);
  if (value > MAX_EPOCH_SECONDS * BigInt(unitsPerSecond)) return undefined;
  const micros = value * BigInt(1_000_000 / unitsPerSecond);
  return { micros: unitsPerSecond === 1 ? micros + microsOfFraction(fraction) : micros, length: all.length };
}

const numberOfMonth = (name: string): string => String(MONTH_ABBREVIATIONS.indexOf(name) + 1);
const microsOfFraction = (digits = ""): bigint => BigInt(digits.slice(0, 6).padEnd(6, "0"));

function microsOf(
  [year, month, day]: readonly (string | undefined)[],
  [hour, minute, second]: readonly (string | undefined)[],
  fraction: string | undefined,
): bigint | undefined {
  if (Number(hour) > 23 || Number(minute) > 59 || Number(second) > 60) return undefined;
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  if (Number(month) < 1 || date.getUTCMonth() !== Number(month) - 1 || date.getUTCDate() !== Number(day)) {
    return undefined;
  }
  const seconds = Number(hour) * 3600 + Number(minute) * 60 + Number(second);
  return (BigInt(date.getTime()) + BigInt(seconds * 1000)) * 1000n + microsOfFraction(fraction);
}
