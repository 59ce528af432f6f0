/**
 * Finds the incidents in a timeline, with up to three more scans. One samples the frequent values of the last hours. One
 * counts those values over time. The last reads the whole past of the few values and machines that look suspicious.
 *
 * Concurrent incidents are separated by their onsets, because one failure writes different records to several logs.
 */

import { lazy } from "../../base/lazy.js";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { visibleTerm } from "../../engine/front/search.js";
import { mayReportOutageSql } from "../calls/failed-calls.js";
import { undatedLinesOf } from "../calls/undated-lines.js";
import { spanColumnsOf } from "../chain/spans.js";
import { errorKindsOf } from "../failures/error-kinds.js";
import { Services } from "../failures/services.js";
import { limitsOf, runNamed, sharedScans } from "../run-named.js";
import { type Dimension, machineOf } from "../series/dimensions.js";
import { MIN_MATCHES } from "../series/episodes.js";
import { findRises, mostRelevant } from "../series/find-onset.js";
import {
  type Candidates,
  type Logs,
  SAMPLE_SIZE,
  type Stratum,
  sampledSql,
  sampleValues,
  unionOf,
} from "../series/sample-values.js";
import { sum } from "../series/statistics.js";
import { countIn } from "../series/time-windows.js";
import { endOf, type Grid, type Measures, type Timeline } from "../series/timeline.js";
import { undatedLinesSql } from "../series/undated-query.js";
import { strideFor, valueSeriesOf, valueSeriesSql } from "../series/value-series.js";
import type { TimeWindow } from "../series/why-model.js";
import type { DetectOptions, Signals } from "./detector.js";
import { errorGroups, errorRates } from "./error-signals.js";
import { firstFailure } from "./first-failure.js";
import { activitySql, findGaps } from "./gaps.js";
import { lostCallees } from "./lost-callees.js";
import { newErrors, newTraces, renamedSignatures } from "./new-errors.js";
import { reportedWindow, reportsSql } from "./outage-reports.js";
import { pauses, silences } from "./outages.js";
import type { Signal } from "./signals.js";
import { findSlowRises } from "./slow-rises.js";
import { slowedSpans } from "./slowed-spans.js";
import { slowRequests } from "./slowed-values.js";
import { comparedWindow } from "./surges.js";

/** Incidents that ended earlier are listed only if there is no later one of their kind. */
const LISTED_MS = DAY_MS;
/** Single values are counted over the last hours, and from some time before each rise of a total. */
const RECENT_MS = 6 * HOUR_MS;
const BASELINE_MS = 2 * HOUR_MS;
const MAX_RECENT_MS = 30 * HOUR_MS;
/** The matches of each of these last periods get a sample, so that a short or recent incident is in one. */
const SAMPLED_MS = [5 * MINUTE_MS, 20 * MINUTE_MS, HOUR_MS, 3 * HOUR_MS, MAX_RECENT_MS];
const SMALL_SAMPLE_SIZE = 250;
const MAX_TOTALS = 4;
const MAX_GAPS = 4;

/** In the order in which they refine each other's signals. */
const DETECTORS = {
  errorRates,
  firstFailure,
  newErrors,
  newTraces,
  lostCallees,
  slowRequests,
  slowedSpans,
  silences,
  pauses,
};

