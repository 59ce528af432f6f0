/**
 * Finds the periods in which a count is far above its past, with a temporal scan statistic (Kulldorff, 1997): every
 * period is tested against the time before it. The strongest is masked, and the scan is repeated.
 *
 * Unlike the anomaly detector, which judges one bucket at a time, this can place an onset at a few errors per minute. The
 * rate must rise both per bucket and per other record: the first alone follows the daily cycle, and the second alone rises
 * every night if a job fails at a steady rate. The evidence is divided by the dispersion, because a proxy and an
 * application both log one failure. `npm run tool -- check-why` measures the effect of the thresholds.
 */

import { type GapTimes, mayFeignRise } from "../../job/gaps.js";
import { baselineDispersion, binomialEvidence, dispersionOf, fraction, RangeSums, sum } from "./statistics.js";

export interface Histogram {
  /** The start of the first bucket, in milliseconds since 1970 UTC. */
  readonly startMs: number;
  readonly stepMs: number;
  readonly matches: readonly number[];
  /** The other records in each bucket. If given, matches that rise in proportion to them are not a rise. */
  readonly traffic?: readonly number[] | undefined;
  /** The times for which records may be missing. They must not pass for a calm baseline. */
  readonly gaps?: readonly GapTimes[] | undefined;
}

/** Bucket indexes. `until` is exclusive. */
export type Period = Readonly<Record<"from" | "until", number>>;

export interface Episode extends Period {
  readonly matches: number;
  /** The matches per bucket in the baseline. */
  readonly usual: number;
  /** The evidence, corrected for overdispersion. */
  readonly score: number;
  /** Whether the buckets after the episode are too few to show that it has ended. */
  readonly isOngoing: boolean;
}

/** The lengths of the baseline in buckets. The short one follows a daily cycle, and the long one suits rare matches. */
const BASELINES = [60, 360] as const;
const BASELINE_PER_BUCKET = 3;
const MIN_BASELINE = 5;
/** A rate up to this many times the baseline's is normal. Without traffic, a daily cycle needs more, especially over hours. */
const TOLERANCE = { withTraffic: 1.5, short: 2.5, long: 6 };
const MAX_SHORT_BUCKETS = 120;
/** The evidence that is needed, in addition to the logarithm of the number of buckets. */
const MIN_EVIDENCE = 4;
/** Fewer matches are never a rise. */
export const MIN_MATCHES = 6;
/** Fewer matches in a single bucket are more likely one event than an incident. */
const MIN_BURST_MATCHES = 20;
const MAX_EPISODES = 12;
/** An edge is not moved across a stretch with this much evidence that the rate is back to normal. */
const CALM_EVIDENCE = 10;
/** A ramp must fit this much better than a step. */
const RAMP_EVIDENCE = 4;
/** A ramp is fitted to within this fraction of the time by which it starts before the step. */
const RAMP_STEPS = 20;
/** In buckets, from the start of the ramp to the step. */
const SHORT_RAMP = 6;

/**
 * Returns the episodes, oldest first. A gap that ends where an episode begins is masked, and the search is repeated. Other gaps
 * are not masked: most concern a small part of the logs, and must not hide an incident in the rest.
 */
export function findEpisodes(histogram: Histogram): readonly Episode[] {
  const { startMs, stepMs, gaps = [] } = histogram;
  const indexOf = (timeMs: number): number => Math.max(0, (timeMs - startMs) / stepMs);
  const masked = new Map<GapTimes, Period>();
  for (;;) {
    const episodes = episodesOutside([...masked.values()], histogram);
    const suspects = gaps.filter(
      (gap) => !masked.has(gap) && episodes.some(({ from }) => mayFeignRise(gap, startMs + from * stepMs, stepMs)),
    );
    if (suspects.length === 0) return episodes;
    for (const gap of suspects)
      masked.set(gap, { from: Math.floor(indexOf(gap.fromMs)), until: Math.ceil(indexOf(gap.toMs)) });
  }
}

