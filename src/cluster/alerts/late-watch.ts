/**
 * Decides how far back an evaluation looks for late records, and applies what it finds. Its state is replicated with the evaluation,
 * so another node continues where this one stopped.
 *
 * Every tick checks its own window, which it reads anyway. Reading all of `MAX_LATENESS_MS` costs several times as much, so only some
 * ticks do. Those are called sweeps.
 */

import { MINUTE_MS } from "../../base/time-units.js";
import { correctRule, type EndedEpisode, endedEpisodesOf, withCorrection } from "../../job/alert-correction.js";
import type { AlertRule } from "../../job/alert-rule.js";
import {
  advanceRule,
  MAX_ALERTS_PER_RULE,
  type Observation,
  type RuleStatus,
  type Timing,
  type Transition,
} from "../../job/alert-status.js";
import { countAt, lateTicksOf, MAX_LATENESS_MS, type TickCounts, ticksFrom } from "../../job/late-records.js";

const SWEEP = { ticks: 10, maxMs: 5 * MINUTE_MS };
/** Every tick finds the records that are at most this late, even if its window is shorter. */
const PROMPT_LATENESS_MS = MINUTE_MS;
/** While sweeps fail, older ticks are given up. */
const MAX_REACH_MS = 3 * MAX_LATENESS_MS;

export interface LateState extends TickCounts {
  /** The tick of the latest sweep that has corrected all ticks. */
  readonly sweptMs: number;
  readonly ended: readonly EndedEpisode[];
}

/** What an evaluation needs to find late records. */
export interface LateCheck extends TickCounts {
  /** The first tick of the rule. */
  readonly startMs: number;
}

export interface Corrected extends Transition {
  /** The observations that replace earlier ones. */
  readonly observations: readonly Observation[];
  readonly late: LateState;
}

export class LateWatch {
  readonly #rule: AlertRule & Timing;
  readonly #state: LateState | undefined;
  readonly #startMs: number;

  /** `startMs` is the first tick of the rule. */
  constructor(rule: AlertRule & Timing, state: LateState | undefined, startMs: number) {
    this.#rule = rule;
    this.#state = state;
    this.#startMs = startMs;
  }

  /** Returns the known counts of the ticks to check. Unless `mayCorrect`, the evaluation counts only its own interval. */
  checkAt(tickMs: number, mayCorrect: boolean): LateCheck {
    const { everyMs, windowMs } = this.#rule;
    const reachMs = Math.max(windowMs, everyMs + PROMPT_LATENESS_MS);
    const promptMs = tickMs - (Math.floor(reachMs / everyMs) - 1) * everyMs;
    const { firstMs: oldestMs = tickMs } = (mayCorrect && this.#state) || {};
    const firstMs = Math.min(tickMs, this.#isSweep(tickMs) ? oldestMs : Math.max(oldestMs, promptMs));
    const counts = ticksFrom(firstMs, tickMs - everyMs, everyMs).map((earlierMs) => this.#knownAt(earlierMs));
    return { firstMs, counts, startMs: this.#startMs };
  }

  /** Applies the ticks that were evaluated again, and then `latest`, which must be complete and follow `previous` directly. */
  advance(previous: RuleStatus, latest: Observation, again: readonly Observation[]): Corrected {
    const [rule, check] = [this.#rule, this.checkAt(latest.tickMs, true)];
    const { changedMs, neededMs } = lateTicksOf(rule, check, latest, this.#startMs);
    const byTick = new Map(again.filter(({ unknown }) => unknown === undefined).map((each) => [each.tickMs, each]));
    const missingMs = neededMs.find((tickMs) => !byTick.has(tickMs)) ?? Number.POSITIVE_INFINITY;
    const observations = neededMs.flatMap((tickMs) => (tickMs < missingMs && byTick.get(tickMs)) || []);
    const corrected = correctRule(rule, previous, { observations, changedMs, ended: this.#state?.ended ?? [] });
    const transition = withCorrection(advanceRule(rule, corrected.status, latest), corrected.events);
    // The counts whose ticks remain to be corrected stay as they are, so that the next evaluation finds them again.
    const openMs = missingMs - Math.max(rule.windowMs, rule.everyMs) - rule.forMs;
    const isSwept =
      check.firstMs === this.#state?.firstMs && latest.counts !== undefined && !Number.isFinite(missingMs);
    const late = this.#next(latest, transition, openMs, isSwept);
    return { ...transition, observations, late };
  }

  /** Returns the state after a tick that has corrected nothing. */
  after(latest: Observation, transition: Transition): LateState {
    return this.#next(latest, transition, Number.NEGATIVE_INFINITY, false);
  }

  #isSweep(tickMs: number): boolean {
    const periodMs = Math.min(SWEEP.ticks * this.#rule.everyMs, SWEEP.maxMs);
    return Math.floor(tickMs / periodMs) > Math.floor((this.#state?.sweptMs ?? tickMs) / periodMs);
  }

  #knownAt(tickMs: number): number | null {
    return this.#state?.counts[(tickMs - this.#state.firstMs) / this.#rule.everyMs] ?? null;
  }

  /** Takes the counts of `latest` for its own tick, and for those up to `correctedMs`. */
  #next(latest: Observation, { events }: Transition, correctedMs: number, isSwept: boolean): LateState {
    const { everyMs, forMs, keepFiringMs = 0 } = this.#rule;
    const { tickMs } = latest;
    const sweptMs = isSwept ? tickMs : (this.#state?.sweptMs ?? tickMs);
    const oldestMs = Math.floor(Math.max(sweptMs - MAX_LATENESS_MS, tickMs - MAX_REACH_MS) / everyMs) * everyMs;
    const all = [...(this.#state?.ended ?? []), ...endedEpisodesOf(events)]
      .filter(([, , untilMs]) => untilMs > oldestMs - forMs - keepFiringMs - 2 * everyMs)
      .sort(([, , left], [, , right]) => left - right);
    // A tick whose episodes are forgotten must not be corrected, or they would be notified again.
    const [, , forgottenMs = 0] = all.at(-MAX_ALERTS_PER_RULE - 1) ?? [];
    const firstMs = Math.min(tickMs, Math.max(this.#state?.firstMs ?? tickMs, oldestMs, forgottenMs));
    const counts = ticksFrom(firstMs, tickMs, everyMs).map((earlierMs) => {
      const isTaken = latest.unknown === undefined && (earlierMs === tickMs || earlierMs <= correctedMs);
      const [known, count] = [this.#knownAt(earlierMs), isTaken ? countAt(latest, earlierMs, everyMs) : undefined];
      // The records of a missing machine return with it.
      return count === undefined ? known : latest.omitted === undefined ? count : Math.max(count, known ?? 0);
    });
    return { firstMs, counts, sweptMs, ended: all.slice(-MAX_ALERTS_PER_RULE) };
  }
}
