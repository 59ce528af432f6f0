/** A rule's notifications. The list is both its history and its outbox, and replicas merge it as a set. */

import { canonicalJson } from "../../base/canonical-json.js";
import { compare } from "../../base/compare.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import type { AlertRule, Labels } from "../../job/alert-rule.js";
import {
  type AlertEvent,
  alertKeyOf,
  isReportedUnknown,
  MAX_ALERTS_PER_RULE,
  openEvents,
  type RuleStatus,
  repeated,
  type Transition,
  weightOf,
} from "../../job/alert-status.js";

/** An outcome only advances, in this order. */
const OUTCOMES = ["pending", "silenced", "failed", "sent"] as const;
export type DeliveryOutcome = (typeof OUTCOMES)[number];

export interface Delivery {
  readonly receiver: string;
  readonly outcome: DeliveryOutcome;
  /** Why an attempt failed. Only a delivery that is pending or has failed has one. */
  readonly error?: DeliveryError;
}

export interface DeliveryError {
  /** One line without the receiver's URL, such as `the receiver responded with status 404: no_service`. */
  readonly message: string;
  /** The name of the node that made the attempt. */
  readonly node: string;
  /** Unix milliseconds. */
  readonly timeMs: number;
}

export interface Notification {
  readonly event: AlertEvent;
  readonly deliveries: readonly Delivery[];
}

/** Episodes that have resolved and have been delivered are kept as history. */
const MAX_SETTLED_EPISODES = 20;
/** Bounds the outbox while a receiver is down. All alerts can resolve at once. The oldest resolved episodes are dropped first. */
const MAX_RESOLVED_WEIGHT = MAX_ALERTS_PER_RULE + 300;
/** Bounds the history of an episode that keeps alternating between `firing` and `unknown`. */
const MAX_ROUNDS = 5;

const roundOf = ({ alert }: AlertEvent): number => alert.round ?? 0;

export const eventKeyOf = (event: AlertEvent): string =>
  `${event.alert.id} ${event.state} ${event.state === "resolved" ? 0 : roundOf(event)}`;

const texts = new WeakMap<AlertEvent, string>();
const textOf = (event: AlertEvent): string => getOrCreate(texts, event, () => canonicalJson(event));

const compareEvents = ({ event: left }: Notification, { event: right }: Notification): number =>
  left.tickMs - right.tickMs || compare(textOf(left), textOf(right));

export const isPending = ({ deliveries }: Notification): boolean =>
  deliveries.some(({ outcome }) => outcome === "pending");

/** Returns the union of two lists, oldest first, without the episodes beyond the limits. */
export function mergeNotifications(
  left: readonly Notification[],
  right: readonly Notification[],
): readonly Notification[] {
  const byKey = new Map<string, Notification>();
  for (const { event, deliveries } of [...left, ...right].sort(compareEvents)) {
    const first = byKey.get(eventKeyOf(event));
    const merged = mergeDeliveries([...(first?.deliveries ?? []), ...deliveries]);
    byKey.set(eventKeyOf(event), { event: first?.event ?? event, deliveries: merged });
  }
  const all = [...byKey.values()];
  const undelivered = new Set(all.filter(isPending).map(idOf));
  const resolved = all.filter(isResolution);
  const settled = resolved.filter((resolution) => !undelivered.has(idOf(resolution)));
  let weight = 0;
  const excess = resolved.toReversed().filter(({ event }) => {
    weight += weightOf(event.alert);
    return weight > MAX_RESOLVED_WEIGHT;
  });
  const dropped = new Set([...settled.slice(0, -MAX_SETTLED_EPISODES), ...excess].map(idOf));
  const rounds = new Map<string, number>();
  for (const { event } of all) rounds.set(event.alert.id, Math.max(rounds.get(event.alert.id) ?? 0, roundOf(event)));
  const isRecent = ({ event }: Notification): boolean =>
    event.state === "resolved" || roundOf(event) > (rounds.get(event.alert.id) ?? 0) - MAX_ROUNDS;
  return all.filter((notification) => !dropped.has(idOf(notification)) && isRecent(notification));
}

