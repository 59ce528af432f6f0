/**
 * Finds the periods in which a series leaves its normal range. Each bucket is judged by the buckets before it alone, so
 * a replay gives the same result as a live evaluation. `docs/internals/decisions/0106-anomaly-detection.md` cites the methods.
 */

import { Baseline, type Spread } from "../series/baseline.js";
import type { Histogram } from "../series/episodes.js";
import { sum } from "../series/statistics.js";

export interface Series extends Pick<Histogram, "startMs" | "stepMs"> {
  /** One value per bucket. Null means unknown, which differs from a count of zero. */
  readonly values: readonly (number | null)[];
  readonly kind: keyof typeof SCALES;
}

export interface Deviation {
  readonly direction: "up" | "down";
  readonly fromMs: number;
  /** The end of the last bucket outside the range. */
  readonly untilMs: number;
  /** The end of the bucket in which the evidence became sufficient. */
  readonly detectedMs: number;
  /** The mean of the buckets outside the range, and of their ranges. */
  readonly observed: number;
  readonly expected: Spread;
  /** Whether the last known bucket is outside the range. */
  readonly ongoing: boolean;
}

/** A transformation after which the noise is about the same at every level. */
interface Scale {
  forward(value: number): number;
  inverse(value: number): number;
  /** The smallest standard deviation that is assumed, on this scale. */
  readonly minNoise: number;
  /** A change by a smaller factor is never reported, however regular the series is. */
  readonly minRatio: number;
}

const SCALES = {
  /** The Anscombe transform, which gives Poisson counts a standard deviation of 1. */
  count: {
    forward: (count) => 2 * Math.sqrt(count + 3 / 8),
    inverse: (value) => Math.max(0, (Math.max(0, value) / 2) ** 2 - 3 / 8),
    minNoise: 1,
    minRatio: 1.5,
  },
  /** Durations in milliseconds. */
  latency: { forward: Math.log1p, inverse: (value) => Math.max(0, Math.expm1(value)), minNoise: 0.1, minRatio: 1.5 },
  /** Any other measurement. */
  level: { forward: (value) => value, inverse: (value) => value, minNoise: 1e-9, minRatio: 1 },
} as const satisfies Record<string, Scale>;

/** Fewer known buckets do not show what is normal. */
export const MIN_HISTORY = 12;
/** The normal range extends this many standard deviations beyond the forecasts. */
const RANGE_SIGMAS = 2.5;
/** A run is reported once its distances from the range add up to this many standard deviations. */
const MIN_EXCESS = 3.5;
/** A run ends after this many normal buckets in a row. */
const CALM_BUCKETS = 2;
/** A run of this many buckets has become the new level. */
const MAX_RUN_BUCKETS = 360;
/** After this many runs of some size, the series is bursty, and a run must be larger by `BURST_MARGIN`. */
const USUAL_BURSTS = 3;
const BURST_MARGIN = 2;

/** Tests whether the series has enough history to judge the bucket at `index`. */
export const canJudge = ({ values }: Series, index: number): boolean =>
  values.slice(0, index).filter((value) => value !== null).length >= MIN_HISTORY;

/** Returns the deviations that last until the bucket `fromIndex` or later, oldest first. */
export function findAnomalies(series: Series, { fromIndex = 0 }: { fromIndex?: number } = {}): readonly Deviation[] {
  const lastKnown = series.values.findLastIndex((value) => value !== null);
  return replay(series).runs.flatMap(({ outliers, detected }) => {
    const [first, last] = [outliers[0], outliers.at(-1)];
    if (detected === undefined || first === undefined || last === undefined || last.index < fromIndex) return [];
    const timeOf = (index: number): number => series.startMs + index * series.stepMs;
    const mean = (measure: (outlier: Outlier) => number): number => sum(outliers.map(measure)) / outliers.length;
    return {
      direction: first.direction,
      fromMs: timeOf(first.index),
      untilMs: timeOf(last.index + 1),
      detectedMs: timeOf(detected + 1),
      observed: mean(({ value }) => value),
      expected: {
        low: mean(({ low }) => low),
        typical: mean(({ typical }) => typical),
        high: mean(({ high }) => high),
      },
      ongoing: last.index === lastKnown,
    };
  });
}