function episodesOutside(masked: readonly Period[], histogram: Histogram): readonly Episode[] {
  if (sum(histogram.matches) < MIN_MATCHES) return [];
  const dispersion = { baseline: baselineDispersion(histogram.matches), whole: dispersionOf(histogram.matches) };
  const episodes: Episode[] = [];
  while (episodes.length < MAX_EPISODES) {
    const episode = new Scan(histogram, [...masked, ...episodes], dispersion).strongest();
    if (episode === undefined) break;
    episodes.push(episode);
  }
  return episodes.sort((left, right) => left.from - right.from);
}

/** Matches per unit of exposure. */
interface Rates {
  readonly low: number;
  readonly high: number;
}

/** The baseline's dispersion decides whether there is an episode. Its edges must also allow for its own bursts. */
type Dispersion = Readonly<Record<"baseline" | "whole", number>>;

class Scan {
  readonly #length: number;
  readonly #dispersion: Dispersion;
  readonly #hasTraffic: boolean;
  /** Sums over the buckets that are not masked. */
  readonly #buckets: RangeSums;
  readonly #matches: RangeSums;
  readonly #traffic: RangeSums;

  constructor({ matches, traffic = [] }: Histogram, masked: readonly Period[], dispersion: Dispersion) {
    const open = matches.map(() => 1);
    for (const { from, until } of masked) open.fill(0, from, until);
    this.#length = matches.length;
    this.#dispersion = dispersion;
    this.#hasTraffic = 4 * sum(traffic) >= sum(matches);
    this.#buckets = new RangeSums(open);
    this.#matches = new RangeSums(open.map((isOpen, index) => isOpen * (matches[index] ?? 0)));
    this.#traffic = new RangeSums(open.map((isOpen, index) => isOpen * (traffic[index] ?? 0)));
  }

