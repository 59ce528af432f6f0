/** Finds the rises among the matches of single values, which the total can hide, and groups them with its rises. */

import { MINUTE_MS } from "../../base/time-units.js";
import { isExpressible, valueOfKind } from "../failures/error-kinds.js";
import { MIN_MATCHES } from "../series/episodes.js";
import { excessMatches, findRises, isUsualIn, type Rise } from "../series/find-onset.js";
import { isIdentityField } from "../series/identity.js";
import { fraction, type Proportion, proportionEvidence, sum } from "../series/statistics.js";
import { countIn, overlaps } from "../series/time-windows.js";
import { type Grid, indexAt, type Timeline } from "../series/timeline.js";
import type { Tallies, ValueSeries } from "../series/value-series.js";
import type { TimeWindow } from "../series/why-model.js";
import { countSeries, type Detector, type Survey } from "./detector.js";
import { groupSignals, type Signal, type SignalGroup } from "./signals.js";
import { anyValueSql, surgesOf } from "./surges.js";

/** A value's matches must grow by this factor, both per minute and as a share of its records. */
const MIN_GROWTH = 2.5;
const MIN_SHARE_EVIDENCE = 7;
/** A value with fewer earlier records is compared with all records that have its field. */
const MIN_OWN_RECORDS = 50;
/** A smaller rise of one value is not worth listing once it is over. */
const MIN_PAST_MATCHES = 30;
/** The time that an incident must have lasted to be the baseline of another. */
const MIN_BASELINE_BUCKETS = 8;

/** Reads the whole past of the values that rose, which may show that they rise every day. */
export const errorRates: Detector = async (survey) => {
  const { errorRises, timeline, recent, measures } = survey;
  const checked = surgesOf(errorRises, timeline).map(async ({ group, values }): Promise<SignalGroup[]> => {
    const described = withMessage(group, survey);
    if (described !== group || values.length === 0 || recent.length === timeline.length) return [described];
    const [first, ...others] = group;
    const history = await countSeries(survey, [measures.condition, anyValueSql(values)]);
    const isUnusual = findRises({ ...timeline, matches: history }).some((rise) => overlaps(rise, first.rise));
    return isUnusual || group.some(({ value }) => value === undefined) ? [[{ ...first, history }, ...others]] : [];
  });
  return { errors: (await Promise.all(checked)).flat() };
};

/** If a common value selects exactly the errors of one new kind, the message describes them better. */
function withMessage(group: SignalGroup, { kinds, timeline }: Survey): SignalGroup {
  if (group.some(({ value }) => value === undefined)) return group;
  const [{ rise, matches }] = group;
  const own = kinds.find(
    ({ count, firstMs, lastMs }) => count === rise.matches && firstMs >= rise.fromMs && lastMs < rise.untilMs,
  );
  if (own === undefined || own.count === sum(matches) || !isExpressible(own.pattern)) return group;
  const [from, until] = [indexAt(timeline, rise.fromMs), indexAt(timeline, rise.untilMs)];
  const during = matches.map((count, index) => (index >= from && index < until ? count : 0));
  return [{ ...group[0], value: valueOfKind(own), matches: during }];
}

/** `recent` is the grid of the series: the last buckets of the timeline. */
export function errorGroups(
  timeline: Timeline,
  totals: readonly Signal[],
  values: readonly ValueSeries[],
  recent: Grid,
): readonly SignalGroup[] {
  const frequent = values.filter(({ matches }) => sum(matches) >= MIN_MATCHES);
  // Many values are tested, so each needs more evidence than the total does.
  const minScore = Math.log(100 * frequent.length * recent.length);
  const signalsFrom = (startMs: number): readonly Signal[] =>
    frequent.flatMap((series) => valueSignals(series, { timeline, recent, startMs, minScore }));
  const first = [...totals, ...signalsFrom(recent.startMs)];
  // A second step in a count merges with the first, unless the time between them is the baseline.
  const onsetsMs = groupSignals(first, timeline).flatMap(([{ rise }]) =>
    rise.fromMs > recent.startMs && rise.untilMs - rise.fromMs > MIN_BASELINE_BUCKETS * recent.stepMs
      ? rise.fromMs
      : [],
  );
  const later = onsetsMs.flatMap(signalsFrom).filter(({ isStrong }) => isStrong);
  const groups = groupSignals([...first, ...later], timeline).filter(
    (group) => !group.every((one) => isMinor(one, timeline)),
  );
  const startsMs = groups.map(([{ rise }]) => rise.fromMs).sort((left, right) => left - right);
  const ended = (signal: Signal): Signal => startsMs.reduce((own, ms) => endedBefore(own, ms, timeline), signal);
  return groups.map(([clearest, ...others]) => [ended(clearest), ...others.map(ended)]);
}