/** Sorts a list by when its events were found. The events of a backfill follow the others of the tick at which it ran. */
export const inDeliveryOrder = (notifications: readonly Notification[]): readonly Notification[] =>
  notifications.toSorted(
    ({ event: left }, { event: right }) =>
      (left.backfill ?? left).tickMs - (right.backfill ?? right).tickMs ||
      (left.backfill?.index ?? -1) - (right.backfill?.index ?? -1) ||
      roundOf(left) - roundOf(right),
  );

function mergeDeliveries(deliveries: readonly Delivery[]): readonly Delivery[] {
  const sorted = deliveries.toSorted(
    (left, right) =>
      compare(left.receiver, right.receiver) ||
      OUTCOMES.indexOf(left.outcome) - OUTCOMES.indexOf(right.outcome) ||
      (left.error?.timeMs ?? 0) - (right.error?.timeMs ?? 0) ||
      compare(canonicalJson(left), canonicalJson(right)),
  );
  return sorted.filter(({ receiver }, index) => sorted[index + 1]?.receiver !== receiver);
}

const idOf = ({ event }: Notification): string => event.alert.id;
const isResolution = ({ event }: Notification): boolean => event.state === "resolved";

/** Returns the `firing` and `unknown` notifications of the episodes that have not resolved. */
export function unresolved(notifications: readonly Notification[]): readonly Notification[] {
  const resolved = new Set(notifications.filter(isResolution).map(idOf));
  return notifications.filter((notification) => !resolved.has(idOf(notification)));
}

const pendingFor = (receivers: readonly string[]): readonly Delivery[] =>
  receivers.map((receiver) => ({ receiver, outcome: "pending" }));

/** Adjusts a status to the notifications, which after a partition include those of a status that lost the merge. */
export function reconcile(status: RuleStatus, known: readonly Notification[]): RuleStatus {
  // Receivers ignore an ID that has resolved, so a breach that continues needs a new episode.
  const resolved = new Set(known.filter(isResolution).map(idOf));
  const latest = new Map(inDeliveryOrder(known).map(({ event }) => [alertKeyOf(event.alert), event]));
  const alerts = status.alerts
    .filter(({ id }) => !resolved.has(id))
    .map((alert) => {
      const last = latest.get(alertKeyOf(alert));
      const isContradicted = last !== undefined && last.state !== "firing" && last.tickMs < status.tickMs;
      const mustRepeat = isContradicted && alert.firingMs !== undefined && !isReportedUnknown(alert);
      return mustRepeat && status.state === "firing" ? repeated(alert, status.tickMs) : alert;
    });
  return { ...status, alerts };
}

/**
 * Returns the notifications to add after a transition. The episodes of a status that lost a merge are resolved together
 * with the alert that has their labels.
 */
export function notificationsOf(
  { notify }: Pick<AlertRule, "notify">,
  { status, events }: Transition,
  known: readonly Notification[],
): readonly Notification[] {
  const byKey = new Map(known.map(({ event }) => [eventKeyOf(event), event]));
  const starts = events.filter(({ state }) => state !== "resolved");
  const found = new Set(starts.map(eventKeyOf));
  // Open events are repeated, so that a receiver that was added to the rule gets them too.
  const open = openEvents(status).filter((event) => !found.has(eventKeyOf(event)));
  const opened = [...starts, ...open].map((event) => ({
    event: byKey.get(eventKeyOf(event)) ?? event,
    deliveries: pendingFor(notify),
  }));
  const active = new Set(status.alerts.map(alertKeyOf));
  const ended = status.unknown === undefined ? unresolved([...known, ...opened]) : [];
  const resolutions = new Map(
    events.filter(({ state }) => state === "resolved").map((event) => [event.alert.id, event]),
  );
  const closed = ended.flatMap(({ event: { alert }, deliveries }): Notification[] => {
    const own = resolutions.get(alert.id);
    if (own === undefined && active.has(alertKeyOf(alert))) return [];
    const event = own ?? { state: "resolved", tickMs: status.tickMs, alert };
    return [{ event, deliveries: pendingFor(deliveries.map(({ receiver }) => receiver)) }];
  });
  return [...opened, ...closed];
}

/** What to do now with a pending delivery. */
export interface DeliveryStep {
  readonly action: "send" | "drop";
  readonly event: AlertEvent;
  readonly receiver: string;
}

