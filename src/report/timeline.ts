/** Requests over time: by hour for a short log, by day and hour for a longer one, and by month beyond that. */

import { fraction, sum } from "../analysis/series/statistics.js";
import { groupBy } from "../base/group-by.js";
import { isoTime } from "../base/iso-time.js";
import { DAY_MS, HOUR_MS } from "../base/time-units.js";
import type { Panel, PanelRow } from "./report-model.js";
import { twoDigits, wallTimeText } from "./verdict/times.js";

/** An hour with at least one request. */
export interface HourOfTraffic {
  /** Start of the hour, as Unix milliseconds. */
  readonly startMs: number;
  readonly hits: number;
  readonly bytes: bigint;
  /** Unix microseconds. */
  readonly firstTime: bigint;
  readonly lastTime: bigint;
}

const HOURS_PER_DAY = 24;
/** Row limits of the panel: two days of hours, or three months of days. */
const MAX_HOURS = 48;
const MAX_DAYS = 92;
/** A longer span suggests a wrong timestamp, so only months with requests are listed. */
const MAX_MONTHS = 120;

/** A unit of the time axis, whose periods have consecutive indexes. */
interface Unit {
  readonly name: string;
  indexOf(timeMs: number): number;
  labelOf(index: number): string;
}

const HOURS: Unit = {
  name: "hour",
  indexOf: (timeMs) => Math.floor(timeMs / HOUR_MS),
  labelOf: (hour) => wallTimeText((hour * HOUR_MS) / 1000).slice(0, 16),
};
const DAYS: Unit = {
  name: "day",
  indexOf: (timeMs) => Math.floor(timeMs / DAY_MS),
  labelOf: (day) => isoTime(day * DAY_MS).slice(0, 10),
};
const MONTHS: Unit = {
  name: "month",
  indexOf: (timeMs) => new Date(timeMs).getUTCFullYear() * 12 + new Date(timeMs).getUTCMonth(),
  labelOf: (month) => `${Math.floor(month / 12)}-${twoDigits((month % 12) + 1)}`,
};

type Dated = Pick<HourOfTraffic, "startMs">;

const spanMsOf = (sorted: readonly Dated[]): number => (sorted.at(-1)?.startMs ?? 0) - (sorted[0]?.startMs ?? 0);

/** Chooses days, or months if there are too many days. */
export const daysOrMonths = (sorted: readonly Dated[]): Unit => (spanMsOf(sorted) < MAX_DAYS * DAY_MS ? DAYS : MONTHS);

/** Returns the label and the items of each period from the first item to the last, including the empty periods. */
export function byPeriod<Item extends Dated>(sorted: readonly Item[], unit: Unit): [string, readonly Item[]][] {
  const groups = groupBy(sorted, ({ startMs }) => unit.indexOf(startMs));
  const filled = [...groups.keys()];
  const [first = 0, last = -1] = [filled[0], filled.at(-1)];
  const listed = last - first < MAX_MONTHS ? Array.from({ length: last - first + 1 }, (_, at) => first + at) : filled;
  return listed.map((index) => [unit.labelOf(index), groups.get(index) ?? []]);
}

/** `hours` must be sorted. Gaps between the first and last request are filled with zeros. */
export function timelinePanel(hours: readonly HourOfTraffic[], requests: number): Panel {
  const unit = spanMsOf(hours) < MAX_HOURS * HOUR_MS ? HOURS : daysOrMonths(hours);
  const rows = byPeriod(hours, unit).map(([label, own]) => ({
    ...rowOf(label, own, requests),
    ...(unit === DAYS && { hours: byHourOfDay(own).map(hitsOf) }),
  }));
  const title = `Requests per ${unit === DAYS ? "day and hour" : unit.name}`;
  return { id: "requests", title, kind: "timeline", rows, distinct: rows.length };
}

/** Sums requests by hour of the day over all days. The panel is empty for a log shorter than a day. */
export function hoursOfDayPanel(hours: readonly HourOfTraffic[], requests: number): Panel {
  const groups = spanMsOf(hours) < DAY_MS ? [] : byHourOfDay(hours);
  const rows = groups.map((own, hour) => rowOf(`${twoDigits(hour)}:00`, own, requests));
  return { id: "hours", title: "Hours of the day", kind: "table", rows, distinct: rows.length };
}

function byHourOfDay(hours: readonly HourOfTraffic[]): readonly (readonly HourOfTraffic[])[] {
  const groups = groupBy(hours, ({ startMs }) => new Date(startMs).getUTCHours());
  return Array.from({ length: HOURS_PER_DAY }, (_, hour) => groups.get(hour) ?? []);
}

const hitsOf = (hours: readonly HourOfTraffic[]): number => sum(hours.map(({ hits }) => hits));

function rowOf(label: string, hours: readonly HourOfTraffic[], requests: number): PanelRow {
  const hits = hitsOf(hours);
  return { label, hits, share: fraction(hits, requests), bytes: hours.reduce((total, { bytes }) => total + bytes, 0n) };
}
