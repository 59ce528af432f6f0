/** Formats times in the zone of the view, and rates. */

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../base/time-units.js";
import type { Interval } from "../../explore/model.js";
import { view } from "./view.js";

const DAY = new Intl.DateTimeFormat("en-US", { month: "short", day: "numeric", timeZone: "UTC" });

/** The name of the zone, as `--tz` takes it. */
export const zoneName = (): string =>
  view.value.isLocalTime ? Intl.DateTimeFormat().resolvedOptions().timeZone : "UTC";

export const zoneOffsetMs = (ms: number): number =>
  view.value.isLocalTime ? -new Date(ms).getTimezoneOffset() * MINUTE_MS : 0;

const wallClock = (ms: number): Date => new Date(ms + zoneOffsetMs(ms));

export const dayOf = (ms: number): string => DAY.format(wallClock(ms));

/** For example, `2026-03-02 14:02:30.123`. */
export const stampOf = (ms: number): string => wallClock(ms).toISOString().slice(-24, -1).replace("T", " ");

/** For example, `14:02`, or `14:02:30` if the seconds are not zero. */
export const clockOf = (ms: number): string => stampOf(ms).slice(11, 19).replace(/:00$/, "");

export const isLong = ({ sinceMs, untilMs }: Interval): boolean => untilMs - sinceMs > DAY_MS + HOUR_MS;

/** Includes the day if the time of day would be ambiguous within `range`. */
export const timeIn = (range: Interval, ms: number): string =>
  isLong(range) ? `${dayOf(ms)} ${clockOf(ms)}` : clockOf(ms);

export const spanOf = (span: Interval, range = span): string =>
  `${timeIn(range, span.sinceMs)} to ${timeIn(range, span.untilMs)}`;

export const numberOf = (value: number): string =>
  value.toLocaleString("en-US", value < 10 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 });
