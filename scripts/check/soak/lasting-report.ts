/** The report of a lasting overload: its course by minute, and its targets. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { percentilesOf } from "../../bench/local/percentiles.js";
import { textTable } from "../../bench/local/text-table.js";
import type { LastingTotals, MemorySample } from "./lasting-overload.js";
import { megabytes } from "./outcome.js";
import { between, isAnswered, isComplete, isRefused, overloadedTargets } from "./overloaded-targets.js";
import type { Attempt, Recorder } from "./recorder.js";
import { shareTarget, type Target } from "./target.js";
import { violationTargets } from "./targets.js";

export type LastingOutcome = LastingTotals & Pick<Recorder, "attempts" | "findings" | "alerts">;

const RECOVERY = { afterMs: MINUTE_MS, maxSearchMs: 5_000 };

const ofKind = (attempts: readonly Attempt[], wanted: Attempt["kind"]): readonly Attempt[] =>
  attempts.filter(({ kind }) => kind === wanted);

const isRecovered = (search: Attempt): boolean => search.isComplete && search.elapsedMs <= RECOVERY.maxSearchMs;

const peakOf = (memory: readonly MemorySample[]): number =>
  memory.reduce((peak, { bytes }) => Math.max(peak, ...Object.values(bytes)), 0);

export function lastingTargetsOf(outcome: LastingOutcome): readonly Target[] {
  const searches = ofKind(outcome.attempts, "search");
  return [
    ...violationTargets(outcome),
    ...overloadedTargets(searches, outcome.underQuotas, peakOf(outcome.memory)),
    shareTarget(
      `from a minute after the quotas: complete within ${RECOVERY.maxSearchMs / 1000} s`,
      1,
      between(searches, outcome.underQuotas.toMs + RECOVERY.afterMs, outcome.endMs),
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
