/** Finds the service that spent the additional time of slow requests, in a sample of whole traces. */

import { groupBy, groupsOf } from "../../base/group-by.js";
import { sqlTime } from "../../base/sql-text.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { fraction, sum } from "../series/statistics.js";
import type { TimeWindow } from "../series/why-model.js";
import { type Chain, MAX_STEPS, NO_CHAIN } from "./chain-model.js";
import { spanTree } from "./span-tree.js";
import { type Charge, MAX_SPANS, type Reader, readSpans, type Span, traceSampleSql, tracesIn } from "./spans.js";

/** Traces are sampled from this long before and after the onset. */
const REACH_MS = 15 * MINUTE_MS;
const MAX_TRACES = 300;
/** The origin must account for this many times as much of the additional time as any other service. */
const MIN_LEAD = 1.5;
const MIN_SLOW_TRACES = 5;

/** `isSlow` selects the slow records. The records must be spans with parents and durations. */
export async function slowChain(reader: Reader, rise: TimeWindow, isSlow: string): Promise<Chain> {
  const window = { fromMs: rise.fromMs - REACH_MS, untilMs: Math.min(rise.untilMs, rise.fromMs + REACH_MS) };
  const sample = (test: string): string => traceSampleSql(reader.spans, window, test, MAX_TRACES);
  const onset = sqlTime(rise.fromMs);
  const samples = [`max(_time) < ${onset}`, `count_if(${isSlow} AND _time >= ${onset}) > 0`].map(sample);
  const [before = [], slow = []] = (await reader.ask(samples, window)).map((one) => tracesIn(one, MAX_SPANS / 2));
  return chainOfSpans(await readSpans(reader, [...before, ...slow], window), new Set(slow));
}

/** How the charges of one operation changed. The charge itself is the first that was typical of the slow traces. */
interface Growth extends Charge {
  readonly usualMs: number;
  readonly meanMs: number;
  readonly totalMs: number;
  readonly now: readonly Charge[];
}

function growthsOf(charges: readonly Charge[], slow: ReadonlySet<string>): readonly Growth[] {
  const mean = (some: readonly Charge[]): number => fraction(sum(some.map(({ ms }) => ms)), some.length);
  const operations = groupBy(charges, ({ span, callee }) => `${span.service}\n${callee?.service}\n${span.operation}`);
  return [...operations.values()].flatMap((own) => {
    const now = own.filter(({ span }) => slow.has(span.trace));
    const [meanMs, usualMs] = [mean(now), mean(own.filter(({ span }) => !slow.has(span.trace)))];
    const typical = now.find(({ ms }) => ms >= meanMs / 2);
    const totalMs = now.length * (meanMs - usualMs);
    return typical && totalMs > 0 ? { ...typical, now, usualMs, meanMs, totalMs } : [];
  });
}

/** Sums the additional time without the two worst traces, so that one stall elsewhere cannot decide the origin. */
function typicalTotal(growths: readonly Growth[], traces: number): number {
  const delays = growths.flatMap(({ now, usualMs }) => now.map(({ span, ms }) => ({ span, ms: ms - usualMs })));
  const totals = groupsOf(delays, ({ span }) => span.trace).map((own) => sum(own.map(({ ms }) => ms)));
  return sum(totals.sort((left, right) => right - left).slice(Math.min(2, Math.floor(traces / 4))));
}

function chainOfSpans(records: readonly Span[], slow: ReadonlySet<string>): Chain {
  const spans = records.filter(({ durationMs }) => durationMs !== undefined);
  if (new Set(spans.map(({ service }) => service)).size < 2) return NO_CHAIN;
  const { ancestorsOf, chargeOf } = spanTree(spans);
  const charges = spans.map(chargeOf);
  const growths = growthsOf(charges, slow).toSorted((left, right) => right.totalMs - left.totalMs);
  const delayOf = ({ meanMs, usualMs }: Growth): number => meanMs - usualMs;
  const distinctCalls = <Call extends Charge>(all: readonly Call[]): readonly Call[] => [
    ...new Map(all.map((one) => [`${one.span.service}\n${one.callee?.service}`, one])).values(),
  ];
  const [edges, calls] = [distinctCalls(charges), distinctCalls(growths.toSorted((a, b) => delayOf(a) - delayOf(b)))];
  const calleesOf = (some: readonly Charge[], { service }: Span): number =>
    new Set(some.flatMap(({ span, callee }) => (callee && span.service === service ? callee.service : []))).size;
  // The caller is what the delays have in common if the calls to it, or those to most of its callees, are delayed as much.
  const payerOf = (growth: Growth): Span => {
    const { span, callee } = growth;
    if (callee === undefined) return span;
    const alike = calls.filter((call) => 3 * delayOf(call) > delayOf(growth));
    const isStarved = calleesOf(alike, span) > Math.max(1, calleesOf(edges, span) / 2);
    return isStarved || alike.some((call) => call.callee?.service === span.service) ? span : callee;
  };
  const payers = groupsOf(growths, (growth) => payerOf(growth).service)
    .map((own) => ({
      largest: own[0],
      allMs: sum(own.map((one) => one.totalMs)),
      totalMs: typicalTotal(own, slow.size),
    }))
    .sort((left, right) => right.totalMs - left.totalMs);
  const [first, ...others] = payers;
  if (first === undefined) return NO_CHAIN;
  const leads = others.every(({ totalMs, allMs }) => first.totalMs >= MIN_LEAD * totalMs && first.allMs >= allMs);
  const { callee, meanMs, usualMs } = first.largest;
  const origin = payerOf(first.largest);
  const call = callee === origin ? `a call from ${first.largest.span.service}` : `a call to ${callee?.service}`;
  const what = callee === undefined ? (origin.operation ?? "a span") : call;
  const message = `${what} spends ${msText(meanMs)} ${callee ? "in transit" : "of its own"}${usualMs > 0 ? ` instead of ${msText(usualMs)}` : ""}`;
  const callers = groupsOf(ancestorsOf(origin), ({ service }) => service)
    .map((own) => own.at(-1) ?? own[0])
    .filter(({ service }) => service !== origin.service)
    .map((span) => ({ ...span, message: `${span.operation ?? "a span"} took ${msText(span.durationMs ?? 0)}` }));
  return {
    steps: [{ ...origin, message }, ...callers].slice(0, MAX_STEPS),
    evidence: slow.size >= MIN_SLOW_TRACES && leads ? "traces" : "weak",
    isTraced: true,
  };
}

const msText = (ms: number): string => `${ms >= 10 ? Math.round(ms) : Number(ms.toFixed(1))} ms`;
