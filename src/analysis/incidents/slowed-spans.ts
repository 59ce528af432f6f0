/**
 * Finds the operation whose own time stepped up, in a sample of traces. Durations hide such a step, because they include
 * the children's time, and because one name such as `HTTP GET` covers calls to many services.
 */

import { sqlString } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { type Charge, chargesOf } from "../chain/own-time.js";
import { hasSpans, MAX_SPANS, spanColumnsOf, spansOf, spansSql, traceSampleSql, tracesIn } from "../chain/spans.js";
import type { Counted } from "../failures/count-failures.js";
import { groupBy } from "../failures/group-by.js";
import type { Services } from "../failures/services.js";
import { valueSql } from "../series/dimensions.js";
import type { Logs } from "../series/sample-values.js";
import { rangeSums } from "../series/statistics.js";
import { countIn, overlaps } from "../series/time-windows.js";
import { bucketQuery, countsOf, endOf, indexAt, rowsByBucket } from "../series/timeline.js";
import { isShort } from "./new-errors.js";
import type { Signal, SignalGroup } from "./signals.js";

const MAX_TRACES = 1000;
/** The traces that are needed on each side of a step. */
const MIN_TRACES = 4;
/** The geometric mean must grow by this factor, to at least this time. */
const MIN_GROWTH = 4;
const MIN_SLOW_MS = 40;
/** In standard errors. It is high, because every operation is tested at every time. */
const MIN_SIGMAS = 6;
/** The least standard deviation of the logarithms, since a few values can agree by chance. */
const MIN_SPREAD = 0.4;

interface Shift {
  readonly sigmas: number;
  /** One for each trace after the step, oldest first. */
  readonly slow: readonly Charge[];
}

/** Adds the clearest step to the groups of slow requests. Scans up to three times, and only short logs of spans. */
export async function withSlowedSpans(
  groups: readonly SignalGroup[],
  { run, columns: all }: Logs,
  { measures, timeline }: Counted,
  services: Services,
): Promise<readonly SignalGroup[]> {
  const columns = spanColumnsOf(all);
  // Longer logs have enough requests for the other tests, and cycles that this one would take for a step.
  if (!hasSpans(columns) || measures.durationSql === undefined || !isShort(timeline)) return groups;
  const whole = { fromMs: timeline.startMs, untilMs: endOf(timeline) };
  const traces = tracesIn((await run({ sql: traceSampleSql(columns, whole, "true", MAX_TRACES) })).table, MAX_SPANS);
  const sql = spansSql(columns, services, traces, whole);
  const charges = chargesOf(sql === undefined ? [] : spansOf((await run({ sql })).table, services));
  const [shift] = [
    ...groupBy(charges, ({ span, callee }) => callee?.service ?? `${span.service}\n${span.operation}`).values(),
  ]
    .flatMap((own) => clearestShift(own) ?? [])
    .sort((left, right) => right.sigmas - left.sigmas);
  const first = shift?.slow[0]?.span;
  if (shift === undefined || first === undefined) return groups;
  const { field, value: name, search } = services.describe(first);
  const value = {
    dimension: {
      field,
      sql: `CASE WHEN ${services.conditionOf(first)} THEN ${sqlString(name)} END`,
      search: () => search,
    },
    value: name,
  };
  const durationsMs = shift.slow.map(({ span }) => span.durationMs ?? 0).sort((left, right) => left - right);
  const thresholdMs = 2 ** Math.floor(Math.log2(durationsMs[Math.floor(durationsMs.length / 4)] ?? 1));
  const counts = bucketQuery(
    timeline.stepMs,
    ["count(*)"],
    measures.where,
    valueSql(value),
    `${measures.durationSql} >= ${thresholdMs}`,
  );
  const matches = countsOf(rowsByBucket((await run({ sql: counts })).table.rows, timeline), 1);
  const period = { ...whole, fromMs: timeline.startMs + indexAt(timeline, first.timeMs) * timeline.stepMs };
  const [perMinute = 0, usualPerMinute = 0] = [period, { ...whole, untilMs: period.fromMs }].map(
    (window) => (countIn(matches, timeline, window) * MINUTE_MS) / (window.untilMs - window.fromMs),
  );
  const rise = {
    ...period,
    isOngoing: true,
    matches: countIn(matches, timeline, period),
    perMinute,
    usualPerMinute,
    score: shift.sigmas ** 2 / 2,
  };
  const signal: Signal = { value, rise, matches, thresholdMs, isStrong: true };
  // A rise of all requests describes the same incident better.
  const isKnown = groups
    .flat()
    .some(
      (one) => one.value === undefined && overlaps(one.rise, rise) && one.rise.fromMs <= rise.fromMs + MINUTE_MS / 2,
    );
  return !isKnown && perMinute > 1.5 * usualPerMinute
    ? [...groups.filter(([one]) => !overlaps(one.rise, rise) || one.rise.fromMs < rise.fromMs - MINUTE_MS), [signal]]
    : groups;
}

/** A two-sample t-test on the logarithms, at every split. The spans of one trace are not independent, so one counts. */
function clearestShift(charges: readonly Charge[]): Shift | undefined {
  const sample = [...groupBy(charges, ({ span }) => span.trace).values()].map(([first]) => first);
  const logarithms = sample.map(({ ms }) => Math.log(1 + ms));
  const [total, squares] = [rangeSums(logarithms), rangeSums(logarithms.map((value) => value ** 2))];
  const { length } = sample;
  let best = { at: 0, sigmas: MIN_SIGMAS };
  for (let at = MIN_TRACES; at <= length - MIN_TRACES; at++) {
    const [before, after] = [total(0, at) / at, total(at, length) / (length - at)];
    const variance = (squares(0, length) - at * before ** 2 - (length - at) * after ** 2) / (length - 2);
    const sigmas = (after - before) / Math.sqrt(Math.max(MIN_SPREAD ** 2, variance) * (1 / at + 1 / (length - at)));
    const lasts = 2 * total(length - MIN_TRACES, length) > MIN_TRACES * (before + after);
    const isLarge = after - before >= Math.log(MIN_GROWTH) && after >= Math.log(MIN_SLOW_MS);
    if (lasts && isLarge && sigmas > best.sigmas) best = { at, sigmas };
  }
  return best.at === 0 ? undefined : { sigmas: best.sigmas, slow: sample.slice(best.at) };
}
