/**
 * Observes the rules that count matches. One query counts the matches of many searches per time bucket, and a window is
 * a sum of buckets. The query's lower bound changes rarely and it has no upper bound, so a node reuses its cached
 * partials of large logs. Zone maps skip what precedes the bound.
 *
 * Counting only the newest interval and adding up earlier counts would be simpler, but would miss lines that are written
 * late.
 */

import { DAY_MS, msOf } from "../../base/time-units.js";
import { MAX_PREDICATE_BYTES, parseSearch, SearchCompiler } from "../../engine/front/search.js";
import type { AlertRule, AnomalyCondition, ThresholdCondition } from "../../job/alert-rule.js";
import { type GapTimes, gapsOfNotes, mayFeignDeviation, missingMs } from "../../job/gaps.js";
import { canJudge, findAnomalies, type Series } from "../anomaly/detector.js";
import { intervalCounts, type RangeCounter, rangeCounter } from "./bucket-counts.js";
import {
  bucketSql,
  type Caveats,
  caveatsOf,
  countedSearch,
  exceeds,
  floorTo,
  gcd,
  isQueryError,
  type Observer,
  type RunRuleQuery,
  runSearches,
  scopeOf,
  type TickSpan,
  testsLevel,
  UNLEVELED,
  withLevelNote,
  zoneOf,
} from "./rule-query.js";

export type CountRule = AlertRule & { readonly condition: ThresholdCondition | AnomalyCondition };

/** The lower bound of a query stays the same for at least this many ticks. */
const MIN_STABLE_TICKS = 10;
/** Longer windows get their own scan, so that they do not make every rule read far back. */
const LONG_WINDOW_MS = 3_600_000;
/** Three weeks of five-minute windows. Shorter windows have a shorter history. */
const MAX_HISTORY_WINDOWS = 6048;
const MAX_HISTORY_MS = 21 * DAY_MS;

/** The width of a bucket. It divides a day, because only then does `time_bucket` count from the Unix epoch. */
const stepOf = ({ condition, everyMs, windowMs }: CountRule): number =>
  gcd(gcd(windowMs, DAY_MS), condition.kind === "anomaly" ? 0 : everyMs);

/** How far before a tick a rule reads. */
const reachOf = ({ condition, windowMs }: CountRule): number =>
  condition.kind === "anomaly"
    ? Math.max(Math.min(MAX_HISTORY_MS, MAX_HISTORY_WINDOWS * windowMs), 30 * windowMs)
    : windowMs;

/** Rules with the same key share a scan. */
export const scanKeyOf = (rule: CountRule): string =>
  JSON.stringify([
    rule.sources,
    rule.everyMs,
    stepOf(rule),
    rule.condition.kind,
    rule.windowMs > LONG_WINDOW_MS,
    zoneOf(rule),
  ]);

/** Returns an observer or an error for each rule. The rules must have the same {@link scanKeyOf}. */
export async function observeCounts(
  rules: readonly CountRule[],
  span: TickSpan,
  run: RunRuleQuery,
): Promise<readonly (Observer | Error)[]> {
  const inHalves = async (): Promise<readonly (Observer | Error)[]> => [
    ...(await observeCounts(rules.slice(0, rules.length >> 1), span, run)),
    ...(await observeCounts(rules.slice(rules.length >> 1), span, run)),
  ];
  const searches = rules.map(({ condition }) => parseSearch(countedSearch(condition)));
  const compiler = new SearchCompiler(searches, scopeOf(run));
  const predicates = searches.map((search) => compiler.predicate(search));
  if (rules.length > 1 && Buffer.byteLength(predicates.join(FILTER)) > MAX_PREDICATE_BYTES) return await inHalves();
  try {
    return await scan(rules, span, run);
  } catch (error) {
    // A search that does not fit the logs must not disable the other rules.
    if (rules.length > 1 && isQueryError(error)) return await inHalves();
    return rules.map(() => (error instanceof Error ? error : new Error(String(error))));
  }
}

const FILTER = ", count(*) FILTER (WHERE ";

