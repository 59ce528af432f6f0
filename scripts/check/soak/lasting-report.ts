/** The report of a lasting overload: its course by minute, and its targets. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { percentilesOf } from "../../bench/local/percentiles.js";
import { textTable } from "../../bench/local/text-table.js";
import type { LastingTotals, MemorySample } from "./lasting-overload.js";
import { megabytes, shareText } from "./outcome.js";
import { type Attempt, MAX_SEARCH_MS, type Recorder } from "./recorder.js";
import { type Target, target, violationTargets } from "./targets.js";

export type LastingOutcome = LastingTotals & Pick<Recorder, "attempts" | "findings" | "alerts">;

const MAX_PRIVATE_BYTES = 400e6;
const MIN_SHARE = { decided: 0.99, complete: 0.25, lastThird: 0.8 };
const RECOVERY = { afterMs: MINUTE_MS, maxSearchMs: 5_000 };

const between = <Item extends { readonly atMs: number }>(
  items: readonly Item[],
  fromMs: number,
  toMs: number,
): readonly Item[] => items.filter(({ atMs }) => fromMs <= atMs && atMs < toMs);

const ofKind = (attempts: readonly Attempt[], wanted: Attempt["kind"]): readonly Attempt[] =>
  attempts.filter(({ kind }) => kind === wanted);

const isInTime = ({ elapsedMs }: Attempt): boolean => elapsedMs <= MAX_SEARCH_MS;
const isAnswered = (search: Attempt): boolean => search.isAnswered && isInTime(search);
const isComplete = (search: Attempt): boolean => search.isComplete && isInTime(search);
const isRefused = (search: Attempt): boolean => search.isRefused && isInTime(search);
const isDecided = (search: Attempt): boolean => isAnswered(search) || isRefused(search);
const isRecovered = (search: Attempt): boolean => search.isComplete && search.elapsedMs <= RECOVERY.maxSearchMs;

const peakOf = (memory: readonly MemorySample[]): number =>
  memory.reduce((peak, { bytes }) => Math.max(peak, ...Object.values(bytes)), 0);

function shareTarget(name: string, min: number, searches: readonly Attempt[], holds: typeof isDecided): Target {
  const share = searches.filter(holds).length / searches.length;
  return target(name, `≥ ${100 * min}%`, shareText(searches, holds), share >= min);
}

export function lastingTargetsOf(outcome: LastingOutcome): readonly Target[] {
  const { fromMs, toMs } = outcome.underQuotas;
  const searches = ofKind(outcome.attempts, "search");
  const limited = between(searches, fromMs, toMs);
  const thirdMs = (toMs - fromMs) / 3;
  const [first = 0, last = 0] = [fromMs, toMs - thirdMs].map(
    (startMs) => between(searches, startMs, startMs + thirdMs).filter(isAnswered).length,
  );
  const peakBytes = peakOf(outcome.memory);
  const seconds = MAX_SEARCH_MS / 1000;
  return [
    ...violationTargets(outcome),
    target(
      "peak memory of any node without mapped files",
      `≤ ${megabytes(MAX_PRIVATE_BYTES)}`,
      megabytes(peakBytes),
      peakBytes > 0 && peakBytes <= MAX_PRIVATE_BYTES,
    ),
    shareTarget(`searches answered or refused within ${seconds} s`, MIN_SHARE.decided, limited, isDecided),
    shareTarget(`searches complete within ${seconds} s`, MIN_SHARE.complete, limited, isComplete),
    target(
      "answers in the last third, and in the first",
      `≥ ${MIN_SHARE.lastThird} times`,
      `${last}, ${first}`,
      last > 0 && last >= MIN_SHARE.lastThird * first,
    ),
    shareTarget(
      `from a minute after the quotas: complete within ${RECOVERY.maxSearchMs / 1000} s`,
      1,
      between(searches, toMs + RECOVERY.afterMs, outcome.endMs),
      isRecovered,
    ),
  ];
}

/** Minute 0 is the first one under the quotas. */
function courseOf({ attempts, memory, startMs, underQuotas, endMs }: LastingOutcome): string {
  const rows: string[][] = [];
  const first = Math.round((startMs - underQuotas.fromMs) / MINUTE_MS);
  for (let minute = first; underQuotas.fromMs + minute * MINUTE_MS < endMs - 1_000; minute += 1) {
    const fromMs = underQuotas.fromMs + minute * MINUTE_MS;
    const sent = between(attempts, fromMs, fromMs + MINUTE_MS);
    const searches = ofKind(sent, "search");
    const answered = (kind: Attempt["kind"]): string =>
      `${ofKind(sent, kind).filter((one) => one.isAnswered).length} of ${ofKind(sent, kind).length}`;
    const latency = percentilesOf(searches.filter((one) => one.isAnswered).map(({ elapsedMs }) => elapsedMs));
    rows.push([
      `${minute}`,
      `${searches.length}`,
      ...[isAnswered, isComplete, isRefused].map((holds) => `${searches.filter(holds).length}`),
      `${((latency.p50 || 0) / 1000).toFixed(1)} s`,
      answered("job"),
      answered("dashboard"),
      megabytes(peakOf(between(memory, fromMs, fromMs + MINUTE_MS))),
    ]);
  }
  return textTable(
    ["minute", "searches", "answered", "complete", "refused", "p50", "jobs", "dashboards", "memory"],
    rows,
  );
}

export function lastingReportOf(outcome: LastingOutcome): string {
  const { quotas, alerts } = outcome;
  const { p50, most } = percentilesOf(alerts.delaysMs);
  const figures = [
    ...Object.entries(quotas).map(([name, cores]) => [`quota of ${name}`, `${cores.toFixed(3)} cores`]),
    ["incidents notified", `${alerts.delaysMs.length} of ${alerts.incidents.length}`],
    ["alert delay: p50, max", `${Math.round(p50 / 1000)} s, ${Math.round(most / 1000)} s`],
  ];
  const targets = lastingTargetsOf(outcome).map(({ name, bar, figure, verdict }) => [name, bar, figure, verdict]);
  const sections = [
    textTable(["lasting overload", ""], figures),
    courseOf(outcome),
    textTable(["", "target", "measured", ""], targets),
  ];
  return `${sections.join("\n\n")}\n`;
}
