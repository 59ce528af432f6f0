/** Finds the service that spent the additional time of slow requests, in a sample of whole traces. */

import { sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { groupBy } from "../failures/group-by.js";
import type { Services } from "../failures/services.js";
import { fraction, sum } from "../series/statistics.js";
import type { TimeWindow } from "../series/why-model.js";
import { type Chain, type ChainSearch, MAX_STEPS, NO_CHAIN } from "./chain-model.js";
import { type Charge, chargesOf } from "./own-time.js";
import {
  ancestorsOf,
  hasSpans,
  MAX_SPANS,
  parentFinder,
  type Span,
  type SpanColumns,
  spansOf,
  spansSql,
  traceSampleSql,
  tracesIn,
} from "./spans.js";

/** Traces are sampled from this long before and after the onset. */
const REACH_MS = 15 * MINUTE_MS;
const MAX_TRACES = 300;
/** The origin must account for this many times as much of the additional time as any other service. */
const MIN_LEAD = 1.5;
const MIN_SLOW_TRACES = 5;

/** `isSlow` selects the slow records. Returns undefined unless the records are spans with parents and durations. */
export function slowChainSearch(
  rise: TimeWindow,
  isSlow: string,
  columns: SpanColumns,
  services: Services,
): ChainSearch | undefined {
  if (!hasSpans(columns)) return undefined;
  const window = { fromMs: rise.fromMs - REACH_MS, untilMs: Math.min(rise.untilMs, rise.fromMs + REACH_MS) };
  const sample = (test: string): string => traceSampleSql(columns, window, test, MAX_TRACES);
  const onset = sqlTime(rise.fromMs);
  return {
    window,
    queries: [sample(`max(_time) < ${onset}`), sample(`count_if(${isSlow} AND _time >= ${onset}) > 0`)],
    follow(answers) {
      const [before = [], slow = []] = answers.map(({ table }) => tracesIn(table, MAX_SPANS / 2));
      return {
        sql: spansSql(columns, services, [...before, ...slow], window),
        chainOf: (table) => chainOfSpans(spansOf(table, services), new Set(slow)),
      };
    },
  };
}

/** How the charges of one operation changed. The charge itself is the first that was typical of the slow traces. */
interface Growth extends Charge {
  readonly usualMs: number;
  readonly meanMs: number;
  readonly totalMs: number;
}

function growthsOf(charges: readonly Charge[], slow: ReadonlySet<string>): readonly Growth[] {
  const mean = (some: readonly Charge[]): number => fraction(sum(some.map(({ ms }) => ms)), some.length);
  const operations = groupBy(charges, ({ span, callee }) => `${span.service}\n${callee?.service}\n${span.operation}`);
  return [...operations.values()].flatMap((own) => {
    const now = own.filter(({ span }) => slow.has(span.trace));
    const [meanMs, usualMs] = [mean(now), mean(own.filter(({ span }) => !slow.has(span.trace)))];
    const typical = now.find(({ ms }) => ms >= meanMs / 2);
    return typical && meanMs > usualMs ? { ...typical, usualMs, meanMs, totalMs: now.length * (meanMs - usualMs) } : [];
  });
}

function chainOfSpans(records: readonly Span[], slow: ReadonlySet<string>): Chain {
  const spans = records.filter(({ durationMs }) => durationMs !== undefined);
  if (new Set(spans.map(({ service }) => service)).size < 2) return NO_CHAIN;
  const parentOf = parentFinder(spans);
  const growths = growthsOf(chargesOf(spans), slow).toSorted((left, right) => right.totalMs - left.totalMs);
  const delayOf = ({ meanMs, usualMs }: Growth): number => meanMs - usualMs;
  const callsTo = groupBy(growths, ({ callee }) => callee?.service);
  // If the calls to a service are delayed as much as the calls from it, that service is what they have in common.
  const payerOf = (growth: Growth): Span =>
    growth.callee === undefined || callsTo.get(growth.span.service)?.some((call) => 3 * delayOf(call) > delayOf(growth))
      ? growth.span
      : growth.callee;
  const [first, second] = [...groupBy(growths, (growth) => payerOf(growth).service).values()]
    .map((own) => ({ largest: own[0], totalMs: sum(own.map(({ totalMs }) => totalMs)) }))
    .sort((left, right) => right.totalMs - left.totalMs);
  if (first === undefined) return NO_CHAIN;
  const { callee, meanMs, usualMs } = first.largest;
  const origin = payerOf(first.largest);
  const what =
    callee === undefined
      ? (origin.operation ?? "a span")
      : callee === origin
        ? `a call from ${first.largest.span.service}`
        : `a call to ${callee.service}`;
  const message = `${what} spends ${msText(meanMs)} ${callee ? "in transit" : "of its own"}${usualMs > 0 ? ` instead of ${msText(usualMs)}` : ""}`;
  const callers = [...groupBy(ancestorsOf(origin, parentOf), ({ service }) => service).values()]
    .map((own) => own.at(-1) ?? own[0])
    .filter(({ service }) => service !== origin.service)
    .map((span) => ({ ...span, message: `${span.operation ?? "a span"} took ${msText(span.durationMs ?? 0)}` }));
  return {
    steps: [{ ...origin, message }, ...callers].slice(0, MAX_STEPS),
    evidence: slow.size >= MIN_SLOW_TRACES && first.totalMs >= MIN_LEAD * (second?.totalMs ?? 0) ? "traces" : "weak",
  };
}

const msText = (ms: number): string => `${ms >= 10 ? Math.round(ms) : Number(ms.toFixed(1))} ms`;
