/** The timeline: bars for the chosen metric, a separate lane for errors, and the selection. */

import { widthText } from "../../charts/units.js";
import { formatBytes, formatCount, formatSeconds } from "../figures.js";
import { html, type Markup } from "../markup.js";
import { DAY, HOUR } from "../time-slots.js";
import type { Periods } from "../verdict/periods.js";
import { clockText, dayText, monthName, monthsBetween, yearOf } from "../verdict/times.js";
import { isWhole } from "./selection.js";
import { type CubeSums, quantile, type Sums } from "./sums.js";
import type { Metric, View } from "./view.js";

/** Horizontal layout of the slots, in pixels. */
export interface Geometry {
  readonly left: number;
  readonly slotWidth: number;
}

interface Layer {
  readonly values: readonly number[];
  readonly style: string;
}

const NARROW = 600;
const ERROR_HEIGHT = 40;
const LANE_GAP = 26;
const TOP_MARGIN = 14;
const AXIS_HEIGHT = 22;

export const geometryOf = (width: number, slotCount: number): Geometry => {
  const left = width < NARROW ? 34 : 44;
  return { left, slotWidth: (width - left) / slotCount };
};

/** Returns the stacked layers, bottom first. */
function layersOf(sums: CubeSums, slots: readonly Sums[], metric: Metric): readonly Layer[] {
  const of = (style: string, value: (sum: Sums) => number): Layer => ({ values: slots.map(value), style });
  switch (metric) {
    case "hits":
      return [of("f-a", ({ hits, bots }) => hits - bots), of("f-b", ({ bots }) => bots)];
    case "people":
    case "bots":
      return [{ values: sums.visitorsBySlot(metric), style: metric === "bots" ? "f-b" : "f-a" }];
    case "serverErrors":
      return [of("f-5", ({ serverErrors }) => serverErrors)];
    case "clientErrors":
      return [of("f-4", ({ clientErrors }) => clientErrors)];
    case "bytes":
      return [of("f-a", ({ bytes }) => bytes)];
    case "p95":
      return [{ values: sums.bySlot("route").map(({ times }) => quantile(times, 0.95)), style: "f-a" }];
  }
}

const metricText = (metric: Metric, value: number): string => {
  if (metric === "bytes") return formatBytes(Math.round(value));
  return metric === "p95" ? formatSeconds(value) : shortCount(value);
};

/** For example, `950`, `1.2k` or `15M`. */
export function shortCount(value: number): string {
  for (const [unit, size] of [
    ["G", 1e9],
    ["M", 1e6],
    ["k", 1e3],
  ] as const) {
    if (value >= size) return `${+(value / size).toFixed(value < 10 * size ? 1 : 0)}${unit}`;
  }
  return `${+value.toFixed(1)}`;
}

export function timelineView(
  sums: CubeSums,
  slots: readonly Sums[],
  periods: Periods | undefined,
  view: View,
  width: number,
): Markup {
  const geometry = geometryOf(width, slots.length);
  const height = width < NARROW ? 140 : 176;
  const layers = layersOf(sums, slots, view.metric);
  const totals = slots.map((_, slot) => layers.reduce((sum, { values }) => sum + (values[slot] ?? 0), 0));
  const marks = marksUpTo(Math.max(...totals), view.metric);
  const highest = marks.at(-1) ?? 1;
  const scale = (value: number): number => (value / highest) * (height - TOP_MARGIN);
  const bottom = height + LANE_GAP + ERROR_HEIGHT;
  const axis = marks.map((mark) => {
    const y = height - scale(mark);
    return html`<line x1="${geometry.left}" x2="${width}" y1="${y}" y2="${y}" class="grid"/>
<text x="${geometry.left - 7}" y="${y + 4}" text-anchor="end" class="ax">${metricText(view.metric, mark)}</text>`;
  });
  const bars = layers.map(({ values, style }, index) => {
    const below = slots.map((_, slot) =>
      layers.slice(0, index).reduce((sum, layer) => sum + (layer.values[slot] ?? 0), 0),
    );
    return html`<path d="${barsPath(values, below, scale, height, geometry)}" class="${style}"/>`;
  });
  return html`<svg width="${width}" height="${bottom + AXIS_HEIGHT}" viewBox="0 0 ${width} ${bottom + AXIS_HEIGHT}" aria-hidden="true">${axis}${bars}
${periods !== undefined && view.metric !== "p95" && beforeLine(totals, periods, scale, height, geometry)}
${errorLane(sums, slots, geometry, { top: height, bottom, width })}${timeAxis(sums, geometry, { top: height, bottom, width })}
${selectionView(sums, geometry, { bottom, width })}<rect class="hov" y="0" height="${bottom}" width="${Math.max(1, geometry.slotWidth)}" visibility="hidden"/></svg>`;
}

/** Returns three or four round axis ticks that cover `highest`. */
function marksUpTo(highest: number, metric: Metric): readonly number[] {
  if (highest <= 0) return [1];
  const unit = metric === "bytes" ? 1024 ** Math.floor(Math.log(highest) / Math.log(1024)) : 1;
  const rough = highest / unit / 3;
  const power = 10 ** Math.floor(Math.log10(rough));
  const isCount = metric !== "p95" && metric !== "bytes";
  const round = ([1, 2, 2.5, 5, 10].find((factor) => factor * power >= rough) ?? 10) * power;
  const step = (isCount ? Math.max(1, Math.ceil(round)) : round) * unit;
  return Array.from({ length: Math.ceil(highest / step) }, (_, index) => (index + 1) * step);
}

const MIN_HEIGHT = 0.8;

