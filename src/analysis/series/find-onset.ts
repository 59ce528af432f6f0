/** Decides whether a count rose, and when. This is a pure function that also runs in a browser. */

import { DAY_MS, MINUTE_MS } from "../../base/time-units.js";
import { burstsOf, isOrdinary } from "./bursts.js";
import { type Episode, findEpisodes, type Histogram } from "./episodes.js";
import { RangeSums } from "./statistics.js";
import type { TimeWindow } from "./why-model.js";

export type { Histogram } from "./episodes.js";

export interface Rise extends TimeWindow {
  /** If true, `untilMs` is the end of the histogram. */
  readonly isOngoing: boolean;
  readonly matches: number;
  readonly perMinute: number;
  /** The rate before the rise. */
  readonly usualPerMinute: number;
  /** The evidence for the rise, as a log-likelihood ratio. */
  readonly score: number;
}

/** A daily job may run this much earlier or later. */
const JITTER_MS = 15 * MINUTE_MS;
/** An episode is usual if this many others have at least a quarter of its size. */
const USUAL_EPISODES = 3;
const COMPARABLE = 4;
/** An episode that is over gives way to an earlier one that is this many times larger. */
export const DOMINANT = 10;

/** Returns the most relevant of the rises that {@link findRises} finds. */
export const findOnset = (histogram: Histogram): Rise | undefined => mostRelevant(findRises(histogram), (rise) => rise);

/** Returns the latest of some rises, oldest first. If that is over, it gives way to an earlier one that is far larger. */
export function mostRelevant<Item>(items: readonly Item[], riseOf: (item: Item) => Rise): Item | undefined {
  const largest = Math.max(...items.map((item) => excessMatches(riseOf(item))));
  return items.findLast((item) => riseOf(item).isOngoing || largest < DOMINANT * excessMatches(riseOf(item)));
}

/** The number of matches above the usual rate, and at least 1. */
export const excessMatches = ({ matches, usualPerMinute, fromMs, untilMs }: Rise): number =>
  Math.max(1, matches - (usualPerMinute * (untilMs - fromMs)) / MINUTE_MS);

/**
 * Returns the unusual rises of the matches, oldest first. A rise is usual if it recurs daily, or if bursts of its size
 * occur throughout the histogram. The first five buckets serve only as a baseline. Takes O(n) time.
 */
export function findRises(histogram: Histogram): readonly Rise[] {
  const { startMs, stepMs, matches } = histogram;
  const matchSums = new RangeSums(matches);
  const join = (first: Episode, last: Episode): Episode => ({
    ...first,
    until: last.until,
    isOngoing: last.isOngoing,
    matches: matchSums.of(first.from, last.until),
    score: first.score + last.score,
  });
  const episodes = joinFlapping(joinAdjacent(findEpisodes(histogram), join), join);
  const bursts = episodes.length === 0 ? [] : burstsOf(histogram);
  const unusual = episodes.filter(
    (episode) =>
      comparableTo(episode, episodes).length <= USUAL_EPISODES &&
      !recursDaily(episode, histogram, matchSums) &&
      !isOrdinary(matches, episode, bursts),
  );
  return unusual.map(({ from, isOngoing, usual, score, ...episode }) => {
    const until = isOngoing ? matches.length : episode.until;
    const count = matchSums.of(from, until);
    return {
      fromMs: startMs + from * stepMs,
      untilMs: startMs + until * stepMs,
      isOngoing,
      matches: count,
      score,
      perMinute: (count * MINUTE_MS) / ((until - from) * stepMs),
      usualPerMinute: (usual * MINUTE_MS) / stepMs,
    };
  });
}

/**
 * Whether the rise of some of the matches is usual for the `total`, which has the same buckets. A new version or pod has
 * no past of its own, so its first burst or nightly job looks like a rise.
 */
export function isUsualIn(total: Histogram, rise: Rise, matches: readonly number[]): boolean {
  const { startMs, stepMs } = total;
  const from = (rise.fromMs - startMs) / stepMs;
  const until = Math.min((rise.untilMs - startMs) / stepMs, matches.findLastIndex(Boolean) + 1);
  const episode = { ...rise, from, until, usual: (rise.usualPerMinute * stepMs) / MINUTE_MS };
  if (isOrdinary(matches, episode, burstsOf(total))) return true;
  const totalSums = new RangeSums(total.matches);
  const whole = { ...episode, matches: totalSums.of(from, until), usual: totalSums.of(0, from) / from };
  return 2 * rise.matches > whole.matches && recursDaily(whole, total, totalSums);
}

type Join = (first: Episode, last: Episode) => Episode;

const lengthOf = ({ from, until }: Episode): number => until - from;
const excessOf = (episode: Episode): number => Math.max(1, episode.matches - episode.usual * lengthOf(episode));

/** Includes the episode itself. */
const comparableTo = (episode: Episode, all: readonly Episode[]): readonly Episode[] =>
  all.filter((other) => other === episode || excessOf(other) * COMPARABLE >= excessOf(episode));

/** Joins episodes that nearly touch, except where a long, mild one is followed by a sharp jump. */
function joinAdjacent(episodes: readonly Episode[], join: Join): readonly Episode[] {
  const joined: Episode[] = [];
  for (const next of episodes) {
    const last = joined.at(-1);
    const isNear = last !== undefined && next.from - last.until <= 2 + Math.min(lengthOf(last), lengthOf(next)) / 2;
    const isJump = last !== undefined && lengthOf(last) > 3 * lengthOf(next) && next.score > last.score;
    if (isNear && !isJump) joined[joined.length - 1] = join(last, next);
    else joined.push(next);
  }
  return joined;
}

/** Repeated bursts after a long calm are one incident. */
function joinFlapping(episodes: readonly Episode[], join: Join): readonly Episode[] {
  const last = episodes.at(-1);
  if (last === undefined) return episodes;
  const gaps = episodes.map(({ from }, index) => from - (episodes[index - 1]?.until ?? 0));
  const index = gaps.findLastIndex(
    (gap, at) => gaps.length - at >= USUAL_EPISODES && gap > 5 * Math.max(...gaps.slice(at + 1)),
  );
  const first = episodes[index];
  return first === undefined ? episodes : [...episodes.slice(0, index), join(first, last)];
}

/** Whether at least half of the other days within a week, or the same day a week earlier, have a similar count then. */
function recursDaily(episode: Episode, { stepMs, matches }: Histogram, matchSums: RangeSums): boolean {
  const [day, jitter] = [Math.round(DAY_MS / stepMs), Math.round(JITTER_MS / stepMs)];
  const { from, until, usual } = episode;
  if (until - from >= day) return false;
  const inRange = (index: number): number => Math.max(0, Math.min(matches.length, index));
  /** The fraction of the episode's time of day that the histogram covers on another day. */
  const coverage = (days: number): number =>
    (inRange(until + days * day) - inRange(from + days * day)) / (until - from);
  const recurs = (days: number): boolean => {
    const [start, end] = [inRange(from + days * day - jitter), inRange(until + days * day + jitter)];
    return matchSums.of(start, end) - usual * (end - start) >= (coverage(days) * excessOf(episode)) / 2;
  };
  const days = [-7, -6, -5, -4, -3, -2, -1, 1, 2, 3, 4, 5, 6, 7].filter((offset) => coverage(offset) >= 0.5);
  return days.length > 0 && (2 * days.filter(recurs).length >= days.length || (days.includes(-7) && recurs(-7)));
}
