/** Describes rules for clients and metrics. */

import { definedOnly } from "../../base/defined-only.js";
import { isoTime } from "../../base/iso-time.js";
import type { AlertTable, LiveRule } from "../../cluster/alerts/alert-table.js";
import type { FailingReceiver, ListedAlert, ListedRule } from "../../cluster/alerts/listed-rule.js";
import { failingDeliveries, inDeliveryOrder, isPending } from "../../cluster/alerts/notifications.js";
import { withoutMasks } from "../../job/masks.js";

/** A rule whose evaluation is overdue by one interval plus this time is no longer reported as ok. */
const OVERDUE_MS = 30_000;

/** What the metrics report about a rule. */
export interface ShownState extends Pick<ListedRule, "name" | "state" | "value"> {
  /** See {@link ListedRule.delayMs}. */
  readonly delayMs: number;
  readonly isSilenced: boolean;
  /** The number of notifications that await delivery. */
  readonly undelivered: number;
  /** The number of deliveries that are failing or were given up. */
  readonly failing: number;
}

export function shownState(table: AlertTable, entry: LiveRule, wallMs: number, stopped?: string): ShownState {
  const { name } = entry;
  const undelivered = table.get("notifications", name)?.value.filter(isPending).length ?? 0;
  const isSilenced = table.silenceOf(name, wallMs) !== undefined;
  const failing = failingReceivers(table, entry).reduce((sum, { notifications }) => sum + notifications, 0);
  const delayMs = delayOf(table, entry, wallMs);
  return { name, ...stateOf(table, entry, wallMs, stopped), delayMs, isSilenced, undelivered, failing };
}

function delayOf(table: AlertTable, { name, version, value: { rule, appliedMs } }: LiveRule, wallMs: number): number {
  const last = table.get("evaluation", name)?.value;
  if (last?.ruleVersion !== version) return Math.max(0, Math.round(wallMs - appliedMs));
  const nextMs = Math.max(last.status.tickMs + rule.everyMs, appliedMs);
  return Math.max(last.delayMs ?? last.elapsedMs, Math.round(wallMs - nextMs));
}

function failingReceivers(table: AlertTable, { name, value: { rule } }: LiveRule): readonly FailingReceiver[] {
  const notifications = table.get("notifications", name)?.value ?? [];
  return rule.notify
    .flatMap((receiver) => failingDeliveries(notifications, receiver) ?? [])
    .map(({ receiver, count, latest: { outcome, error } }) => ({
      receiver,
      notifications: count,
      isRetrying: outcome === "pending",
      error: error?.message ?? null,
      node: error?.node ?? null,
    }));
}

/** `stopped` is the reason why the rule may no longer run, if there is one. */
function stateOf(
  table: AlertTable,
  { name, version, value: { rule, appliedMs } }: LiveRule,
  wallMs: number,
  stopped: string | undefined,
): Pick<ListedRule, "state" | "value" | "reason"> & { readonly sinceMs: number } {
  const last = table.get("evaluation", name)?.value;
  const unknown = (reason: string, sinceMs: number) => ({ state: "unknown" as const, value: null, reason, sinceMs });
  if (last?.ruleVersion !== version) return unknown(stopped ?? "not evaluated yet", appliedMs);
  const { state, value, sinceMs, tickMs, unknown: reason = null } = last.status;
  const isOverdue = wallMs > tickMs + 2 * rule.everyMs + OVERDUE_MS;
  const problem = stopped ?? (isOverdue ? `not evaluated since ${isoTime(tickMs)}` : undefined);
  const firedMs = state === "firing" ? last.status.alerts.flatMap(({ firingMs }) => firingMs ?? []) : [];
  if (problem === undefined) return { state, value, reason, sinceMs: Math.min(sinceMs, ...firedMs) };
  return unknown(problem, state === "unknown" ? sinceMs : tickMs);
}

export function listedRule(table: AlertTable, entry: LiveRule, wallMs: number, stopped?: string): ListedRule {
  const { name } = entry;
  const { file, applier, appliedMs } = entry.value;
  const { format, ...rule } = entry.value.rule;
  const { state, value, sinceMs, reason } = stateOf(table, entry, wallMs, stopped);
  const last = table.get("evaluation", name)?.value;
  const tickMs = last?.status.tickMs ?? 0;
  const recent = last?.ruleVersion === entry.version ? last.recent : [];
  const silence = table.silenceOf(name, wallMs);
  const silences = (table.get("silences", name)?.value ?? [])
    .filter(({ isEnded, untilMs }) => !isEnded && untilMs > wallMs)
    .map(({ fromMs, untilMs, ...rest }) => ({ ...rest, from: isoTime(fromMs), until: isoTime(untilMs) }));
  return {
    name,
    state,
    value,
    since: isoTime(sinceMs),
    reason,
    ...definedOnly({ omitted: value === null ? undefined : last?.status.omitted }),
    note: last?.status.note ?? null,
    silencedUntil: silence === undefined ? null : isoTime(silence.untilMs),
    ...definedOnly({ silencedBy: silence?.by, silenceComment: silence?.comment }),
    ...(silences.length > 0 && { silences }),
    rule: { ...rule, ...definedOnly({ format: withoutMasks(format) }) },
    file,
    appliedBy: applier?.name ?? null,
    appliedAt: isoTime(appliedMs),
    evaluatedAt: last === undefined ? null : isoTime(tickMs),
    evaluatedBy: last?.node ?? null,
    elapsedMs: last?.elapsedMs ?? null,
    delayMs: delayOf(table, entry, wallMs),
    alerts: (last?.status.alerts ?? []).flatMap(({ id, labels, value, activeMs, firingMs }): ListedAlert[] => {
      if (activeMs === undefined) return [];
      const held = table.silenceOf(name, wallMs, labels);
      const times = { since: isoTime(firingMs ?? activeMs), ...(held && { silencedUntil: isoTime(held.untilMs) }) };
      return [{ id, labels, value, state: firingMs === undefined ? "pending" : "firing", ...times }];
    }),
    failing: failingReceivers(table, entry),
    history: inDeliveryOrder(table.get("notifications", name)?.value ?? [])
      .toReversed()
      .map((notification) => {
        const { tickMs: eventMs, state: eventState, alert } = notification.event;
        const deliveries = notification.deliveries.map(({ error, ...rest }) => ({
          ...rest,
          ...(error && { error: error.message }),
        }));
        return {
          time: isoTime(eventMs),
          state: eventState,
          ...(eventState === "resolved" && alert.firingMs === undefined && { endsOutage: true as const }),
          id: alert.id,
          labels: alert.labels,
          value: alert.value,
          deliveries,
        };
      }),
    recent: recent.map((value, index) => ({
      time: isoTime(tickMs - (recent.length - 1 - index) * rule.everyMs),
      value,
    })),
  };
}
