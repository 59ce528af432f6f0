/** A chart over time. uPlot draws it on a canvas. The cursor, the markers and the tooltip are elements above it. */

import type { JSX } from "preact";
import { useEffect, useId, useMemo, useRef } from "preact/hooks";
import type { Series, TimeChart } from "../../../charts/chart-model.js";
import { extremesOf, stacked, thresholdLines } from "../../../charts/time-chart.js";
import { heightOn, logarithmicAxis, type ValueAxis, valueAxis, valueText } from "../../../charts/units.js";
import { visible } from "../format.js";
import { timeIn, zoneName } from "../times.js";
import type { ChartContext } from "./chart-context.js";
import { seriesColor } from "./colors.js";
import type { Drawing } from "./plot-canvas.js";
import { intervalText, Readings } from "./readings.js";
import { readingOrder, useCursor } from "./use-cursor.js";

const PIXELS_PER_CHARACTER = 6.6;
/** A label needs this share of the width. Newer markers take it first. */
const MIN_LABELED_SHARE = 0.12;

function axisOf({ kind, unit, isLogarithmic }: TimeChart, values: Series["values"], steps: number): ValueAxis {
  const positive = isLogarithmic && kind === "line" ? values.filter((value) => value !== null && value > 0) : [];
  const { min, max } = extremesOf(positive.length > 0 ? positive : values);
  return (positive.length > 0 ? logarithmicAxis : valueAxis)(min ?? 0, max ?? 0, unit, steps);
}

function drawingOf(chart: TimeChart, hidden: ReadonlySet<string>, steps: number): Drawing {
  const { kind, intervals, width } = chart;
  const shown = chart.series.filter(({ name }) => !hidden.has(name));
  const compared = shown.flatMap((series) => (series.earlier ? { series, values: series.earlier } : []));
  const total = stacked(compared.map(({ values }) => values)).at(-1);
  const earlier =
    kind === "line"
      ? compared.map(({ series, values }) => ({ color: seriesColor(chart, series), values }))
      : [total ?? []].flat().map(({ to }) => ({ color: "var(--text)", values: to }));
  const values = shown.map((series) => series.values);
  const drawn = [
    ...(kind === "line" ? values : stacked(values).map(({ to }) => to)),
    ...earlier.map((one) => one.values),
  ];
  const axis = axisOf(chart, [...drawn.flat(), ...thresholdLines(chart).map(({ value }) => value)], steps);
  // A point sits at the end of its interval, so that a rise never precedes its cause. An incomplete bar keeps its width.
  const positions = intervals.map(({ sinceMs, untilMs, isComplete }, place) => {
    if (kind === "line") return untilMs;
    if (isComplete || !("ms" in width) || intervals.length === 1) return (sinceMs + untilMs) / 2;
    return place === 0 ? untilMs - width.ms / 2 : sinceMs + width.ms / 2;
  });
  const halfBarMs = kind !== "line" && "ms" in width && intervals.length > 1 ? width.ms / 2 : 0;
  const span = {
    sinceMs: Math.min(intervals[0]?.sinceMs ?? 0, (positions[0] ?? 0) - halfBarMs),
    untilMs: Math.max(intervals.at(-1)?.untilMs ?? 1, (positions.at(-1) ?? 0) + halfBarMs),
  };
  const left = Math.max(
    38,
    Math.ceil(Math.max(...axis.ticks.map(({ text }) => text.length)) * PIXELS_PER_CHARACTER) + 9,
  );
  return { chart, shown, span, axis, positions, earlier, margin: { top: 22, left, bottom: 20 } };
}

interface TimePlotProps {
  readonly chart: TimeChart;
  /** Without it, the chart neither zooms nor links to lines. */
  readonly context?: ChartContext;
  /** The names of the series that the legend hides. */
  readonly hidden: ReadonlySet<string>;
  /** The accessible name. */
  readonly title: string;
  readonly isTall?: boolean;
}

