/** Requests by weekday and hour, averaged over the weeks of the selection. */

import type { Cube } from "../cube/cube.js";
import { html, type Markup } from "../markup.js";
import { DAY, HOUR } from "../time-slots.js";
import { hourOfDay, twoDigits, WEEKDAYS, weekdayOf } from "../verdict/times.js";
import { commandOf, hoursSql } from "./commands.js";
import { drawer, panelHead } from "./panel-view.js";
import { isWhole } from "./selection.js";
import type { CubeSums } from "./sums.js";
import { shortCount } from "./timeline-view.js";
import type { View } from "./view.js";

const HOURS = 24;
/** Monday comes first. */
const ORDER = [1, 2, 3, 4, 5, 6, 0] as const;
const LEVELS = 5;

export interface HourOfWeek {
  readonly weekday: number;
  readonly hour: number;
  /** Average per hour. Undefined if the selection does not include this hour. */
  readonly requests: number | undefined;
  /** Total over all occurrences of this hour. */
  readonly total: number;
}

/** Tests whether the log spans more than a day and its slots are fine enough to resolve weekdays and hours. */
export const hasHeatMap = ({ firstTime, lastTime, slotSeconds, tables }: Cube): boolean =>
  lastTime - firstTime > DAY && slotSeconds <= (tables.hour === undefined ? HOUR : DAY);

export function hoursOfWeek(sums: CubeSums): readonly HourOfWeek[] {
  const { cube, selection } = sums;
  const timeOf = (slot: number): number => cube.start + slot * cube.slotSeconds;
  const hits = new Array<number>(7 * HOURS).fill(0);
  const counted = new Array<number>(7 * HOURS).fill(0);
  const isLong = cube.slotSeconds > HOUR;
  sums.forEachCell(isLong ? "hour" : "total", (cell, cells) => {
    const slot = cells.slots[cell] ?? 0;
    if (slot < selection.from || slot >= selection.to) return;
    const time = timeOf(slot);
    const hour = isLong ? Number(cells.names[cells.members[cell] ?? 0] ?? 0) : hourOfDay(time);
    const index = weekdayOf(time) * HOURS + hour;
    hits[index] = (hits[index] ?? 0) + (cells.hits[cell] ?? 0);
  });
  const first = Math.max(timeOf(selection.from), Math.floor(cube.firstTime / HOUR) * HOUR);
  for (let time = first; time < timeOf(selection.to) && time <= cube.lastTime; time += HOUR) {
    const index = weekdayOf(time) * HOURS + hourOfDay(time);
    counted[index] = (counted[index] ?? 0) + 1;
  }
  return hits.map((count, index) => {
    const hours = counted[index] ?? 0;
    const requests = hours === 0 ? undefined : count / hours;
    return { weekday: Math.floor(index / HOURS), hour: index % HOURS, requests, total: count };
  });
}

export function heatMapView(sums: CubeSums, view: View): Markup {
  const hours = hoursOfWeek(sums);
  const known = hours.flatMap(({ requests }) => requests ?? []);
  const [min, max] = [Math.min(...known), Math.max(...known)];
  const levelOf = (requests: number | undefined): number =>
    requests === undefined ? 0 : 1 + Math.min(LEVELS - 1, Math.floor((LEVELS * (requests - min)) / (max - min || 1)));
  const busiest = hours.find(({ requests }) => requests === max);
  const when = busiest === undefined ? "" : `${WEEKDAYS[busiest.weekday]} at ${twoDigits(busiest.hour)}:00`;
  const absent = isWhole(sums.selection, sums.cube) ? "not in the log" : "not in the selection";
  const rows = ORDER.map((weekday) => {
    const cells = hours.slice(weekday * HOURS, (weekday + 1) * HOURS).map(({ hour, requests }) => {
      const value = requests === undefined ? absent : `${shortCount(requests)} requests per hour`;
      return html`<i class="h${levelOf(requests)}" title="${WEEKDAYS[weekday]} ${twoDigits(hour)}:00, ${value}"></i>`;
    });
    return html`<b>${WEEKDAYS[weekday]}</b>${cells}`;
  });
  const heads = Array.from({ length: HOURS }, (_, hour) => html`<em>${hour % 3 === 0 ? twoDigits(hour) : ""}</em>`);
  const levels = Array.from({ length: LEVELS }, (_, level) => html`<i class="h${level + 1}"></i>`);
  return html`<section class="card panel" id="panel-heat" aria-label="Weekday and hour">
${panelHead("heat", "Weekday \u00d7 hour", `average requests per hour; peak on ${when}`, view)}
${view.commands.has("heat") && drawer("heat", commandOf(sums.cube, hoursSql(sums.cube, sums.selection)))}
<div class="heat" role="img" aria-label="Requests by weekday and hour. Most on ${when}."><span></span>${heads}${rows}</div>
<div class="scale muted"><span>${shortCount(min)}</span>${levels}<span>${shortCount(max)} per hour</span><i class="h0"></i><span>${absent}</span><span class="grow"></span><span>${sums.cube.timeZone ?? "UTC"}</span></div></section>`;
}
