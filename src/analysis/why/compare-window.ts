/** Compares the matches in a window with the other records, in scans that read only the hours around it. */

import type { ResultColumn } from "../../job/result.js";
import type { RunQuery } from "../run-query.js";
import { HOUR_MS, msOf } from "../time-units.js";
import { withoutBystanders } from "./bystanders.js";
import {
  type Buckets,
  bucketsAround,
  bucketsOf,
  type Candidates,
  countingSql,
  sampleCandidates,
  type ValueCounts,
  valueCountsOf,
} from "./count-values.js";
import { columnDimensions, type LogFile, machineOf, PATTERN } from "./dimensions.js";
import { findOnset, type Rise } from "./find-onset.js";
import { firstRecordsOf, firstRecordsSql, matchPatternsSql, risenPatterns } from "./patterns.js";
import { type RankedValue, rankValues } from "./rank-values.js";
import { overlaps } from "./slow-requests.js";
import { sum } from "./statistics.js";
import { isoOf, sqlTime, type Timeline } from "./timeline.js";
import type { Finding, FirstRecord, PatternFinding, TimeWindow, WhyRequest } from "./why-model.js";

export const LOOK_BACK_MS = 6 * HOUR_MS;
/** The onset is refined on the values that at least this share of the matches have. */
const LEADING_SHARE = 0.5;

/** What all steps of one analysis share. */
export interface Subject extends Pick<WhyRequest, "baseline" | "skipFields"> {
  /** Reads only the time range of the request. */
  readonly run: RunQuery;
  readonly condition: string;
  readonly columns: readonly ResultColumn[];
  readonly files: readonly LogFile[];
  /** See {@link Comparison.narrowedTo}. */
  readonly narrowedTo?: readonly string[];
}

export interface WindowComparison {
  readonly onsetMs: number;
  readonly matches: number;
  readonly findings: readonly Finding[];
  /** The findings that most of the matches have, and that do not merely describe them. */
  readonly leading: readonly Finding[];
  readonly patterns: readonly PatternFinding[];
  readonly notDifferent: readonly string[];
  readonly justBefore: readonly FirstRecord[];
}

/** Takes the timeline if the window is a rise in it. The start of the window is then refined. */
export async function compareWindow(
  subject: Subject,
  window: TimeWindow,
  timeline?: Timeline,
): Promise<WindowComparison> {
  const { run, condition, baseline, narrowedTo = [] } = subject;
  const { fromMs, untilMs } = window;
  const buckets =
    timeline === undefined
      ? bucketsAround(window, Math.max(LOOK_BACK_MS, untilMs - fromMs))
      : bucketsOf(timeline, Math.max(timeline.startMs, fromMs - LOOK_BACK_MS), untilMs);
  const { startMs, stepMs } = buckets;
  const candidates = await candidatesOf(subject, window);
  const { table, also } = await run({
    sql: `SELECT min(_time), count(*) FILTER (WHERE ${condition}),
      count(*) FILTER (WHERE ${condition} AND _time >= ${sqlTime(fromMs)}) FROM logs`,
    also: [
      matchPatternsSql(condition, window),
      firstRecordsSql(condition, machineOf(subject.files)?.sql ?? "NULL", fromMs),
      ...candidates.map((one) => countingSql(one, condition, buckets)),
    ],
    ...{ sinceMs: startMs, untilMs },
  });
  const [[first, allMatches, inWindow] = []] = table.rows;
  const [firstMs, matches] = [msOf(first), Number(inWindow)];
  const [patternRows = table, firstRows = table, ...tables] = also.map((result) => result.table);
  const counts = candidates.flatMap((one, index) => valueCountsOf(one, tables[index] ?? table, buckets));
  const comparison = { from: (fromMs - startMs) / stepMs, fromMs, firstMs, matches, baseline, narrowedTo };
  const enriched = rankValues(
    counts.filter(({ dimension }) => dimension !== PATTERN),
    comparison,
  );
  const ranked = await withoutBystanders(run, condition, window, enriched);
  const leading = ranked.filter(({ isMajor, share }) => isMajor && share >= LEADING_SHARE);
  const signatures = [...leading.map((one) => one.counts), ...counts.filter(({ dimension }) => dimension === PATTERN)];
  const onsetMs = timeline === undefined ? fromMs : refineOnset(signatures, buckets, timeline, window, matches);
  const node = leading.find(({ counts: { dimension } }) => dimension.field === "node")?.counts.value;
  const compared = counts.filter(({ dimension, withField, ...own }) => {
    return dimension !== PATTERN && dimension.field !== "text" && sum(own.others) < sum(withField.others);
  });
  const different = new Set(enriched.map((one) => one.counts.dimension.field));
  const totals = { now: matches, before: Number(allMatches) - matches };
  const hasEarlier = timeline !== undefined && timeline.startMs < startMs;
  const runEarlier = hasEarlier ? (sql: string) => run({ sql, untilMs: startMs }) : undefined;
  return {
    ...{ onsetMs, matches, findings: ranked.map(findingOf), leading: leading.map(findingOf) },
    patterns: await risenPatterns(patternRows, window, firstMs, totals, runEarlier),
    notDifferent: [...new Set(compared.map(({ dimension }) => dimension.field))].filter((name) => !different.has(name)),
    justBefore: firstRecordsOf(firstRows, onsetMs, firstMs, node),
  };
}

export function candidatesOf(subject: Subject, window: TimeWindow): Promise<readonly Candidates[]> {
  const { run, condition, columns, files, skipFields = [] } = subject;
  const dimensions = columnDimensions(columns, files).filter(({ field }) => !skipFields.includes(field));
  return sampleCandidates(run, condition, window, [PATTERN, ...dimensions], columns);
}

function findingOf({ counts, share, baselineShare, baseline, matches, isNew }: RankedValue): Finding {
  const { dimension, value, firstMs } = counts;
  const firstSeen = isNew ? isoOf(firstMs) : null;
  return {
    field: dimension.field,
    value,
    share,
    baselineShare,
    matches,
    baseline,
    firstSeen,
    search: dimension.search(value),
  };
}

/** Returns the rise among the matches with one value. If the value has traffic of its own, the rise must exceed that. */
export function riseOf(
  { matches, others }: ValueCounts,
  { startMs, stepMs, length }: Buckets,
  timeline: Timeline,
): Rise | undefined {
  const offset = (startMs - timeline.startMs) / stepMs;
  const traffic = sum(others) >= sum(matches) ? others : timeline.traffic.slice(offset, offset + length);
  return findOnset({ startMs, stepMs, matches, traffic });
}

/** The matches with a distinctive value have less background noise, so they show the onset more precisely. */
function refineOnset(
  signatures: readonly ValueCounts[],
  buckets: Buckets,
  timeline: Timeline,
  window: TimeWindow,
  matches: number,
): number {
  const rises = signatures.flatMap((counts) => {
    const rise = riseOf(counts, buckets, timeline);
    return rise !== undefined && overlaps(window, rise) && rise.matches >= matches / 4 ? { counts, rise } : [];
  });
  const [best] = rises.sort((left, right) => right.rise.score - left.rise.score);
  if (best === undefined) return window.fromMs;
  const { fromMs, perMinute, usualPerMinute } = best.rise;
  // The first match in a bucket marks the onset only if the background is unlikely to have caused it.
  const isClean = usualPerMinute < Math.min(1, perMinute / 10);
  return (isClean ? best.counts.firstMatchMs.get((fromMs - buckets.startMs) / buckets.stepMs) : undefined) ?? fromMs;
}