  strongest(): Episode | undefined {
    let best: (Period & { readonly start: number }) | undefined;
    let score = MIN_EVIDENCE + Math.log(this.#length);
    for (let length = 1; length < this.#length; length = Math.ceil(length * 1.3)) {
      for (let until = this.#length; until >= length + MIN_BASELINE; until -= Math.ceil(length / 6)) {
        const from = until - length;
        if (!this.#isCandidate(from, until)) continue;
        for (const baseline of BASELINES) {
          const start = from - Math.max(baseline, BASELINE_PER_BUCKET * length);
          const evidence = this.#evidence(start, from, until);
          if (evidence <= score) continue;
          best = { start, from, until };
          score = evidence;
        }
      }
    }
    return best && { ...this.#fit(best.start, best), score };
  }

  #isCandidate(from: number, until: number): boolean {
    const matches = this.#matches.of(from, until);
    if (matches < MIN_MATCHES || this.#buckets.of(from, until) < until - from) return false;
    if (matches >= MIN_BURST_MATCHES) return true;
    const first = this.#matches.of(from, from + 1);
    return first > 0 && first < matches && this.#matches.of(until - 1, until) < matches;
  }

  /** Tests how the matches from `start` on are divided. The rate must have risen both per bucket and per record. */
  #evidence(start: number, from: number, until: number): number {
    const matches = this.#matches.of(from, until);
    const before = this.#buckets.of(start, from);
    if (before < MIN_BASELINE) return 0;
    const byTime = (until - from) / before;
    const byTraffic = this.#hasTraffic ? this.#traffic.of(from, until) / (this.#traffic.of(start, from) + 1) : 0;
    const byLength = until - from <= MAX_SHORT_BUCKETS ? TOLERANCE.short : TOLERANCE.long;
    const odds = Math.max(byTime, byTraffic) * (this.#hasTraffic ? TOLERANCE.withTraffic : byLength);
    return binomialEvidence(matches, this.#matches.of(start, until), odds / (1 + odds)) / this.#dispersion.baseline;
  }

  #exposure(from: number, until: number): number {
    return this.#hasTraffic
      ? this.#traffic.of(from, until) + this.#matches.of(from, until)
      : this.#buckets.of(from, until);
  }

  #rates(start: number, { from, until }: Period): Rates {
    const low = (this.#matches.of(start, from) + 0.5) / (this.#exposure(start, from) + 0.5);
    return { low, high: Math.max(1.1 * low, fraction(this.#matches.of(from, until), this.#exposure(from, until))) };
  }

  /** The Poisson evidence that some buckets have the high rate rather than the low one. */
  #gain(from: number, until: number, { low, high }: Rates): number {
    const gain = this.#matches.of(from, until) * Math.log(high / low) - (high - low) * this.#exposure(from, until);
    return gain / this.#dispersion.whole;
  }

  /** Moves the edges of a period from the scan's coarse grid to their most likely buckets. */
  #fit(start: number, coarse: Period): Omit<Episode, "score"> {
    // In a sparse log, hours without records have no evidence of calm, but they still separate two bursts.
    const maxPause = BASELINE_PER_BUCKET * Math.max(MIN_BASELINE, coarse.until - coarse.from);
    let period = coarse;
    for (let round = 0; round < 2; round++) {
      const rates = this.#rates(start, period);
      const peak = this.#peak(period, rates);
      period = { from: this.#edge(peak, -1, rates, maxPause), until: this.#edge(peak, 1, rates, maxPause) + 1 };
    }
    const rates = this.#rates(start, period);
    const [from, { until }] = [this.#rampStart(period, rates), period];
    const usual = fraction(this.#matches.of(start, from), this.#buckets.of(start, from));
    const isLast = this.#length - until <= maxPause && this.#buckets.of(until, this.#length) === this.#length - until;
    const isOngoing =
      isLast && (until + 1 >= this.#length || this.#gain(until, this.#length, rates) > -CALM_EVIDENCE / 2);
    return { from, until, matches: this.#matches.of(from, until), usual, isOngoing };
  }

  #peak({ from, until }: Period, rates: Rates): number {
    const gainAt = (index: number): number => this.#gain(index, index + 1, rates);
    let peak = from;
    for (let index = from; index < until; index++) if (gainAt(index) > gainAt(peak)) peak = index;
    return peak;
  }

  /** Walks away from the peak, and returns the bucket at which the cumulative gain is highest. */
  #edge(peak: number, direction: -1 | 1, rates: Rates, maxPause: number): number {
    let [edge, best, total] = [peak, 0, 0];
    for (let index = peak + direction; this.#buckets.of(index, index + 1) === 1; index += direction) {
      total += this.#gain(index, index + 1, rates);
      if (total > best) [edge, best] = [index, total];
      else if (Math.abs(index - edge) > (best - total > CALM_EVIDENCE ? 2 : maxPause)) break;
    }
    return edge;
  }

  /** A step that is fitted to a gradual rise begins too late. Returns the start of a linear ramp if that fits better. */
  #rampStart({ from, until }: Period, { low, high }: Rates): number {
    const reach = Math.min(from - MIN_BASELINE, until - from);
    const step = this.#gain(from, until, { low, high });
    let [found, best] = [from, step + RAMP_EVIDENCE];
    for (
      let lead = 1;
      lead <= reach && this.#buckets.of(from - lead, from) === lead;
      lead += Math.ceil(lead / RAMP_STEPS)
    ) {
      const stride = Math.ceil(lead / RAMP_STEPS);
      for (const width of [1.5 * lead, 2 * lead, 3 * lead, 4 * lead]) {
        let [gain, index] = [0, from - lead];
        for (; index < Math.min(until, from - lead + width); index += stride) {
          const rate = low + (high - low) * Math.min(1, (index + stride / 2 - (from - lead)) / width);
          gain += this.#gain(index, Math.min(until, index + stride), { low, high: rate });
        }
        gain += this.#gain(Math.min(until, index), until, { low, high });
        if (gain > best) [found, best] = [from - lead, gain];
      }
    }
    // A line through a few quick steps, as in a rolling deployment, starts before the first of them.
    const slight = { low, high: low + (high - low) / SHORT_RAMP };
    while (found < from && from - found <= SHORT_RAMP && this.#gain(found, found + 1, slight) < 0) found += 1;
    return found;
  }
}
