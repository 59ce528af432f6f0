/**
 * Finds the operation whose own time stepped up, in a sample of traces. Durations hide such a step, because they include
 * the children's time, and because one name such as `HTTP GET` covers calls to many services.
 */

import { groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { spanTree } from "../chain/span-tree.js";
import { type Charge, hasSpans, MAX_SPANS, readSpans, traceSampleSql, tracesIn } from "../chain/spans.js";
import { valueSql } from "../series/dimensions.js";
import { RangeSums } from "../series/statistics.js";
import { overlaps, ratesIn } from "../series/time-windows.js";
import { endOf, indexAt } from "../series/timeline.js";
import { countSeries, type Detector } from "./detector.js";
import { isShort } from "./new-errors.js";
import type { Signal } from "./signals.js";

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
export const slowedSpans: Detector = async (survey, earlier) => {
  const { ask, measures, timeline, services, spans: columns } = survey;
  if (!Number.isFinite(survey.minSlowMs)) return {};
  // Longer logs have enough requests for the other tests, and cycles that this one would take for a step.
  if (!hasSpans(columns) || measures.durationSql === undefined || !isShort(timeline)) return {};
  const whole = { fromMs: timeline.startMs, untilMs: endOf(timeline) };
  const traces = tracesIn(await ask(traceSampleSql(columns, whole, "true", MAX_TRACES)), MAX_SPANS);
  const spans = (await readSpans(survey, traces, whole)).filter(({ durationMs }) => durationMs !== undefined);
  const operationOf = ({ span, callee }: Charge): string => callee?.service ?? `${span.service}\n${span.operation}`;
  const [shift] = groupsOf(spans.map(spanTree(spans).chargeOf), operationOf)
    .flatMap((own) => clearestShift(own) ?? [])
    .sort((left, right) => right.sigmas - left.sigmas);
  const first = shift?.slow[0]?.span;
  if (shift === undefined || first === undefined) return {};
  const { field, value: name, search } = services.describe(first);
  const sql = `CASE WHEN ${services.conditionOf(first)} THEN ${sqlString(name)} END`;
  const value = { dimension: { field, sql, search: () => search }, value: name };
  const durationsMs = shift.slow.map(({ span }) => span.durationMs ?? 0).sort((left, right) => left - right);
  const thresholdMs = 2 ** Math.floor(Math.log2(durationsMs[Math.floor(durationsMs.length / 4)] ?? 1));
  const matches = await countSeries(survey, [valueSql(value), `${measures.durationSql} >= ${thresholdMs}`]);
  const period = { ...whole, fromMs: timeline.startMs + indexAt(timeline, first.timeMs) * timeline.stepMs };
  const rise = { ...period, ...ratesIn(matches, timeline, period), isOngoing: true, score: shift.sigmas ** 2 / 2 };
  const { slow } = await earlier;
  // A lasting rise of all requests describes the same incident better.
  const covers = ({ rise: { fromMs, untilMs } }: Signal): boolean =>
    fromMs <= rise.fromMs + MINUTE_MS / 2 && 2 * (untilMs - Math.max(fromMs, rise.fromMs)) > rise.untilMs - rise.fromMs;
  if (slow.flat().some((one) => !one.value && covers(one)) || rise.perMinute <= 1.5 * rise.usualPerMinute) return {};
  const others = slow.filter(([one]) => !overlaps(one.rise, rise) || one.rise.fromMs < rise.fromMs - MINUTE_MS);
  return { slow: [...others, [{ value, rise, matches, thresholdMs, isStrong: true }]] };
};

/** A two-sample t-test on the logarithms, at every split. The spans of one trace are not independent, so one counts. */
function clearestShift(charges: readonly Charge[]): Shift | undefined {
  const sample = groupsOf(charges, ({ span }) => span.trace).map(([first]) => first);
  const logarithms = sample.map(({ ms }) => Math.log(1 + ms));
  const [total, squares] = [new RangeSums(logarithms), new RangeSums(logarithms.map((value) => value ** 2))];
  const { length } = sample;
  let best = { at: 0, sigmas: MIN_SIGMAS };
  for (let at = MIN_TRACES; at <= length - MIN_TRACES; at++) {
    const [before, after] = [total.of(0, at) / at, total.of(at, length) / (length - at)];
    const variance = (squares.of(0, length) - at * before ** 2 - (length - at) * after ** 2) / (length - 2);
    const sigmas = (after - before) / Math.sqrt(Math.max(MIN_SPREAD ** 2, variance) * (1 / at + 1 / (length - at)));
    const lasts = 2 * total.of(length - MIN_TRACES, length) > MIN_TRACES * (before + after);
    const isLarge = after - before >= Math.log(MIN_GROWTH) && after >= Math.log(MIN_SLOW_MS);
    if (lasts && isLarge && sigmas > best.sigmas) best = { at, sigmas };
  }
  return best.at === 0 ? undefined : { sigmas: best.sigmas, slow: sample.slice(best.at) };
}
