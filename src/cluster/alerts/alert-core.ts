/**
 * Evaluates alert rules without a leader. Each rule belongs to the first live node after it on the ring, which evaluates
 * its ticks in order and delivers its notifications. Nodes that disagree about the owner duplicate work, but derive the
 * same jobs and the same episode IDs from the same ticks.
 */

import { shortDuration } from "../../base/duration.js";
import type { NodeId } from "../../base/ids.js";
import { isCurrent, isOutdated, outdatedMembers } from "../../job/releases.js";
import type { View } from "../member.js";
import { rootRanks } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import { type AlertContext, type AlertEffect, type AlertInput, nodeNameOf } from "./alert-events.js";
import { AlertOutbox } from "./alert-outbox.js";
import { AlertReplication } from "./alert-replication.js";
import { AlertTable, type LiveRule } from "./alert-table.js";
import { type Entry, type Evaluation, mergeEntries, notificationsEntry, versionAfter } from "./entries.js";
import { notificationsOf, reconcile } from "./notifications.js";
import { groupOf } from "./rule-groups.js";
import { type Observed, RuleProgress } from "./rule-progress.js";

/** When a group's incomplete tick is evaluated again, in monotonic milliseconds. */
interface Retry {
  readonly atMs: number;
  readonly delayMs: number;
}

/** Beside an outdated member, nodes of the previous release place rules as that member does, so they may not own the same ones. */
const unreliableOwners = ({ members }: View): ReadonlySet<NodeId> =>
  new Set(
    outdatedMembers(members).length === 0 ? [] : members.flatMap((member) => (isCurrent(member) ? [] : member.id)),
  );

export class AlertCore {
  readonly table = new AlertTable();
  readonly #protocol: Protocol;
  readonly #replication: AlertReplication;
  readonly #evaluating = new Map<string, { readonly rules: readonly LiveRule[]; readonly startedMs: number }>();
  readonly #outbox: AlertOutbox;
  /** By group. */
  readonly #retries = new Map<string, Retry>();
  /** Names of the rules whose new notifications are still being replicated, once per commit. */
  readonly #committing = new Set<readonly string[]>();
  #effects: AlertEffect[] = [];
  #steppedMs = Number.NEGATIVE_INFINITY;
  /** Since when the node has been running and ready without interruption. */
  #awakeSinceMs = 0;

  constructor(stored: readonly Entry[], protocol: Protocol) {
    this.#protocol = protocol;
    this.table.merge(stored);
    const emit = (effect: AlertEffect): void => void this.#effects.push(effect);
    this.#replication = new AlertReplication(this.table, protocol, emit);
    this.#outbox = new AlertOutbox(this.table, (nowMs, entries) => this.#replication.write(nowMs, entries), emit);
  }