/** Returns the normal range of the bucket that follows the series. */
export function nextRange(series: Series): Spread {
  const { low, high, above } = rangeAt(series.values.length, replay(series).baseline, SCALES[series.kind]);
  return { low, high, typical: SCALES[series.kind].inverse(above.typical) };
}

/** A bucket outside its range. */
interface Outlier extends Spread {
  readonly index: number;
  readonly value: number;
  readonly direction: Deviation["direction"];
  /** The distance from the range, in standard deviations. */
  readonly excess: number;
}

/** Outliers in the same direction that follow each other closely. */
interface Run {
  readonly direction: Deviation["direction"];
  readonly outliers: Outlier[];
  /** The sum and the maximum of the outliers' `excess`. */
  total: number;
  peak: number;
  /** The index of the bucket in which the run became significant. */
  detected?: number;
}

function replay({ values, stepMs, kind }: Series): { readonly runs: readonly Run[]; readonly baseline: Baseline } {
  const scale: Scale = SCALES[kind];
  const scaled = values.map((value) => (value === null ? null : scale.forward(value)));
  const baseline = new Baseline(scaled, stepMs);
  const runs: Run[] = [];
  let calm = CALM_BUCKETS;
  for (const [index, value] of values.entries()) {
    if (value === null) continue;
    const outlier = baseline.size < MIN_HISTORY ? undefined : judge(index, value, baseline, scale);
    const run = outlier && extendRuns(runs, outlier, calm >= CALM_BUCKETS);
    calm = outlier === undefined ? calm + 1 : 0;
    // An incident must not become its own baseline.
    if (run === undefined || run.outliers.length > MAX_RUN_BUCKETS) baseline.learn(scale.forward(value));
    // A run that has ended without becoming significant was noise.
    const ended = calm === CALM_BUCKETS ? runs.at(-1) : undefined;
    if (ended === undefined || ended.detected !== undefined) continue;
    for (const outlier of ended.outliers) baseline.learnNoise(scale.forward(outlier.value));
  }
  return { runs, baseline };
}

/** Adds an outlier to the last run or to a new one, and returns that run. */
function extendRuns(runs: Run[], outlier: Outlier, hasLastEnded: boolean): Run {
  const { direction, excess, index } = outlier;
  let run = runs.at(-1);
  if (run?.direction !== direction || hasLastEnded) {
    run = { direction, outliers: [], total: 0, peak: 0 };
    runs.push(run);
  }
  run.outliers.push(outlier);
  run.total += excess;
  run.peak = Math.max(run.peak, excess);
  if (run.detected === undefined && isSignificant(run, runs.slice(0, -1))) run.detected = index;
  return run;
}

function isSignificant(run: Run, earlier: readonly Run[]): boolean {
  const exceedsBursts = (size: "total" | "peak"): boolean =>
    earlier.filter((other) => other.direction === run.direction && other[size] * BURST_MARGIN > run[size]).length <
    USUAL_BURSTS;
  return run.total >= MIN_EXCESS && (exceedsBursts("total") || exceedsBursts("peak"));
}

/** `below` and `above` are the forecasts that determine the ends of the range. */
interface Range extends Pick<Spread, "low" | "high"> {
  readonly below: Spread;
  readonly above: Spread;
  readonly noise: number;
}

function rangeAt(index: number, baseline: Baseline, { inverse, minNoise, minRatio }: Scale): Range {
  const forecasts = baseline.forecasts(index);
  const noise = Math.max(baseline.noise, minNoise);
  const below = forecasts.reduce((found, other) => (other.low < found.low ? other : found));
  const above = forecasts.reduce((found, other) => (other.high > found.high ? other : found));
  const low = Math.min(inverse(below.low - RANGE_SIGMAS * noise), inverse(below.typical) / minRatio);
  const high = Math.max(inverse(above.high + RANGE_SIGMAS * noise), inverse(above.typical) * minRatio);
  return { low, high, below, above, noise };
}

/** Returns undefined if the value is in its normal range. */
function judge(index: number, value: number, baseline: Baseline, scale: Scale): Outlier | undefined {
  const { low, high, below, above, noise } = rangeAt(index, baseline, scale);
  if (value >= low && value <= high) return undefined;
  const [direction, bound, { typical }] =
    value > high ? (["up", high, above] as const) : (["down", low, below] as const);
  const excess = Math.abs(scale.forward(value) - scale.forward(bound)) / noise;
  return { index, value, direction, excess, low, high, typical: scale.inverse(typical) };
}
