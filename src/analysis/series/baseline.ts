/** Predicts the normal range of a series from its own past: the recent level, and the same time on earlier days and weeks. */

import { DAY_MS } from "../../base/time-units.js";

export interface Spread {
  readonly low: number;
  readonly typical: number;
  readonly high: number;
}

const CYCLES = [
  { lengthMs: DAY_MS, repeats: 7 },
  { lengthMs: 7 * DAY_MS, repeats: 4 },
] as const;
/** A daily job may run this much earlier or later than it did before. */
const JITTER_MS = 10 * 60_000;
/** The recent level is the median of this many normal buckets. */
const RECENT_BUCKETS = 20;
/** That median lags on a slope, so the median of this many is normal too. */
const LATEST_BUCKETS = 5;
/** The noise is estimated from this many of the latest residuals, and again after each `NOISE_INTERVAL` of them. */
const NOISE_BUCKETS = 1000;
const NOISE_INTERVAL = 50;
/** The median and the 95th percentile of the absolute value of a standard normal variable. */
const NORMAL_QUANTILES = [
  [0.5, 0.6745],
  [0.95, 1.96],
] as const;

/** Learns from the buckets of one series, in order. */
export class Baseline {
  readonly #spreads: readonly (Spread | undefined)[];
  readonly #stepMs: number;
  readonly #normal: number[] = [];
  readonly #residuals: number[] = [];
  #recentLevel = 0;
  #noise = 0;

  constructor(values: readonly (number | null)[], stepMs: number) {
    this.#spreads = spreadsOf(values, Math.round(JITTER_MS / stepMs));
    this.#stepMs = stepMs;
  }

  /** The number of buckets learned so far. */
  get size(): number {
    return this.#normal.length;
  }

  /** A robust estimate of the standard deviation around the recent level. */
  get noise(): number {
    return this.#noise;
  }

  /** Adds a value that counts as normal. */
  learn(value: number): void {
    if (this.size > 0) this.learnNoise(value);
    this.#normal.push(value);
    this.#recentLevel = median(this.#normal.slice(-RECENT_BUCKETS));
  }

  /** Counts a value as noise around the recent level, without moving that level. */
  learnNoise(value: number): void {
    const count = this.#residuals.push(Math.abs(value - this.#recentLevel));
    if (count > NOISE_INTERVAL && count % NOISE_INTERVAL !== 0) return;
    const residuals = sorted(this.#residuals.slice(-NOISE_BUCKETS));
    // The median alone is zero for sparse series, and ignores heavy tails.
    this.#noise = Math.max(...NORMAL_QUANTILES.map(([rank, normal]) => quantile(residuals, rank) / normal));
  }

  /** Returns the predictions for a bucket, before noise is added. A value is normal if it fits any, or lies between them. */
  forecasts(index: number): readonly Spread[] {
    const level = this.#recentLevel;
    const cycles = CYCLES.flatMap((cycle) => this.#cycleForecast(index, cycle) ?? []);
    const latest = median(this.#normal.slice(-LATEST_BUCKETS));
    const recent = { low: Math.min(level, latest), typical: latest, high: Math.max(level, latest) };
    // Once both cycles are known, the recent level no longer excuses a slow drift.
    return cycles.length === CYCLES.length ? cycles : [recent, ...cycles];
  }

  #cycleForecast(index: number, { lengthMs, repeats }: (typeof CYCLES)[number]): Spread | undefined {
    if (lengthMs < this.#stepMs) return undefined;
    const earlier: Spread[] = [];
    for (let repeat = 1; repeat <= repeats; repeat++) {
      const spread = this.#spreads[index - Math.round((repeat * lengthMs) / this.#stepMs)];
      if (spread !== undefined) earlier.push(spread);
    }
    if (earlier.length === 0) return undefined;
    const medianOf = (key: keyof Spread): number => median(earlier.map((spread) => spread[key]));
    return { low: medianOf("low"), typical: medianOf("typical"), high: medianOf("high") };
  }
}

/** Returns the minimum, median and maximum of the known values within `reach` buckets of each bucket. */
function spreadsOf(values: readonly (number | null)[], reach: number): readonly (Spread | undefined)[] {
  return values.map((_, index) => {
    const known = values.slice(Math.max(0, index - reach), index + reach + 1).filter((value) => value !== null);
    return known.length === 0
      ? undefined
      : { low: Math.min(...known), typical: median(known), high: Math.max(...known) };
  });
}

/** Interpolates between the nearest values. Returns 0 for an empty list. */
function quantile(ascending: Float64Array, rank: number): number {
  const position = (ascending.length - 1) * rank;
  const below = ascending[Math.floor(position)] ?? 0;
  const above = ascending[Math.ceil(position)] ?? 0;
  return below + (above - below) * (position % 1);
}

const sorted = (values: readonly number[]): Float64Array => new Float64Array(values).sort();
const median = (values: readonly number[]): number => quantile(sorted(values), 0.5);
