/** The cursor of a time chart, which a pointer or the keyboard moves. All charts of a page share its time. */

import { signal } from "@preact/signals";
import type { RefObject, TargetedKeyboardEvent, TargetedPointerEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { TimeChart } from "../../../charts/chart-model.js";
import { stacked } from "../../../charts/time-chart.js";
import { lastComplete } from "../../../charts/time-intervals.js";
import { heightOn } from "../../../charts/units.js";
import { useWindowEvent } from "../effects.js";
import type { Drawing } from "./plot-canvas.js";
import { spanBetween, targetOf } from "./selection.js";
import { zoom } from "./time-controls.js";

const MIN_DRAG_PIXELS = 5;

interface Cursor {
  /** Identifies the chart that shows the tooltip. */
  readonly owner: unknown;
  /** A time within the interval. Unlike an index, it survives a refresh. */
  readonly timeMs: number;
  /** The name of the highlighted series. */
  readonly series: string | undefined;
  readonly isPinned: boolean;
  /** The other end of a range that is being selected. */
  readonly anchorMs?: number | undefined;
}

const cursor = signal<Cursor | undefined>(undefined);

const placeAt = ({ intervals }: TimeChart, ms: number | undefined): number =>
  ms === undefined ? -1 : intervals.findIndex(({ sinceMs, untilMs }) => sinceMs <= ms && ms < untilMs);

/** Returns the index of the chart's interval under the cursor, or -1. */
export const cursorPlace = (chart: TimeChart): number => placeAt(chart, cursor.value?.timeMs);

const nearest = (distances: readonly number[]): number =>
  distances.reduce((best, distance, index) => (distance < (distances[best] ?? 0) ? index : best), 0);

/** Returns the series that is closest to a height, from 0 to 1, in an interval. */
function seriesNear({ chart, shown, axis }: Drawing, place: number, height: number): string | undefined {
  const value = axis.min + height * (axis.max - axis.min);
  const values = shown.map((series) => series.values[place] ?? null);
  const edges = stacked(values.map((one) => [one]));
  // Above a stack, the largest part is the likeliest target.
  const distances = values.map((one, index) => {
    if (chart.kind === "line") return Math.abs((heightOn(axis, one) ?? Number.POSITIVE_INFINITY) - height);
    const { from: [from = 0] = [], to: [to = 0] = [] } = edges[index] ?? {};
    return (value - from) * (value - to) < 0 ? Number.NEGATIVE_INFINITY : -Math.abs(one ?? 0);
  });
  return shown[nearest(distances)]?.name;
}

/** Returns the cursor of the chart in `root`, and the event handlers of its plotted area. */
export function useCursor(drawing: Drawing, root: RefObject<HTMLElement | null>, canZoom: boolean) {
  const { chart, shown, span, positions } = drawing;
  const own = cursor.value?.owner === root ? cursor.value : undefined;
  const place = cursorPlace(chart);
  const selection = own && canZoom ? spanBetween(chart.intervals, placeAt(chart, own.anchorMs), place) : undefined;
  const press = useRef<{ readonly x: number; readonly timeMs: number }>(undefined);
  const [isKeyboard, setKeyboard] = useState(false);
  const clear = (): void => {
    if (cursor.peek()?.owner === root) cursor.value = undefined;
  };
  useWindowEvent("pointerdown", ({ target }) => {
    if (target instanceof Node && !root.current?.contains(target)) clear();
  });
  useEffect(() => clear, []);
  const at = (index: number, series: string | undefined): Cursor => {
    const timeMs = chart.intervals[Math.max(0, Math.min(chart.intervals.length - 1, index))]?.sinceMs ?? 0;
    return { owner: root, timeMs, series, isPinned: false };
  };
  const under = ({ currentTarget, clientX, clientY }: TargetedPointerEvent<HTMLElement>): Cursor => {
    const { left, width, bottom, height } = currentTarget.getBoundingClientRect();
    const ms = span.sinceMs + ((clientX - left) / width) * (span.untilMs - span.sinceMs);
    const index = nearest(positions.map((position) => Math.abs(position - ms)));
    return at(index, seriesNear(drawing, index, (bottom - clientY) / height));
  };
  const finish = (next: Cursor): void => {
    cursor.value = selection ? undefined : { ...next, isPinned: own?.isPinned !== true || next.timeMs !== own.timeMs };
    if (selection) zoom(selection);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLElement>): void => {
    const from = own === undefined || place < 0 ? lastComplete(chart.intervals) : place;
    const series = own?.series ?? seriesNear(drawing, from, 1);
    const to = targetOf(event.key, from, chart.intervals.length);
    const step = Number(event.key === "ArrowDown") - Number(event.key === "ArrowUp");
    const anchorMs = event.shiftKey ? (own?.anchorMs ?? at(from, series).timeMs) : undefined;
    const order = readingOrder(drawing, from).map(({ name }) => name);
    if (to !== undefined) cursor.value = { ...at(to, series), anchorMs };
    else if (step !== 0) cursor.value = at(from, order.at((order.indexOf(series ?? "") + step) % shown.length));
    else if (event.key === "Enter" || event.key === " ") finish(at(from, series));
    else return;
    setKeyboard(true);
    event.preventDefault();
  };
  const handlers = {
    onKeyDown,
    onPointerDown(event: TargetedPointerEvent<HTMLElement>): void {
      if (event.button !== 0) return;
      press.current = { x: event.clientX, timeMs: under(event).timeMs };
      event.currentTarget.setPointerCapture(event.pointerId);
      setKeyboard(false);
    },
    onPointerMove(event: TargetedPointerEvent<HTMLElement>): void {
      const isDrag = press.current !== undefined && Math.abs(event.clientX - press.current.x) >= MIN_DRAG_PIXELS;
      if (isDrag) cursor.value = { ...under(event), anchorMs: press.current?.timeMs };
      else if (cursor.peek()?.isPinned !== true) cursor.value = under(event);
    },
    onPointerUp(event: TargetedPointerEvent<HTMLElement>): void {
      if (press.current !== undefined) finish(under(event));
      press.current = undefined;
    },
    onPointerCancel(): void {
      press.current = undefined;
      clear();
    },
    onPointerLeave: () => cursor.peek()?.isPinned || clear(),
    onBlur: () => cursor.peek()?.isPinned || clear(),
  };
  return { own, place, selection, isKeyboard, clear, handlers };
}

/** Sorts the shown series by their values in an interval, with the sum of the rest last. */
export function readingOrder({ shown }: Drawing, place: number): Drawing["shown"] {
  const rank = ({ color, values }: Drawing["shown"][number]): number =>
    color === "rest" ? -Number.MAX_VALUE : (values[place] ?? -Number.MAX_SAFE_INTEGER);
  return shown.toSorted((left, right) => rank(right) - rank(left));
}
