/** Finds the services that slowed when an incident began. Each log is judged against its own usual durations. */

import { type Group, groupsOf } from "../../base/group-by.js";
import { countText, quoted } from "../series/phrases.js";
import { binomialEvidence, fraction, totalCount } from "../series/statistics.js";
import type { Step } from "./chain-model.js";
import type { Activity, Timed } from "./read-activity.js";

/** A record is slow if it took this many times as long as most did before. */
const MIN_FACTOR = 3;
const USUAL_QUANTILE = 0.9;
/** With fewer earlier records, a log has only the slow operations, like the slow log of a database. */
const MIN_USUAL_RECORDS = 20;
const MIN_SLOW_RECORDS = 5;
const MIN_GROWTH = 3;
const MIN_EVIDENCE = 5;
/** An instance is named if it has this share of the slow records. */
const SOLE_SHARE = 0.9;

/** Its record is an early, slow one. */
export interface SlowedLog extends Step {
  /** The median before the onset, which is 0 without records. */
  readonly usualMs: number;
}

function quantileOf(some: readonly Timed[], rank: number): Timed | undefined {
  let rest = rank * totalCount(some);
  for (const one of some.toSorted((left, right) => left.ms - right.ms)) {
    rest -= one.count;
    if (rest <= 0) return one;
  }
  return undefined;
}

/** Ignores the records that took less than `minMs`. */
export const slowedLogs = (activity: Activity, minMs: number): readonly SlowedLog[] =>
  groupsOf(activity.durations, ({ service }) => service).flatMap((own) => slowdownOf(own, activity, minMs) ?? []);

function slowdownOf(
  all: Group<Timed>,
  { outbreak, baseline, services }: Activity,
  minMs: number,
): SlowedLog | undefined {
  const earlier = all.filter(({ isLater }) => !isLater);
  const hasUsual = totalCount(earlier) >= MIN_USUAL_RECORDS;
  const thresholdMs = Math.max(minMs, hasUsual ? MIN_FACTOR * (quantileOf(earlier, USUAL_QUANTILE)?.ms ?? 0) : 0);
  const slow = all.filter(({ isLater, ms }) => isLater && ms >= thresholdMs);
  const [count, before] = [totalCount(slow), totalCount(earlier.filter(({ ms }) => ms >= thresholdMs))];
  const share = (outbreak.untilMs - outbreak.fromMs) / (outbreak.untilMs - baseline.fromMs);
  const hasRisen =
    count * (1 - share) >= MIN_GROWTH * before * share &&
    binomialEvidence(count, count + before, share) >= MIN_EVIDENCE;
  const typical = quantileOf(slow, 0.5);
  if (typical === undefined || count < MIN_SLOW_RECORDS || !hasRisen) return undefined;
  const instance = services.instanceOf(typical);
  const isSole = fraction(totalCount(slow.filter((one) => services.instanceOf(one) === instance)), count) >= SOLE_SHARE;
  const [usualMs, slowMs] = [hasUsual ? (quantileOf(earlier, 0.5)?.ms ?? 0) : 0, typical.ms];
  const took = `${countText(count)} operations took about ${msText(slowMs)}`;
  const observation = hasUsual
    ? `${took} instead of ${msText(usualMs)}`
    : `${took}, such as ${quoted(typical.message)}`;
  return { ...typical, instance: isSole ? instance : undefined, usualMs, observation };
}

/** A size class has one significant digit. */
const msText = (ms: number): string => `${Number(ms.toPrecision(1))} ms`;
