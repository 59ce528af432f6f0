/**
 * Groups the rises of many counts into incidents. One incident shows in the total, in its message, in its tenant and on
 * each machine, all from the same time. A rise with another onset is an incident of its own only if it changed the mix.
 */

import { MINUTE_MS } from "../../base/time-units.js";
import type { Failure } from "../chain/chain-model.js";
import type { FieldValue } from "../series/dimensions.js";
import type { Rise } from "../series/find-onset.js";
import { binomialEvidence, dispersionOf } from "../series/statistics.js";
import { countIn, overlaps } from "../series/time-windows.js";
import type { Grid } from "../series/timeline.js";

/** A rise of all matches, or of those with one value. Its series cover the grid of the timeline. */
export interface Signal {
  readonly value?: FieldValue | undefined;
  readonly rise: Rise;
  readonly matches: readonly number[];
  readonly firstMatchMs?: readonly number[] | undefined;
  /** The matches of its whole group, if `matches` covers only the last hours. */
  readonly history?: readonly number[];
  /** Set for slow requests. */
  readonly thresholdMs?: number | undefined;
  /** Whether its evidence suffices without other signals. */
  readonly isStrong: boolean;
  /** Whether `value` selects its records, which need not be errors. */
  readonly hasAnyLevel?: boolean;
  /** SQL for the machines of an incident that was split from another. */
  readonly where?: string | undefined;
  /** The calls to a callee that went down. */
  readonly lost?: Failure | undefined;
}

/** A value of this field selects the failed calls to a callee, which need not be errors. */
export const CALLEE_FIELD = "callee";

/** The signals of one incident, the clearest first. */
export type SignalGroup = readonly [Signal, ...Signal[]];

/** Two onsets agree if they differ by this many buckets, plus the time that the slower rise needs for this many matches. */
const ONSET_BUCKETS = 2;
const ONSET_MATCHES = 4;
/** A later rise must grow by this factor, both per minute and relative to the incident in progress. */
const MIN_GROWTH = 2;
const MIN_EVIDENCE = 10;

/** Returns the groups in the order of their evidence. */
export function groupSignals(signals: readonly Signal[], grid: Grid): readonly SignalGroup[] {
  const groups: [Signal, ...Signal[]][] = [];
  const ordered = signals.toSorted(
    (left, right) => Number(right.isStrong) - Number(left.isStrong) || right.rise.score - left.rise.score,
  );
  for (const signal of ordered) {
    const concurrent = groups.filter(([first]) => overlaps(first.rise, signal.rise));
    const same = concurrent.find(([first]) => haveSameOnset(first.rise, signal.rise, grid));
    if (same !== undefined) same.push(signal);
    else if (signal.isStrong) {
      const earlier = concurrent.map(([first]) => first.rise.fromMs).filter((fromMs) => fromMs < signal.rise.fromMs);
      const explaining = concurrent.find(([first]) => !differsFrom(signal, first, Math.max(...earlier), grid));
      if (explaining === undefined) groups.push([signal]);
      else if (signal.value === undefined) explaining.push(signal);
    }
  }
  return groups;
}

export function haveSameOnset(one: Rise, other: Rise, { stepMs }: Grid): boolean {
  const perMinute = Math.min(...[one, other].map((rise) => rise.perMinute - rise.usualPerMinute));
  return (
    Math.abs(one.fromMs - other.fromMs) <=
    ONSET_BUCKETS * stepMs + (ONSET_MATCHES * MINUTE_MS) / Math.max(0.1, perMinute)
  );
}

/** Tests a signal against a concurrent one with another onset. `sinceMs` is the last onset before the signal's. */
function differsFrom({ rise, matches }: Signal, other: Signal, sinceMs: number, grid: Grid): boolean {
  const dispersion = dispersionOf(matches.slice(matches.findIndex(Boolean)));
  if (rise.fromMs < other.rise.fromMs) {
    const count = countIn(matches, grid, { fromMs: rise.fromMs, untilMs: other.rise.fromMs });
    const expected = 1 + (MIN_GROWTH * rise.usualPerMinute * (other.rise.fromMs - rise.fromMs)) / MINUTE_MS;
    return count > expected && (count * Math.log(count / expected) - count + expected) / dispersion >= MIN_EVIDENCE / 2;
  }
  const before = { fromMs: sinceMs, untilMs: rise.fromMs };
  const after = { fromMs: rise.fromMs, untilMs: Math.min(rise.untilMs, other.rise.untilMs) };
  // The other signal does not explain a rise that mostly follows it.
  if (rise.untilMs - after.untilMs > after.untilMs - after.fromMs) return true;
  const byTime = (after.untilMs - after.fromMs) / (before.untilMs - before.fromMs);
  const byOther = countIn(other.matches, grid, after) / (countIn(other.matches, grid, before) + 1);
  const odds = MIN_GROWTH * Math.max(byTime, byOther);
  const count = countIn(matches, grid, after);
  const evidence = binomialEvidence(count, count + countIn(matches, grid, before), odds / (1 + odds));
  return evidence / dispersion >= MIN_EVIDENCE;
}
