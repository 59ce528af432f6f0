/** Measures a cluster's capacity, loads it with a multiple of that, and summarizes the outcomes. The soak uses this too. */

import { setTimeout as sleep } from "node:timers/promises";
import { percentilesOf } from "../../bench/local/percentiles.js";
import { clockMs, OUTCOMES, type Outcome, type Search } from "./console-search.js";

/** Multiples of the capacity. */
export const LOAD = { surge: 4, calm: 0.5 };
/** The CPU quota of a starved node. */
export const STARVED_CORES = 0.1;
const CAPACITY_CLIENTS = 4;
const RULE_POLL_MS = 5_000;

export interface Searcher {
  search(): Promise<Search>;
  ruleDelayMs(): Promise<number>;
}

export interface Pace {
  readonly durationMs: number;
  /** A multiple of the capacity. */
  readonly load: number;
  /** Searches per second. */
  readonly capacity: number;
}

export interface Phase {
  readonly searches: readonly Search[];
  /** The complete answers in the second half, as a share of the capacity. */
  readonly lateGoodput: number;
  /** The longest time from a rule's tick to its result. */
  readonly ruleDelayMs: number;
}

const completeBetween = (searches: readonly Search[], fromMs: number, untilMs: number): number =>
  searches.filter(({ outcome, endMs }) => outcome === "complete" && endMs >= fromMs && endMs < untilMs).length;

/** Returns the complete answers per second to clients that each wait for theirs. */
export async function capacityOf(searcher: Searcher, durationMs: number): Promise<number> {
  const searches: Search[] = [];
  const startMs = clockMs();
  const client = async (): Promise<void> => {
    while (clockMs() < startMs + durationMs) searches.push(await searcher.search());
  };
  await Promise.all(Array.from({ length: CAPACITY_CLIENTS }, client));
  return (1000 * completeBetween(searches, startMs, startMs + durationMs)) / durationMs;
}

/** Sends searches at even intervals, whatever becomes of the earlier ones. Resolves when the last has been sent. */
export async function openLoop(
  searcher: Searcher,
  { durationMs, load, capacity }: Pace,
): Promise<{ readonly ended: Promise<Phase> }> {
  const startMs = clockMs();
  const pending: Promise<Search>[] = [];
  const delays: Promise<number>[] = [];
  const timer = setInterval(() => delays.push(searcher.ruleDelayMs()), RULE_POLL_MS);
  for (let dueMs = 0; dueMs < durationMs; dueMs += 1000 / (load * capacity)) {
    await sleep(Math.max(0, startMs + dueMs - clockMs()));
    pending.push(searcher.search());
  }
  clearInterval(timer);
  const summarize = async (): Promise<Phase> => {
    const searches = await Promise.all(pending);
    const lateAnswers = completeBetween(searches, startMs + durationMs / 2, startMs + durationMs);
    return {
      searches,
      lateGoodput: lateAnswers / ((capacity * durationMs) / 2000),
      ruleDelayMs: Math.max(0, ...(await Promise.all(delays))),
    };
  };
  return { ended: summarize() };
}

/** Returns the durations of the searches with one of these outcomes. */
export const durationsMsOf = (searches: readonly Search[], ...outcomes: readonly Outcome[]): readonly number[] =>
  searches.filter(({ outcome }) => outcomes.includes(outcome)).map(({ startMs, endMs }) => endMs - startMs);

const secondsText = (ms: number): string => (Number.isNaN(ms) ? "none" : `${(ms / 1000).toFixed(1)} s`);

function searchesText(searches: readonly Search[]): string {
  const answers = percentilesOf(durationsMsOf(searches, "complete", "incomplete"));
  return [
    OUTCOMES.map((outcome) => `${durationsMsOf(searches, outcome).length} ${outcome}`).join(", "),
    `answers: p50 ${secondsText(answers.p50)}, p99 ${secondsText(answers.p99)}`,
    `refusals: p99 ${secondsText(percentilesOf(durationsMsOf(searches, "refused")).p99)}`,
  ].join("; ");
}

export const phaseText = ({ searches, lateGoodput, ruleDelayMs }: Phase): string =>
  `${searchesText(searches)}; second half: ${lateGoodput.toFixed(2)} of the capacity; rules: ${secondsText(ruleDelayMs)} late`;
