/** Compares the matches in some windows with the other records. The windows share scans of the hours around them. */

import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { type ChainSearch, NO_CHAIN } from "../chain/chain-model.js";
import { errorChainSearch, type Outbreak } from "../chain/error-chain.js";
import { slowChainSearch } from "../chain/slow-chain.js";
import { spanColumnsOf } from "../chain/spans.js";
import type { HealthyLogs } from "../failures/healthy-logs.js";
import { Services } from "../failures/services.js";
import { runNamed } from "../run-named.js";
import { machineOf, PATTERN } from "../series/dimensions.js";
import { serviceFieldOf } from "../series/fields.js";
import { type Candidates, type Logs, SAMPLE_SIZE, sampleValues, unionOf } from "../series/sample-values.js";
import { sum } from "../series/statistics.js";
import { hullOf, rangeOf } from "../series/time-windows.js";
import { isoOf } from "../series/timeline.js";
import type { Baseline, Finding, FirstRecord, PatternFinding, Story, TimeWindow } from "../series/why-model.js";
import { bystandersSql, withoutBystanders } from "./bystanders.js";
import { countingSql, type Selection, type ValueCounts, valueCountsOf } from "./count-values.js";
import { firstRecordsOf, firstRecordsSql, type JustBefore } from "./just-before.js";
import { countOf, storyOf, writerCountsOf, writersSql } from "./origin.js";
import { matchPatternsSql, risenPatterns, withoutOldPatterns } from "./patterns.js";
import { type RankedValue, rankValues } from "./rank-values.js";

export const LOOK_BACK_MS = 6 * HOUR_MS;
/** The values that at least this share of the matches have are leading. */
const LEADING_SHARE = 0.5;
/** An onset cannot precede a new value that this share of the matches have. It is moved by at most the given time. */
const CAUSAL_SHARE = 0.9;
const MAX_ONSET_SHIFT_MS = 10 * MINUTE_MS;
/** A job has at most this many additional queries. */
const MAX_QUERIES = 100;
const QUERIES_PER_TARGET = 4;

export interface Target extends Selection {
  /** An estimate of the number of matches in the window. */
  readonly matches: number;
  /** Set if the window is a rise. It is the window's start, or the first match. */
  readonly onsetMs?: number | undefined;
  /** Whether the logs have records before the baseline period. */
  readonly hasEarlier?: boolean | undefined;
  /** The frequent values of the matches, if they have been sampled already. */
  readonly candidates?: readonly Candidates[] | undefined;
  /** Values by which the matches were narrowed, so that all earlier matches have them too. */
  readonly narrowedTo?: readonly string[] | undefined;
  readonly baseline?: Baseline | undefined;
  /** Which chain to seek, if any. */
  readonly outbreak?: Outbreak | "slow" | undefined;
  readonly healthy?: HealthyLogs | undefined;
}

/** The moment at which a machine fell silent. */
export interface Moment {
  readonly timeMs: number;
  readonly baselineMs: number;
  readonly node: string | undefined;
}

export interface WindowComparison extends Story {
  readonly onsetMs: number;
  readonly matches: number;
  readonly findings: readonly Finding[];
  /** The findings that most of the matches have, and that do not merely describe them. */
  readonly leading: readonly Finding[];
  readonly patterns: readonly PatternFinding[];
  readonly notDifferent: readonly string[];
  readonly justBefore: readonly FirstRecord[];
}

export interface Comparisons {
  /** One for each target. */
  readonly windows: readonly WindowComparison[];
  /** What was first logged just before each moment. */
  readonly moments: readonly JustBefore[];
}