/** Returns the steps that are due. Each receiver gets the notifications of an alert one at a time, in order. */
export function dueSteps(
  notifications: readonly Notification[],
  isSilenced: (labels: Labels) => boolean,
): readonly DeliveryStep[] {
  if (!notifications.some(isPending)) return [];
  const all = inDeliveryOrder(notifications);
  const episodes = groupBy(all, idOf);
  const busy = new Set<string>();
  return all.flatMap((notification) =>
    notification.deliveries.flatMap(({ receiver, outcome }): DeliveryStep[] => {
      const { event } = notification;
      const sequence = `${receiver} ${alertKeyOf(event.alert)}`;
      if (outcome !== "pending" || busy.has(sequence)) return [];
      const action = actionOf(
        episodes.get(idOf(notification)) ?? [],
        notification,
        receiver,
        isSilenced(event.alert.labels),
      );
      if (action === "send") busy.add(sequence);
      return action === "wait" ? [] : [{ action, event, receiver }];
    }),
  );
}

/** A delivery that was given up, although its alert is still in that state. */
export interface LostDelivery {
  readonly event: AlertEvent;
  readonly receiver: string;
  readonly error: DeliveryError;
}

export function lostDeliveries(notifications: readonly Notification[]): readonly LostDelivery[] {
  if (!notifications.some(({ deliveries }) => deliveries.some(({ outcome }) => outcome === "failed"))) return [];
  const open = inDeliveryOrder(unresolved(notifications));
  const latest = new Map(open.map((notification) => [alertKeyOf(notification.event.alert), notification]));
  return [...latest.values()].flatMap(({ event, deliveries }) =>
    deliveries.flatMap(({ receiver, outcome, error }) =>
      outcome === "failed" && error ? { event, receiver, error } : [],
    ),
  );
}

const outcomeFor = ({ deliveries }: Notification, receiver: string): DeliveryOutcome | undefined =>
  deliveries.find((delivery) => delivery.receiver === receiver)?.outcome;

/**
 * A silence holds back the start of an episode until the silence ends, and drops the episode if it resolves first. A
 * resolution follows only a start that was not dropped.
 */
function actionOf(
  episode: readonly Notification[],
  notification: Notification,
  receiver: string,
  isSilenced: boolean,
): DeliveryStep["action"] | "wait" {
  if (!isResolution(notification)) {
    // A repeated state is stale once its episode has been resolved.
    const isOutdated = episode.some((other) => isResolution(other) && outcomeFor(other, receiver) === "sent");
    if (isOutdated && roundOf(notification.event) > 0) return "drop";
    return !isSilenced ? "send" : episode.some(isResolution) ? "drop" : "wait";
  }
  const starts = episode.flatMap((other) => (isResolution(other) ? [] : (outcomeFor(other, receiver) ?? [])));
  if (starts.includes("pending")) return "wait";
  return starts.every((outcome) => outcome === "silenced") ? "drop" : "send";
}

/** The notifications of a rule that a receiver has not accepted. */
export interface FailingDeliveries {
  readonly receiver: string;
  readonly count: number;
  /** The latest of them. */
  readonly latest: Delivery;
}

/**
 * Returns the deliveries to a receiver that have failed at least once, and those that wait for them. A delivery that was
 * given up counts until the receiver accepts a later one, which must be of the same episode while that episode is open.
 */
export function failingDeliveries(
  notifications: readonly Notification[],
  receiver: string,
): FailingDeliveries | undefined {
  const open = new Set(unresolved(notifications).map(idOf));
  const accepted = new Set<string>();
  const undelivered: Delivery[] = [];
  for (const notification of inDeliveryOrder(notifications).toReversed()) {
    const id = idOf(notification);
    const delivery = notification.deliveries.find((each) => each.receiver === receiver);
    const isSuperseded = open.has(id) ? accepted.has(id) : accepted.size > 0;
    if (delivery?.outcome === "sent") accepted.add(id);
    if (delivery?.outcome === "pending" || (delivery?.outcome === "failed" && !isSuperseded))
      undelivered.push(delivery);
  }
  const latest = undelivered.find(({ outcome, error }) => outcome === "failed" || error !== undefined);
  return latest && { receiver, count: undelivered.length, latest };
}
