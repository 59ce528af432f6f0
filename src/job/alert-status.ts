/**
 * The state machine of an alert rule. It is a pure function of the observations, so every node, and a backtest, derives
 * the same states and the same episode IDs from the same ticks.
 */

import { definedOnly } from "../base/defined-only.js";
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
  /** Set if it is incomplete because a machine was slow. */
  readonly isLate?: true;
  /** The same as `unknown` for logs that `allow-missing` covers. It does not affect the state. */
  readonly omitted?: string;
  /** A warning that does not affect the state. */
  readonly note?: string;
  /** The start of the earliest gap in the window, if the lines that are missing there could meet the condition. */
  readonly gapFromMs?: number;
  /** For a rule on groups that fall silent, the {@link alertKeyOf} of those that have records and meet no condition. */
  readonly healthyKeys?: readonly string[];
  /** If asked for, a count of records for each tick up to this one, oldest first. See `late-records.ts`. */
  readonly counts?: readonly number[];
}

export interface Breach {
  /** Identifies the alert within its rule. Empty for a rule with a single alert. */
  readonly labels: Labels;
  readonly value: number | null;
  /** Readable details, such as `errors=12, total=80`. */
  readonly detail?: string;
  /** Set for a group without records. If it fires, it is remembered until this Unix time, even after its rule's query has lost it. */
  readonly expiresMs?: number;
}

/** One episode of an alert: from the first tick at which it was not ok until the next tick at which it is. */
export interface Alert extends Breach {
  readonly id: string;
  readonly startMs: number;
  /** The first tick at which the condition held. Absent if the episode has only been unknown. */
  readonly activeMs?: number;
  /** The tick at which it fired. */
  readonly firingMs?: number;
  /** The latest tick at which receivers were notified that the rule is unknown. */
  readonly unknownMs?: number;
  /** The tick at which `firing` followed that notification. */
  readonly resumedMs?: number;
  /** How often `firing` has followed another state. It distinguishes the notifications that repeat a state. */
  readonly round?: number;
  /** The first of the latest consecutive ticks at which only a gap or `keep_firing_for` kept the alert from ending. */
  readonly heldMs?: number;
  /** Set if it has ended because `expiresMs` has passed, and not because its group has records again. */
  readonly isExpired?: true;
}

export interface RuleStatus extends Pick<Observation, "tickMs" | "value" | "unknown" | "omitted" | "note"> {
  readonly state: RuleState;
  /** The first tick with this state. */
  readonly sinceMs: number;
  readonly alerts: readonly Alert[];
}

/** A change that receivers are notified of. `alert.id`, `alert.round` and `state` identify it. */
export interface AlertEvent {
  readonly state: "firing" | "resolved" | "unknown";
  readonly tickMs: number;
  readonly alert: Alert;
  /** Why the rule's logs are incomplete at this tick. */
  readonly unknown?: string;
  /** See {@link Observation.omitted}. */
  readonly omitted?: string;
  /** Set if a backfill found the event: the tick at which the backfill ran, and the event's position in its results. */
  readonly backfill?: { readonly tickMs: number; readonly index: number };
  /** Set on a resolution that directly follows its `firing`, because one backfill found both. */
  readonly isImmediate?: true;
  /** Set on the events of `logmr alerts send-test`, whose text is the description of their rule. */
  readonly isTest?: true;
}

/** The outcome of applying observations to a status. */
export interface Transition {
  readonly status: RuleStatus;
  readonly events: readonly AlertEvent[];
}

/** A rule's alerts and notifications must fit into one message between nodes. Further breaches share the {@link OVERFLOW} alert. */
export const MAX_ALERTS_PER_RULE = 2000;
const CHARACTERS_PER_ALERT = 200;
const OVERFLOW: Labels = { overflow: "true" };

/** An alert with long labels counts as several toward the limit. */
export const weightOf = ({ labels, detail = "" }: Breach): number =>
  1 + Math.floor((JSON.stringify(labels).length + detail.length) / CHARACTERS_PER_ALERT);

export interface Timing extends Pick<AlertRule, "name" | "everyMs" | "forMs" | "keepFiringMs"> {
  /** Distinguishes a rule from a deleted one of the same name, which may have used the same tick for an ID. */
  readonly epoch?: number;
  /** False if the observation is incomplete only because earlier ticks await their backfill. */
  readonly notifiesUnknown?: boolean;
}