/** Scans up to four times, however many targets there are: to sample, to count, for bystanders and traces, and for old patterns. */
export async function compareWindows(
  logs: Logs,
  targets: readonly Target[],
  moments: readonly Moment[] = [],
): Promise<Comparisons> {
  if (targets.length + moments.length === 0) return { windows: [], moments: [] };
  const services = new Services(logs.files, serviceFieldOf(logs.columns.map(({ name }) => name)));
  const counted = await countValues(logs, services, targets, moments);
  const queries = counted.targets.map(({ target, enriched, trail }) => ({
    joint: bystandersSql(target, enriched),
    traces: trail?.sql,
  }));
  const windows = counted.targets.flatMap(({ target, search, trail }, index) => [
    ...(queries[index]?.joint === undefined ? [] : [target.window]),
    ...(search === undefined || trail?.sql === undefined ? [] : [search.window]),
  ]);
  const answers = await runNamed(
    (request) => logs.run({ ...request, ...rangeOf(hullOf(windows)) }),
    Object.fromEntries(queries.entries()),
  );
  const patterns = await withoutOldPatterns(logs.run, counted.targets);
  const compared = counted.targets.map((own, index): WindowComparison => {
    const { target, counts, enriched, matches, firstMs, matchPatterns, writers } = own;
    const ranked = withoutBystanders(enriched, answers[index]?.joint?.table);
    const leading = ranked.filter(({ isMajor, share }) => isMajor && share >= LEADING_SHARE);
    const fittedMs = onsetOf(target, leading);
    const node = leading.find(({ counts: { dimension } }) => dimension.field === "node")?.counts.value;
    const chain = own.trail?.chainOf(answers[index]?.traces?.table) ?? NO_CHAIN;
    // The origin may have failed shortly before its callers made the errors frequent.
    const onsetMs = Math.min(fittedMs, chain.newSinceMs ?? fittedMs);
    const hasBaseline = firstMs < target.window.fromMs || target.healthy !== undefined;
    const { justBefore, change } = firstRecordsOf(hasBaseline ? counted.firstRecords : { rows: [] }, {
      // The onset may be the start of a bucket.
      timeMs: Math.max(onsetMs, Math.min(onsetMs + MINUTE_MS, chain.steps[0]?.timeMs ?? own.firstMatchMs)),
      baselineMs: firstMs,
      node,
      mayAffect: (machine) => services.roleOf(machine) !== services.roleOf(node ?? null),
      matchPatterns,
      healthy: target.healthy,
    });
    return {
      onsetMs,
      matches,
      ...storyOf({ chain, change, findings: ranked.map(findingOf), writers }, services),
      leading: leading.map(findingOf),
      patterns: patterns[index] ?? [],
      notDifferent: fieldsWithout(enriched, counts),
      justBefore,
    };
  });
  return { windows: compared, moments: moments.map((moment) => firstRecordsOf(counted.firstRecords, moment)) };
}

function chainSearchOf(
  { outbreak, window, condition }: Target,
  logs: Logs,
  services: Services,
): ChainSearch | undefined {
  const columns = spanColumnsOf(logs.columns);
  if (outbreak === "slow") return slowChainSearch(window, condition, columns, services);
  return outbreak && errorChainSearch(outbreak, condition, columns, services);
}