/** A common value rises again with the next incident. Its own rise has ended if its matches paused before that onset. */
function endedBefore(signal: Signal, onsetMs: number, grid: Grid): Signal {
  const { rise, matches } = signal;
  if (onsetMs <= rise.fromMs || onsetMs >= rise.untilMs) return signal;
  const own = matches.slice(indexAt(grid, rise.fromMs), indexAt(grid, onsetMs));
  const usual = (rise.usualPerMinute * grid.stepMs) / MINUTE_MS;
  const length = own.findLastIndex((count) => count > MIN_GROWTH * usual) + 1;
  const [count, pause] = [sum(own.slice(0, length)), own.length - length];
  if (pause < 2 || fraction(count, length) * pause < MIN_MATCHES) return signal;
  const lengthMs = length * grid.stepMs;
  // Half the evidence, so that a value that only this incident has describes it.
  const figures = {
    matches: count,
    perMinute: (count * MINUTE_MS) / lengthMs,
    score: (rise.score * count) / rise.matches / 2,
  };
  return { ...signal, rise: { ...rise, ...figures, untilMs: rise.fromMs + lengthMs, isOngoing: false } };
}

interface Scan {
  readonly timeline: Timeline;
  readonly recent: Grid;
  /** Earlier buckets are ignored. */
  readonly startMs: number;
  readonly minScore: number;
}

function valueSignals(series: ValueSeries, { timeline, recent, startMs, minScore }: Scan): readonly Signal[] {
  const matches = series.matches.slice(indexAt(recent, startMs));
  const traffic = timeline.traffic.slice(indexAt(timeline, startMs));
  const rises = findRises({ startMs, stepMs: recent.stepMs, matches, traffic, gaps: timeline.gaps });
  const padded = (values: readonly number[], padding: number): number[] =>
    new Array<number>(timeline.length - recent.length).fill(padding).concat(values);
  // A burst of a new message is not usual, even if others are.
  const isMessage = isIdentityField(series.dimension.field) || series.dimension.field === "exception";
  return rises
    .filter((rise) => failsMoreOften(series, recent, { fromMs: startMs, untilMs: rise.fromMs }, rise))
    .map((rise) => ({
      value: { dimension: series.dimension, value: series.value },
      rise,
      matches: padded(series.matches, 0),
      firstMatchMs: padded(series.firstMatchMs, Number.POSITIVE_INFINITY),
      isStrong: rise.score >= minScore && rise.perMinute >= MIN_GROWTH * rise.usualPerMinute,
    }))
    .filter((signal) => isMessage || !isUsualIn(timeline, signal.rise, signal.matches));
}

/** False if the matches only follow the value's own traffic, as those of a new pod or a busy client do. */
function failsMoreOften(series: ValueSeries, grid: Grid, before: TimeWindow, rise: Rise): boolean {
  const proportion = ({ matches, records }: Tallies, window: TimeWindow): Proportion => [
    countIn(matches, grid, window),
    countIn(records, grid, window),
  ];
  const [now, own] = [proportion(series, rise), proportion(series, before)];
  // A value that hardly any other record has, such as an error message, has no traffic of its own.
  if (2 * sum(series.matches) > sum(series.records)) return true;
  const usual = own[1] >= MIN_OWN_RECORDS ? own : proportion(series.withField, before);
  return fraction(...now) >= MIN_GROWTH * fraction(...usual) && proportionEvidence(now, usual) >= MIN_SHARE_EVIDENCE;
}

/** Whether a signal is weak, or small and over, or merely replaced other matches, as a reworded message does. */
function isMinor({ value, rise, isStrong }: Signal, timeline: Timeline): boolean {
  if (value === undefined) return false;
  const excess = excessMatches(rise);
  if (!isStrong || (!rise.isOngoing && excess < MIN_PAST_MATCHES)) return true;
  const lengthMs = rise.untilMs - rise.fromMs;
  const earlier = {
    fromMs: Math.max(timeline.startMs, rise.fromMs - Math.max(lengthMs, 10 * MINUTE_MS)),
    untilMs: rise.fromMs,
  };
  const usual = (countIn(timeline.matches, timeline, earlier) * lengthMs) / (earlier.untilMs - earlier.fromMs);
  const total = countIn(timeline.matches, timeline, rise);
  // The noise of the total must be small enough to show that the excess is missing from it.
  return total - usual < excess / 3 && excess > 5 * Math.sqrt(total + usual) && 3 * excess > total;
}