/** Identifies an alert within its rule, across episodes. */
export const alertKeyOf = ({ labels }: Pick<Breach, "labels">): string => JSON.stringify(Object.entries(labels).sort());

/** The alert without labels also reports that its rule is unknown, so that an outage and its cause are one episode. */
const OWN_KEY = alertKeyOf({ labels: {} });
const OVERFLOW_KEY = alertKeyOf({ labels: OVERFLOW });

/** Whether the alert's latest notification is `unknown`. */
export const isReportedUnknown = ({ unknownMs, resumedMs }: Alert): boolean =>
  unknownMs !== undefined && resumedMs === undefined;

/** Returns the alert as it is notified as `firing` after a notification of another state. */
export const repeated = (alert: Alert, tickMs: number): Alert => ({
  ...alert,
  resumedMs: tickMs,
  round: (alert.round ?? 0) + 1,
});

/** Returns the alert as it is notified as `firing`, for the first time or after `unknown`. */
export const firedAt = (alert: Alert, tickMs: number): Alert => ({
  firingMs: tickMs,
  ...(isReportedUnknown(alert) ? repeated(alert, tickMs) : alert),
});

/** Returns the alert as it is notified as `unknown`. */
const unknownAt = ({ resumedMs: _, ...alert }: Alert, tickMs: number): Alert => ({
  ...alert,
  unknownMs: tickMs,
});

/** Returns the silent groups that expire early, so that new breaches have room. The oldest go first. */
function displacedKeys(alerts: ReadonlyMap<string, Alert>, breached: ReadonlyMap<string, Breach>): ReadonlySet<string> {
  const excess = new Set([...alerts.keys(), ...breached.keys()]).size - MAX_ALERTS_PER_RULE;
  const remembered = [...alerts]
    .filter(([key, { expiresMs }]) => expiresMs !== undefined && !breached.has(key))
    .sort(([, one], [, other]) => (one.expiresMs ?? 0) - (other.expiresMs ?? 0));
  return new Set(remembered.slice(0, Math.max(0, excess)).map(([key]) => key));
}

/** Replaces the breaches beyond the limit with one that counts them. Open alerts keep their place. */
function withinLimit(rule: Timing, alerts: ReadonlyMap<string, Alert>, observation: Observation): Observation {
  const { breaches, unknown, gapFromMs, note } = observation;
  const keys = new Set(breaches.map(alertKeyOf));
  const mayAllStay = (unknown ?? gapFromMs ?? rule.keepFiringMs) !== undefined;
  let weight = 0;
  for (const [key, alert] of alerts)
    if ((mayAllStay || keys.has(key)) && key !== OVERFLOW_KEY) weight += weightOf(alert);
  const admitted = breaches.filter((breach) => {
    if (alerts.has(alertKeyOf(breach))) return true;
    weight += weightOf(breach);
    return weight <= MAX_ALERTS_PER_RULE;
  });
  const value = breaches.length - admitted.length;
  if (value === 0) return observation;
  const detail = `${value} more ${value === 1 ? "alert exceeds" : "alerts exceed"} the limit of a rule; group by fewer columns`;
  return {
    ...observation,
    breaches: [...admitted, { labels: OVERFLOW, value, detail }],
    note: [detail, note ?? []].flat().join("; "),
  };
}

/** A group expires after the first of its consecutive ticks without records. */
function withBreach<Episode extends Partial<Alert>>(
  { expiresMs, ...episode }: Episode,
  breach: Breach,
): Omit<Episode, "expiresMs"> & Breach {
  return { ...episode, ...breach, ...(breach.expiresMs !== undefined && expiresMs !== undefined && { expiresMs }) };
}

/**
 * Applies the next observation. `previous` is undefined for a new rule. An incomplete observation never resolves an
 * alert. `unknown` is notified once it has lasted for `forMs`, and at least two ticks, so a restart does not page.
 *
 * An alert whose condition stops holding stays as it is until the window has passed the gaps that had begun by then. Later gaps
 * do not extend it, or it would never end where pods come and go.
 */
