/** Compares the figures of a soak with their targets. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { median } from "../../bench/local/measure.js";
import { textTable } from "../../bench/local/text-table.js";
import { percentilesOf } from "../load/tally.js";
import { fixedTaskText } from "./machine-speed.js";
import { CHECKS, type Finding, VIOLATION_KINDS } from "./model.js";
import { type Plan, STEADY_NODE } from "./plan.js";
import { type Attempt, MAX_SEARCH_MS, type Recorder } from "./recorder.js";
import type { Usage } from "./usage.js";

/** A shorter run has too few searches, and its nodes are still warming up. Only its correctness is judged. */
export const FULL_RUN_MS = 90 * MINUTE_MS;
const MIN_SEARCHES = 3_000;
const MIN_SHARE = { good: 0.999, goodInBucketOutage: 0.99, complete: 0.94 };
const MAX_LATENCY_MS = { p50: 250, p99: 8_000 };
const MAX_CHANGE = 0.1;
const MAX_PRIVATE_BYTES = 300e6;
const MAX_CORE_SHARE = 0.2;

export interface Totals {
  /** The start of the full load. */
  readonly startMs: number;
  readonly lines: number;
  readonly rotations: number;
}

export type Outcome = Totals &
  Pick<Recorder, "attempts" | "findings" | "usage" | "tail" | "alerts" | "checks"> & { readonly plan: Plan };

export interface Target {
  readonly name: string;
  readonly bar: string;
  readonly figure: string;
  readonly verdict: "met" | "MISSED" | "run too short" | "not tested";
}

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;
const isGood = (attempt: Attempt): boolean => attempt.isGood;
const isAnswered = (attempt: Attempt): boolean => attempt.isAnswered;
const isComplete = (attempt: Attempt): boolean => attempt.isComplete;

function shareText(attempts: readonly Attempt[], holds: (attempt: Attempt) => boolean): string {
  const count = attempts.filter(holds).length;
  return attempts.length === 0
    ? "none"
    : `${count} of ${attempts.length} (${((100 * count) / attempts.length).toFixed(2)}%)`;
}

function secondsText(durationsMs: readonly number[]): string {
  const { p50, p99, most } = percentilesOf(durationsMs);
  return `${[p50, p99, most].map((ms) => (ms / 1000).toFixed(1)).join(", ")} s`;
}

const TRANSITIONS = ["upgrade", "rollback"] as const;
type Phase = (typeof TRANSITIONS)[number] | "full load";

const inPhase = <Item extends { readonly atMs: number }>(
  { startMs, plan }: Outcome,
  phase: Phase,
  items: readonly Item[],
): readonly Item[] =>
  items.filter(
    ({ atMs }) => phase === (atMs < startMs ? "upgrade" : atMs < startMs + plan.durationMs ? "full load" : "rollback"),
  );

const attemptsOf = (outcome: Outcome, kind: Attempt["kind"], inBucketOutage = false): readonly Attempt[] =>
  inPhase(outcome, "full load", outcome.attempts).filter(
    (one) => one.kind === kind && one.inBucketOutage === inBucketOutage,
  );

const thirdOf = ({ usage, startMs, plan }: Outcome, index: number): readonly Usage[] =>
  usage.filter(({ atMs }) => Math.floor((3 * (atMs - startMs)) / plan.durationMs) === index);

const target = (name: string, bar: string, figure: string, holds: boolean): Target => ({
  ...{ name, bar, figure },
  verdict: holds ? "met" : "MISSED",
});