  step(context: AlertContext, input: AlertInput): readonly AlertEffect[] {
    const { nowMs, isReady } = context;
    if (!isReady || nowMs - this.#steppedMs > this.#protocol.staleAfterMs) this.#awakeSinceMs = nowMs;
    this.#steppedMs = nowMs;
    // A node that returns may have the logs that were missing.
    if (this.#replication.observe(context)) this.#retries.clear();
    this.#handle(context, input);
    this.#replication.settle(context);
    if (input.kind !== "message" && this.#isCaughtUp(context)) {
      const unreliable = unreliableOwners(context.view);
      const own = this.table.rules().filter((rule) => this.#owns(context, rule, unreliable));
      this.#evaluate(context, own);
      this.#outbox.deliver(context, own, new Set([...this.#committing].flat()));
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
        if (context.view.members.some((member) => member.id === input.from && isOutdated(member))) return;
        this.#replication.receive(nowMs, input.from, input.message);
        return;
      case "stored":
        this.#replication.stored(nowMs, input.isDurable);
        return;
      case "change":
        for (const { kind, name, value } of input.entries) {
          if (kind === "rule" && value === null) this.#outbox.resolveAll(context.wallMs, name);
        }
        this.#replication.commit(context, input.entries, (outcome) => {
          this.#effects.push({ kind: "replicated", caller: input.caller, ...outcome });
        });
        return;
      case "evaluated":
        this.#evaluated(context, input);
        return;
      case "attempted":
        this.#outbox.attempted(context, input);
        return;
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

  #owns({ view }: AlertContext, rule: LiveRule, unreliable: ReadonlySet<NodeId>): boolean {
    const owner = rootRanks(groupOf(rule), view).find(
      (id) => id === view.self || (this.#replication.isReplica(id) && !unreliable.has(id)),
    );
    return owner === view.self;
  }

  /** Ignores a rule's latest evaluation if a wrong clock placed it in the future. */
  #progressOf(wallMs: number, rule: LiveRule): RuleProgress {
    const last = this.table.get("evaluation", rule.name)?.value;
    const isValid = last !== undefined && last.status.tickMs <= wallMs + this.#protocol.alertFutureMs;
    return new RuleProgress(rule, isValid ? last : undefined, this.#protocol);
  }

  /** Returns the groups whose incomplete ticks are due for another attempt. The delay doubles after each attempt. */
  #dueRetries({ nowMs, wallMs }: AlertContext, own: readonly LiveRule[]): ReadonlySet<string> {
    const isIncomplete = (rule: LiveRule): boolean => this.#progressOf(wallMs, rule).incompleteTickMs !== undefined;
    const incomplete = new Set<string>(own.filter(isIncomplete).map((rule) => groupOf(rule)));
    for (const group of this.#retries.keys()) if (!incomplete.has(group)) this.#retries.delete(group);
    const due = new Set<string>();
    for (const group of incomplete) {
      const retry = this.#retries.get(group);
      if (this.#evaluating.has(group) || (retry !== undefined && nowMs < retry.atMs)) continue;
      const delayMs = retry === undefined ? this.#protocol.alertRetryMs : 2 * retry.delayMs;
      this.#retries.set(group, { atMs: nowMs + delayMs, delayMs });
      if (retry !== undefined) due.add(group);
    }
    return due;
  }

  /** Starts the earliest due tick of each group that is not being evaluated. */
  #evaluate(context: AlertContext, own: readonly LiveRule[]): void {
    const { nowMs, wallMs } = context;
    const retries = this.#dueRetries(context, own);
    const due = new Map<string, { readonly tickMs: number; readonly rules: LiveRule[] }>();
    for (const rule of own) {
      const group = groupOf(rule);
      if (this.#evaluating.has(group)) continue;
      const progress = this.#progressOf(wallMs, rule);
      const tickMs = progress.dueTick(wallMs) ?? (retries.has(group) ? progress.incompleteTickMs : undefined);
      if (tickMs === undefined) continue;
      const batch = due.get(group);
      if (batch === undefined || tickMs < batch.tickMs) due.set(group, { tickMs, rules: [rule] });
      else if (tickMs === batch.tickMs) batch.rules.push(rule);
    }
    for (const [group, { tickMs, rules }] of due) {
      // Every node must derive the same query from a group.
      rules.sort((left, right) => (left.name < right.name ? -1 : 1));
      this.#evaluating.set(group, { rules, startedMs: nowMs });
      const progress = rules.map((rule) => this.#progressOf(wallMs, rule));
      this.#effects.push({
        kind: "evaluate",
        group,
        tickMs,
        applier: rules[0]?.value.applier,
        rules: rules.map(({ value }) => value.rule),
        backfillFromMs: progress.map((each) => each.backfillFrom(tickMs)),
        ...(progress.some(({ incompleteTickMs }) => incompleteTickMs === tickMs) && { retry: Math.round(wallMs) }),
      });
    }
  }

  #evaluated(context: AlertContext, { group, observed, sources }: AlertInput & { kind: "evaluated" }): void {
    const { nowMs, wallMs, spreadMs } = context;
    const { rules = [], startedMs = nowMs } = this.#evaluating.get(group) ?? {};
    this.#evaluating.delete(group);
    const run = { sources, node: nodeNameOf(context), elapsedMs: Math.round(nowMs - startedMs) };
    // Without a majority of clocks that agree, the window may not be the present.
    const unknown = `the nodes' clocks differ by ${shortDuration(spreadMs)}; synchronize them`;
    const doubt = spreadMs > this.#protocol.alertSpreadMs && { value: null, breaches: [], unknown };
    const entries = rules.flatMap((rule, index) => {
      const result = observed[index];
      if (result === undefined || this.table.rule(rule.name) !== rule) return [];
      return this.#record(wallMs, rule, { ...result, latest: { ...result.latest, ...doubt } }, run);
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

  /** Returns the entries that an evaluation changes. */
  #record(
    wallMs: number,
    rule: LiveRule,
    observed: Observed,
    run: Pick<Evaluation, "sources" | "node" | "elapsedMs">,
  ): readonly Entry[] {
    const progress = this.#progressOf(wallMs, rule);
    if (!progress.isAdvancedBy(observed.latest)) return [];
    const { name, epoch, version: ruleVersion } = rule;
    const last = this.table.get("evaluation", name);
    const known = this.table.get("notifications", name) ?? notificationsEntry(name, epoch, []);
    const { events, ...outcome } = progress.advance(last && reconcile(last.value.status, known.value), observed);
    const { status } = outcome;
    const added = notificationsOf(rule.value.rule, { status, events }, known.value);
    // Earlier values remain visible, so the sources that they came from remain relevant.
    const sources = [...new Set([...(last?.value.sources ?? []), ...run.sources])].sort();
    const value = { ...run, ...outcome, sources, ruleVersion };
    const evaluation: Entry = { kind: "evaluation", name, epoch, version: versionAfter(last, status.tickMs), value };
    const notifications = added.length === 0 ? known : mergeEntries(known, notificationsEntry(name, epoch, added));
    this.#outbox.refresh(rule, status, wallMs);
    return notifications === known ? [evaluation] : [evaluation, notifications];
  }
}
