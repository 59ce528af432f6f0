/** Counts the frequent values of the last hours over time, to find an incident that the totals hide. */

import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { visibleTerm } from "../../engine/front/search.js";
import { mayReportOutageSql } from "../calls/failed-calls.js";
import { type Dimension, machineOf } from "../series/dimensions.js";
import { sampledSql } from "../series/draw-samples.js";
import { MIN_MATCHES } from "../series/episodes.js";
import { type Candidates, SAMPLE_SIZE, type ValueStratum } from "../series/sample-values.js";
import { sum } from "../series/statistics.js";
import { countIn } from "../series/time-windows.js";
import { endOf, type Grid } from "../series/timeline.js";
import { type Strides, valueSeriesOf, valueSeriesSql } from "../series/value-series.js";
import type { Survey } from "./detector.js";
import { errorGroups } from "./error-signals.js";
import { activitySql, findGaps } from "./gaps.js";
import { renamedSignatures } from "./new-errors.js";
import { reportedWindow, reportsSql } from "./outage-reports.js";

/** The matches of each of these last periods get a sample, so that a short or recent incident is in one. */
const SAMPLED_MS = [5 * MINUTE_MS, 20 * MINUTE_MS, HOUR_MS, 3 * HOUR_MS, Number.POSITIVE_INFINITY];
const SMALL_SAMPLE_SIZE = 250;
const MAX_GAPS = 4;
/** In large logs, about this many of the records that do not match are counted, and this many matches are screened. */
const OTHERS = { min: 30_000, perBucket: 500, max: 150_000 };
const MAX_SCREENED_MATCHES = 75_000;

/** Returns the strata whose values are counted. That of the requests wants `rare` values. */
export function recentStrata({ measures, timeline, recent }: Survey): readonly ValueStratum[] {
  const stratum = (own: string, counts: readonly number[], lengthMs: number, size: number): ValueStratum => {
    const condition = measures.where === undefined ? own : `(\n${measures.where}\n) AND ${own}`;
    const window = { fromMs: Math.max(recent.startMs, endOf(recent) - lengthMs), untilMs: endOf(recent) };
    return { condition, window, size, records: countIn(counts, timeline, window) };
  };
  const ofMatches = SAMPLED_MS.map((ms) => stratum(measures.condition, timeline.matches, ms, SMALL_SAMPLE_SIZE));
  const requests = timeline.durations.map((classes) => sum(Object.values(classes)));
  const ofRequests = stratum(`${measures.durationSql} IS NOT NULL`, requests, Number.POSITIVE_INFINITY, SAMPLE_SIZE);
  return [
    ...ofMatches.filter((one, index) => one.records !== ofMatches[index - 1]?.records),
    { ...ofRequests, mayBeShort: true, wanted: "rare" as const },
  ].filter(({ records }) => records >= MIN_MATCHES);
}

/** The values to count. Durations are counted for the dimensions in `ofRequests`. */
type WantedValues = Readonly<Record<"candidates" | "ofRequests", readonly Candidates[]>>;

/**
 * Returns the survey with the series of the values. A steady flood of matches is first screened in a sample. They are all counted only
 * if that shows a rise.
 */
export async function examineValues(survey: Survey, wanted: WantedValues): Promise<Survey> {
  const { timeline, recent, errorTotals } = survey;
  const matchStride = errorTotals.length > 0 ? 1 : strideFor(timeline.matches, recent, MAX_SCREENED_MATCHES);
  const screened = await withValues(survey, wanted, matchStride);
  return matchStride > 1 && screened.errorRises.length > 0 ? await withValues(survey, wanted, 1) : screened;
}

/** Counts one in `matchStride` of the matches. */
async function withValues(
  survey: Survey,
  { candidates, ofRequests }: WantedValues,
  matchStride: number,
): Promise<Survey> {
  const { measures, timeline, recent, services, kinds, errorTotals, healthy } = survey;
  const hasFailures = timeline.kinds !== undefined || (measures.matchesErrors === true && errorTotals.length > 0);
  const checksCallees = hasFailures && !healthy && !timeline.gaps?.length;
  const isTimed = ({ dimension }: Candidates): boolean => ofRequests.some((one) => one.dimension.sql === dimension.sql);
  const untimed = { ...measures, durationSql: undefined };
  const machine = machineDimension(survey);
  const maxOthers = Math.min(OTHERS.max, Math.max(OTHERS.min, OTHERS.perBucket * recent.length));
  const strides = {
    matches: matchStride,
    others: Math.max(matchStride, strideFor(timeline.records, recent, maxOthers)),
  };
  const counted = countedSql(measures.condition, strides);
  const parsed = checksCallees ? `${counted} OR ${mayReportOutageSql(reportedWindow(timeline))}` : counted;
  const sampling = strides.others > 1 ? { counted, parsed } : undefined;
  const queries = {
    values: new Map(
      candidates.map((one) => [one, valueSeriesSql(one, isTimed(one) ? measures : untimed, recent, sampling)]),
    ),
    activity: machine && activitySql(machine, recent, measures.where),
    reports: checksCallees ? reportsSql(services, measures, timeline, sampling?.parsed) : undefined,
  };
  const answers = await survey.ask(queries, { fromMs: recent.startMs, untilMs: endOf(recent) });
  const values = [...answers.values].flatMap(([one, { table }]) => valueSeriesOf(one, table, recent, strides));
  const renamed = renamedSignatures(kinds, timeline);
  const current = values.filter(({ value }) => !renamed.has(value));
  return {
    ...survey,
    values,
    errorRises: healthy ? [] : errorGroups(timeline, errorTotals, current, recent),
    gaps: machine && answers.activity ? findGaps(machine, answers.activity.table, timeline).slice(0, MAX_GAPS) : [],
    outageReports: answers.reports?.table,
  };
}

/** Returns the stride that leaves at least `limit` of the recent records. */
const strideFor = (counts: readonly number[], recent: Grid, limit: number): number =>
  Math.max(1, Math.floor(sum(counts.slice(-recent.length)) / limit));

function countedSql(condition: string, { matches, others }: Strides): string {
  if (matches === others) return sampledSql(others);
  return `${matches === 1 ? condition : `(${condition} AND ${sampledSql(matches)})`} OR ${sampledSql(others)}`;
}

function machineDimension({ files, measures: { host } }: Survey): Dimension | undefined {
  const ofHost = host && { field: "host", sql: `CAST(${host} AS VARCHAR)`, search: visibleTerm };
  return machineOf(files) ?? (ofHost || undefined);
}
