/** Compares the matches in some windows with the other records. The windows share scans of the hours around them. */

import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { type Chain, NO_CHAIN } from "../chain/chain-model.js";
import { errorChain, readScene } from "../chain/error-chain.js";
import { durationChain } from "../chain/quiet-origins.js";
import { slowChain } from "../chain/slow-chain.js";
import { hasSpans, type Reader } from "../chain/spans.js";
import { valueSql } from "../series/dimensions.js";
import { isIdentity } from "../series/identity.js";
import type { Candidates } from "../series/sample-values.js";
import { sum, totalCount } from "../series/statistics.js";
import { windowSql } from "../series/time-windows.js";
import { isoOf } from "../series/timeline.js";
import type { Finding, FirstRecord, PatternFinding, Story, TimeWindow } from "../series/why-model.js";
import { withoutBystanders } from "./bystanders.js";
import { withoutCoincidence } from "./coincident-flood.js";
import { crossTables, type ValueCounts, valueCountsOf } from "./count-values.js";
import { firstRecordsOf, firstRecordsSql } from "./just-before.js";
import { countOf, distinctShare, storyOf, writerCountsOf, writersSql } from "./origin.js";
import { matchPatternsSql, risenPatterns } from "./patterns.js";
import { type Comparison, compare, isOfWriter, type RankedValue, rankValues } from "./rank-values.js";
import { sampleWindows } from "./sample-windows.js";
import { comparedPeriod, type Target } from "./target.js";

export const LOOK_BACK_MS = 6 * HOUR_MS;
/** The values that at least this share of the matches have are leading. */
const LEADING_SHARE = 0.5;
/** An onset cannot precede a new value that this share of the matches have. It is moved by at most the given time. */
const CAUSAL_SHARE = 0.9;
const MAX_ONSET_SHIFT_MS = 10 * MINUTE_MS;

export interface WindowComparison extends Story, Pick<Chain, "restarted" | "unrelated"> {
  readonly isTraced: boolean;
  readonly window: TimeWindow;
  readonly onsetMs: number;
  readonly matches: number;
  readonly findings: readonly Finding[];
  /** The findings that most of the matches have, and that do not merely describe them. */
  readonly leading: readonly Finding[];
  readonly patterns: readonly PatternFinding[];
  readonly notDifferent: readonly string[];
  readonly justBefore: readonly FirstRecord[];
  /** The fraction of the matches that remains if each request counts once, in the baseline period and in the window. */
  readonly distinct: readonly [before: number, now: number];
}

/** Returns the candidates whose values are counted. */
const countedOf = ({ candidates = [] }: Target): readonly Candidates[] =>
  candidates.filter(({ dimension, isAlike }) => !isIdentity(dimension) && !isAlike);

/** The first round of queries. Later rounds, for bystanders, traces and old values, are rare or read only short periods. */
function readCounts({ ask, files, services }: Reader, target: Target) {
  const queries = {
    firstRecords: firstRecordsSql(files, target.window.fromMs),
    writers: writersSql(target, services),
    patterns: matchPatternsSql(target),
  };
  const tables = crossTables(ask, countedOf(target), target, target.baseline === undefined);
  return Promise.all([ask(queries, comparedPeriod(target)), tables]);
}

/** Adds the first round of {@link compareWindows} to the next scan, which remembers the results. The target must have its sample. */
export async function prefetchWindow(reader: Reader, target: Target): Promise<void> {
  const { outbreak, condition, baselineMs } = target;
  await Promise.all([readCounts(reader, target), outbreak && readScene(reader, outbreak, condition, baselineMs)]);
}

/** Returns a comparison for each target. They share their scans. */
export async function compareWindows(reader: Reader, given: readonly Target[]): Promise<readonly WindowComparison[]> {
  const { targets } = await sampleWindows(reader, given);
  const explained = targets.map(async (target, index) => {
    const [counted, chain] = await Promise.all([countValues(reader, target), chainOf(reader, target)]);
    // Only the values of the matches show whether a flood is a coincidence.
    const needsSample = chain.flood !== undefined && given[index]?.candidates?.length === 0;
    const [sampled] = needsSample ? await compareWindows(reader, [{ ...target, candidates: undefined }]) : [];
    return sampled ?? (await comparisonOf(reader, target, counted, chain));
  });
  return await Promise.all(explained);
}

async function chainOf(reader: Reader, { outbreak, window, condition, baselineMs }: Target): Promise<Chain> {
  if (outbreak === undefined) return NO_CHAIN;
  if (outbreak.thresholdMs === undefined) return await errorChain(reader, outbreak, condition, baselineMs);
  return await (hasSpans(reader.spans) ? slowChain(reader, window, condition) : durationChain(reader, outbreak));
}

type Counted = Awaited<ReturnType<typeof countValues>>;