function correctnessTargets(outcome: Outcome): readonly Target[] {
  const violations = VIOLATION_KINDS.map((kind) => {
    const { length } = outcome.findings.filter((one) => one.kind === kind);
    return target(kind, "0", `${length}`, length === 0);
  });
  // Without this, a run in which they all fail would have no wrong answer.
  const answered = (name: string, attempts: readonly Attempt[]): Target =>
    target(name, "most", shareText(attempts, isAnswered), 2 * attempts.filter(isAnswered).length > attempts.length);
  // An overloaded machine makes a node miss some requests, but not most.
  const withAllNodes = (kind: Attempt["kind"]): Target => {
    const answers = attemptsOf(outcome, kind).filter(isAnswered);
    const hasAll = ({ omitsHealthyNode }: Attempt): boolean => !omitsHealthyNode;
    const holds = 2 * answers.filter(hasAll).length >= answers.length;
    return target(`${kind} answers with every healthy node`, "half", shareText(answers, hasAll), holds);
  };
  return [
    ...violations,
    ...(["search", "job"] as const).map(withAllNodes),
    ...(["search", "job", "dashboard", "doctor"] as const).map((kind) =>
      answered(`${kind} requests answered`, attemptsOf(outcome, kind)),
    ),
    ...TRANSITIONS.map((phase) =>
      answered(`requests answered during the ${phase}`, inPhase(outcome, phase, outcome.attempts)),
    ),
  ];
}

function checkTargets({ checks, plan }: Outcome): readonly Target[] {
  const hasBlocks = plan.faults.some(({ kind }) => kind === "block");
  return CHECKS.map((check): Target => {
    const count = checks.get(check) ?? 0;
    const judged = target(check, "≥ 1", `${count}`, count > 0);
    return check === "answers judged while a port was blocked" && !hasBlocks
      ? { ...judged, verdict: "not tested" }
      : judged;
  });
}

function searchTargets(outcome: Outcome): readonly Target[] {
  const searches = attemptsOf(outcome, "search");
  const latency = percentilesOf(searches.filter(isAnswered).map(({ elapsedMs }) => elapsedMs));
  const share = (name: string, min: number, attempts: readonly Attempt[], holds: typeof isGood): Target =>
    target(name, `≥ ${100 * min}%`, shareText(attempts, holds), attempts.filter(holds).length / attempts.length >= min);
  const inTime = `correct within ${MAX_SEARCH_MS / 1000} s`;
  return [
    target(
      "searches outside bucket outages",
      `≥ ${MIN_SEARCHES}`,
      `${searches.length}`,
      searches.length >= MIN_SEARCHES,
    ),
    share(`${inTime}, with all healthy nodes`, MIN_SHARE.good, searches, isGood),
    share("complete", MIN_SHARE.complete, searches, isComplete),
    ...(["p50", "p99"] as const).map((rank) =>
      target(
        `latency, ${rank}`,
        `≤ ${MAX_LATENCY_MS[rank]} ms`,
        `${latency[rank]} ms`,
        latency[rank] <= MAX_LATENCY_MS[rank],
      ),
    ),
    share(`in bucket outages: ${inTime}`, MIN_SHARE.goodInBucketOutage, attemptsOf(outcome, "search", true), isGood),
  ];
}

function coreShareOf(usage: readonly Usage[]): number {
  const growth = (field: "cpuSeconds" | "atMs"): number => (usage.at(-1)?.[field] ?? 0) - (usage[0]?.[field] ?? 0);
  return growth("cpuSeconds") / (growth("atMs") / 1000);
}

function resourceTargets(outcome: Outcome): readonly Target[] {
  const change = (
    name: string,
    field: Exclude<keyof Usage, "entries" | "memoryCaches">,
    format: (value: number) => string,
  ): Target => {
    const [middle = 0, last = 0] = [1, 2].map((index) =>
      median(thirdOf(outcome, index).map((sample) => sample[field])),
    );
    const figure = `${format(middle)}, ${format(last)} (${(100 * (last / middle - 1)).toFixed(1)}%)`;
    return target(
      `${name} of ${STEADY_NODE}, middle and last third`,
      `± ${100 * MAX_CHANGE}%`,
      figure,
      Math.abs(last / middle - 1) <= MAX_CHANGE,
    );
  };
  const peakBytes = Math.max(0, ...outcome.usage.map(({ privateBytes }) => privateBytes));
  const coreShare = coreShareOf(outcome.usage);
  return [
    change("memory", "privateBytes", megabytes),
    change("open files", "openFiles", String),
    change("disk", "diskBytes", megabytes),
    target(
      `peak memory of ${STEADY_NODE} without mapped files`,
      `≤ ${megabytes(MAX_PRIVATE_BYTES)}`,
      megabytes(peakBytes),
      peakBytes > 0 && peakBytes <= MAX_PRIVATE_BYTES,
    ),
    target(
      `CPU time of ${STEADY_NODE}`,
      `≤ ${100 * MAX_CORE_SHARE}% of a core`,
      `${(100 * coreShare).toFixed(1)}%`,
      coreShare <= MAX_CORE_SHARE,
    ),
  ];
}

