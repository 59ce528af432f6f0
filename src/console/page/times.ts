/** The time zone of all pages, and the formatting of times in it. */

import { computed, effect, signal } from "@preact/signals";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import type { Interval } from "../explore/model.js";
import { params } from "./location.js";

const ZONE_KEY = "logmr-zone";

/** The last `tz` parameter of a URL. It applies to URLs without one, also in later visits. */
const lastZone = signal(localStorage.getItem(ZONE_KEY));
effect(() => {
  const zone = params.value.get("tz");
  if (zone === null) return;
  lastZone.value = zone;
  localStorage.setItem(ZONE_KEY, zone);
});

/** The browser's zone is the default. */
export const isLocalTime = computed(() => (params.value.get("tz") ?? lastZone.value) !== "UTC");

const DAY = new Intl.DateTimeFormat("en-US", { month: "short", day: "numeric", timeZone: "UTC" });

/** The name of the zone, as `--tz` takes it. */
export const zoneName = (): string => (isLocalTime.value ? Intl.DateTimeFormat().resolvedOptions().timeZone : "UTC");

/** The `tz` of a request, whose default is UTC. */
export const zoneOption = (): string | undefined => (zoneName() === "UTC" ? undefined : zoneName());

export const isoOf = (ms: number): string => new Date(ms).toISOString().replace(".000", "");

export const zoneOffsetMs = (ms: number): number =>
  isLocalTime.value ? -new Date(ms).getTimezoneOffset() * MINUTE_MS : 0;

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

/** Returns the time of day, with the date unless it is today. */
export function clock(time: number | string): string {
  const stamp = stampOf(new Date(time).getTime());
  return stamp.slice(stampOf(Date.now()).startsWith(stamp.slice(0, 10)) ? 11 : 0, 16);
}
