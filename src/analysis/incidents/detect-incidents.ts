/**
 * Finds the incidents in a timeline, with up to three more scans. One samples the frequent values of the last hours. One
 * counts those values over time. The last reads the whole past of the few values and machines that look suspicious.
 *
 * Concurrent incidents are separated by their onsets, because one failure writes different records to several logs.
 */

import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { visibleTerm } from "../../engine/front/search.js";
import { type SilentOrigin, silenceCheck } from "../anomaly/silence.js";
import { type ErrorKind, errorKindsOf } from "../failures/error-kinds.js";
import type { HealthyLogs } from "../failures/healthy-logs.js";
import { Services } from "../failures/services.js";
import { runNamed } from "../run-named.js";
import type { RunQuery } from "../run-query.js";
import { type Dimension, type FieldValue, machineOf, valueSql } from "../series/dimensions.js";
import { findRises, isUsualIn, mostRelevant } from "../series/find-onset.js";
import {
  type Candidates,
  type Logs,
  SAMPLE_SIZE,
  type Stratum,
  sampleValues,
  unionOf,
} from "../series/sample-values.js";
import { sum } from "../series/statistics.js";
import { countIn, overlaps, rangeOf } from "../series/time-windows.js";
import {
  bucketQuery,
  countsOf,
  endOf,
  type Grid,
  indexAt,
  type Measures,
  rowsByBucket,
  sizeClassesOf,
  sizeClassesSql,
  type Timeline,
} from "../series/timeline.js";
import type { TimeWindow } from "../series/why-model.js";
import { errorGroups } from "./error-signals.js";
import { activitySql, findGaps, type Gap, recursDaily } from "./gaps.js";
import { rareErrorCheck } from "./rare-errors.js";
import { groupSignals, type Signal, type SignalGroup } from "./signals.js";
import { findSlowRises, requestsAbove } from "./slow-rises.js";
import { withSlowedSpans } from "./slowed-spans.js";
import { slowedValues } from "./slowed-values.js";
import { anyValueSql, surgesOf } from "./surges.js";
import { type ValueSeries, valueSeriesOf, valueSeriesSql } from "./value-series.js";

/** Incidents that ended earlier are listed only if there is no later one of their kind. */
const LISTED_MS = DAY_MS;
/** Single values are counted over the last hours, and from some time before each rise of a total. */
const RECENT_MS = 6 * HOUR_MS;
const BASELINE_MS = 2 * HOUR_MS;
const MAX_RECENT_MS = 30 * HOUR_MS;
/** The matches of each of these last periods get a sample, so that a short or recent incident is in one. */
const SAMPLED_MS = [5 * MINUTE_MS, 20 * MINUTE_MS, HOUR_MS, 3 * HOUR_MS, MAX_RECENT_MS];
const SMALL_SAMPLE_SIZE = 250;
const MIN_MATCHES = 6;
/** Of a longer rise, only the beginning is sampled and compared. */
const MAX_WINDOW_MS = 3 * HOUR_MS;
const MAX_TOTALS = 4;
const MAX_GAPS = 4;
/** The evidence that the slow requests of one value need, in addition to the logarithm of the number of buckets. */
const MIN_VALUE_EVIDENCE = 10;

export interface DetectOptions {
  /** Requests that are faster than this are never slow. */
  readonly minSlowMs: number;
  /** When to spend two scans on single values and on machines that resumed. `after-rise` needs a rise of a total. */
  readonly examinesValues: "always" | "after-rise" | "never";
  /** If given, the timeline has only the errors that these logs lack, and all of them are an incident. */
  readonly healthy?: HealthyLogs | undefined;
}

export interface Detection {
  readonly errors: readonly SignalGroup[];
  readonly kinds: readonly ErrorKind[];
  readonly slow: readonly SignalGroup[];
  readonly silent: readonly SilentOrigin[];
  readonly gaps: readonly (Gap & { readonly records: readonly number[] })[];
  /** The frequent values among the matches of each rise of a total. */
  readonly samples: ReadonlyMap<Signal, readonly Candidates[]>;
}

export const comparedWindow = ({ fromMs, untilMs }: TimeWindow): TimeWindow => ({
  fromMs,
  untilMs: Math.min(untilMs, fromMs + MAX_WINDOW_MS),
});

export const slowCondition = ({ durationSql }: Measures, thresholdMs: number): string =>
  `${durationSql} >= ${thresholdMs}`;

