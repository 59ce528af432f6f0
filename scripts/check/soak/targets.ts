/** Compares the figures of a soak with their targets. */

import { median } from "../../bench/local/measure.js";
import { percentilesOf } from "../../bench/local/percentiles.js";
import type { Search } from "./console-search.js";
import { CHECKS, type Check, VIOLATION_KINDS } from "./model.js";
import {
  attemptsOf,
  calmIntervals,
  calmSamples,
  dataOf,
  firstBusyShareOf,
  inStage,
  megabytes,
  type Outcome,
  rateOf,
  shareText,
  TRANSITIONS,
  thirdOf,
} from "./outcome.js";
import { durationsMsOf } from "./overload-phases.js";
import { overloadedTargets } from "./overloaded-targets.js";
import type { Overload } from "./overloads.js";
import { FULL_RUN_MINUTES, STEADY_NODE } from "./plan.js";
import { type Attempt, MAX_SEARCH_MS } from "./recorder.js";
import type { Sample } from "./sampler.js";
import { shareTarget, type Target, target } from "./target.js";

const MIN_SEARCHES = 3_000;
const MIN_SHARE = { good: 0.999, goodInBucketOutage: 0.99, complete: 0.94 };
const MAX_LATENCY_MS = { p50: 400, p99: 8_000 };
const MAX_CHANGE = 0.1;
const MAX_PRIVATE_BYTES = 320e6;
const MAX_CORE_SHARE = 0.22;
const SURGE = { minLateGoodput: 0.8, maxAnswerMs: 12_000, maxRefusalMs: 5_000, maxRuleDelayMs: 15_000 };
const STARVATION = { minAnswered: 0.8, maxRuleDelayMs: 40_000 };
/** A machine is too slow for the load if that keeps its cores busier than this at the start. */
const MAX_BUSY_SHARE = 0.85;

const isGood = (attempt: Attempt): boolean => attempt.isGood;
const isAnswered = (attempt: Attempt): boolean => attempt.isAnswered;
const isComplete = (attempt: Attempt): boolean => attempt.isComplete;

export const violationTargets = ({ findings }: Pick<Outcome, "findings">): readonly Target[] =>
  VIOLATION_KINDS.map((kind) => {
    const { length } = findings.filter((one) => one.kind === kind);
    return target(kind, "0", `${length}`, length === 0);
  });

function correctnessTargets(outcome: Outcome): readonly Target[] {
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
    ...violationTargets(outcome),
    ...(["search", "job"] as const).map(withAllNodes),
    ...(["search", "job", "dashboard", "doctor"] as const).map((kind) =>
      answered(`${kind} requests answered`, attemptsOf(outcome, kind)),
    ),
    ...TRANSITIONS.map((stage) =>
      answered(
        `requests answered during the ${stage}`,
        inStage(outcome, stage, outcome.attempts).filter(({ inFullStop }) => !inFullStop),
      ),
    ),
  ];
}

function checkTargets({ checks, plan: { faults } }: Outcome): readonly Target[] {
  // A machine may lack the means for these faults.
  const isPlanned: Partial<Record<Check, boolean>> = {
    "answers judged while a port was blocked": faults.some(({ kind }) => kind === "block"),
    "answers judged while a node was starved": faults.some(
      (one) => one.kind === "overload" && one.starved !== undefined,
    ),
  };
  return CHECKS.map((check): Target => {
    const count = checks.get(check) ?? 0;
    const judged = target(check, "≥ 1", `${count}`, count > 0);
    return isPlanned[check] === false ? { ...judged, verdict: "not tested" } : judged;
  });
}

const atMost = (name: string, maxMs: number, ms: number): Target =>
  target(name, `≤ ${maxMs} ms`, `${Math.round(ms)} ms`, ms <= maxMs);

function searchTargets(outcome: Outcome): readonly Target[] {
  const searches = attemptsOf(outcome, "search");
  const latency = percentilesOf(searches.filter(isAnswered).map(({ elapsedMs }) => elapsedMs));
  const inTime = `correct within ${MAX_SEARCH_MS / 1000} s`;
  return [
    target(
      "searches outside bucket outages and overloads",
      `≥ ${MIN_SEARCHES}`,
      `${searches.length}`,
      searches.length >= MIN_SEARCHES,
    ),
    shareTarget(`${inTime}, with all healthy nodes`, MIN_SHARE.good, searches, isGood),
    shareTarget("complete", MIN_SHARE.complete, searches, isComplete),
    ...(["p50", "p99"] as const).map((rank) => atMost(`latency, ${rank}`, MAX_LATENCY_MS[rank], latency[rank])),
    shareTarget(
      `in bucket outages: ${inTime}`,
      MIN_SHARE.goodInBucketOutage,
      attemptsOf(outcome, "search", true),
      isGood,
    ),
  ];
}

