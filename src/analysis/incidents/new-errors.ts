/** Finds the kinds of errors that a service has only just begun to log, even if they are too few to raise any rate. */

import { groupBy } from "../../base/group-by.js";
import { HOUR_MS, MINUTE_MS, msOf } from "../../base/time-units.js";
import { mayFeignRise } from "../../job/gaps.js";
import type { ResultTable, Value } from "../../job/result.js";
import { FRAME_MESSAGE, THROWN_MESSAGE } from "../error-conditions.js";
import {
  type ErrorKind,
  errorKindsOf,
  isExpressible,
  isRequestPattern,
  laterMessagesOf,
  scopeOfKind,
  valueOfKind,
} from "../failures/error-kinds.js";
import type { Services } from "../failures/services.js";
import type { LogSpan } from "../series/buckets.js";
import { type FieldValue, stemOf, valueSql } from "../series/dimensions.js";
import { fraction, sum } from "../series/statistics.js";
import { countIn, overlaps } from "../series/time-windows.js";
import { endOf, indexAt, type Timeline } from "../series/timeline.js";
import { countSeries, type Detector, type Signals, type Survey } from "./detector.js";
import { groupSignals, haveSameOnset, type Signal, type SignalGroup } from "./signals.js";

/** Logs up to this length cannot show which rare errors are normal. */
const SHORT_LOG_MS = HOUR_MS;
const MIN_ERRORS = 5;
/** In addition to the logarithms of the number of kinds, and of the length of the logs in units of `SETTLING_MS`. */
const MIN_EVIDENCE = 3.5;
/** A restart causes errors for less time, and a service may be idle for as long. */
const SETTLING_MS = 3 * MINUTE_MS;
/** In shorter logs, errors must last for this share of the time. Errors that have stopped need the larger share. */
const MIN_SHARE = { ongoing: 0.05, over: 0.2 };
/** Errors have stopped after this many times their mean interval. */
const STOPPED_INTERVALS = 4;
/** The time that a deployment may take to replace one wording with another. */
const ROLLOUT_MS = 30 * MINUTE_MS;
const MAX_KINDS = 12;
/** A record with the frames of an exception follows its message within this time. */
const FRAMES_LAG_MS = 1000;

export interface NewError extends ErrorKind {
  readonly value: FieldValue;
  /** The negative logarithm of the chance that steady errors would all be this late. */
  readonly score: number;
  /** The number of independent errors that would suffice. */
  readonly minCount: number;
}

type Errors = LogSpan & Pick<ErrorKind, "count">;

export const isShort = ({ startMs, lastMs }: Timeline): boolean => lastMs - startMs <= SHORT_LOG_MS;

const intervalOf = ({ firstMs, lastMs, count }: Errors): number => (lastMs - firstMs) / Math.max(1, count - 1);

const isOngoing = (errors: Errors, { lastMs }: Timeline): boolean =>
  lastMs - errors.lastMs <= Math.max(MINUTE_MS / 2, STOPPED_INTERVALS * intervalOf(errors));

export const newErrors: Detector = (survey, earlier) => withNewKinds(survey, earlier, false);

/** A new stack trace is a failure at any level. Queues log a failed job as a warning, and Go logs a recovered panic as information. */
export const newTraces: Detector = (survey, earlier) => {
  const timeline = { ...survey.timeline, kinds: withFrames(survey.timeline.tracedKinds ?? []) };
  return withNewKinds({ ...survey, timeline, kinds: errorKindsOf(timeline, survey.services) }, earlier, true);
};

/**
 * Keeps the kinds that have a stack trace, in their own records or in separate ones. A warning that only names an exception, such as
 * `ValidationError: email is missing`, usually reports one that was handled.
 */
function withFrames(rows: ResultTable["rows"]): ResultTable["rows"] {
  const isTraced = (row: readonly Value[]): boolean => row[8] !== null;
  const fileOf = ([file, node]: readonly Value[]): string => `${node} ${file}`;
  const frames = groupBy(
    rows.filter((row) => !isTraced(row) && FRAME_MESSAGE.test(String(row[7]))),
    fileOf,
  );
  const precedesFrames = (row: readonly Value[]): boolean =>
    THROWN_MESSAGE.test(String(row[7])) &&
    [row[5], row[6]].every((time) =>
      frames.get(fileOf(row))?.some((one) => msOf(time) >= msOf(one[5]) - FRAMES_LAG_MS && msOf(time) <= msOf(one[6])),
    );
  return rows.filter((row) => isTraced(row) || precedesFrames(row));
}

