/**
 * The standard `process_…` and `nodejs_…` metrics. prom-client samples the event loop every 10 ms, which would account
 * for most wake-ups of an idle node, and includes that interval in the lag. This module samples less often and
 * subtracts the interval.
 */

import { type Histogram, monitorEventLoopDelay } from "node:perf_hooks";
import { collectDefaultMetrics, Gauge, type Registry } from "prom-client";

/** The sampling interval. Any longer stall is detected, and is underreported by at most one interval. */
const SAMPLE_MS = 1_000;
/** The longest timer interval. prom-client has no option to turn its sampler off. */
const NEVER_MS = 2 ** 31 - 1;

const lagOf = (intervalNs: number): number => Math.max(0, intervalNs - SAMPLE_MS * 1e6);

/** Each statistic in nanoseconds, by the infix of its metric's name. */
const STATISTICS: Readonly<Record<string, (intervals: Histogram) => number>> = {
  min: ({ min }) => lagOf(min),
  max: ({ max }) => lagOf(max),
  mean: ({ mean }) => lagOf(mean),
  stddev: ({ stddev }) => stddev,
  p50: (intervals) => lagOf(intervals.percentile(50)),
  p90: (intervals) => lagOf(intervals.percentile(90)),
  p99: (intervals) => lagOf(intervals.percentile(99)),
};

export function collectProcessMetrics(registry: Registry): void {
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: NEVER_MS });
  const intervals = monitorEventLoopDelay({ resolution: SAMPLE_MS });
  intervals.enable();
  const collectAll = (): void => {
    if (intervals.count === 0) return;
    for (const { gauge, read } of gauges) gauge.set(read(intervals) / 1e9);
    intervals.reset();
  };
  const gauges = Object.entries(STATISTICS).map(([statistic, read]) => {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`;
    const help = `Event loop lag since the previous scrape: ${statistic}.`;
    registry.removeSingleMetric(name);
    return { read, gauge: new Gauge({ name, help, registers: [registry], collect: collectAll }) };
  });
}

/** Three gauges of prom-client are named like counters, which `promtool check metrics` rejects. Without a type, they keep their names. */
export const withUntypedTotals = (text: string): string =>
  text.replace(/^(# TYPE nodejs_active_\w+_total) gauge$/gm, "$1 untyped");