async function countValues(reader: Reader, target: Target) {
  const { window, baseline, narrowedTo = [] } = target;
  const [answers, tables] = await readCounts(reader, target);
  const writers = writerCountsOf(answers.writers.table.rows, reader.services);
  const earliest = (some: typeof writers) => some.reduce((ms, one) => Math.min(ms, one.firstMs), window.untilMs);
  const matching = writers.filter((one) => one.isMatch && one.isInWindow);
  const [firstMs, firstMatchMs, matches] = [earliest(writers), earliest(matching), totalCount(matching)];
  const counts = countedOf(target).flatMap((candidates) => valueCountsOf(candidates, tables));
  const comparison = { fromMs: window.fromMs, firstMs, matches, baseline, narrowedTo };
  const kept = await withoutBystanders(reader.ask, target, rankValues(counts, comparison), tables);
  const ranked = kept.filter((one) => !isOfWriter(one));
  const notDifferent = fieldsWithout(counts, comparison, target);
  return { answers, writers, matches, firstMs, firstMatchMs, ranked, notDifferent };
}

async function comparisonOf(reader: Reader, target: Target, counted: Counted, found: Chain): Promise<WindowComparison> {
  const [{ services }, { answers, writers, matches, firstMs }] = [reader, counted];
  const before = countOf(writers, (one) => one.isMatch && !one.isInWindow);
  const risen = risenPatterns(answers.patterns.table.rows, target.window, firstMs, { now: matches, before });
  const old = await occurringEarlier(reader, target, [
    ...risen.flatMap(({ firstSeen, condition }) => (firstSeen === null ? [] : condition)),
    ...counted.ranked.flatMap(({ isNew, counts }) => (isNew ? valueSql(counts) : [])),
  ]);
  const patterns = risen.map(({ condition, ...one }) => (old.has(condition) ? { ...one, firstSeen: null } : one));
  const ranked = counted.ranked.map((one) => (old.has(valueSql(one.counts)) ? { ...one, isNew: false } : one));
  const leading = ranked.filter(({ isMajor, share }) => isMajor && share >= LEADING_SHARE);
  const chain = withoutCoincidence(found, leading);
  const node = leading.find(({ counts: { dimension } }) => dimension.field === "node")?.counts.value;
  // The origin may have failed shortly before its callers made the errors frequent.
  const onsetMs = Math.min(onsetOf(target, leading), chain.newSinceMs ?? Number.POSITIVE_INFINITY);
  const hasBaseline = firstMs < target.window.fromMs || target.healthy !== undefined;
  const { justBefore, change } = firstRecordsOf(hasBaseline ? answers.firstRecords.table : { rows: [] }, {
    // The onset may be the start of a bucket.
    timeMs: Math.max(onsetMs, Math.min(onsetMs + MINUTE_MS, chain.steps[0]?.timeMs ?? counted.firstMatchMs)),
    baselineMs: firstMs,
    node,
    file: chain.steps[0]?.path,
    mayAffect: (machine) => services.roleOf(machine) !== services.roleOf(node ?? null),
    matchPatterns: new Set(answers.patterns.table.rows.map(([pattern]) => String(pattern))),
    healthy: target.healthy,
  });
  const story = storyOf({ chain, change, findings: ranked.map(findingOf), writers }, services);
  const notDifferent = counted.notDifferent.filter((field) => field !== story.findings[0]?.field);
  return {
    window: target.window,
    onsetMs,
    matches,
    ...story,
    leading: leading.map(findingOf),
    patterns,
    notDifferent,
    justBefore,
    restarted: chain.restarted,
    isTraced: chain.isTraced ?? false,
    unrelated: chain.unrelated,
    distinct: [distinctShare(writers, false), distinctShare(writers, true)],
  };
}

/** Returns the conditions that some record before the baseline period meets. */
async function occurringEarlier({ ask }: Reader, { startMs, baselineMs }: Target, conditions: readonly string[]) {
  const window = { fromMs: startMs ?? baselineMs, untilMs: baselineMs };
  const sql = `SELECT ${conditions.map((one) => `count_if(${one})`).join(", ")} FROM records() WHERE ${windowSql(window)}`;
  const answer = await ask(window.fromMs < baselineMs && conditions.length > 0 ? sql : undefined, window);
  return new Set(conditions.filter((_, index) => Number(answer?.table.rows[0]?.[index]) > 0));
}

/** A rise that is fitted to noisy counts can start a little before the deployment that caused it. */
function onsetOf({ onsetMs, window }: Target, leading: readonly RankedValue[]): number {
  if (onsetMs === undefined) return window.fromMs;
  // A value that only matches have, such as an exception, is a symptom, and a rare one can appear late.
  const causes = leading.filter(({ isNew, share, counts }) => isNew && share >= CAUSAL_SHARE && sum(counts.others) > 0);
  const earliestMs = Math.min(...causes.map(({ counts }) => counts.firstMs));
  return earliestMs > onsetMs && earliestMs <= onsetMs + MAX_ONSET_SHIFT_MS ? earliestMs : onsetMs;
}

/** Returns the fields that could have set the matches apart, and do not. */
function fieldsWithout(counts: readonly ValueCounts[], comparison: Comparison, target: Target): string[] {
  const different = counts.filter((one) => compare(one, comparison) !== undefined);
  const varied = counts.filter(({ withField, others }) => sum(others) < sum(withField.others));
  const fields = (target.candidates ?? [])
    .filter(({ dimension, isAlike }) => isAlike || varied.some((one) => one.dimension === dimension))
    .flatMap(({ dimension }) => (isIdentity(dimension) || dimension.field === "text" ? [] : dimension.field));
  return [...new Set(fields)].filter((name) => !different.some((one) => one.dimension.field === name));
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
