/** Seeded histories in which records arrive late, and an oracle that knows all of them from the start. */

import { expect } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import type { LiveRule } from "../../../src/cluster/alerts/alert-table.js";
import type { Evaluation } from "../../../src/cluster/alerts/entries.js";
import { type Observed, RuleProgress } from "../../../src/cluster/alerts/rule-progress.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import type { AlertRule } from "../../../src/job/alert-rule.js";
import type { AlertEvent } from "../../../src/job/alert-status.js";
import type { EffectOf } from "../../../src/node/alerts/alert-driver.js";

const MINUTE_MS = 60_000;
export const START_MS = Date.parse("2026-03-10T12:00:00Z");
/** No record arrives in the last part of a history, which leaves time for a sweep. */
const QUIET_MS = 6 * MINUTE_MS;

export interface LateRecord {
  readonly timeMs: number;
  readonly arrivalMs: number;
}

export interface History {
  /** Its condition is that a window has more than `above` records. */
  readonly rule: AlertRule;
  readonly above: number;
  readonly ticksMs: readonly number[];
  /** The ticks at which no node evaluates the rule. */
  readonly downMs: ReadonlySet<number>;
  /** In the order of their arrival. */
  readonly records: readonly LateRecord[];
}

export function historyOf(seed: number, rule: AlertRule, above: number, ticks: number): History {
  const random = new SeededRandom(seed);
  const spanMs = ticks * rule.everyMs;
  const records = Array.from({ length: Math.ceil(((above + 1) * spanMs) / rule.windowMs / 2) }, () => {
    const timeMs = START_MS + random.below(spanMs / 1000) * 1000;
    return { timeMs, arrivalMs: timeMs + random.below([1, 60, 901][random.below(3)] ?? 1) * 1000 };
  }).filter(({ arrivalMs }) => arrivalMs < START_MS + spanMs);
  const ticksMs = Array.from({ length: ticks + QUIET_MS / rule.everyMs + 2 }, (_, at) => START_MS + at * rule.everyMs);
  const downMs = new Set(ticksMs.slice(1, ticks).filter(() => random.below(12) === 0));
  return { rule, above, ticksMs, downMs, records: records.sort((left, right) => left.arrivalMs - right.arrivalMs) };
}

export const countIn = (records: readonly LateRecord[], fromMs: number, untilMs: number): number =>
  records.filter(({ timeMs }) => timeMs >= fromMs && timeMs < untilMs).length;

type Evaluate = (task: EffectOf<"evaluate">, arrived: readonly LateRecord[]) => Promise<Observed> | Observed;

/** Runs a history, and compares the values and notifications with the oracle. Returns the number of episodes that were found late. */
export async function checkHistory(history: History, evaluate: Evaluate): Promise<number> {
  const { rule, ticksMs, downMs, records } = history;
  const value = { rule, file: "", appliedMs: START_MS + 2000 };
  const entry: LiveRule = { kind: "rule", name: rule.name, epoch: 1, version: 1, value };
  const sent: (AlertEvent & { readonly atMs: number })[] = [];
  let last: Evaluation | undefined;
  for (const tickMs of ticksMs.filter((one) => !downMs.has(one))) {
    const progress = new RuleProgress(entry, last, undefined, protocolWith());
    const task: EffectOf<"evaluate"> = {
      kind: "evaluate",
      group: "",
      rules: [rule],
      applier: undefined,
      tickMs,
      missedMs: [progress.missedTicks(tickMs)],
      appliedMs: [value.appliedMs],
      lateChecks: [progress.lateCheck(tickMs)],
    };
    const observed = await evaluate(
      task,
      records.filter(({ arrivalMs }) => arrivalMs < tickMs + 2000),
    );
    const { events, ...outcome } = progress.advance(last?.status, observed, 0);
    sent.push(...events.map((event) => ({ ...event, atMs: tickMs })));
    // Any node may evaluate the next tick, so only what is replicated carries over.
    last = JSON.parse(JSON.stringify({ ...outcome, ruleVersion: 1, sources: [], node: "", elapsedMs: 0 }));
  }
  const counts = ticksMs.map((tickMs) => countIn(records, tickMs - rule.windowMs, tickMs));
  expect(last?.recent).toEqual(counts.slice(-120));
  checkEpisodes(history, counts, sent);
  return sent.filter(({ state, backfill }) => state === "firing" && (backfill?.index ?? 0) < 0).length;
}

function checkEpisodes(
  { rule, above, ticksMs, records }: History,
  counts: readonly number[],
  sent: readonly (AlertEvent & { readonly atMs: number })[],
): void {
  const truth: { fromMs: number; untilMs: number }[] = [];
  for (const [at, tickMs] of ticksMs.entries()) {
    const open = truth.at(-1);
    if ((counts[at] ?? 0) <= above) continue;
    if (open?.untilMs === tickMs) open.untilMs += rule.everyMs;
    else truth.push({ fromMs: tickMs, untilMs: tickMs + rule.everyMs });
  }
  const firing = truth.filter(({ fromMs, untilMs }) => untilMs - fromMs > rule.forMs);
  const notified = [...new Set(sent.map(({ alert }) => alert.id))].map((id) => {
    const own = sent.filter(({ alert }) => alert.id === id);
    expect(own.map(({ state }) => state).join()).toMatch(/^firing(,resolved)?$/);
    const [start, end] = own;
    return {
      fromMs: start?.tickMs ?? 0,
      untilMs: end?.tickMs ?? Infinity,
      openMs: [start?.atMs ?? 0, end?.atMs ?? Infinity] as const,
    };
  });
  type Span = (typeof truth)[number];
  const overlaps = (one: Span, other: Span): boolean => one.fromMs < other.untilMs && other.fromMs < one.untilMs;
  for (const episode of notified) {
    expect(firing.filter((one) => overlaps(one, episode))).toHaveLength(1);
    expect(notified.filter((one) => overlaps(one, episode))).toHaveLength(1);
  }
  for (const episode of firing.filter((one) => !notified.some((other) => overlaps(one, other)))) {
    // It needs no notification only if the alert was firing when its records were found.
    const arrivals = records.filter(
      ({ timeMs }) => timeMs >= episode.fromMs - rule.windowMs && timeMs < episode.untilMs,
    );
    const found = { fromMs: episode.fromMs, untilMs: (arrivals.at(-1)?.arrivalMs ?? 0) + QUIET_MS + 2 * rule.everyMs };
    expect(
      notified.some(({ openMs: [fromMs, untilMs] }) => fromMs < untilMs && overlaps(found, { fromMs, untilMs })),
    ).toBe(true);
  }
}
