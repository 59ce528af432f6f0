/** Log lines in local time, written with the zone rules of `Intl` and not with those of logmr. */

const formats = new Map<string, Intl.DateTimeFormat>();

/** Returns a time such as `2026-03-02 10:15:30`. */
export function localClock(ms: number, timeZone: string): string {
  const format =
    formats.get(timeZone) ?? new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "medium" });
  formats.set(timeZone, format);
  return format.format(ms);
}

/** A line of Python's `logging`. */
export const pythonLine = (ms: number, zone: string, message = "order placed"): string =>
  `${localClock(ms, zone)},000 - shop - INFO - ${message}\n`;

export function syslogLine(ms: number, zone: string, message = "order placed"): string {
  const [, day = "", month, , clock] = new Date(`${localClock(ms, zone)}Z`).toUTCString().split(" ");
  return `${month} ${day.replace(/^0/, " ")} ${clock} web-1 shop[7]: ${message}\n`;
}

export const TRACEBACK = 'Traceback (most recent call last):\n  File "shop.py", line 7, in pay\nKeyError: 7\n';
