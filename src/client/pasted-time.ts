/** Parses a timestamp as a log writes it, for `--since` and `--until`. */

import { exactMsOf } from "../base/unix-time.js";
import { parseInZone, type TimeZone } from "../engine/front/time.js";

const MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split(" ");
const CLOCK = String.raw`(?<hour>\d\d?)(?<rest>:\d\d(?::\d\d(?:[.,]\d{1,6})?)?)`;
const OFFSET = String.raw`(?: ?(?<offset>Z|UTC|GMT|[+-]\d\d:?\d\d))?`;

/** Syslog and `ctime`; an access log; the error log of nginx; and log4j, whose fraction follows a comma. */
const LAYOUTS = [
  String.raw`(?:(?:mon|tue|wed|thu|fri|sat|sun) )?(?<month>[a-z]{3}) +(?<day>\d\d?)(?: ${CLOCK}${OFFSET})?(?: (?<year>\d{4}))?`,
  String.raw`(?<day>\d\d?)/(?<month>[a-z]{3})/(?<year>\d{4})(?:[: ]${CLOCK}${OFFSET})?`,
  String.raw`(?<year>\d{4})/(?<month>\d\d)/(?<day>\d\d)(?: ${CLOCK}${OFFSET})?`,
  String.raw`(?<year>\d{4})-(?<month>\d\d)-(?<day>\d\d)[ T](?=.*,)${CLOCK}${OFFSET}`,
];

const partsOf = (text: string): Readonly<Record<string, string | undefined>> | undefined =>
  LAYOUTS.map((layout) => new RegExp(String.raw`^\[?${layout}\]?$`, "i").exec(text.trim())?.groups).find(Boolean);

/** Whether the text is such a timestamp, and does not name its zone. */
export function isPastedWithoutZone(text: string): boolean {
  const parts = partsOf(text);
  return parts !== undefined && parts.offset === undefined && pastedTime(text, Date.now()) !== undefined;
}

/** Whether a timestamp in ISO 8601 without an offset looks copied from a log, rather than typed: it has a fraction. */
export const isLoggedIso = (text: string): boolean => /^\d{4}-\d\d-\d\d[ T][\d:]{8}\.\d+$/.test(text);

/** February 29 recurs within this many years. */
const MAX_YEARS = 8;

/**
 * Returns Unix milliseconds, or undefined for any other text. Without an offset, the time is in `zone`, or in UTC. Without a year,
 * it is the first occurrence after `afterMs` if that is given, and otherwise on the latest such day that has begun.
 */
export function pastedTime(text: string, nowMs: number, zone?: TimeZone, afterMs?: number): number | undefined {
  const parts = partsOf(text);
  if (parts === undefined) return undefined;
  const { year, month = "", day = "", hour = "0", rest = ":00", offset = "" } = parts;
  const number = /^\d/.test(month) ? month : String(MONTHS.indexOf(month.toLowerCase()) + 1);
  const timeIn = (inYear: number, clock = `${hour.padStart(2, "0")}${rest.replace(",", ".")}`): number | undefined => {
    const date = `${inYear}-${number.padStart(2, "0")}-${day.padStart(2, "0")}`;
    const micros = parseInZone(`${date}T${clock}${offset.replace(/^[a-z]+$/i, "Z")}`, zone);
    return micros === undefined ? undefined : exactMsOf(micros);
  };
  if (year !== undefined) return timeIn(Number(year));
  const first = new Date(afterMs ?? nowMs).getUTCFullYear() - MAX_YEARS;
  const years = Array.from({ length: 2 * MAX_YEARS + 1 }, (_, index) => first + index);
  const found =
    afterMs === undefined
      ? years.findLast((one) => (timeIn(one, "00:00") ?? Number.POSITIVE_INFINITY) <= nowMs)
      : years.find((one) => (timeIn(one) ?? afterMs) > afterMs);
  return found === undefined ? undefined : timeIn(found);
}
