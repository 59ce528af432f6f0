/** Recognizes a rise that consists of the brief bursts that a log always has. A burst is one event, whatever its size. */

import { MINUTE_MS } from "../../base/time-units.js";
import type { Histogram, Period } from "./episodes.js";
import { binomialEvidence, sum } from "./statistics.js";

export interface Burst extends Period {
  /** The matches above the level around it. */
  readonly size: number;
}

const MAX_BUCKETS = 4;
const MIN_SIZE = 5;
/** The level is the median of a block of this many buckets. */
const BLOCK = 30;
/** A burst is ordinary if this many others are at most this many times smaller. */
const USUAL_BURSTS = 3;
const COMPARABLE = 3;
/** Ordinary bursts are an incident with this much evidence that they have become more frequent. */
const MIN_EVIDENCE = 11;

function burstsAbove(counts: readonly number[], { from, until }: Period, levelAt: (index: number) => number): Burst[] {
  const bursts: Burst[] = [];
  let [start, size] = [from, 0];
  for (let index = from; index <= until; index++) {
    const excess = index < until ? (counts[index] ?? 0) - levelAt(index) : 0;
    if (excess > 2 + 4 * Math.sqrt(levelAt(index))) size += excess;
    else {
      if (size >= MIN_SIZE && index - start <= MAX_BUCKETS) bursts.push({ from: start, until: index, size });
      [start, size] = [index + 1, 0];
    }
  }
  return bursts;
}

/** Returns the largest first. */
export function burstsOf({ matches: counts, stepMs }: Histogram): readonly Burst[] {
  // In shorter buckets, the records of a single request are a burst.
  if (stepMs < MINUTE_MS) return [];
  const levels = Array.from({ length: Math.ceil(counts.length / BLOCK) }, (_, block) => {
    const sorted = new Float64Array(counts.slice(block * BLOCK, (block + 1) * BLOCK)).sort();
    return sorted[sorted.length >> 1] ?? 0;
  });
  const bursts = burstsAbove(
    counts,
    { from: 0, until: counts.length },
    (index) => levels[Math.floor(index / BLOCK)] ?? 0,
  );
  return bursts.sort((left, right) => right.size - left.size);
}

/** Whether bursts like the `known` ones make up most of a rise of `counts` from `usual` matches per bucket. */
export function isOrdinary(
  counts: readonly number[],
  rise: Period & { readonly usual: number },
  known: readonly Burst[],
): boolean {
  const { from, until, usual } = rise;
  const others = known.filter((burst) => burst.until <= from || burst.from >= until);
  // Bursts that began only recently are a part of the incident, and not its baseline.
  if (!others.some((burst) => 2 * burst.from < counts.length)) return false;
  const maxSize = COMPARABLE * (others[USUAL_BURSTS - 1]?.size ?? 0);
  const own = burstsAbove(counts, rise, () => usual).filter(({ size }) => size <= maxSize);
  // A burst that is already the largest and has not ended may be the start of an incident.
  if (until === counts.length && known[0]?.until === until) return false;
  const excess = sum(counts.slice(from, until)) - usual * (until - from);
  const evidence = binomialEvidence(own.length, own.length + others.length, (until - from) / counts.length);
  return 2 * sum(own.map(({ size }) => size)) > excess && evidence < MIN_EVIDENCE;
}