async function withNewKinds(
  survey: Survey,
  earlier: Promise<Signals>,
  hasAnyLevel: boolean,
): Promise<Partial<Signals>> {
  const { measures, timeline, errorRises, healthy } = survey;
  const isCovered = (kind: ErrorKind, known: readonly SignalGroup[]): boolean => {
    const own = signalFromZero(kind, [], timeline).rise;
    return known.flat().some(({ rise, value }) => {
      const isDuring = rise.fromMs <= kind.firstMs && (rise.isOngoing || kind.lastMs <= rise.untilMs);
      return overlaps(rise, own) && (isDuring || value?.value === kind.pattern || haveSameOnset(rise, own, timeline));
    });
  };
  const fresh = healthy ? [] : findNewErrors(survey).filter((kind) => !isCovered(kind, errorRises));
  const signals = fresh.map(async (kind) => {
    const matches = await (hasAnyLevel
      ? countSeries(survey, [valueSql(kind.value)])
      : countSeries(survey, [measures.condition, valueSql(kind.value)], scopeOfKind(kind, timeline)));
    const isIncident = isSustained(kind, matches, timeline) && !isCovered(kind, (await earlier).errors);
    return isIncident ? { ...signalFromZero(kind, matches, timeline), hasAnyLevel } : [];
  });
  const groups = groupSignals((await Promise.all(signals)).flat(), timeline);
  return { errors: [...(await earlier).errors, ...groups] };
}

/** Returns the clearest first. */
function findNewErrors({ timeline, services, ...survey }: Survey): readonly NewError[] {
  const kinds = [...survey.kinds, ...laterMessagesOf(timeline, services)];
  const spanMs = timeline.lastMs - timeline.startMs;
  const tested = kinds.filter(
    ({ count, pattern }) => count >= MIN_ERRORS && !isRequestPattern(pattern) && isExpressible(pattern),
  );
  const minScore = MIN_EVIDENCE + Math.log(tested.length * Math.max(1, spanMs / SETTLING_MS));
  const persists = (kind: ErrorKind): boolean =>
    kind.lastMs - kind.firstMs >=
    (isOngoing(kind, timeline) ? Math.min(SETTLING_MS, MIN_SHARE.ongoing * spanMs) : MIN_SHARE.over * spanMs);
  const startOf = logStarts(timeline, services);
  return tested
    .filter(
      (kind) => persists(kind) && !timeline.gaps?.some((gap) => mayFeignRise(gap, kind.firstMs, intervalOf(kind))),
    )
    .map((kind) => ({ ...kind, score: lateness(kind, startOf(kind), timeline) }))
    .filter((kind) => kind.score >= minScore && !tested.some((old) => isRewording(kind, old, timeline)))
    .sort((left, right) => right.score - left.score)
    .slice(0, MAX_KINDS)
    .map((kind) => {
      const isShared = kinds.some(({ pattern, service }) => pattern === kind.pattern && service !== kind.service);
      const { dimension } = valueOfKind(kind);
      const ofService = {
        field: dimension.field,
        sql: `CASE WHEN ${services.conditionOf(kind)} THEN ${dimension.sql} END`,
        search: (pattern: string) => `${services.describe(kind).search} ${dimension.search(pattern)}`,
      };
      return {
        ...kind,
        minCount: (kind.count * minScore) / kind.score,
        value: { dimension: isShared ? ofService : dimension, value: kind.pattern },
      };
    });
}

/** Whether the errors, whose counts by bucket are `matches`, are more than a few bursts, such as one per deployment. */
function isSustained({ minCount }: NewError, matches: readonly number[], timeline: Timeline): boolean {
  const active = matches.flatMap((count, index) => (count > 0 ? index : []));
  const pausesMs = active.slice(1).map((index, at) => (index - (active[at] ?? 0)) * timeline.stepMs);
  const breaksMs = pausesMs.filter((ms) => ms > SETTLING_MS);
  if (isShort(timeline) && breaksMs.length === 0) return true;
  // The longest pause between random arrivals is about ln(n) / n of their time.
  const maxPauseMs = sum(pausesMs) * Math.min(0.6, (3 + Math.log(active.length)) / active.length);
  const occasions = breaksMs.every((ms) => ms <= maxPauseMs) ? active.length : 1 + breaksMs.length;
  return occasions >= Math.max(minCount, MIN_ERRORS - 1);
}