export function targetsOf(outcome: Outcome): readonly Target[] {
  const ofFullRun = [...searchTargets(outcome), ...resourceTargets(outcome)].map(
    (one): Target => (outcome.plan.durationMs < FULL_RUN_MS ? { ...one, verdict: "run too short" } : one),
  );
  return [...correctnessTargets(outcome), ...checkTargets(outcome), ...ofFullRun];
}

function memoryCacheFigures(usage: readonly Usage[]): readonly (readonly string[])[] {
  const names = new Set(usage.flatMap(({ memoryCaches }) => Object.keys(memoryCaches)));
  return [...names].sort().map((name) => {
    const sizes = usage.map(({ memoryCaches }) => Math.round((memoryCaches[name] ?? 0) / 1000));
    return [`cache ${name}: last, peak`, `${sizes.at(-1)} kB, ${Math.max(...sizes)} kB`];
  });
}

export function reportOf(outcome: Outcome): string {
  const { plan, attempts, findings, tail, alerts, usage, lines, rotations } = outcome;
  const searches = attemptsOf(outcome, "search");
  const inOutages = attemptsOf(outcome, "search", true);
  const count = (phase: Phase, ...kinds: readonly Finding["kind"][]): string =>
    `${inPhase(outcome, phase, findings).filter(({ kind }) => kinds.includes(kind)).length}`;
  const firstPeak = (field: "cacheBytes" | "keptMs"): number =>
    Math.max(...thirdOf(outcome, 0).map((sample) => sample[field]));
  const figures = [
    ["lines written, rotations, faults", `${lines}, ${rotations}, ${plan.faults.length}`],
    ["rows judged", `${attempts.reduce((sum, { rows }) => sum + rows, 0)}`],
    ["answered searches: p50, p99, max", secondsText(searches.filter(isAnswered).map(({ elapsedMs }) => elapsedMs))],
    ["answers that omit a healthy node", count("full load", "omitted healthy node")],
    ["delays that doctor reported without a fault", count("full load", "overload")],
    ["bucket outages: complete searches", shareText(inOutages, isComplete)],
    ["bucket outages: p50, p99, max", secondsText(inOutages.map(({ elapsedMs }) => elapsedMs))],
    ...TRANSITIONS.map((phase) => [`violations during the ${phase}`, count(phase, ...VIOLATION_KINDS)]),
    ["tail: lines printed, not printed", `${tail.printed}, ${tail.unprinted}`],
    ["incidents notified", `${alerts.delaysMs.length} of ${alerts.incidents.length}`],
    ["alert delay: p50, p99, max", secondsText(alerts.delaysMs)],
    [`peak memory of ${STEADY_NODE} with mapped files`, megabytes(usage.at(-1)?.peakBytes ?? Number.NaN)],
    ...memoryCacheFigures(usage),
    ["a fixed task: fastest, slowest five minutes", fixedTaskText(usage, outcome.startMs)],
    ["first third: cache size, limit", `${megabytes(firstPeak("cacheBytes"))}, ${megabytes(plan.cacheBytes)}`],
    [
      "first third: oldest kept line, retention",
      `${Math.round(firstPeak("keptMs") / 1000)} s, ${plan.retentionMs / 1000} s`,
    ],
  ];
  const targets = targetsOf(outcome).map(({ name, bar, figure, verdict }) => [name, bar, figure, verdict]);
  const title = `${plan.durationMs / MINUTE_MS} minutes, seed ${plan.seed}`;
  return `${textTable([title, ""], figures)}\n\n${textTable(["", "target", "measured", ""], targets)}\n`;
}
