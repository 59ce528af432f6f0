/** The statistical tests for onsets and findings. Evidence is a natural log-likelihood ratio: 7 is about p = 0.0002. */

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const totalCount = (items: readonly { readonly count: number }[]): number =>
  sum(items.map(({ count }) => count));

export const fraction = (part: number, whole: number): number => (whole === 0 ? 0 : part / whole);

const term = (observed: number, expected: number): number =>
  observed === 0 ? 0 : observed * Math.log(observed / expected);

/** The evidence that `hits` of `trials` is more than the probability `chance` explains, or 0. */
export const binomialEvidence = (hits: number, trials: number, chance: number): number =>
  hits > trials * chance ? term(hits, trials * chance) + term(trials - hits, trials * (1 - chance)) : 0;

/** A count out of a total. */
export type Proportion = readonly [count: number, total: number];

/** The evidence that the first proportion exceeds the second: half of the G statistic of their 2×2 table. */
export function proportionEvidence([count, total]: Proportion, [otherCount, otherTotal]: Proportion): number {
  const pooled = fraction(count + otherCount, total + otherTotal);
  return binomialEvidence(count, total, pooled) + binomialEvidence(otherTotal - otherCount, otherTotal, 1 - pooled);
}

/** Sums `values` from one index up to another in constant time. Indexes are clamped. */
export class RangeSums {
  readonly #sums: Float64Array;

  constructor(values: readonly number[]) {
    const sums = new Float64Array(values.length + 1);
    for (let index = 0; index < values.length; index += 1) sums[index + 1] = (sums[index] ?? 0) + (values[index] ?? 0);
    this.#sums = sums;
  }

  of(from: number, until: number): number {
    const sums = this.#sums;
    const last = sums.length - 1;
    return (sums[Math.max(0, Math.min(last, until))] ?? 0) - (sums[Math.max(0, Math.min(last, from))] ?? 0);
  }
}

const TRIMMED_FRACTION = 0.01;
const MIN_TRIMMED = 4;

/**
 * Estimates the ratio of variance to mean, which is 1 for independent events and 2 if each is logged twice. Successive
 * differences cancel trends, and trimming the largest removes the edges of incidents.
 */
export function dispersionOf(counts: readonly number[]): number {
  const pairs = counts.slice(1).map((count, index) => {
    const previous = counts[index] ?? 0;
    return { square: (count - previous) ** 2, total: count + previous };
  });
  const used = pairs.filter(({ total }) => total > 0).sort((left, right) => left.square - right.square);
  const kept = used.slice(0, -Math.max(MIN_TRIMMED, Math.ceil(used.length * TRIMMED_FRACTION)));
  return Math.max(1, fraction(sum(kept.map(({ square }) => square)), sum(kept.map(({ total }) => total))));
}

/** A calm start must be this many times as long as any pause between the bursts that follow it. */
const CALM_FACTOR = 3;
const MIN_CALM_BUCKETS = 5;

/**
 * Like {@link dispersionOf}, but without the bursts of an incident, which would hide that incident. Bursts are an incident
 * if they follow a long calm. Bursts that occur throughout are the noise.
 */
export function baselineDispersion(counts: readonly number[]): number {
  const typicalBurst = fraction(sum(counts.map((count) => count ** 2)), sum(counts));
  const bursts = counts.flatMap((count, index) => (4 * count > typicalBurst ? index : []));
  const [first = 0, last = 0] = [bursts[0], bursts.at(-1)];
  const pause = bursts.reduce((longest, index, at) => Math.max(longest, index - (bursts[at - 1] ?? index) - 1), 0);
  const whole = dispersionOf(counts);
  if (whole === 1 || first < Math.max(MIN_CALM_BUCKETS, CALM_FACTOR * pause)) return whole;
  return Math.min(whole, dispersionOf([...counts.slice(0, first), ...counts.slice(last + 1)]));
}
