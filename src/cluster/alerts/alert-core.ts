/**
 * Evaluates alert rules without a leader. Each rule belongs to the first live node after it on the ring, which evaluates
 * its ticks in order and delivers its notifications. Nodes that disagree about the owner duplicate work, but derive the
 * same jobs and the same episode IDs from the same ticks.
 */

import { digestOf } from "../../base/digest.js";
import { shortDuration } from "../../base/duration.js";
import type { JobId } from "../../base/ids.js";
import type { AlertRule } from "../../job/alert-rule.js";
import { type AlertEvent, type Observation, openEvents, type RuleStatus } from "../../job/alert-status.js";
import { rootRanks } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import type { AlertContext, AlertEffect, AlertInput } from "./alert-events.js";
import { AlertReplication } from "./alert-replication.js";
import { AlertTable, type LiveRule } from "./alert-table.js";
import {
  type AppliedRule,
  type Entry,
  type EntryOf,
  type EntryValues,
  type Evaluation,
  mergeEntries,
  versionAfter,
} from "./entries.js";
import {
  type DeliveryOutcome,
  eventKeyOf,
  isPending,
  type Notification,
  nextStep,
  observe,
  unresolved,
} from "./notifications.js";

/** The number of values kept per rule: one hour at the default interval. */
const MAX_RECENT = 120;

interface Sending {
  readonly rule: LiveRule;
  readonly event: AlertEvent;
  readonly receiver: string;
}

const groups = new WeakMap<LiveRule, JobId>();

/** Returns a rule's position on the ring. Threshold rules that can share a scan have the same position. */
function groupOf(entry: LiveRule): JobId {
  const known = groups.get(entry);
  if (known !== undefined) return known;
  const { rule, applier } = entry.value;
  const shared = rule.condition.kind === "threshold" ? [rule.sources, rule.everyMs, applier] : rule.name;
  const group = digestOf(JSON.stringify(shared)) as string as JobId;
  groups.set(entry, group);
  return group;
}

export class AlertCore {
  readonly table = new AlertTable();
  readonly #protocol: Protocol;
  readonly #replication: AlertReplication;
  readonly #evaluating = new Map<string, { readonly rules: readonly LiveRule[]; readonly startedMs: number }>();
  readonly #sending = new Map<string, Sending>();
  /** Names of the rules whose new notifications are still being replicated, once per commit. */
  readonly #committing = new Set<readonly string[]>();
  #effects: AlertEffect[] = [];
  #steppedMs = Number.NEGATIVE_INFINITY;
  /** Since when the node has been running and ready without interruption. */
  #awakeSinceMs = 0;

  constructor(stored: readonly Entry[], protocol: Protocol) {
    this.#protocol = protocol;
    this.table.merge(stored);
    this.#replication = new AlertReplication(this.table, protocol, (effect) => this.#effects.push(effect));
  }

  step(context: AlertContext, input: AlertInput): readonly AlertEffect[] {
    const { nowMs, isReady } = context;
    if (!isReady || nowMs - this.#steppedMs > this.#protocol.staleAfterMs) this.#awakeSinceMs = nowMs;
    this.#steppedMs = nowMs;
    this.#replication.observe(context);
    this.#handle(context, input);
    this.#replication.settle(context);
    if (input.kind !== "message" && this.#isCaughtUp(context)) {
      const own = this.table.rules().filter((rule) => this.#owns(context, rule));
      this.#evaluate(context, own);
      this.#deliver(context, own);
    }
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  #handle(context: AlertContext, input: AlertInput): void {
    const { nowMs } = context;
    switch (input.kind) {
      case "tick":
        this.#replication.tick(nowMs);
        return;
      case "flush":
        this.#replication.flush();
        return;
      case "message":
        this.#replication.receive(nowMs, input.from, input.message);
        return;
      case "stored":
        this.#replication.stored(nowMs, input.isDurable);
        return;
      case "change":
        for (const { kind, name, value } of input.entries) {
          if (kind === "rule" && value === null) this.#resolveAll(context.wallMs, name);
        }
        this.#replication.commit(context, input.entries, (outcome) => {
          this.#effects.push({ kind: "replicated", caller: input.caller, ...outcome });
        });
        return;
      case "evaluated":
        this.#evaluated(context, input);
        return;
      case "delivered": {
        const sending = this.#sending.get(input.delivery);
        this.#sending.delete(input.delivery);
        if (sending !== undefined) this.#conclude(nowMs, sending, input.isSent ? "sent" : "failed");
        return;
      }
    }
  }