async function countValues(logs: Logs, services: Services, targets: readonly Target[], moments: readonly Moment[]) {
  const searches = new Map(targets.map((target) => [target, chainSearchOf(target, logs, services)]));
  const unsampled = targets.filter(({ candidates }) => candidates === undefined);
  const strata = unsampled.map(({ condition, window, matches }) => ({
    condition,
    window,
    records: matches,
    size: SAMPLE_SIZE,
  }));
  const samples = await sampleValues(logs, strata);
  const sampleOf = (target: Target): readonly Candidates[] =>
    (target.candidates ?? samples[unsampled.indexOf(target)] ?? []).filter(({ dimension }) => dimension !== PATTERN);
  const periodOf = ({ baselineMs, window }: Target): TimeWindow => ({ ...window, fromMs: baselineMs });
  const onsetsMs = [...targets.map(({ window }) => window.fromMs), ...moments.map(({ timeMs }) => timeMs)];
  const lookBacks = moments.map(({ baselineMs, timeMs }) => ({ fromMs: baselineMs, untilMs: timeMs + MINUTE_MS }));
  const range = rangeOf(hullOf([...targets.map(periodOf), ...lookBacks]));
  const answers = await runNamed((request) => logs.run({ ...request, ...range }), {
    firstRecords: firstRecordsSql(machineOf(logs.files)?.sql ?? "NULL", onsetsMs),
    writers: targets.map((target) => writersSql(target, services)),
    chains: new Map(targets.map((target) => [target, searches.get(target)?.queries ?? []])),
    patterns: targets.map(matchPatternsSql),
    values: new Map(
      unionOf(targets.map(sampleOf))
        .slice(0, MAX_QUERIES - QUERIES_PER_TARGET * targets.length)
        .map((one) => [one.dimension.sql, countingSql(one, targets)]),
    ),
  });
  const counted = targets.map((target, index) => {
    const writers = writerCountsOf(answers.writers[index]?.table.rows ?? [], services);
    const earliest = (some: typeof writers): number =>
      some.reduce((ms, one) => Math.min(ms, one.firstMs), target.window.untilMs);
    const [firstMs, matches] = [earliest(writers), countOf(writers, (one) => one.isMatch && one.isInWindow)];
    const before = countOf(writers, (one) => one.isMatch && !one.isInWindow);
    const counts = sampleOf(target).flatMap((candidates) => {
      const answer = answers.values.get(candidates.dimension.sql);
      return answer === undefined ? [] : valueCountsOf(candidates, answer.table, target, index);
    });
    const { window, baseline, narrowedTo = [] } = target;
    const rows = answers.patterns[index]?.table.rows ?? [];
    return {
      target,
      counts,
      matches,
      firstMs,
      firstMatchMs: earliest(writers.filter((one) => one.isMatch && one.isInWindow)),
      writers,
      search: searches.get(target),
      trail: searches.get(target)?.follow(answers.chains.get(target) ?? []),
      kinds: target.outbreak === "slow" ? undefined : target.outbreak?.kinds,
      matchPatterns: new Set(rows.map(([pattern]) => String(pattern))),
      enriched: rankValues(counts, { fromMs: window.fromMs, firstMs, matches, baseline, narrowedTo }),
      risen: risenPatterns(rows, window, firstMs, { now: matches, before }),
      earlierMs: target.hasEarlier === true ? target.baselineMs : undefined,
    };
  });
  return { targets: counted, firstRecords: answers.firstRecords.table };
}

/** A rise that is fitted to noisy counts can start a little before the deployment that caused it. */
function onsetOf({ onsetMs, window }: Target, leading: readonly RankedValue[]): number {
  if (onsetMs === undefined) return window.fromMs;
  // A value that only matches have, such as an exception, is a symptom, and a rare one can appear late.
  const causes = leading.filter(({ isNew, share, counts }) => isNew && share >= CAUSAL_SHARE && sum(counts.others) > 0);
  const earliestMs = Math.min(...causes.map(({ counts }) => counts.firstMs));
  return earliestMs > onsetMs && earliestMs <= onsetMs + MAX_ONSET_SHIFT_MS ? earliestMs : onsetMs;
}

/** Returns the fields that could have had a finding, and have none. */
function fieldsWithout(enriched: readonly RankedValue[], counts: readonly ValueCounts[]): readonly string[] {
  const different = new Set(enriched.map((one) => one.counts.dimension.field));
  const compared = counts.filter(({ dimension, withField, others }) => {
    return dimension.field !== "text" && sum(others) < sum(withField.others);
  });
  return [...new Set(compared.map(({ dimension }) => dimension.field))].filter((name) => !different.has(name));
}

function findingOf({ counts, share, baselineShare, baseline, matches, isNew }: RankedValue): Finding {
  const { dimension, value, firstMs, firstMatchMs } = counts;
  return {
    field: dimension.field,
    value,
    share,
    baselineShare,
    matches,
    baseline,
    firstSeen: isNew ? isoOf(firstMs) : null,
    firstMatch: isoOf(firstMatchMs),
    search: dimension.search(value),
  };
}
