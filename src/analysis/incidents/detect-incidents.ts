/**
 * Finds the signals of incidents in a survey. Concurrent incidents are separated by their onsets, because one failure writes
 * different records to several logs.
 */

import { lazy } from "../../base/lazy.js";
import { DAY_MS, HOUR_MS } from "../../base/time-units.js";
import { undatedLinesOf } from "../calls/undated-lines.js";
import { readerOf } from "../chain/spans.js";
import { errorKindsOf } from "../failures/error-kinds.js";
import { findRises, mostRelevant } from "../series/find-onset.js";
import type { Logs } from "../series/sample-values.js";
import { endOf, type Grid, type Measures, type Timeline } from "../series/timeline.js";
import { undatedLinesSql } from "../series/undated-query.js";
import type { DetectOptions, Signals, Survey } from "./detector.js";
import { errorGroups, errorRates } from "./error-signals.js";
import { firstFailure } from "./first-failure.js";
import { lostCallees } from "./lost-callees.js";
import { newErrors, newTraces } from "./new-errors.js";
import { pauses, silences } from "./outages.js";
import type { Signal } from "./signals.js";
import { findSlowRises } from "./slow-rises.js";
import { slowedSpans } from "./slowed-spans.js";
import { slowRequests } from "./slowed-values.js";

/** Incidents that ended earlier are listed only if there is no later one of their kind. */
const LISTED_MS = DAY_MS;
/** Single values are counted over the last hours, and from some time before each rise of a total. */
const RECENT_MS = 6 * HOUR_MS;
const BASELINE_MS = 2 * HOUR_MS;
const MAX_RECENT_MS = 30 * HOUR_MS;
const MAX_TOTALS = 4;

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

/** Returns what the first scan has shown. It has no single values yet. */
export function surveyOf(logs: Logs, measures: Measures, timeline: Timeline, options: DetectOptions): Survey {
  const { matches, firstMatchMs, durations } = timeline;
  const errors = findRises(timeline).map((rise) => ({ rise, matches, firstMatchMs, isStrong: true }));
  const slow = findSlowRises(timeline, durations, options.minSlowMs).map((one) => ({ ...one, isStrong: true }));
  const [errorTotals, slowRises] = [listed(errors, timeline), listed(slow, timeline)];
  const recent = recentGrid(timeline, [...errorTotals, ...slowRises]);
  const reader = readerOf(logs);
  const readUndated = async () => (await logs.run({ sql: undatedLinesSql(measures.where) })).table;
  return {
    ...options,
    ...reader,
    measures,
    timeline,
    recent,
    kinds: errorKindsOf(timeline, reader.services),
    undatedLines: lazy(async () => undatedLinesOf(timeline.undatedLines ?? (await readUndated()), reader.services)),
    errorTotals,
    errorRises: options.healthy ? [] : errorGroups(timeline, errorTotals, [], recent),
    slowRises,
    values: [],
    gaps: [],
    outageReports: undefined,
  };
}

/** Rethrows errors of the scans. */
export function detectIncidents(survey: Survey): Promise<Signals> {
  let found = Promise.resolve<Signals>({ errors: [], slow: [], outages: [] });
  for (const detect of Object.values(DETECTORS)) {
    found = Promise.all([found, detect(survey, found)]).then(([earlier, own]) => ({ ...earlier, ...own }));
  }
  return found;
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
