/**
 * Corrects a rule's status once the ticks that lacked logs, or were skipped, have been evaluated again. The ticks are
 * replayed as in a backtest. The result is then reconciled with what receivers were sent in the meantime.
 */

import { definedOnly } from "../base/defined-only.js";
import { digestOf } from "../base/digest.js";
import { groupBy } from "../base/group-by.js";
import { isoTime } from "../base/iso-time.js";
import {
  type Alert,
  type AlertEvent,
  advanceRule,
  alertKeyOf,
  firedAt,
  isReportedUnknown,
  type Observation,
  type RuleStatus,
  repeated,
  type Timing,
  type Transition,
} from "./alert-status.js";

/** An episode that fired in the replay. */
interface Episode {
  /** The alert as it fired. */
  readonly fired: Alert;
  /** See {@link Observation.omitted}. */
  readonly omitted?: string | undefined;
  readonly resolution?: AlertEvent;
}

export interface Backfill {
  /** The first tick that lacked logs. No alert has resolved since then. */
  readonly fromMs: number;
  /** Complete observations of the ticks from `fromMs` on, in order. */
  readonly earlier: readonly Observation[];
  /** The complete observation of the current tick. */
  readonly latest: Observation;
}

/**
 * Returns the status after the latest tick, and the events that receivers lack, in the order of their delivery. Ticks
 * that `earlier` omits are reported as an `unknown` episode.
 */
export function backfillRule(rule: Timing, live: RuleStatus | undefined, backfill: Backfill): Transition {
  const { tickMs, value } = backfill.latest;
  const { status, episodes } = replay(rule, live, backfill);
  const notified = (live?.alerts ?? []).filter((alert) => (alert.firingMs ?? alert.unknownMs) !== undefined);
  const sentAs = new Map<Episode, Alert>();
  const events = [...lostTicks(rule, backfill)];
  const episodesByKey = groupBy(episodes, ({ fired }) => alertKeyOf(fired));
  for (const alert of notified) {
    const episode = episodeOf(alert, episodesByKey.get(alertKeyOf(alert)) ?? []);
    if (episode !== undefined) sentAs.set(episode, alert);
    else events.push({ state: "resolved", tickMs, alert: { ...alert, value } });
  }
  const alerts = new Map(status.alerts.map((alert) => [alert.id, alert]));
  const notifiedIds = new Set(notified.map(({ id }) => id));
  const keysWithEvents = new Set(events.map(({ alert }) => alertKeyOf(alert)));
  for (const episode of episodes) {
    const { fired, omitted, resolution } = episode;
    const sent = sentAs.get(episode);
    // An outage and the burst that was notified during it share an ID, which an earlier burst derives too.
    const id = notifiedIds.has(fired.id) ? digestOf(fired.id).slice(0, 20) : fired.id;
    const known = sent === undefined ? { ...fired, id } : { ...fired, ...identityOf(sent) };
    // The last notification of an alert that is still firing must be `firing`.
    const isFollowed = keysWithEvents.has(alertKeyOf(fired));
    const isDue = sent?.firingMs === undefined || (resolution === undefined && (isReportedUnknown(sent) || isFollowed));
    const alert = !isDue ? known : sent?.firingMs === undefined ? firedAt(known, tickMs) : repeated(known, tickMs);
    const current = resolution === undefined ? alerts.get(fired.id) : undefined;
    if (sent?.firingMs === undefined)
      events.push({ state: "firing", tickMs: fired.firingMs ?? tickMs, alert, ...definedOnly({ omitted }) });
    else if (isDue) events.push({ state: "firing", tickMs, alert: { ...alert, ...current, ...identityOf(alert) } });
    if (resolution !== undefined) {
      const ended = { ...resolution.alert, ...identityOf(alert) };
      events.push({ ...resolution, alert: ended, ...(isDue && { isImmediate: true }) });
    }
    if (isDue || resolution !== undefined) keysWithEvents.add(alertKeyOf(fired));
    if (current !== undefined) alerts.set(fired.id, { ...current, ...identityOf(alert) });
  }
  return {
    status: { ...status, alerts: [...alerts.values()] },
    events: events.map((event, index) => ({ ...event, backfill: { tickMs, index } })),
  };
}

/** Returns the part of an alert that records what receivers were sent. */
function identityOf({
  labels: _labels,
  value: _value,
  detail: _detail,
  activeMs: _activeMs,
  heldMs: _heldMs,
  ...identity
}: Alert) {
  return identity;
}

/** Rewinds the status to the tick before `fromMs`, and applies the observations. Episodes are in the order of firing. */
function replay(
  rule: Timing,
  live: RuleStatus | undefined,
  { fromMs, earlier, latest }: Backfill,
): { readonly status: RuleStatus; readonly episodes: readonly Episode[] } {
  const before = (live?.alerts ?? []).flatMap(({ firingMs, unknownMs: _, resumedMs: __, ...alert }): Alert[] =>
    (alert.activeMs ?? fromMs) < fromMs
      ? [{ ...alert, ...(firingMs !== undefined && firingMs < fromMs && { firingMs }) }]
      : [],
  );
  const episodes = new Map<string, Episode>();
  for (const alert of before) if (alert.firingMs !== undefined) episodes.set(alert.id, { fired: alert });
  const advance = (previous: RuleStatus | undefined, observation: Observation): RuleStatus => {
    const { status, events } = advanceRule(rule, previous, observation);
    for (const event of events) {
      const episode = episodes.get(event.alert.id) ?? { fired: event.alert, omitted: event.omitted };
      episodes.set(event.alert.id, { ...episode, ...(event.state === "resolved" && { resolution: event }) });
    }
    return status;
  };
  const status = advance(earlier.reduce(advance, live && { ...live, alerts: before }), latest);
  return { status, episodes: [...episodes.values()] };
}

/** Returns the episode of the replay that continues an alert that receivers have, among those with its labels. */
function episodeOf(sent: Alert, candidates: readonly Episode[]): Episode | undefined {
  const { firingMs } = sent;
  const sameId = candidates.find(({ fired }) => fired.id === sent.id);
  if (firingMs === undefined) return sameId ?? candidates.find(({ resolution }) => resolution === undefined);
  const includesFiring = ({ fired, resolution }: Episode): boolean =>
    (fired.activeMs ?? fired.startMs) <= firingMs && (resolution === undefined || firingMs < resolution.tickMs);
  return candidates.find(includesFiring) ?? sameId;
}

/** Returns an episode that reports the ticks that will never be evaluated, or nothing if there are none. */
function lostTicks({ name, epoch, everyMs }: Timing, { fromMs, earlier, latest }: Backfill): readonly AlertEvent[] {
  const lost = Math.round((latest.tickMs - fromMs) / everyMs) - earlier.length;
  if (lost <= 0) return [];
  const id = digestOf(JSON.stringify([name, epoch, "lost", fromMs])).slice(0, 20);
  const { tickMs } = latest;
  const alert = { id, labels: {}, value: null, startMs: fromMs, unknownMs: tickMs };
  const ticks = lost === 1 ? "1 tick since" : `${lost} ticks since`;
  const unknown = `${ticks} ${isoTime(fromMs)} could not be evaluated; replay the period with logmr alerts test`;
  return [
    { state: "unknown", tickMs, alert, unknown },
    { state: "resolved", tickMs, alert },
  ];
}