function surgeTargets(name: string, { searches, lateGoodput, ruleDelayMs }: Overload["peak"]): readonly Target[] {
  const p99Of = (...outcomes: readonly Search["outcome"][]): number =>
    percentilesOf(durationsMsOf(searches, ...outcomes)).p99 || 0;
  const lost = durationsMsOf(searches, "timed out", "failed").length;
  return [
    target(
      `${name}: goodput of the second half`,
      `≥ ${SURGE.minLateGoodput}`,
      lateGoodput.toFixed(2),
      lateGoodput >= SURGE.minLateGoodput,
    ),
    target(`${name}: timeouts and failures`, "0", `${lost}`, lost === 0),
    atMost(`${name}: answers, p99`, SURGE.maxAnswerMs, p99Of("complete", "incomplete")),
    atMost(`${name}: refusals, p99`, SURGE.maxRefusalMs, p99Of("refused")),
    atMost(`${name}: delay of rules`, SURGE.maxRuleDelayMs, ruleDelayMs),
  ];
}

function starvationTargets({ searches, ruleDelayMs }: Overload["peak"]): readonly Target[] {
  const hasAnswer = ({ outcome }: Search): boolean => outcome === "complete" || outcome === "incomplete";
  const holds = searches.filter(hasAnswer).length >= STARVATION.minAnswered * searches.length;
  return [
    target(
      "starvation: searches answered",
      `≥ ${100 * STARVATION.minAnswered}%`,
      shareText(searches, hasAnswer),
      holds,
    ),
    atMost("starvation: delay of rules", STARVATION.maxRuleDelayMs, ruleDelayMs),
  ];
}

function overloadTargets({ overloads }: Outcome): readonly Target[] {
  const surges = overloads.filter(({ starved }) => starved === undefined);
  return [
    ...surges.flatMap(({ peak }, index) => surgeTargets(`surge ${index + 1}`, peak)),
    ...overloads.flatMap(({ starved, peak }) => (starved === undefined ? [] : starvationTargets(peak))),
  ];
}

function resourceTargets(outcome: Outcome): readonly Target[] {
  const change = (name: string, valueAt: (sample: Sample) => number, format: (value: number) => string): Target => {
    const [middle = 0, last = 0] = [1, 2].map((index) => median(thirdOf(outcome, index).map(valueAt)));
    const figure = `${format(middle)}, ${format(last)} (${(100 * (last / middle - 1)).toFixed(1)}%)`;
    return target(
      `${name} of ${STEADY_NODE}, middle and last third`,
      `± ${100 * MAX_CHANGE}%`,
      figure,
      Math.abs(last / middle - 1) <= MAX_CHANGE,
    );
  };
  const peakBytes = Math.max(0, ...calmSamples(outcome).map(({ node }) => node.privateBytes));
  const coreShare = rateOf(calmIntervals(outcome), ({ node }) => node.cpuSeconds);
  return [
    change("memory", ({ node }) => node.privateBytes, megabytes),
    change("open files", ({ node }) => node.openFiles, String),
    change("disk", (sample) => dataOf(sample).bytes, megabytes),
    target(
      `peak memory of ${STEADY_NODE} without mapped files`,
      `≤ ${megabytes(MAX_PRIVATE_BYTES)}`,
      megabytes(peakBytes),
      peakBytes > 0 && peakBytes <= MAX_PRIVATE_BYTES,
    ),
    target(
      `CPU time of ${STEADY_NODE}`,
      `≤ ${Math.round(100 * MAX_CORE_SHARE)}% of a core`,
      `${(100 * coreShare).toFixed(1)}%`,
      coreShare <= MAX_CORE_SHARE,
    ),
  ];
}

/** On a machine that is too busy, the bars of a lasting overload replace the usual ones, which are only reported. */
function timeAndResourceTargets(outcome: Outcome): readonly Target[] {
  const { plan, startMs } = outcome;
  const usual = [...searchTargets(outcome), ...resourceTargets(outcome), ...overloadTargets(outcome)];
  const unjudged = (verdict: Target["verdict"]): readonly Target[] => usual.map((one) => ({ ...one, verdict }));
  if (plan.minutes < FULL_RUN_MINUTES) return unjudged("run too short");
  const isMachineTooBusy = firstBusyShareOf(outcome) > MAX_BUSY_SHARE;
  if (!isMachineTooBusy) return usual;
  const searches = outcome.attempts.filter(({ kind }) => kind === "search");
  const peakBytes = Math.max(0, ...outcome.samples.map(({ largestNodeBytes }) => largestNodeBytes));
  return [
    ...overloadedTargets(searches, { fromMs: startMs, toMs: startMs + plan.durationMs }, peakBytes),
    ...unjudged("machine too busy"),
  ];
}

export const targetsOf = (outcome: Outcome): readonly Target[] => [
  ...correctnessTargets(outcome),
  ...checkTargets(outcome),
  ...timeAndResourceTargets(outcome),
];