function barsPath(
  values: readonly number[],
  below: readonly number[],
  scale: (value: number) => number,
  bottom: number,
  { left, slotWidth }: Geometry,
): string {
  const gap = slotWidth > 7 ? 1.5 : slotWidth > 3.5 ? 0.7 : 0;
  const width = (slotWidth - gap).toFixed(2);
  return values
    .map((value, slot) => {
      if (value === 0) return "";
      const height = Math.max(scale(value), MIN_HEIGHT).toFixed(2);
      const [x, y] = [left + slot * slotWidth + gap / 2, bottom - scale(below[slot] ?? 0)];
      return `M${x.toFixed(2)} ${y.toFixed(2)}h${width}v-${height}h-${width}z`;
    })
    .join("");
}

/** Draws the previous period as a line over the current one. */
function beforeLine(
  totals: readonly number[],
  { now: [from, to], before }: Periods,
  scale: (value: number) => number,
  bottom: number,
  { left, slotWidth }: Geometry,
): Markup {
  const path = totals.slice(before[0], before[0] + to - from).map((total, index) => {
    const x = left + (from + index) * slotWidth;
    return `${index === 0 ? "M" : "L"}${x.toFixed(1)} ${(bottom - scale(total)).toFixed(1)}h${slotWidth.toFixed(1)}`;
  });
  return html`<path d="${path.join("")}" class="before"/>`;
}

interface Frame {
  readonly top: number;
  readonly bottom: number;
  readonly width: number;
}

function errorLane(sums: CubeSums, slots: readonly Sums[], geometry: Geometry, { top, bottom, width }: Frame): Markup {
  const highest = Math.max(...slots.map((slot) => slot.clientErrors + slot.serverErrors));
  const scale = (value: number): number => (highest === 0 ? 0 : (value / highest) * ERROR_HEIGHT);
  const server = slots.map(({ serverErrors }) => serverErrors);
  const client = slots.map(({ clientErrors }) => clientErrors);
  const none = slots.map(() => 0);
  const each = slotText(sums.cube.slotSeconds);
  const text = highest === 0 ? "No errors" : `Errors, up to ${formatCount(highest)} ${each}`;
  const line = (y: number): Markup =>
    html`<line x1="${geometry.left}" x2="${width}" y1="${y + 0.5}" y2="${y + 0.5}" class="base"/>`;
  return html`${line(top)}${line(bottom)}<path d="${barsPath(server, none, scale, bottom, geometry)}" class="f-5"/>
<path d="${barsPath(client, server, scale, bottom, geometry)}" class="f-4"/>
<text x="${geometry.left}" y="${top + 17}" class="ax halo">${text}</text>`;
}

/** For example, `per hour`. */
export const slotText = (seconds: number): string => `per ${widthText({ ms: seconds * 1000 })}`;

function timeAxis({ cube }: CubeSums, { left, slotWidth }: Geometry, { top, bottom, width }: Frame): Markup {
  const end = cube.start + cube.slotCount * cube.slotSeconds;
  const span = end - cube.start;
  const textOf = (time: number): string => {
    if (span <= 1.5 * DAY || time % DAY !== 0) return clockText(time);
    if (span < 70 * DAY) return dayText(time);
    return monthName(time) === "Jan" ? `Jan ${yearOf(time)}` : monthName(time);
  };
  const TEXT_MARGIN = 40;
  const marks = timeMarks(cube.start, end, width < NARROW).flatMap((time) => {
    const x = left + ((time - cube.start) / cube.slotSeconds) * slotWidth;
    if (x > width - TEXT_MARGIN) return [];
    return html`<line x1="${x}" x2="${x}" y1="${top}" y2="${top + 4}" class="base"/><line x1="${x}" x2="${x}" y1="${bottom}" y2="${bottom + 5}" class="base"/>
<text x="${x + 4}" y="${bottom + 15}" class="ax">${textOf(time)}</text>`;
  });
  return html`${marks}`;
}

/** Returns as many round times as fit on the axis. */
function timeMarks(start: number, end: number, isNarrow: boolean): readonly number[] {
  const span = end - start;
  if (span >= 70 * DAY) return monthsBetween(start, end, Math.ceil(span / DAY / (isNarrow ? 130 : 430)));
  const max = isNarrow ? 4 : 11;
  const steps = [60, 300, 600, 1200, 1800, HOUR, 3 * HOUR, 6 * HOUR, 12 * HOUR, DAY, 2 * DAY, 7 * DAY, 14 * DAY];
  const step = steps.find((seconds) => span / seconds <= max) ?? 28 * DAY;
  const first = Math.ceil(start / step) * step;
  return Array.from({ length: Math.max(0, Math.ceil((end - first) / step)) }, (_, index) => first + index * step);
}

function selectionView(
  { cube, selection }: CubeSums,
  { left, slotWidth }: Geometry,
  { bottom, width }: Omit<Frame, "top">,
): Markup | undefined {
  if (isWhole(selection, cube)) return undefined;
  const [from, to] = [left + selection.from * slotWidth, left + selection.to * slotWidth];
  const handle = (x: number): Markup =>
    html`<rect x="${x - 2}" y="${bottom / 2 - 14}" width="4" height="28" rx="2" class="grip"/>`;
  return html`<rect x="${left}" y="0" width="${from - left}" height="${bottom}" class="veil"/>
<rect x="${to}" y="0" width="${Math.max(0, width - to)}" height="${bottom}" class="veil"/>
<rect x="${from + 0.5}" y="0.5" width="${Math.max(1, to - from - 1)}" height="${bottom - 0.5}" class="sel"/>${handle(from)}${handle(to)}`;
}
