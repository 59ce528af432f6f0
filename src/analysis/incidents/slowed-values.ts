/**
 * Picks the values whose requests may have slowed, such as one route among many. The geometric mean is a cheap first
 * test: the durations of these few values are then counted in full.
 */

import { filesSql, type ScanScope } from "../run-named.js";
import { type FieldValue, valueSql } from "../series/dimensions.js";
import { MIN_MATCHES } from "../series/episodes.js";
import { isUsualIn } from "../series/find-onset.js";
import { fraction, RangeSums, sum } from "../series/statistics.js";
import { overlaps } from "../series/time-windows.js";
import {
  bucketQuery,
  CLASSES_PER_DOUBLING,
  endOf,
  rowsByBucket,
  type SizeClasses,
  sizeClassesOf,
  sizeClassesSql,
} from "../series/timeline.js";
import type { Tallies, ValueSeries } from "../series/value-series.js";
import type { Detector, Survey } from "./detector.js";
import { minorLogs } from "./minor-logs.js";
import { groupSignals, type Signal } from "./signals.js";
import { findSlowRises, requestsAbove } from "./slow-rises.js";

/** In doublings: the rise of the value's mean, and by how much that must exceed the rise of the other values. */
const MIN_SHIFT = 0.9;
const MIN_LEAD = 0.6;
/** In standard errors. */
const MIN_SIGMAS = 5;
const MIN_BASELINE_BUCKETS = 60;
const MAX_VALUES = 6;
/** Values that slowed within this many buckets of each other probably have the same requests. */
const NEAR_BUCKETS = 3;
const MAX_NEAR_VALUES = 2;
/** The evidence that the slow requests of one value need, in addition to the logarithm of the number of buckets. */
const MIN_EVIDENCE = 10;

/** Groups the rises of all slow requests with those of single values, and adds those that only a minor log shows. */
export const slowRequests: Detector = async (survey) => {
  const { timeline, recent, values, slowRises, measures } = survey;
  if (!Number.isFinite(survey.minSlowMs)) return {};
  const timed = { fromMs: timeline.startMs, untilMs: endOf(timeline), files: measures.durationFiles };
  const slowed = slowedValues(values, timeline.durations.slice(-recent.length));
  const [ofValues, ofLogs] = await Promise.all([
    Promise.all(slowed.map((value) => slowRisesOf(value, survey, timed))),
    Promise.all(minorLogs(survey).map(({ scope, ...value }) => slowRisesOf(value, survey, scope))),
  ]);
  const known = [...slowRises, ...ofValues.flat()];
  const isNew = ({ rise }: Signal): boolean => !known.some((one) => one.isStrong && overlaps(one.rise, rise));
  return { slow: groupSignals([...known, ...ofLogs.flat().filter(isNew)], timeline) };
};

/** Counts the whole past of a value, and finds its rises at its own threshold. */
async function slowRisesOf(value: FieldValue, survey: Survey, scope: ScanScope): Promise<readonly Signal[]> {
  const { ask, measures, timeline, recent, minSlowMs } = survey;
  const { stepMs, durations, length } = timeline;
  const aggregate = sizeClassesSql(measures.durationSql ?? "NULL");
  const sql = bucketQuery(stepMs, [aggregate], measures.where, filesSql(scope), valueSql(value));
  const rows = rowsByBucket((await ask(sql, scope)).table.rows, timeline);
  return findSlowRises(timeline, sizeClassesOf(rows, 1), minSlowMs).flatMap((one) => {
    const total = { ...timeline, matches: requestsAbove(durations, one.thresholdMs) };
    if (one.rise.untilMs <= recent.startMs || isUsualIn(total, one.rise, one.matches)) return [];
    return { ...one, value, isStrong: one.rise.score >= MIN_EVIDENCE + Math.log(length) };
  });
}

/** Returns the clearest first. `durations` are those of all requests, whose spread bounds that of a value. */
function slowedValues(all: readonly ValueSeries[], durations: readonly SizeClasses[]): readonly ValueSeries[] {
  const spread = spreadOf(durations);
  const shifts = all.flatMap((series) => {
    const shift = sum(series.timed) >= 2 * MIN_MATCHES ? clearestShift(series, spread) : undefined;
    return shift === undefined ? [] : { ...shift, series };
  });
  const kept: typeof shifts = [];
  for (const next of shifts.sort((left, right) => right.sigmas - left.sigmas)) {
    const near = kept.filter(({ from }) => Math.abs(from - next.from) <= NEAR_BUCKETS);
    if (near.length < MAX_NEAR_VALUES) kept.push(next);
  }
  return kept.slice(0, MAX_VALUES).map(({ series }) => series);
}

/** The standard deviation of the durations, in doublings. It is at least the width of a size class. */
function spreadOf(durations: readonly SizeClasses[]): number {
  let [count, total, squares] = [0, 0, 0];
  for (const [size, requests] of durations.flatMap((classes) => Object.entries(classes))) {
    count += requests;
    total += requests * Number(size);
    squares += requests * Number(size) ** 2;
  }
  return Math.sqrt(Math.max(1, fraction(squares, count) - fraction(total, count) ** 2)) / CLASSES_PER_DOUBLING;
}

function clearestShift(series: ValueSeries, spread: number): { from: number; sigmas: number } | undefined {
  const { withField, timed, doublings } = series;
  const minus = (key: keyof Tallies): number[] =>
    withField[key].map((total, index) => total - (series[key][index] ?? 0));
  const own = { count: new RangeSums(timed), total: new RangeSums(doublings) };
  const rest = { count: new RangeSums(minus("timed")), total: new RangeSums(minus("doublings")) };
  const [failed, all] = [new RangeSums(series.matches), new RangeSums(series.records)];
  let best = { from: -1, sigmas: MIN_SIGMAS };
  for (let length = 1; length < timed.length; length = Math.ceil(length * 1.2)) {
    for (let until = timed.length; until > length; until -= Math.ceil(length / 4)) {
      const from = until - length;
      const start = from - Math.max(MIN_BASELINE_BUCKETS, 3 * length);
      const now = own.count.of(from, until);
      const before = own.count.of(start, from);
      if (Math.min(now, before) < MIN_MATCHES) continue;
      const shift = own.total.of(from, until) / now - own.total.of(start, from) / before;
      const sigmas = shift / (spread * Math.sqrt(1 / now + 1 / before));
      if (shift < MIN_SHIFT || sigmas <= best.sigmas) continue;
      // It is NaN if no other value has requests, and the total then shows the shift.
      const restShift =
        rest.total.of(from, until) / rest.count.of(from, until) -
        rest.total.of(start, from) / rest.count.of(start, from);
      // If most of its records fail, the errors describe what happened to a value.
      if (shift - restShift >= MIN_LEAD && 2 * failed.of(from, until) < all.of(from, until)) best = { from, sigmas };
    }
  }
  return best.from < 0 ? undefined : best;
}
