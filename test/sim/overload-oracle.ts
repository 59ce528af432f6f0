/** Judges what the clients of an overloaded cluster have seen. The capacity follows from the CPU costs, not from the code under test. */

import type { Search } from "./open-loop-clients.js";
import { capacityOf, type OverloadPlan } from "./overload-plan.js";

export const FLOODER = "mallory";

/** The least goodput in the second half of a surge, as a share of the capacity. */
const MIN_GOODPUT = 0.8;
/** The least share of the searches that are answered with a slow node, and during the flood of another user. */
const MIN_ANSWERED = { "slow-node": 0.8, flood: 0.9 };
/** In the second half of a surge, 99% of the searches end within these times. */
const MAX_LATENCY_MS = { answered: 12_000, refused: 5_000 };
/** This long after the trouble, every search is complete within `latencyMs`. */
const RECOVERY = { afterMs: 10_000, latencyMs: 5_000 };

export interface History {
  readonly plan: OverloadPlan;
  readonly searches: readonly Search[];
  /** When the trouble began and ended. */
  readonly fromMs: number;
  readonly untilMs: number;
  readonly slowNode: string | undefined;
  /** The number of jobs that any node has. */
  readonly jobs: number;
}

export interface OverloadFigures {
  /** The complete answers that arrived in the second half of the trouble, as a share of the capacity. */
  readonly goodput: number;
  /** Of the searches that began during the trouble, without those of the flooder. */
  readonly answeredShare: number;
  /** The 99th percentiles, of the searches that began in the second half. */
  readonly answerMs: number;
  readonly refusalMs: number;
  /** From the end of the trouble to the start of the last search that was not complete and quick. */
  readonly recoveryMs: number;
}

const latencyOf = ({ startMs, endMs }: Search): number => endMs - startMs;
const isAnswered = ({ end }: Search): boolean => end === "answered";
const isComplete = (search: Search): boolean => isAnswered(search) && search.absent.length === 0;
const isGood = (search: Search): boolean => isComplete(search) && latencyOf(search) <= RECOVERY.latencyMs;

function p99(searches: readonly Search[]): number {
  const latencies = searches.map(latencyOf).sort((left, right) => left - right);
  return Math.round(latencies[Math.ceil(0.99 * latencies.length) - 1] ?? 0);
}

export function figuresOf({ plan, searches, fromMs, untilMs }: History): OverloadFigures {
  const halfMs = (fromMs + untilMs) / 2;
  const since = (ms: number): readonly Search[] => searches.filter(({ startMs }) => startMs >= ms && startMs < untilMs);
  const arrived = searches.filter(isComplete).filter(({ endMs }) => endMs >= halfMs && endMs < untilMs);
  const ofOthers = since(fromMs).filter(({ user }) => user !== FLOODER);
  const bad = searches.filter((search) => !isGood(search));
  return {
    goodput: arrived.length / ((capacityOf(plan) * (untilMs - halfMs)) / 1000),
    answeredShare: ofOthers.filter(isAnswered).length / ofOthers.length,
    answerMs: p99(since(halfMs).filter(isAnswered)),
    refusalMs: p99(since(halfMs).filter(({ end }) => end === "refused")),
    recoveryMs: Math.round(Math.max(0, ...bad.map(({ startMs }) => startMs - untilMs))),
  };
}

export function violationsOf(history: History): readonly string[] {
  const { plan, searches, fromMs, untilMs, slowNode, jobs } = history;
  const { goodput, answeredShare, answerMs, refusalMs, recoveryMs } = figuresOf(history);
  const violations: string[] = [];
  const forbid = (what: string, holds: (search: Search) => boolean): void => {
    const found = searches.filter(holds);
    if (found.length > 0)
      violations.push([`${found.length} searches ${what}`, found[0]?.detail ?? []].flat().join(": "));
  };
  const percent = (share: number): string => `${Math.floor(100 * share)}%`;
  forbid("have a wrong result", ({ end }) => end === "wrong");
  forbid("failed", ({ end }) => end === "failed");
  forbid("were refused halfway", ({ end }) => end === "refused-halfway");
  forbid("became jobs", ({ end }) => end === "job");
  forbid("went badly before the trouble", (search) => search.endMs < fromMs && !isGood(search));
  if (jobs > 0) violations.push(`slowness started ${jobs} jobs`);
  if (recoveryMs > RECOVERY.afterMs) violations.push(`the recovery took ${recoveryMs} ms`);
  if (plan.trouble !== "surge" && answeredShare < MIN_ANSWERED[plan.trouble])
    violations.push(`only ${percent(answeredShare)} of the searches were answered`);
  if (plan.trouble === "slow-node") {
    // In a surge, any holder can be late. Such an answer does not count as goodput.
    forbid("omit a node that has its CPU", ({ absent }) => absent.some((node) => node !== slowNode));
    return violations;
  }
  forbid("timed out", ({ end, startMs }) => end === "timeout" && startMs >= (fromMs + untilMs) / 2);
  if (goodput < MIN_GOODPUT) violations.push(`the goodput is ${percent(goodput)} of the capacity`);
  if (answerMs > MAX_LATENCY_MS.answered) violations.push(`answers took ${answerMs} ms`);
  if (refusalMs > MAX_LATENCY_MS.refused) violations.push(`refusals took ${refusalMs} ms`);
  return violations;
}