/** Rethrows errors of `logs.run`. */
export async function detectIncidents(
  logs: Logs,
  measures: Measures,
  timeline: Timeline,
  { minSlowMs, examinesValues, healthy }: DetectOptions,
): Promise<Detection> {
  const [errorRises, slowRises] = risesOfTotals(timeline, minSlowMs);
  const totals = [...errorRises, ...slowRises];
  const recent = recentGrid(timeline, totals);
  const { values, gaps, samples } =
    examinesValues === "always" || (examinesValues === "after-rise" && totals.length > 0)
      ? await examineValues(logs, measures, timeline, recent, totals)
      : { values: [], gaps: [], samples: new Map() };
  const groups = errorGroups(timeline, errorRises, values, recent);
  // The whole timeline may show that the matches of a value rise every day.
  const narrow =
    recent.length === timeline.length ? [] : surgesOf(groups, timeline).filter((one) => one.values.length > 0);
  const slowed = slowedValues(values, timeline.durations.slice(-recent.length));
  const { durationSql = "NULL", condition, where } = measures;
  const aggregates = [
    ...narrow.map((surge) => `count_if(${condition} AND ${anyValueSql(surge.values)})`),
    ...slowed.map((value) => sizeClassesSql(durationSql, valueSql(value))),
    ...gaps.map((gap) => `count_if(${valueSql(gap)})`),
  ];
  const scope = {
    ...measures,
    firstMs: timeline.startMs,
    lastMs: timeline.lastMs,
    machineOf: machineOf(logs.files)?.nameOf,
  };
  const silence = silenceCheck(timeline.origins, scope);
  const services = new Services(logs.files, measures.serviceField);
  const kinds = errorKindsOf(timeline, services);
  const rare = rareErrorCheck({ measures, timeline, kinds, services, healthy }, groups);
  const past = await runNamed(logs.run, {
    values: aggregates.length === 0 ? undefined : bucketQuery(timeline.stepMs, aggregates, where),
    silence: silence?.sql,
    rare: rare.queries,
  });
  const rows = rowsByBucket(past.values?.table.rows ?? [], timeline);
  const histories = new Map(narrow.map(({ group }, index) => [group, countsOf(rows, 1 + index)]));
  const slowSignals = slowed.flatMap(({ dimension, value }, index) =>
    slowSignalsOf(
      { dimension, value },
      findSlowRises(timeline, sizeClassesOf(rows, 1 + narrow.length + index), minSlowMs),
      timeline,
      recent,
    ),
  );
  return {
    errors: rare.groupsWith(past.rare).filter((group) => isUnusual(group, histories.get(group), timeline)),
    kinds,
    slow: await withSlowedSpans(
      groupSignals([...slowRises, ...slowSignals], timeline),
      logs,
      { measures, timeline },
      services,
    ),
    silent: (past.silence && silence?.silentIn(past.silence.table)) ?? [],
    gaps: gaps
      .map((gap, index) => ({ ...gap, records: countsOf(rows, 1 + narrow.length + slowed.length + index) }))
      .filter((gap) => !recursDaily(gap, gap.records, timeline)),
    samples,
  };
}

/** Returns the rises of all matches, and those of all slow requests. */
function risesOfTotals(timeline: Timeline, minSlowMs: number): readonly [readonly Signal[], readonly Signal[]] {
  const { matches, firstMatchMs, durations } = timeline;
  const errors = findRises(timeline).map((rise) => ({ rise, matches, firstMatchMs, isStrong: true }));
  const slow = findSlowRises(timeline, durations, minSlowMs).map((one) => ({ ...one, isStrong: true }));
  return [listed(errors, timeline), listed(slow, timeline)];
}

/** Takes the rises of a total, oldest first. */
function listed(signals: readonly Signal[], { lastMs }: Timeline): readonly Signal[] {
  const leading = mostRelevant(signals, ({ rise }) => rise);
  const recent = signals.filter(({ rise }) => rise.untilMs > lastMs - LISTED_MS).slice(-MAX_TOTALS);
  return signals.filter((signal) => signal === leading || recent.includes(signal));
}

function recentGrid(timeline: Timeline, totals: readonly Signal[]): Grid {
  const { stepMs, length } = timeline;
  const agesMs = totals.map(({ rise }) => endOf(timeline) - rise.fromMs + BASELINE_MS);
  const buckets = Math.min(length, Math.max(RECENT_MS, ...agesMs.filter((ms) => ms <= MAX_RECENT_MS)) / stepMs);
  return { startMs: endOf(timeline) - buckets * stepMs, stepMs, length: buckets };
}

