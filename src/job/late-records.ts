/**
 * Finds the ticks of a rule for which records have arrived late. An evaluation also counts the records of earlier intervals. If a count
 * has risen since the last evaluation, the ticks whose windows cover that interval are evaluated again.
 */

import { MINUTE_MS } from "../base/time-units.js";
import type { AlertRule } from "./alert-rule.js";
import type { Observation } from "./alert-status.js";

/** A record that arrives at most this long after its timestamp is counted. */
export const MAX_LATENESS_MS = 15 * MINUTE_MS;

/** The counts of consecutive ticks, oldest first. Each covers the interval that ends at its tick. Null if it was not counted. */
export interface TickCounts {
  readonly firstMs: number;
  readonly counts: readonly (number | null)[];
}

/** Both lists are in order. */
export interface LateTicks {
  /** The ticks whose windows have gained records. */
  readonly changedMs: readonly number[];
  /** Those, and the neighbors that decide whether an episode there is a new one. */
  readonly neededMs: readonly number[];
}

type Rule = Pick<AlertRule, "everyMs" | "windowMs" | "forMs" | "keepFiringMs">;

export const ticksFrom = (firstMs: number, lastMs: number, everyMs: number): readonly number[] =>
  Array.from({ length: Math.max(0, Math.floor((lastMs - firstMs) / everyMs) + 1) }, (_, at) => firstMs + at * everyMs);

/** Returns the count that an observation has for an earlier tick, if it reaches back that far. */
export const countAt = ({ tickMs, counts = [] }: Observation, earlierMs: number, everyMs: number): number | undefined =>
  counts[counts.length - 1 - (tickMs - earlierMs) / everyMs];

/** Compares the counts of `latest` with the `known` ones. No tick before `startMs`, the rule's first, is needed. */
export function lateTicksOf(rule: Rule, known: TickCounts, latest: Observation, startMs: number): LateTicks {
  const { everyMs, windowMs, forMs, keepFiringMs = 0 } = rule;
  const lastMs = latest.tickMs - everyMs;
  let risenMs = Number.NEGATIVE_INFINITY;
  const changedMs = ticksFrom(known.firstMs, lastMs, everyMs).filter((tickMs, at) => {
    if ((countAt(latest, tickMs, everyMs) ?? 0) > (known.counts[at] ?? 0)) risenMs = tickMs;
    return tickMs - risenMs < Math.max(windowMs, everyMs);
  });
  const marginMs = (Math.ceil((forMs + keepFiringMs) / everyMs) + 1) * everyMs;
  const neededMs: number[] = [];
  for (const tickMs of changedMs) {
    const fromMs = Math.max(startMs, tickMs - marginMs, (neededMs.at(-1) ?? 0) + everyMs);
    for (const needed of ticksFrom(fromMs, Math.min(lastMs, tickMs + marginMs), everyMs)) neededMs.push(needed);
  }
  return { changedMs, neededMs };
}
