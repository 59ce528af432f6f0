/**
 * Separates incidents from blips. One stall delays every request in flight, and each of those has many spans, so a count
 * overstates the evidence. A rise is an incident only if it remains without its worst seconds.
 */

import { groupBy } from "../../base/group-by.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { filesSql, type ScanScope } from "../run-named.js";
import { whereClause } from "../series/buckets.js";
import { MIN_MATCHES } from "../series/episodes.js";
import { fraction, sum } from "../series/statistics.js";
import { ratesIn } from "../series/time-windows.js";
import { countsOf, indexAt } from "../series/timeline.js";
import type { Survey } from "./detector.js";
import { comparedWindow, conditionOf, filesOfSurge, type Surge } from "./surges.js";

/** Slow requests must outlast this many bursts, and known errors one. */
const BURSTS = 3;
const BURST_SECONDS = 5;
const BASELINE_MS = 30 * MINUTE_MS;

/** Returns the surge, counted in requests if it has slow spans, and its worst second if it is a blip. Scans at most once. */
export async function weigh(surge: Surge, survey: Survey): Promise<Surge & { readonly blipMs?: number }> {
  const [{ rise }, { timeline, kinds, spans }] = [surge, survey];
  const isSlow = surge.thresholdMs !== undefined;
  const hasNewError = kinds.some(({ firstMs }) => firstMs >= rise.fromMs && firstMs < rise.untilMs);
  const isKnown = kinds.length > 0 && !hasNewError && rise.usualPerMinute > 0;
  if (!isSlow && !(isKnown && rise.untilMs - rise.fromMs <= 3 * MINUTE_MS)) return surge;
  const [fromMs, { untilMs }] = [Math.max(timeline.startMs, rise.fromMs - BASELINE_MS), comparedWindow(rise)];
  const isTraced = isSlow && spans.trace !== undefined && spans.span !== undefined;
  const scope = { fromMs, untilMs, files: filesOfSurge(surge, survey) };
  const query = requestsSql(surge, survey, isTraced, scope);
  const { rows } = (await (isTraced ? survey.run({ sql: query }) : survey.ask(query, scope))).table;
  const series = (column: number, startMs: number, stepMs: number, length: number): number[] => {
    const buckets = groupBy(rows, (row) => indexAt({ startMs, stepMs }, Number(row[0])));
    return Array.from({ length }, (_, index) => sum(countsOf(buckets.get(index) ?? [], column)));
  };
  const matches = isTraced ? series(1, timeline.startMs, timeline.stepMs, timeline.length) : surge.matches;
  const rates = ratesIn(matches, timeline, rise);
  const perRecord = fraction(rates.usualPerMinute, ratesIn(surge.matches, timeline, rise).usualPerMinute) || 1;
  const counted = { ...surge, matches, rise: { ...rise, ...rates, usualPerMinute: rise.usualPerMinute * perRecord } };
  const during = series(1, rise.fromMs, 1000, (Math.min(untilMs, timeline.lastMs + 1000) - rise.fromMs) / 1000);
  const before = series(1, fromMs, 1000, (rise.fromMs - fromMs) / 1000);
  const [stalled = 0, all = 0] = [2, 3].map((column) => sum(series(column, rise.fromMs, 1000, during.length)));
  // The requests that waited through a long stall are all logged when it ends.
  if (stalled >= Math.max(MIN_MATCHES, sum(during) / 4)) return counted;
  // Latency drifts by itself, and a few seconds of baseline do not show how far.
  const hasBaseline = !isSlow || before.length >= 2 * BURSTS * BURST_SECONDS || during.length >= 60;
  // A rarely called service has few slow requests even if most of them are slow.
  const isMost = isSlow && surge.values.length > 0 && 2 * sum(during) >= all;
  if (hasBaseline && isMost && during.findLastIndex(Boolean) - during.findIndex(Boolean) >= 2 * BURSTS * BURST_SECONDS)
    return counted;
  if (hasBaseline && isLasting(during, before, counted.rise.usualPerMinute / 60, isSlow ? BURSTS : 1)) return counted;
  return { ...counted, blipMs: rise.fromMs + 1000 * during.indexOf(Math.max(...during)) };
}

/** Counts the matching requests, the stalled ones, and all with the surge's values: per second in the window, else per bucket. */
function requestsSql(surge: Surge, { measures, spans, timeline }: Survey, isTraced: boolean, window: ScanScope) {
  const { thresholdMs = 0, values } = surge;
  const duration = surge.thresholdMs === undefined ? "0" : measures.durationSql;
  const condition = conditionOf(thresholdMs && values[0] ? { ...surge, thresholdMs: 0 } : surge, measures);
  const records = `records() ${whereClause(filesSql(window), condition)}`;
  const requests = `(SELECT max_by(_time, ${duration}) AS logged, max(${duration}) AS longest FROM ${records}
    GROUP BY coalesce(nullif(${spans.trace}, ''), concat(_node, _file, _offset))) AS requests`;
  const [time, ms] = isTraced ? ["epoch_ms(logged)", "longest"] : ["epoch_ms(_time)", duration];
  const step = `CASE WHEN ${time} BETWEEN ${window.fromMs} AND ${window.untilMs} THEN 1000 ELSE ${timeline.stepMs} END`;
  const counts = [thresholdMs, Math.max(thresholdMs, 1000 * BURSTS * BURST_SECONDS), 0].map(
    (min) => `count_if(${ms} >= ${min})`,
  );
  return `SELECT ${time} - ${time} % ${step}, ${counts.join(", ")} FROM ${isTraced ? requests : records} GROUP BY 1`;
}

/** Takes counts per second. A rise of less than a minute must also be twice the worst such period before it. */
function isLasting(during: readonly number[], before: readonly number[], usual: number, bursts: number): boolean {
  const sumsOf = (counts: readonly number[], width: number) => counts.map((_, at) => sum(counts.slice(at, at + width)));
  if (during.length < 60 && sum(during) < 2 * Math.max(...sumsOf(before, during.length))) return false;
  const rest = [...during];
  for (let burst = 0; burst < bursts; burst++) {
    const sums = sumsOf(rest, BURST_SECONDS);
    rest.splice(sums.indexOf(Math.max(...sums)), BURST_SECONDS);
  }
  const expected = usual * rest.length;
  return sum(rest) > 1.25 * expected + 2 * Math.sqrt(expected);
}
