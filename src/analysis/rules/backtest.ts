/** Replays alert rules over past logs, with the queries and the state machine of a live evaluation. */

import { isoTime } from "../../base/iso-time.js";
import { msOf } from "../../base/time-units.js";
import { PREFER_CANONICAL } from "../../engine/front/formats.js";
import type { AlertRule, Labels } from "../../job/alert-rule.js";
import { advanceRule, type RuleStatus } from "../../job/alert-status.js";
import { observeRules } from "./evaluate-rules.js";
import { floorTo, type Observer, type RunRuleQuery, reasonOf, type TickSpan } from "./rule-query.js";

export interface BacktestRange {
  /** The default is the first record. */
  readonly sinceMs?: number | undefined;
  /** The default is the last record. */
  readonly untilMs?: number | undefined;
}

/** Plain JSON. Times are ISO 8601 in UTC. */
export interface Backtest {
  readonly name: string;
  /** The first and the last tick. Null if there is none. */
  readonly from: string | null;
  readonly until: string | null;
  readonly episodes: readonly Episode[];
  /** The highest value in each of up to 200 equal periods, for a chart. */
  readonly points: readonly { readonly time: string; readonly value: number | null }[];
  /** Why the result may lack episodes, such as `no logs from web-3`. */
  readonly unknown: string | null;
  /** The logs that the values lack, if `allow-missing` covers them. */
  readonly omitted?: string;
  /** Why the rule could not be evaluated at all. */
  readonly error: string | null;
  readonly note: string | null;
}

export interface Episode {
  readonly firedAt: string;
  /** Null if the alert was still firing at the last tick. */
  readonly resolvedAt: string | null;
  readonly labels: Labels;
  /** The highest value while it fired. */
  readonly peak: number | null;
}

/** Earlier ticks are not replayed. */
const MAX_TICKS = 200_000;
const MAX_EPISODES = 10_000;
const MAX_POINTS = 200;

/** Returns one result per rule, in order. Rejects if the logs cannot be read. */
export async function backtestRules(
  rules: readonly AlertRule[],
  range: BacktestRange,
  run: RunRuleQuery,
): Promise<readonly Backtest[]> {
  const extents = new Map<string, TickSpan | undefined>();
  for (const { sources } of rules) {
    if (!extents.has(sources.join())) extents.set(sources.join(), await extentOf(sources, run));
  }
  const spanOf = (rule: AlertRule): TickSpan => ticksOf(rule, extents.get(rule.sources.join()), range);
  const replayed = rules.filter((rule) => spanOf(rule).firstMs <= spanOf(rule).lastMs);
  const observers = await observeRules(replayed, spanOf, run);
  return rules.map((rule) => {
    const observer = observers[replayed.indexOf(rule)];
    const empty = {
      name: rule.name,
      from: null,
      until: null,
      episodes: [],
      points: [],
      unknown: null,
      error: null,
      note: null,
    };
    if (extents.get(rule.sources.join()) === undefined) {
      return { ...empty, error: "no record has a recognized timestamp; check the format with logmr detect" };
    }
    if (observer === undefined)
      return { ...empty, note: "the logs have too few records in this period to evaluate the rule" };
    return observer instanceof Error ? { ...empty, error: reasonOf(observer) } : replay(rule, spanOf(rule), observer);
  });
}

/** Returns the times of the first and the last record. */
async function extentOf(inputs: readonly string[], run: RunRuleQuery): Promise<TickSpan | undefined> {
  const { table } = await run({ sql: `SELECT min(_time), max(_time) FROM records()${PREFER_CANONICAL}`, inputs });
  const [[first = null, last] = []] = table.rows;
  return first === null ? undefined : { firstMs: msOf(first), lastMs: msOf(last) };
}

/** A window that extends beyond the logs has too few records, which only an `above` count can tolerate. */
function ticksOf(rule: AlertRule, extent: TickSpan | undefined, { sinceMs = 0, untilMs }: BacktestRange): TickSpan {
  if (extent === undefined) return { firstMs: 1, lastMs: 0 };
  const { condition, everyMs, windowMs } = rule;
  const isLowerBound = "below" in condition || condition.kind === "anomaly";
  const lastMs = floorTo(untilMs ?? extent.lastMs + (isLowerBound ? 0 : everyMs), everyMs);
  const startMs = Math.max(sinceMs, extent.firstMs + (isLowerBound ? windowMs : 1), lastMs - MAX_TICKS * everyMs);
  return { firstMs: floorTo(startMs + everyMs - 1, everyMs), lastMs };
}

function replay(rule: AlertRule, { firstMs, lastMs }: TickSpan, observe: Observer): Backtest {
  const periodMs = rule.everyMs * Math.ceil(((lastMs - firstMs) / rule.everyMs + 1) / MAX_POINTS);
  const episodes = new Map<string, Episode>();
  const points: { time: string; value: number | null }[] = [];
  let [unknown, omitted, note]: (string | undefined)[] = [];
  let status: RuleStatus | undefined;
  let tickMs = firstMs;
  for (; tickMs <= lastMs && episodes.size < MAX_EPISODES; tickMs += rule.everyMs) {
    const { status: next, events } = advanceRule(rule, status, observe(tickMs));
    status = next;
    [unknown, omitted, note] = [status.unknown ?? unknown, status.omitted ?? omitted, status.note];
    for (const { id, labels, value, firingMs } of status.alerts) {
      if (firingMs === undefined) continue;
      const episode = episodes.get(id) ?? { firedAt: isoTime(firingMs), resolvedAt: null, labels, peak: null };
      episodes.set(id, { ...episode, peak: highest(episode.peak, value) });
    }
    for (const { state, alert } of events) {
      const episode = state === "resolved" ? episodes.get(alert.id) : undefined;
      if (episode !== undefined) episodes.set(alert.id, { ...episode, resolvedAt: isoTime(tickMs) });
    }
    if ((tickMs - firstMs) % periodMs === 0) points.push({ time: isoTime(tickMs), value: null });
    const point = points.at(-1);
    if (point !== undefined) point.value = highest(point.value, status.value);
  }
  if (lastMs - firstMs === MAX_TICKS * rule.everyMs) note = `only the last ${MAX_TICKS} ticks were replayed`;
  if (tickMs <= lastMs) note = `the replay stopped after ${MAX_EPISODES} alerts`;
  return {
    name: rule.name,
    from: isoTime(firstMs),
    until: isoTime(tickMs - rule.everyMs),
    episodes: [...episodes.values()],
    points,
    unknown: unknown ?? null,
    ...(omitted !== undefined && { omitted }),
    error: null,
    note: note ?? null,
  };
}

const highest = (left: number | null, right: number | null): number | null =>
  left === null || right === null ? (left ?? right) : Math.max(left, right);
