/** The replay of a rule as a chart. The bars during which an alert would have fired are red. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { Backtest } from "../../../analysis/rules/backtest.js";
import { MINUTE_MS } from "../../../base/time-units.js";
import type { Series, TimeChart } from "../../../charts/chart-model.js";
import { TimePlot } from "../charts/time-plot.js";

const NONE: ReadonlySet<string> = new Set();

interface BacktestProps {
  readonly backtest: Backtest;
  readonly threshold: number | undefined;
}

function chartOf({ backtest: { points, episodes }, threshold }: BacktestProps): TimeChart {
  const starts = points.map(({ time }) => Date.parse(time));
  const [first = 0, second = first + MINUTE_MS] = starts;
  const ms = second - first;
  const fired = points.map(({ time }, index) => {
    const end = points[index + 1]?.time;
    return episodes.some(
      ({ firedAt, resolvedAt }) => (end === undefined || firedAt < end) && (resolvedAt === null || resolvedAt > time),
    );
  });
  const seriesOf = (isFiring: boolean): Series => ({
    name: isFiring ? "Firing" : "Not firing",
    color: isFiring ? "error" : 0,
    filter: { terms: [], isExact: true },
    values: points.map(({ value }, index) => (fired[index] === isFiring ? value : null)),
    earlier: null,
  });
  return {
    kind: "bars",
    title: "Highest value",
    unit: points.every(({ value }) => Number.isInteger(value ?? 0)) ? "count" : "number",
    labelNames: "",
    width: { ms },
    intervals: starts.map((sinceMs, at) => ({ sinceMs, untilMs: starts[at + 1] ?? sinceMs + ms, isComplete: true })),
    series: [...new Set(fired)].map(seriesOf),
    thresholds: threshold !== undefined && Number.isFinite(threshold) ? [threshold] : [],
    rest: { names: [], peak: 0, isSummed: false },
  };
}

export function BacktestBars(props: BacktestProps): JSX.Element | null {
  const chart = useMemo(() => chartOf(props), [props.backtest, props.threshold]);
  return chart.intervals.length === 0 ? null : <TimePlot chart={chart} hidden={NONE} title={chart.title} />;
}
