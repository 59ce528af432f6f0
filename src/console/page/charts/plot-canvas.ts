/** Draws the axes, lines and bars of a time chart with uPlot. It is loaded on demand, with the first chart. */

import uPlot from "uplot";
import type { Series, Span, TimeChart } from "../../../charts/chart-model.js";
import { stacked } from "../../../charts/time-chart.js";
import { timeTicks } from "../../../charts/time-intervals.js";
import { heightOn, type ValueAxis } from "../../../charts/units.js";
import { zoneOffsetMs } from "../times.js";
import { seriesColor } from "./colors.js";

export interface Drawing {
  readonly chart: TimeChart;
  /** The series that the legend has not hidden. */
  readonly shown: readonly Series[];
  readonly span: Span;
  readonly axis: ValueAxis;
  /** The position of each interval on the time axis. */
  readonly positions: readonly number[];
  /** The dashed lines of the earlier period, with their colors. */
  readonly earlier: readonly { readonly color: string; readonly values: Series["values"] }[];
  /** The space around the plotted area, in CSS pixels. */
  readonly margin: Readonly<Record<"top" | "left" | "bottom", number>>;
}

const PIXELS_PER_TICK = 76;
const MIN_GAPPED_BAR_PIXELS = 4;
/** A label that is centered closer to the right edge would be cut off. */
const LABEL_MARGIN_PIXELS = 18;

type Layer = readonly [options: uPlot.Series, values: Series["values"]];

/** A value between two gaps has no line, so it is drawn as a point. */
const isolated = (values: Series["values"]): number[] =>
  values.flatMap((value, index) => (value !== null && (values[index - 1] ?? values[index + 1]) == null ? index : []));

function line(values: Series["values"], stroke: string, style: uPlot.Series): Layer {
  const points = { show: false, filter: isolated(values), size: 4, width: 0, fill: stroke };
  return [{ stroke, cap: "round", pxAlign: 0, points, ...style }, values];
}

/** uPlot's own scale is always linear, so a logarithmic axis passes it heights from 0 to 1. */
const plotted = (axis: ValueAxis, values: Series["values"]): Series["values"] =>
  axis.isLogarithmic ? values.map((value) => heightOn(axis, value)) : values;

function layersOf({ chart, shown, earlier, axis }: Drawing, width: number, resolve: (css: string) => string): Layer[] {
  const dashed = earlier.map(({ color, values }) =>
    line(plotted(axis, values), resolve(color), {
      width: 1.2,
      dash: [4, 4].map((px) => px * devicePixelRatio),
      cap: "butt",
      alpha: 0.75,
    }),
  );
  const colors = shown.map((series) => resolve(seriesColor(chart, series)));
  if (chart.kind === "line") {
    return [
      ...dashed,
      ...shown.map(({ values }, index) => line(plotted(axis, values), colors[index] ?? "", { width: 1.8 })).reverse(),
    ];
  }
  const gap = width / chart.intervals.length > MIN_GAPPED_BAR_PIXELS ? 1 : 0;
  const bars = stacked(shown.map(({ values }) => values)).map(({ from, to }, index): Layer => {
    const disp = { y0: { unit: 1, values: () => [...from] }, y1: { unit: 1, values: () => [...to] } } as const;
    const paths = uPlot.paths.bars?.({ size: [1, Number.POSITIVE_INFINITY], gap, disp });
    const options = { fill: colors[index] ?? "", width: 0, points: { show: false }, ...(paths && { paths }) };
    return [options, to.map((edge, place) => (edge === from[place] ? null : edge))];
  });
  return [...bars, ...dashed];
}

function create(parent: HTMLElement, drawing: Drawing): uPlot {
  const { span, axis, margin, positions } = drawing;
  // A canvas understands neither var() nor the theme.
  const resolve = (css: string): string => {
    parent.style.color = css;
    return getComputedStyle(parent).color;
  };
  const [width, height] = [parent.clientWidth, parent.clientHeight];
  const inner = width - margin.left;
  const layers = layersOf(drawing, inner, resolve);
  const times = timeTicks(span, inner / PIXELS_PER_TICK, zoneOffsetMs);
  const lastLabelMs = span.untilMs - ((span.untilMs - span.sinceMs) * LABEL_MARGIN_PIXELS) / inner;
  const text = { stroke: resolve("var(--muted)"), font: `11px ${getComputedStyle(parent).fontFamily}` };
  const edge = { show: true, stroke: resolve("var(--line-strong)"), width: 1 };
  const options: uPlot.Options = {
    width,
    height,
    padding: [margin.top, 0, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { time: false, range: [span.sinceMs, span.untilMs] },
      y: { range: axis.isLogarithmic ? [0, 1] : [axis.min, axis.max] },
    },
    axes: [
      {
        ...{ ...text, size: margin.bottom, gap: 2, grid: { show: false }, ticks: { ...edge, size: 4 }, border: edge },
        // uPlot draws no axis unless one of its own increments fits.
        incrs: [span.untilMs - span.sinceMs],
        space: 1,
        splits: () => times.map(({ ms }) => ms),
        values: () => times.map(({ ms, text }) => (ms > lastLabelMs ? "" : text)),
      },
      {
        ...{ ...text, size: margin.left, gap: 7, ticks: { show: false }, space: 1 },
        grid: { stroke: resolve("var(--line)"), width: 1 },
        splits: () => axis.ticks.map(({ value }) => plotted(axis, [value])[0] ?? 0),
        values: () => axis.ticks.map(({ text }) => text),
      },
    ],
    series: [{}, ...layers.map(([series]) => series)],
  };
  return new uPlot(options, [[...positions], ...layers.map(([, values]) => [...values])], parent);
}

/** Fills `parent`, and draws again when its size or the theme changes. Returns the function that removes the drawing. */
export function draw(parent: HTMLElement, drawing: Drawing): () => void {
  let plot: uPlot | undefined;
  const redraw = (): void => {
    plot?.destroy();
    plot = parent.clientWidth > drawing.margin.left ? create(parent, drawing) : undefined;
  };
  redraw();
  const sizes = new ResizeObserver(() => {
    if (plot?.width !== parent.clientWidth || plot.height !== parent.clientHeight) redraw();
  });
  sizes.observe(parent);
  const scheme = matchMedia("(prefers-color-scheme: dark)");
  scheme.addEventListener("change", redraw);
  return () => {
    scheme.removeEventListener("change", redraw);
    sizes.disconnect();
    plot?.destroy();
  };
}