async function scan(rules: readonly CountRule[], span: TickSpan, run: RunRuleQuery): Promise<readonly Observer[]> {
  const [first] = rules;
  if (first === undefined) return [];
  const reachMs = Math.max(...rules.map(reachOf));
  const stableMs = Math.max(reachMs, MIN_STABLE_TICKS * first.everyMs);
  const stepMs = stepOf(first);
  const sinceMs = floorTo(
    floorTo(
      Math.min(span.firstMs - reachMs, (span.countsFromMs ?? span.firstMs) - Math.min(first.everyMs, reachMs)),
      stableMs,
    ),
    stepMs,
  );
  const searches = [...new Set(rules.map(({ condition }) => countedSearch(condition)))].sort();
  const levels = searches.some(testsLevel) ? `, ${UNLEVELED}, count(*)` : "";
  const isBounded = span.lastMs > span.firstMs && span.isRecent !== true;
  const result = await runSearches(run, searches, (predicates) => {
    const counts = predicates.map((predicate) => `${FILTER}${predicate})`).join("");
    const sql = `SELECT ${bucketSql(first, stepMs)}${counts}${levels} FROM records() GROUP BY 1 ORDER BY 1`;
    return { sql, inputs: first.sources, sinceMs, ...(isBounded && { untilMs: span.lastMs }) };
  });
  const { rows } = result.table;
  const counterOf = (index: number): RangeCounter => rangeCounter(rows, index + 1);
  const [unleveled, total] = [counterOf(searches.length), counterOf(searches.length + 1)];
  const gaps = gapsOfNotes(result.status.typedNotes);
  return rules.map((rule) => {
    const index = searches.indexOf(countedSearch(rule.condition));
    const count = counterOf(index);
    const caveats = caveatsOf(result, rule.condition.search);
    const known = { ...caveats, ...result.warnings[index] };
    const { condition } = rule;
    const range = [span.firstMs - rule.windowMs, span.lastMs] as const;
    const common = testsLevel(condition.search) ? withLevelNote(known, unleveled(...range), total(...range)) : known;
    if (condition.kind === "anomaly")
      return anomalyObserver(rule, count, { oldestMs: rows[0] && msOf(rows[0][0]), gaps }, span, common);
    // Missing records can only raise a count.
    const bounds = common.unknown === undefined ? condition : { ...condition, below: 0 };
    return (tickMs) => {
      const value = count(tickMs - rule.windowMs, tickMs);
      // The lower bound applies to the part of the window that has no gap.
      const below = (bounds.below ?? 0) * (1 - missingMs(gaps, tickMs - rule.windowMs, tickMs) / rule.windowMs);
      return {
        tickMs,
        value,
        breaches: exceeds(value, { ...bounds, below }) ? [{ labels: {}, value }] : [],
        ...(span.countsFromMs !== undefined && { counts: intervalCounts(rule, count, span.countsFromMs, tickMs) }),
        ...common,
      };
    };
  });
}

/** Judges the last complete window at a multiple of its length. `oldestMs` is where the logs begin. */
function anomalyObserver(
  rule: CountRule,
  count: RangeCounter,
  { oldestMs, gaps }: { readonly oldestMs: number | undefined; readonly gaps: readonly GapTimes[] },
  span: TickSpan,
  common: Caveats,
): Observer {
  const stepMs = rule.windowMs;
  // The window in which the logs begin is incomplete.
  const startMs = floorTo(Math.max(oldestMs ?? span.lastMs, span.firstMs - reachOf(rule)), stepMs) + stepMs;
  const indexAt = (tickMs: number): number => Math.floor((tickMs - startMs) / stepMs) - 1;
  const values = Array.from({ length: indexAt(span.lastMs) + 1 }, (_, index) =>
    count(startMs + index * stepMs, startMs + (index + 1) * stepMs),
  );
  const series: Series = { startMs, stepMs, values, kind: "count" };
  const deviations =
    common.unknown === undefined ? findAnomalies(series).filter((one) => !mayFeignDeviation(gaps, one, stepMs)) : [];
  const firstJudged = values.findIndex((_, index) => canJudge(series, index));
  return (tickMs) => {
    const endMs = floorTo(tickMs, stepMs);
    const value = count(endMs - stepMs, endMs);
    const isYoung = firstJudged < 0 || indexAt(tickMs) < firstJudged;
    const note = isYoung && { note: "the logs do not reach back far enough to show what is normal" };
    // One normal window does not end an anomaly.
    const breaches = deviations
      .filter(({ detectedMs, untilMs }) => detectedMs <= endMs && endMs <= untilMs + stepMs)
      .slice(-1)
      .map(({ expected }) => ({ labels: {}, value, detail: `usually about ${Math.round(expected.typical)}` }));
    return { tickMs, value, breaches, ...note, ...common };
  };
}