async function examineValues(
  logs: Logs,
  measures: Measures,
  timeline: Timeline,
  recent: Grid,
  totals: readonly Signal[],
): Promise<Pick<Detection, "samples"> & { values: readonly ValueSeries[]; gaps: readonly Gap[] }> {
  const sampled = totals.filter(({ rise }) => rise.fromMs >= recent.startMs);
  const strata = strataOf(measures, timeline, recent, sampled);
  const samples = await sampleValues(logs, strata);
  const ofRequests = samples.filter((_, index) => strata[index]?.isExhaustive).flat();
  const isTimed = ({ dimension }: Candidates): boolean => ofRequests.some((one) => one.dimension.sql === dimension.sql);
  const untimed = { ...measures, durationSql: undefined };
  // The samples of slow requests only serve to explain them.
  const candidates = unionOf(samples.filter((_, index) => sampled[index]?.thresholdMs === undefined));
  const machine = machineDimension(logs, measures);
  const inRecent: RunQuery = (request) =>
    logs.run({ ...request, ...rangeOf({ fromMs: recent.startMs, untilMs: endOf(recent) }) });
  const answers = await runNamed(inRecent, {
    values: new Map(candidates.map((one) => [one, valueSeriesSql(one, isTimed(one) ? measures : untimed, recent)])),
    activity: machine && activitySql(machine, recent, measures.where),
  });
  return {
    values: [...answers.values].flatMap(([one, { table }]) => valueSeriesOf(one, table, recent)),
    gaps: machine && answers.activity ? findGaps(machine, answers.activity.table, timeline).slice(0, MAX_GAPS) : [],
    samples: new Map(sampled.map((signal, index) => [signal, samples[index] ?? []])),
  };
}

/** Starts with one stratum for each of `totals`. */
function strataOf(measures: Measures, timeline: Timeline, recent: Grid, totals: readonly Signal[]): readonly Stratum[] {
  const stratum = (own: string, counts: readonly number[], window: TimeWindow, size: number): Stratum => {
    const condition = measures.where === undefined ? own : `(\n${measures.where}\n) AND ${own}`;
    return { condition, window, size, records: countIn(counts, timeline, window) };
  };
  const lastWindow = (ms: number): TimeWindow => ({
    fromMs: Math.max(recent.startMs, endOf(recent) - ms),
    untilMs: endOf(recent),
  });
  const ofRises = totals.map(({ rise, matches, thresholdMs }) => {
    const condition = thresholdMs === undefined ? measures.condition : slowCondition(measures, thresholdMs);
    return stratum(condition, matches, comparedWindow(rise), SAMPLE_SIZE);
  });
  const ofMatches = SAMPLED_MS.map((ms) =>
    stratum(measures.condition, timeline.matches, lastWindow(ms), SMALL_SAMPLE_SIZE),
  );
  const requests = timeline.durations.map((classes) => sum(Object.values(classes)));
  const ofRequests = stratum(`${measures.durationSql} IS NOT NULL`, requests, lastWindow(MAX_RECENT_MS), SAMPLE_SIZE);
  const others = [
    ...ofMatches.filter((one, index) => one.records !== ofMatches[index - 1]?.records),
    { ...ofRequests, isExhaustive: true },
  ];
  return [...ofRises, ...others.filter(({ records }) => records >= MIN_MATCHES)];
}

function machineDimension({ files }: Logs, { host }: Measures): Dimension | undefined {
  const ofHost = host && { field: "host", sql: `CAST(${host} AS VARCHAR)`, search: visibleTerm };
  return machineOf(files) ?? (ofHost || undefined);
}

function slowSignalsOf(
  value: FieldValue,
  rises: ReturnType<typeof findSlowRises>,
  timeline: Timeline,
  recent: Grid,
): readonly Signal[] {
  const minScore = MIN_VALUE_EVIDENCE + Math.log(timeline.length);
  return rises
    .filter(({ rise }) => indexAt(recent, rise.untilMs) > 0)
    .filter(
      ({ rise, matches, thresholdMs }) =>
        !isUsualIn({ ...timeline, matches: requestsAbove(timeline.durations, thresholdMs) }, rise, matches),
    )
    .map((one) => ({ ...one, value, isStrong: one.rise.score >= minScore }));
}

/** `history` has the matches of the group's values over the whole timeline, if it needs this check. */
function isUnusual(group: SignalGroup, history: readonly number[] | undefined, timeline: Timeline): boolean {
  if (history === undefined || group.some(({ value }) => value === undefined)) return true;
  return findRises({ ...timeline, matches: history }).some((rise) => overlaps(rise, group[0].rise));
}