/** Logs are retained for different times, so an error is new only relative to the start of its own log. */
function logStarts({ origins, startMs }: Timeline, services: Services): (kind: ErrorKind) => number {
  const starts = new Map<string, number>();
  for (const { file, node, firstMs } of origins.filter(({ records }) => records > 0)) {
    const key = `${services.writerOf([file, node]).service} ${stemOf(file)}`;
    starts.set(key, Math.min(firstMs, starts.get(key) ?? Number.POSITIVE_INFINITY));
  }
  return (kind) => {
    const ownMs = starts.get(`${services.nameOf(kind)} ${stemOf(kind.path)}`) ?? kind.firstMs;
    return ownMs <= startMs + SETTLING_MS ? startMs : ownMs;
  };
}

/** The errors must be late both in time and among the other records. */
function lateness({ firstMs, count }: ErrorKind, startMs: number, timeline: Timeline): number {
  const { lastMs, traffic } = timeline;
  const since = (fromMs: number): number => countIn(traffic, timeline, { fromMs, untilMs: lastMs + 1 });
  const share = Math.max((lastMs - firstMs + 1) / (lastMs - startMs + 1), fraction(since(firstMs), since(startMs)));
  // Errors come in bursts, so even many of them do not make a brief calm significant.
  return share > 0.8 ? 0 : -count * Math.log(share);
}

/** Whether an error that was about as frequent stopped when this one began. */
function isRewording(kind: ErrorKind, old: ErrorKind, timeline: Timeline): boolean {
  const slackMs = STOPPED_INTERVALS * (intervalOf(old) + intervalOf(kind));
  const hasHandedOver = old.lastMs >= kind.firstMs - slackMs && old.lastMs <= kind.firstMs + ROLLOUT_MS;
  const isAlike = old.service === kind.service && intervalOf(old) <= 2.5 * intervalOf(kind);
  return isAlike && old.firstMs < kind.firstMs - slackMs && hasHandedOver && !isOngoing(old, timeline);
}

/** Returns the signatures that only continue an earlier exception, because a deployment renamed or renumbered its frame. */
export function renamedSignatures(kinds: readonly ErrorKind[], timeline: Timeline): ReadonlySet<string> {
  const traced = kinds.filter(({ exception, count }) => exception !== undefined && count >= MIN_ERRORS);
  const isRenamed = (kind: ErrorKind): boolean =>
    traced.some((old) => old.exception === kind.exception && isRewording(kind, old, timeline));
  return new Set(traced.filter(isRenamed).map(({ pattern }) => pattern));
}

/** Returns the signal of errors that had never occurred. `matches` has their number in each bucket. */
export function signalFromZero(
  errors: Errors & Partial<Pick<NewError, "value" | "score">>,
  matches: readonly number[],
  timeline: Timeline,
): Signal {
  const { firstMs, lastMs, count, value, score = count } = errors;
  const startOf = (timeMs: number): number => timeline.startMs + indexAt(timeline, timeMs) * timeline.stepMs;
  const lasts = isOngoing(errors, timeline);
  const [fromMs, untilMs] = [startOf(firstMs), lasts ? endOf(timeline) : startOf(lastMs) + timeline.stepMs];
  const rates = { perMinute: (count * MINUTE_MS) / (untilMs - fromMs), usualPerMinute: 0 };
  return {
    value,
    rise: { fromMs, untilMs, isOngoing: lasts, matches: count, score, ...rates },
    matches,
    firstMatchMs: matches.map((_, index) =>
      index === indexAt(timeline, firstMs) ? firstMs : Number.POSITIVE_INFINITY,
    ),
    isStrong: true,
  };
}

/** Returns the errors that may be new, in logs that are too short to tell. The most frequent are first. */
export function undecidedErrors(kinds: readonly ErrorKind[], timeline: Timeline): readonly ErrorKind[] {
  const { startMs, lastMs } = timeline;
  const earliestMs = lastMs - startMs < MINUTE_MS ? startMs : startMs + (lastMs - startMs) / 5;
  return kinds
    .filter(({ firstMs, pattern }) => isShort(timeline) && firstMs >= earliestMs && !isRequestPattern(pattern))
    .sort((left, right) => right.count - left.count);
}
