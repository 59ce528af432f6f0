/**
 * The state machine of an alert rule. It is a pure function of the observations, so every node, and a backtest, derives
 * the same states and the same episode IDs from the same ticks.
 */

import { digestOf } from "../base/digest.js";
import type { AlertRule, Labels } from "./alert-rule.js";

export type RuleState = "ok" | "pending" | "firing" | "unknown";

/** The outcome of evaluating a rule at one tick. */
export interface Observation {
  readonly tickMs: number;
  /** The count of a search, the value of a row without labels, or else the number of breaches. Null if the query failed. */
  readonly value: number | null;
  /** What meets the condition. With `unknown`, only what no missing record could refute. */
  readonly breaches: readonly Breach[];
  /** Why the observation is incomplete, such as `no logs from web-3`. */
  readonly unknown?: string;
  /** A warning that does not affect the state. */
  readonly note?: string;
}

export interface Breach {
  /** Identifies the alert within its rule. Empty for a rule with a single alert. */
  readonly labels: Labels;
  readonly value: number | null;
  /** Readable details, such as `errors=12, total=80`. */
  readonly detail?: string;
}

/** One episode of an alert: from the first tick at which it was not ok until the next tick at which it is. */
export interface Alert extends Breach {
  readonly id: string;
  readonly startMs: number;
  /** The first tick at which the condition held. Absent if the episode has only been unknown. */
  readonly activeMs?: number;
  /** The tick at which it fired. */
  readonly firingMs?: number;
  /** The tick at which receivers were notified that the rule is unknown. */
  readonly unknownMs?: number;
}

export interface RuleStatus extends Pick<Observation, "tickMs" | "value" | "unknown" | "note"> {
  readonly state: RuleState;
  /** The first tick with this state. */
  readonly sinceMs: number;
  readonly alerts: readonly Alert[];
}

/** A change that receivers are notified of. `alert.id` and `state` identify it. */
export interface AlertEvent {
  readonly state: "firing" | "resolved" | "unknown";
  readonly tickMs: number;
  readonly alert: Alert;
  /** Why the rule's logs are incomplete at this tick. */
  readonly unknown?: string;
}

/** Further breaches are dropped until an alert resolves. */
export const MAX_ALERTS_PER_RULE = 100;

interface Timing extends Pick<AlertRule, "name" | "everyMs" | "forMs"> {
  /** Distinguishes a rule from a deleted one of the same name, which may have used the same tick for an ID. */
  readonly epoch?: number;
}

const keyOf = ({ labels }: Pick<Breach, "labels">): string => JSON.stringify(Object.entries(labels).sort());

/** The alert without labels also reports that its rule is unknown, so that an outage and its cause are one episode. */
const OWN_KEY = keyOf({ labels: {} });

/**
 * Applies the next observation. `previous` is undefined for a new rule. An incomplete observation never resolves an
 * alert. `unknown` is notified once it has lasted for `forMs`, and at least two ticks, so a restart does not page.
 */
export function advanceRule(
  rule: Timing,
  previous: RuleStatus | undefined,
  observation: Observation,
): { readonly status: RuleStatus; readonly events: readonly AlertEvent[] } {
  const { tickMs, breaches, ...rest } = observation;
  const isUnknown = observation.unknown !== undefined;
  const alerts = new Map(previous?.alerts.map((alert) => [keyOf(alert), alert]));
  const breached = new Map(breaches.map((breach) => [keyOf(breach), breach]));
  const events: AlertEvent[] = [];
  const notify = (state: AlertEvent["state"], alert: Alert): Alert => {
    events.push({ state, tickMs, alert, ...(isUnknown && { unknown: observation.unknown }) });
    return alert;
  };
  const episode = (key: string): Pick<Alert, "id" | "startMs"> & Partial<Alert> =>
    alerts.get(key) ?? {
      id: digestOf(JSON.stringify([rule.name, rule.epoch, key, tickMs])).slice(0, 20),
      startMs: tickMs,
    };

  for (const [key, alert] of alerts) {
    if (isUnknown || breached.has(key)) continue;
    alerts.delete(key);
    const value = key === OWN_KEY ? observation.value : alert.value;
    if ((alert.firingMs ?? alert.unknownMs) !== undefined) notify("resolved", { ...alert, value });
  }
  let isFiring = false;
  for (const [key, breach] of breached) {
    if (!alerts.has(key) && alerts.size >= MAX_ALERTS_PER_RULE) continue;
    const alert = { activeMs: tickMs, ...episode(key), ...breach };
    const fires = alert.firingMs === undefined && tickMs - alert.activeMs >= rule.forMs;
    alerts.set(key, fires ? notify("firing", { ...alert, firingMs: tickMs }) : alert);
    isFiring ||= fires || alert.firingMs !== undefined;
  }
  const state = isFiring ? "firing" : isUnknown ? "unknown" : alerts.size > 0 ? "pending" : "ok";
  const sinceMs = previous?.state === state ? previous.sinceMs : tickMs;
  if (state === "unknown") {
    const own = { labels: {}, ...episode(OWN_KEY), value: observation.value };
    const isDue = own.unknownMs === undefined && tickMs - sinceMs >= Math.max(rule.forMs, rule.everyMs);
    alerts.set(OWN_KEY, isDue ? notify("unknown", { ...own, unknownMs: tickMs }) : own);
  }
  return { status: { ...rest, tickMs, state, sinceMs, alerts: [...alerts.values()] }, events };
}

/** Returns the events that are still in effect. Alertmanager expires an alert unless it is sent again. */
export const openEvents = ({ alerts, tickMs, state, unknown }: RuleStatus): readonly AlertEvent[] =>
  alerts.flatMap((alert): AlertEvent[] => {
    const event = { tickMs, alert, ...(unknown !== undefined && { unknown }) };
    const firing = alert.firingMs === undefined ? [] : [{ ...event, state: "firing" as const }];
    return alert.unknownMs === undefined || state !== "unknown" ? firing : [...firing, { ...event, state }];
  });