/** `samples` has the frequent values among the matches of each rise of a total. Rethrows errors of `logs.run`. */
export async function detectIncidents(logs: Logs, measures: Measures, timeline: Timeline, options: DetectOptions) {
  const [{ matches, firstMatchMs, durations }, { minSlowMs, examinesValues }] = [timeline, options];
  const errors = findRises(timeline).map((rise) => ({ rise, matches, firstMatchMs, isStrong: true }));
  const slow = findSlowRises(timeline, durations, minSlowMs).map((one) => ({ ...one, isStrong: true }));
  const [errorTotals, slowRises] = [listed(errors, timeline), listed(slow, timeline)];
  const totals = [...errorTotals, ...slowRises];
  const recent = recentGrid(timeline, totals);
  const services = new Services(logs.files, measures.serviceField);
  const hasFailures = timeline.kinds !== undefined || (measures.matchesErrors === true && errorTotals.length > 0);
  const checksCallees = hasFailures && !options.healthy && !timeline.gaps?.length;
  const { samples, ...examined } =
    examinesValues === "always" || (examinesValues === "after-rise" && totals.length > 0)
      ? await examineValues(logs, measures, timeline, { recent, totals, callers: checksCallees ? services : undefined })
      : { values: [], gaps: [], outageReports: undefined, samples: undefined };
  const reader = { ask: sharedScans(logs.run), services, spans: spanColumnsOf(logs.columns) };
  const kinds = errorKindsOf(timeline, services);
  const renamed = renamedSignatures(kinds, timeline);
  const values = examined.values.filter(({ value }) => !renamed.has(String(value)));
  const errorRises = options.healthy ? [] : errorGroups(timeline, errorTotals, values, recent);
  const undatedLines = lazy(async () =>
    undatedLinesOf(timeline.undatedLines ?? (await logs.run({ sql: undatedLinesSql(measures.where) })).table, services),
  );
  const survey = {
    undatedLines,
    ...options,
    ...logs,
    ...reader,
    ...examined,
    measures,
    timeline,
    recent,
    kinds,
    errorRises,
    slowRises,
  };
  let found = Promise.resolve<Signals>({ errors: [], slow: [], outages: [] });
  for (const detect of Object.values(DETECTORS)) {
    found = Promise.all([found, detect(survey, found)]).then(([earlier, own]) => ({ ...earlier, ...own }));
  }
  return { ...(await found), survey, samples };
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

interface Examination {
  readonly recent: Grid;
  readonly totals: readonly Signal[];
  /** The services whose reports of outages are read in the scan of the values, if any. */
  readonly callers: Services | undefined;
}

async function examineValues(
  logs: Logs,
  measures: Measures,
  timeline: Timeline,
  { recent, totals, callers }: Examination,
) {
  // Slow requests are sampled only if they turn out to be an incident.
  const sampled = totals.filter(({ rise, thresholdMs }) => rise.fromMs >= recent.startMs && thresholdMs === undefined);
  const strata = strataOf(measures, timeline, recent, sampled);
  const samples = await sampleValues(logs, strata);
  const ofRequests = samples.filter((_, index) => strata[index]?.isExhaustive).flat();
  const isTimed = ({ dimension }: Candidates): boolean => ofRequests.some((one) => one.dimension.sql === dimension.sql);
  const untimed = { ...measures, durationSql: undefined };
  const candidates = unionOf(samples);
  const machine = machineDimension(logs, measures);
  const range = limitsOf({ fromMs: recent.startMs, untilMs: endOf(recent) });
  const stride = strideFor(timeline, recent);
  const counted = `${measures.condition} OR ${sampledSql(stride)}`;
  const parsed = callers ? `${counted} OR ${mayReportOutageSql(reportedWindow(timeline))}` : counted;
  const sampling = stride > 1 ? { counted, parsed } : undefined;
  const answers = await runNamed((request) => logs.run({ ...request, ...range }), {
    values: new Map(
      candidates.map((one) => [one, valueSeriesSql(one, isTimed(one) ? measures : untimed, recent, sampling)]),
    ),
    activity: machine && activitySql(machine, recent, measures.where),
    reports: callers && reportsSql(callers, measures, timeline, sampling?.parsed),
  });
  return {
    outageReports: answers.reports?.table,
    values: [...answers.values].flatMap(([one, { table }]) => valueSeriesOf(one, table, recent, stride)),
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
  const ofRises = totals.map(({ rise, matches }) =>
    stratum(measures.condition, matches, comparedWindow(rise), SAMPLE_SIZE),
  );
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