export function TimePlot({ chart, context, hidden, title, isTall }: TimePlotProps): JSX.Element {
  const drawing = useMemo(() => drawingOf(chart, hidden, isTall ? 5 : 4), [chart, hidden]);
  const { span, axis, margin, positions, shown } = drawing;
  const [root, canvas, area] = [
    useRef<HTMLDivElement>(null),
    useRef<HTMLDivElement>(null),
    useRef<HTMLDivElement>(null),
  ];
  useEffect(() => {
    let [isCurrent, remove] = [true, (): void => undefined];
    void import("./plot-canvas.js").then(({ draw }) => {
      if (isCurrent && canvas.current !== null) remove = draw(canvas.current, drawing);
    });
    return () => {
      isCurrent = false;
      remove();
    };
  }, [drawing, zoneName()]);
  const { own, place, selection, isKeyboard, clear, handlers } = useCursor(drawing, root, context !== undefined);
  useEffect(() => {
    if (own?.isPinned && isKeyboard) root.current?.querySelector("a")?.focus();
  }, [own?.isPinned]);
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key !== "Escape" || own === undefined) return;
    clear();
    area.current?.focus();
  };
  const shareOf = (ms: number): number => Math.max(0, Math.min(1, (ms - span.sinceMs) / (span.untilMs - span.sinceMs)));
  const x = (ms: number): string => `${100 * shareOf(ms)}%`;
  const helpId = useId();
  const spoken = own === undefined || place < 0 ? chart.intervals.length - 1 : place;
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Esc closes the tooltip from any control in it
    <div class="plot" ref={root} onKeyDown={onKeyDown}>
      <div class="plot-canvas" ref={canvas} aria-hidden="true" />
      <div class="plot-area" style={{ inset: `${margin.top}px 0 ${margin.bottom}px ${margin.left}px` }}>
        {context && <Markers drawing={drawing} context={context} shareOf={shareOf} />}
        <Thresholds drawing={drawing} />
        {selection && (
          <div
            class="plot-brush"
            style={{ left: x(selection.sinceMs), right: `calc(100% - ${x(selection.untilMs)})` }}
          />
        )}
        {place >= 0 && !selection && (
          <div class="plot-hair" style={{ left: x(positions[place] ?? 0) }}>
            {(chart.kind === "line" ? shown : []).map((series) => {
              const top = topOf(axis, series.values[place] ?? null);
              return top !== undefined && <i style={{ top, background: seriesColor(chart, series) }} />;
            })}
          </div>
        )}
        <div
          {...handlers}
          ref={area}
          role="slider"
          tabIndex={0}
          aria-label={`${title} over time`}
          aria-describedby={helpId}
          aria-valuemin={1}
          aria-valuemax={chart.intervals.length}
          aria-valuenow={spoken + 1}
          aria-valuetext={spokenText(drawing, spoken, own?.series)}
        />
      </div>
      <p id={helpId} hidden>
        Left and Right move in time, and Up and Down choose a series.
        {context && " Enter leads to its lines. To zoom, select with Shift, and press Enter."}
      </p>
      {own !== undefined && place >= 0 && !selection && (
        <Readings {...{ drawing, context, place, ...own }} share={shareOf(positions[place] ?? 0)} />
      )}
    </div>
  );
}

/** Returns the CSS position of a value, if the axis has a place for it. */
function topOf(axis: ValueAxis, value: number | null): string | undefined {
  const height = heightOn(axis, value);
  return height === null ? undefined : `${100 * (1 - height)}%`;
}

function Thresholds({ drawing: { chart, axis } }: { readonly drawing: Drawing }): JSX.Element {
  const lines = thresholdLines(chart).map(({ value, text }) => (
    <p key={value} class="plot-threshold" style={{ top: topOf(axis, value) }}>
      <span>{text}</span>
    </p>
  ));
  return <>{lines}</>;
}

/** Names the interval and its values, the chosen series first. */
function spokenText(drawing: Drawing, place: number, chosen: string | undefined): string {
  const values = readingOrder(drawing, place)
    .toSorted((left, right) => Number(right.name === chosen) - Number(left.name === chosen))
    .map(({ name, values }) => `${name} ${valueText(values[place] ?? null, drawing.chart.unit)}`);
  return `${intervalText(drawing, place)}: ${values.join(", ")}`;
}

interface MarkersProps {
  readonly drawing: Drawing;
  readonly context: ChartContext;
  shareOf(ms: number): number;
}

function Markers({ drawing: { span }, context, shareOf }: MarkersProps): JSX.Element {
  const markers = context.markers.filter(({ timeMs }) => span.sinceMs <= timeMs && timeMs < span.untilMs);
  let free = 1;
  const flags = markers.toReversed().map(({ timeMs, value }, index) => {
    const share = shareOf(timeMs);
    const isBefore = index === 0 && free - share < MIN_LABELED_SHARE;
    const room = isBefore ? 2 * MIN_LABELED_SHARE : free - share < MIN_LABELED_SHARE ? 0 : free - share;
    const edges = {
      width: `${100 * room}%`,
      ...(isBefore ? { right: `${100 * (1 - share)}%` } : { left: `${100 * share}%` }),
    };
    free = Math.min(free, isBefore ? share - room : share);
    return (
      <p key={value} class={`plot-marker${isBefore ? " is-before" : room === 0 ? " is-unlabeled" : ""}`} style={edges}>
        <span class="clip" title={`${value} first appears at ${timeIn(span, timeMs)}`}>
          {visible(value)}
        </span>
      </p>
    );
  });
  return <>{flags.reverse()}</>;
}