  /**
   * A node that was stopped or frozen has stale rules until it has synced. After a restart of the whole cluster, it also
   * gives the other nodes time to start, since the ticks that it replays need their logs.
   */
  #isCaughtUp({ nowMs, view, isReady }: AlertContext): boolean {
    const { alertCatchUpMs, alertAwaitMs } = this.#protocol;
    const waitMs = view.members.length === 1 ? 0 : view.awaited?.size ? alertAwaitMs : alertCatchUpMs;
    return isReady && nowMs - this.#awakeSinceMs >= waitMs;
  }

  #owns({ view }: AlertContext, rule: LiveRule): boolean {
    const owner = rootRanks(groupOf(rule), view).find((id) => id === view.self || this.#replication.isReplica(id));
    return owner === view.self;
  }

  /** Returns a rule's latest evaluation, unless a wrong clock placed it in the future. */
  #lastEvaluation(wallMs: number, name: string): Evaluation | undefined {
    const last = this.table.get("evaluation", name)?.value;
    return last !== undefined && last.status.tickMs <= wallMs + this.#protocol.alertFutureMs ? last : undefined;
  }

  /** Returns the next tick to evaluate, or undefined if it is not due. */
  #dueTick(wallMs: number, { name, version, value: { rule, appliedMs } }: LiveRule): number | undefined {
    const { alertDelayMs, alertReplayTicks } = this.#protocol;
    const tickAt = (ms: number): number => Math.floor((ms - alertDelayMs) / rule.everyMs) * rule.everyMs;
    const latestMs = tickAt(wallMs);
    const last = this.#lastEvaluation(wallMs, name);
    const nextMs =
      last?.ruleVersion === version ? last.status.tickMs + rule.everyMs : Math.min(tickAt(appliedMs), latestMs);
    return nextMs > latestMs ? undefined : Math.max(nextMs, latestMs - alertReplayTicks * rule.everyMs);
  }

  /** Starts the earliest due tick of each group that is not being evaluated. */
  #evaluate({ nowMs, wallMs }: AlertContext, own: readonly LiveRule[]): void {
    const due = new Map<string, { readonly tickMs: number; readonly rules: LiveRule[] }>();
    for (const rule of own) {
      const group = groupOf(rule);
      const tickMs = this.#evaluating.has(group) ? undefined : this.#dueTick(wallMs, rule);
      if (tickMs === undefined) continue;
      const batch = due.get(group);
      if (batch === undefined || tickMs < batch.tickMs) due.set(group, { tickMs, rules: [rule] });
      else if (tickMs === batch.tickMs) batch.rules.push(rule);
    }
    for (const [group, { tickMs, rules }] of due) {
      // Every node must derive the same query from a group.
      rules.sort((left, right) => (left.name < right.name ? -1 : 1));
      this.#evaluating.set(group, { rules, startedMs: nowMs });
      const applier = rules[0]?.value.applier;
      this.#effects.push({ kind: "evaluate", group, tickMs, applier, rules: rules.map(({ value }) => value.rule) });
    }
  }

  #evaluated(context: AlertContext, { group, observations, sources }: AlertInput & { kind: "evaluated" }): void {
    const { nowMs, wallMs, spreadMs, view } = context;
    const { rules = [], startedMs = nowMs } = this.#evaluating.get(group) ?? {};
    this.#evaluating.delete(group);
    const node = view.members.find(({ id }) => id === view.self)?.name ?? "";
    const run = { sources, node, elapsedMs: Math.round(nowMs - startedMs) };
    // Without a majority of clocks that agree, the window may not be the present.
    const unknown = `the nodes' clocks differ by ${shortDuration(spreadMs)}; synchronize them`;
    const doubt = spreadMs > this.#protocol.alertSpreadMs && { value: null, breaches: [], unknown };
    const entries = rules.flatMap((rule, index) => {
      const observation = observations[index];
      if (observation === undefined || this.table.rule(rule.name) !== rule) return [];
      // Another node may have evaluated the tick in the meantime.
      const last = this.#lastEvaluation(wallMs, rule.name);
      if (last?.ruleVersion === rule.version && last.status.tickMs >= observation.tickMs) return [];
      return this.#record(wallMs, rule, { ...observation, ...doubt }, run);
    });
    const notifying = entries.filter(({ kind }) => kind === "notifications").map(({ name }) => name);
    if (notifying.length === 0) {
      this.#replication.write(nowMs, entries);
      return;
    }
    // Replicating an episode before it is sent keeps its ID if this node dies.
    this.#committing.add(notifying);
    this.#replication.commit(context, entries, () => this.#committing.delete(notifying));
  }

  /** Returns the entries that an observation changes. */
  #record(
    wallMs: number,
    { name, epoch, version: ruleVersion, value: applied }: LiveRule,
    observation: Observation,
    run: Pick<Evaluation, "sources" | "node" | "elapsedMs">,
  ): readonly Entry[] {
    const { rule } = applied;
    const last = this.table.get("evaluation", name);
    const known = this.table.get("notifications", name) ?? notificationsEntry(name, epoch, []);
    const { status, added } = observe({ ...rule, epoch }, last?.value.status, known.value, observation);
    const recent = recentValues(last?.value.ruleVersion === ruleVersion ? last.value : undefined, observation, rule);
    // Earlier values remain visible, so the sources that they came from remain relevant.
    const sources = [...new Set([...(last?.value.sources ?? []), ...run.sources])].sort();
    const value = { ...run, sources, status, ruleVersion, recent };
    const evaluation: Entry = { kind: "evaluation", name, epoch, version: versionAfter(last, status.tickMs), value };
    const notifications = added.length === 0 ? known : mergeEntries(known, notificationsEntry(name, epoch, added));
    if (this.table.silencedUntilMs(name, wallMs) === undefined) this.#refresh(applied, status, known.value);
    return notifications === known ? [evaluation] : [evaluation, notifications];
  }

  /** New episodes are left out, because they are not replicated yet. */
  #refresh(applied: AppliedRule, status: RuleStatus, known: readonly Notification[]): void {
    const keys = new Set(known.map(({ event }) => eventKeyOf(event)));
    const events = openEvents(status).filter((event) => keys.has(eventKeyOf(event)));
    for (const name of events.length === 0 ? [] : applied.rule.notify) {
      const receiver = this.table.get("receiver", name)?.value;
      if (receiver) this.#effects.push({ kind: "refresh", applied, events, receiver });
    }
  }

  /** Starts the pending deliveries of this node's rules, and withdraws all others. */
  #deliver({ nowMs, wallMs }: AlertContext, own: readonly LiveRule[]): void {
    const wanted = new Set<string>();
    const committing = new Set([...this.#committing].flat());
    for (const rule of own) {
      const all = this.table.get("notifications", rule.name)?.value ?? [];
      const isSilenced = this.table.silencedUntilMs(rule.name, wallMs) !== undefined;
      for (const notification of all.filter(isPending)) {
        for (const { receiver, outcome } of notification.deliveries) {
          const step = outcome === "pending" ? nextStep(all, notification, receiver, isSilenced) : "wait";
          const sending = { rule, event: notification.event, receiver };
          if (step === "drop") this.#conclude(nowMs, sending, "silenced");
          if (step !== "send") continue;
          const delivery = `${eventKeyOf(notification.event)} ${receiver}`;
          wanted.add(delivery);
          if (!this.#sending.has(delivery) && !committing.has(rule.name)) this.#send(nowMs, delivery, sending);
        }
      }
    }
    for (const delivery of this.#sending.keys()) {
      if (wanted.has(delivery)) continue;
      this.#sending.delete(delivery);
      this.#effects.push({ kind: "withdraw", delivery });
    }
  }

  /** Resolves the open episodes of a rule that is being deleted. No other node takes these deliveries over. */
  #resolveAll(tickMs: number, name: string): void {
    const applied = this.table.rule(name)?.value;
    const tasks = new Map<string, AlertEffect>();
    for (const { event: start, deliveries } of unresolved(this.table.get("notifications", name)?.value ?? [])) {
      const event = { state: "resolved", tickMs, alert: start.alert } as const;
      for (const sent of deliveries.filter(({ outcome }) => outcome === "sent")) {
        const receiver = this.table.get("receiver", sent.receiver)?.value;
        const delivery = `${eventKeyOf(event)} ${sent.receiver}`;
        if (applied && receiver) tasks.set(delivery, { kind: "notify", delivery, applied, event, receiver });
      }
    }
    this.#effects.push(...tasks.values());
  }

  #send(nowMs: number, delivery: string, sending: Sending): void {
    // A receiver that is not known yet arrives with the next sync.
    const receiver = this.table.get("receiver", sending.receiver)?.value;
    if (receiver === null) this.#conclude(nowMs, sending, "failed");
    else if (receiver !== undefined) {
      this.#sending.set(delivery, sending);
      this.#effects.push({ kind: "notify", delivery, applied: sending.rule.value, event: sending.event, receiver });
    }
  }

  #conclude(nowMs: number, { rule, event, receiver }: Sending, outcome: DeliveryOutcome): void {
    const notification = { event, deliveries: [{ receiver, outcome }] };
    this.#replication.write(nowMs, [notificationsEntry(rule.name, rule.epoch, [notification])]);
  }
}

const notificationsEntry = (
  name: string,
  epoch: number,
  value: EntryValues["notifications"],
): EntryOf<"notifications"> => ({
  kind: "notifications",
  name,
  epoch,
  version: 0,
  value,
});

/** Appends a tick's value, with nulls for the ticks that were skipped. */
function recentValues(
  last: Evaluation | undefined,
  { tickMs, value }: Observation,
  { everyMs }: Pick<AlertRule, "everyMs">,
): Evaluation["recent"] {
  const skipped = last === undefined ? -1 : (tickMs - last.status.tickMs) / everyMs - 1;
  if (last === undefined || skipped < 0 || skipped >= MAX_RECENT) return [value];
  return [...last.recent, ...Array.from({ length: skipped }, () => null), value].slice(-MAX_RECENT);
}
