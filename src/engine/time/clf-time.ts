/** Reference implementation of the CLF timestamp kernel. */

import { MONTH_ABBREVIATIONS } from "../../base/time-units.js";

const TIME = /^(\d\d)\/([A-Z][a-z]{2})\/(\d{4}):(\d\d):(\d\d):(\d\d) ([+-])(\d\d)(\d\d)$/;

/** Parses a timestamp such as `10/Oct/2000:13:55:36 -0700` to Unix microseconds. Returns undefined if it is invalid. */
export function parseClfTime(text: string): bigint | undefined {
  const match = TIME.exec(text);
  if (match === null) return undefined;
  const [, day, monthName = "", year, hour, minute, second, sign, zoneHours, zoneMinutes] = match;
  const month = MONTH_ABBREVIATIONS.indexOf(monthName);
  if (month < 0 || Number(hour) > 23 || Number(minute) > 59 || Number(second) > 60) return undefined;
  if (Number(zoneHours) > 23 || Number(zoneMinutes) > 59) return undefined;
  const date = new Date(0);
  date.setUTCFullYear(Number(year), month, Number(day));
  if (date.getUTCMonth() !== month || date.getUTCDate() !== Number(day)) return undefined;
  const clockSeconds = Number(hour) * 3600 + Number(minute) * 60 + Number(second);
  const zoneSeconds = (Number(zoneHours) * 60 + Number(zoneMinutes)) * 60 * (sign === "-" ? -1 : 1);
  return (BigInt(date.getTime()) + BigInt((clockSeconds - zoneSeconds) * 1000)) * 1000n;
}
