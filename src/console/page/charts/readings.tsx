/** The tooltip of a time chart. When it is pinned, it links to the lines of its interval. */

import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Unit } from "../../../charts/chart-model.js";
import { selectionOf } from "../../../charts/line-selection.js";
import { valueText } from "../../../charts/units.js";
import { visible } from "../format.js";
import { linkOf } from "../selection-links.js";
import { dayOf, isLong, isoOf, spanOf } from "../times.js";
import { type ChartContext, linesLink } from "./chart-context.js";
import { Key } from "./colors.js";
import type { Drawing } from "./plot-canvas.js";
import { readingOrder } from "./use-cursor.js";

const GAP_PIXELS = 14;

/** A rounded value. The element holds the exact one. */
export const Value = ({ value, unit }: { readonly value: number | null; readonly unit: Unit }): JSX.Element =>
  value === null ? (
    <span class="muted">no data</span>
  ) : (
    <data value={value} title={String(value)}>
      {valueText(value, unit)}
    </data>
  );

/** For example, `21:10 to 21:15`. */
export function intervalText({ chart, span }: Drawing, place: number): string {
  const interval = chart.intervals[place];
  return interval === undefined ? "" : spanOf(interval, span) + (interval.isComplete ? "" : " (incomplete)");
}

interface ReadingsProps {
  readonly drawing: Drawing;
  readonly context: ChartContext | undefined;
  readonly place: number;
  /** The name of the highlighted series. */
  readonly series: string | undefined;
  /** The position of the cursor, from 0 to 1. */
  readonly share: number;
  readonly isPinned: boolean;
}

export function Readings({ drawing, context, place, series: name, share, isPinned }: ReadingsProps): JSX.Element {
  const { chart, span, margin } = drawing;
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const width = box.current?.parentElement?.clientWidth ?? 0;
    if (box.current === null) return;
    const [x, own] = [margin.left + share * (width - margin.left), box.current.offsetWidth];
    const left = x + GAP_PIXELS + own > width ? x - GAP_PIXELS - own : x + GAP_PIXELS;
    box.current.style.left = `clamp(0px, ${left}px, 100% - ${own}px)`;
  });
  const rows = readingOrder(drawing, place);
  const chosen = rows.find((series) => series.name === name) ?? rows[0];
  const interval = chart.intervals[place] ?? span;
  const earlierMs = rows[0]?.earlier && context?.shiftMs ? interval.sinceMs - context.shiftMs : undefined;
  const isSameDay = earlierMs !== undefined && !isLong(span) && dayOf(earlierMs) === dayOf(interval.sinceMs);
  const why = { tab: "why", select: `${isoOf(interval.sinceMs)}/${isoOf(interval.untilMs)}` };
  return (
    <div
      class={isPinned ? "readings floating is-pinned" : "readings floating"}
      ref={box}
      style={{ top: `${margin.top + 4}px` }}
    >
      <p class="reading">
        <b>{intervalText(drawing, place)}</b>
        {earlierMs !== undefined && <span class="earlier">{isSameDay ? "Earlier" : dayOf(earlierMs)}</span>}
      </p>
      {rows.map((series) => (
        <p key={series} class={series === chosen ? "reading is-chosen" : "reading"}>
          <span class="clip">
            <Key chart={chart} series={series} />
            {visible(series.name)}
          </span>
          <Value value={series.values[place] ?? null} unit={chart.unit} />
          {earlierMs !== undefined && (
            <span class="earlier">{valueText(series.earlier?.[place] ?? null, chart.unit)}</span>
          )}
        </p>
      ))}
      {context && isPinned && chosen !== undefined ? (
        <div class="actions">
          <a class="btn primary" href={linesLink(context, chosen.filter, interval)}>
            Show these lines
          </a>
          {"text" in selectionOf(context, chosen.filter, interval) && (
            <a class="btn" href={linkOf(selectionOf(context, chosen.filter, span), why)}>
              What’s different
            </a>
          )}
        </div>
      ) : (
        context && <p class="hint">Click for the lines. Drag to zoom.</p>
      )}
    </div>
  );
}