export function advanceRule(rule: Timing, previous: RuleStatus | undefined, observed: Observation): Transition {
  const alerts = new Map(previous?.alerts.map((alert) => [alertKeyOf(alert), alert]));
  const observation = withinLimit(rule, alerts, observed);
  const {
    tickMs,
    breaches,
    gapFromMs = Number.POSITIVE_INFINITY,
    isLate: _,
    counts: __,
    healthyKeys,
    ...rest
  } = observation;
  const [isUnknown, healthy] = [observation.unknown !== undefined, healthyKeys && new Set(healthyKeys)];
  const breached = new Map(breaches.map((breach) => [alertKeyOf(breach), breach]));
  const events: AlertEvent[] = [];
  const notify = (state: AlertEvent["state"], alert: Alert): Alert => {
    events.push({ state, tickMs, alert, ...definedOnly({ unknown: rest.unknown, omitted: rest.omitted }) });
    return alert;
  };
  const newEpisode = (key: string): Pick<Alert, "id" | "startMs"> => ({
    id: digestOf(JSON.stringify([rule.name, rule.epoch, key, tickMs])).slice(0, 20),
    startMs: tickMs,
  });
  const episode = (key: string): Pick<Alert, "id" | "startMs"> & Partial<Alert> => alerts.get(key) ?? newEpisode(key);

  const displaced = displacedKeys(alerts, breached);
  let isFiring = false;
  for (const [key, { heldMs = tickMs, ...alert }] of alerts) {
    if (breached.has(key)) alerts.set(key, alert);
    if (isUnknown || breached.has(key)) continue;
    const isSilent = alert.firingMs !== undefined && alert.expiresMs !== undefined && healthy?.has(key) === false;
    if (isSilent && tickMs < (alert.expiresMs ?? 0) && !displaced.has(key)) {
      isFiring = true;
      continue;
    }
    const keepsFiring = alert.firingMs !== undefined && tickMs - heldMs < (rule.keepFiringMs ?? 0);
    if (keepsFiring || (alert.activeMs !== undefined && gapFromMs < heldMs)) {
      alerts.set(key, { ...alert, heldMs });
      isFiring ||= alert.firingMs !== undefined;
      continue;
    }
    alerts.delete(key);
    const value = key === OWN_KEY ? observation.value : alert.value;
    if ((alert.firingMs ?? alert.unknownMs) !== undefined)
      notify("resolved", { ...alert, value, ...(isSilent && { isExpired: true }) });
  }
  for (const [key, breach] of breached) {
    const alert = { activeMs: tickMs, ...withBreach(episode(key), breach) };
    const holds = alert.firingMs !== undefined || tickMs - alert.activeMs >= rule.forMs;
    isFiring ||= holds;
    if (holds && (alert.firingMs === undefined || isReportedUnknown(alert))) {
      alerts.set(key, notify("firing", firedAt(alert, tickMs)));
    } else if (!isUnknown && isReportedUnknown(alert)) {
      // `pending` has no notification, so the outage ends as an episode of its own.
      notify("resolved", alert);
      alerts.set(key, { ...newEpisode(key), activeMs: alert.activeMs, ...breach });
    } else alerts.set(key, alert);
  }
  const state = isFiring ? "firing" : isUnknown ? "unknown" : alerts.size > 0 ? "pending" : "ok";
  const sinceMs = previous?.state === state ? previous.sinceMs : tickMs;
  if (state === "unknown") {
    const own = { labels: {}, ...episode(OWN_KEY), value: observation.value };
    const isDue = !isReportedUnknown(own) && tickMs - sinceMs >= Math.max(rule.forMs, rule.everyMs);
    alerts.set(OWN_KEY, isDue && rule.notifiesUnknown !== false ? notify("unknown", unknownAt(own, tickMs)) : own);
  }
  return { status: { ...rest, tickMs, state, sinceMs, alerts: [...alerts.values()] }, events };
}

/** Returns the events that are still in effect. Alertmanager expires an alert unless it is sent again. */
export const openEvents = ({ alerts, tickMs, state, unknown, omitted }: RuleStatus): readonly AlertEvent[] =>
  alerts.flatMap((alert): AlertEvent[] => {
    const event = { tickMs, alert, ...definedOnly({ unknown, omitted }) };
    const firing = alert.firingMs === undefined ? [] : [{ ...event, state: "firing" as const }];
    return !isReportedUnknown(alert) || state !== "unknown" ? firing : [...firing, { ...event, state }];
  });
