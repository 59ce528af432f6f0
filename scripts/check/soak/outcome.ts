/** What a soak has recorded, and the parts of it that the report looks at. */

import { MINUTE_MS } from "../../../src/base/time-units.js";
import { type DiskUsage, totalOf } from "./disk-usage.js";
import { overlaps } from "./ledger.js";
import type { Stage } from "./model.js";
import type { Plan } from "./plan.js";
import type { Attempt, Recorder } from "./recorder.js";
import type { Sample } from "./sampler.js";

export interface Totals {
  /** The start of the full load. */
  readonly startMs: number;
  readonly lines: number;
  readonly rotations: number;
}

type Recorded =
  | "attempts"
  | "findings"
  | "samples"
  | "tail"
  | "alerts"
  | "doctor"
  | "checks"
  | "overloads"
  | "overloadPeriods";
export type Outcome = Totals & Pick<Recorder, Recorded> & { readonly plan: Plan };

export const TRANSITIONS = ["upgrade", "rollback"] as const satisfies readonly Stage[];

export const inStage = <Item extends { readonly atMs: number }>(
  { startMs, plan }: Outcome,
  stage: Stage,
  items: readonly Item[],
): readonly Item[] =>
  items.filter(
    ({ atMs }) => stage === (atMs < startMs ? "upgrade" : atMs < startMs + plan.durationMs ? "full load" : "rollback"),
  );

/** Returns requests of the full load that overlap no overload. */
export const attemptsOf = (outcome: Outcome, kind: Attempt["kind"], inBucketOutage = false): readonly Attempt[] =>
  inStage(outcome, "full load", outcome.attempts).filter(
    (one) => one.kind === kind && one.inBucketOutage === inBucketOutage && !one.inOverload,
  );

/** Two consecutive samples. */
export type Interval = readonly [before: Sample, after: Sample];

/** Returns the intervals that overlap no overload. */
export const calmIntervals = ({ samples, overloadPeriods }: Outcome): readonly Interval[] =>
  samples.flatMap((after, index): readonly Interval[] => {
    const before = samples[index - 1];
    if (before === undefined) return [];
    return overloadPeriods.some((period) => overlaps(period, { fromMs: before.atMs, toMs: after.atMs }))
      ? []
      : [[before, after]];
  });

export const calmSamples = ({ samples, overloadPeriods }: Outcome): readonly Sample[] =>
  samples.filter(({ atMs }) => !overloadPeriods.some((period) => overlaps(period, { fromMs: atMs, toMs: atMs })));

export const thirdOf = (outcome: Outcome, index: number): readonly Sample[] =>
  calmSamples(outcome).filter(
    ({ atMs }) => Math.floor((3 * (atMs - outcome.startMs)) / outcome.plan.durationMs) === index,
  );

/** Returns how much a running total has grown per second. */
export function rateOf(intervals: readonly Interval[], totalAt: (sample: Sample) => number): number {
  const growthOf = (valueAt: typeof totalAt): number =>
    intervals.reduce((sum, [before, after]) => sum + valueAt(after) - valueAt(before), 0);
  return growthOf(totalAt) / (growthOf(({ atMs }) => atMs) / 1000);
}

/** The start of the full load shows whether it fits the machine. */
export const FIRST_MINUTES = 10;

/** Returns how busy all cores were in the {@link FIRST_MINUTES} outside overloads, from 0 to 1. It is NaN before the second sample. */
export function firstBusyShareOf(outcome: Outcome): number {
  const first = calmIntervals(outcome).filter(([, { atMs }]) => atMs - outcome.startMs <= FIRST_MINUTES * MINUTE_MS);
  return rateOf(first, ({ machine }) => machine.busy / machine.cores);
}

/** Returns the steady node's data directory without the audit log. */
export const dataOf = ({ entries }: Sample): DiskUsage =>
  totalOf(Object.entries(entries).flatMap(([name, usage]) => (name.startsWith("audit.") ? [] : usage)));

export const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(1)} MB`;

export function shareText<Item>(items: readonly Item[], holds: (item: Item) => boolean): string {
  const count = items.filter(holds).length;
  return items.length === 0 ? "none" : `${count} of ${items.length} (${((100 * count) / items.length).toFixed(2)}%)`;
}
