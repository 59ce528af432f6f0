/**
 * Corrects a rule's status after ticks have been evaluated again with late records. The ticks are replayed as in a backtest. An episode
 * of the replay is notified only if no notified one overlaps it, so nothing is repeated or retracted.
 */

import { digestOf } from "../base/digest.js";
import { groupBy } from "../base/group-by.js";
import {
  type Alert,
  type AlertEvent,
  advanceRule,
  alertKeyOf,
  type Observation,
  type RuleStatus,
  type Timing,
  type Transition,
} from "./alert-status.js";

/** An episode that has fired and resolved. `key` is a digest of its labels. It was active from `fromMs` until before `untilMs`. */
export type EndedEpisode = readonly [key: string, fromMs: number, untilMs: number];

export interface Correction {
  /** Complete observations up to the tick of the status, in order. They need not be consecutive. */
  readonly observations: readonly Observation[];
  /** The ticks whose windows have gained records. */
  readonly changedMs: readonly number[];
  readonly ended: readonly EndedEpisode[];
}

interface Episode {
  /** The alert as it fired, or as it is pending. */
  readonly alert: Alert;
  readonly resolution?: AlertEvent;
  /** The alert at the tick of the status, if it has not resolved. */
  readonly current?: Alert;
}

const shortKeyOf = (alert: Alert): string => digestOf(alertKeyOf(alert)).slice(0, 12);

export const endedEpisodesOf = (events: readonly AlertEvent[]): readonly EndedEpisode[] =>
  events.flatMap(({ state, tickMs, alert }): EndedEpisode[] =>
    state === "resolved" && alert.firingMs !== undefined
      ? [[shortKeyOf(alert), alert.activeMs ?? alert.firingMs, tickMs]]
      : [],
  );

/** `live` must be complete. The events are in the order of their delivery. */
export function correctRule(
  rule: Timing,
  live: RuleStatus,
  { observations, changedMs, ended }: Correction,
): Transition {
  const alerts = new Map(live.alerts.map((alert) => [alertKeyOf(alert), alert]));
  const endedByKey = groupBy(ended, ([key]) => key);
  const events: AlertEvent[] = [];
  for (const { alert, resolution, current } of replay(rule, observations, live.tickMs)) {
    const [fromMs, untilMs] = [alert.activeMs ?? alert.startMs, resolution?.tickMs ?? Number.POSITIVE_INFINITY];
    const isNotified = endedByKey.get(shortKeyOf(alert))?.some(([, from, until]) => from < untilMs && fromMs < until);
    // Receivers would take the resolution of an earlier episode for that of the open one.
    const isOpen = alerts.get(alertKeyOf(alert))?.firingMs !== undefined;
    if (isNotified || isOpen || !changedMs.some((tickMs) => tickMs >= fromMs && tickMs < untilMs)) continue;
    // An outage that began at the same tick has used the ID of the replay.
    const id = digestOf(`late ${alert.id}`).slice(0, 20);
    if (alert.firingMs !== undefined) events.push({ state: "firing", tickMs: alert.firingMs, alert: { ...alert, id } });
    if (resolution !== undefined) events.push({ ...resolution, alert: { ...resolution.alert, id } });
    if (current !== undefined) alerts.set(alertKeyOf(alert), { ...current, id });
  }
  return { status: { ...live, alerts: [...alerts.values()] }, events };
}

/** Returns the episodes that fire, in that order, and then those that are pending at `lastMs`. A tick that is omitted ends an episode. */
function replay(rule: Timing, observations: readonly Observation[], lastMs: number): readonly Episode[] {
  const episodes = new Map<string, Episode>();
  const record = (event: AlertEvent): void => {
    const { alert } = episodes.get(event.alert.id) ?? event;
    episodes.set(alert.id, { alert, ...(event.state === "resolved" && { resolution: event }) });
  };
  let status: RuleStatus | undefined;
  for (const [index, observation] of observations.entries()) {
    const { status: next, events } = advanceRule(rule, status, observation);
    for (const event of events) record(event);
    const tickMs = observation.tickMs + rule.everyMs;
    const isCut = observation.tickMs < lastMs && observations[index + 1]?.tickMs !== tickMs;
    for (const alert of isCut ? next.alerts : [])
      if (alert.firingMs !== undefined) record({ state: "resolved", tickMs, alert });
    status = isCut ? undefined : next;
  }
  for (const current of status?.alerts ?? [])
    episodes.set(current.id, { alert: current, ...episodes.get(current.id), current });
  return [...episodes.values()];
}

/** Joins the events of a correction with those of the tick that has found them, which are delivered after them. */
export function withCorrection({ status, events }: Transition, corrected: readonly AlertEvent[]): Transition {
  if (corrected.length === 0) return { status, events };
  const { tickMs } = status;
  const ids = new Set(corrected.map(({ alert }) => alert.id));
  const found = corrected.map((event, at) => ({ ...event, backfill: { tickMs, index: at - corrected.length - 1 } }));
  const isImmediate = ({ state, alert }: AlertEvent): boolean => state === "resolved" && ids.has(alert.id);
  return {
    status,
    events: [...found, ...events].map((event) => (isImmediate(event) ? { ...event, isImmediate: true } : event)),
  };
}
