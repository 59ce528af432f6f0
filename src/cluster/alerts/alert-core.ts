/**
 * Evaluates alert rules without a leader. Each rule belongs to the first live node after it on the ring, which evaluates
 * its ticks and delivers its notifications. Nodes that disagree about the owner duplicate work, but derive the
 * same jobs and the same episode IDs from the same ticks.
 */

import { shortDuration } from "../../base/duration.js";
import type { Observation, RuleStatus } from "../../job/alert-status.js";
import { rootRanks } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import { type AlertContext, type AlertEffect, type AlertInput, nodeNameOf } from "./alert-events.js";
import { AlertOutbox } from "./alert-outbox.js";
import { AlertReplication } from "./alert-replication.js";
import { AlertTable, type LiveRule } from "./alert-table.js";
import { type Entry, type Evaluation, mergeEntries, notificationsEntry, versionAfter } from "./entries.js";
import { notificationsOf, reconcile } from "./notifications.js";
import { groupOf } from "./rule-groups.js";
import { type Advance, type Observed, RuleProgress } from "./rule-progress.js";
import { type Evaluating, RuleScheduler } from "./rule-scheduler.js";

type Results = Pick<AlertInput & { kind: "evaluated" }, "observed" | "sources">;

/** Applies a rule's observations to its status. Returns undefined to record nothing. */
type Step = (progress: RuleProgress, previous: RuleStatus | undefined, observed: Observed) => Advance | undefined;

export class AlertCore {
  readonly table = new AlertTable();
  readonly #protocol: Protocol;
  readonly #replication: AlertReplication;
  readonly #scheduler: RuleScheduler;
  readonly #outbox: AlertOutbox;
  /** What an unfinished backfill has observed, by the evaluation that this node recorded with it. Another owner starts over. */
  readonly #backfilled = new WeakMap<Evaluation, readonly Observation[]>();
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
    this.#scheduler = new RuleScheduler(protocol, emit);
    this.#outbox = new AlertOutbox(this.table, (nowMs, entries) => this.#replication.write(nowMs, entries), emit);
  }

  step(context: AlertContext, input: AlertInput): readonly AlertEffect[] {
    const { nowMs, isReady } = context;
    if (!isReady || nowMs - this.#steppedMs > this.#protocol.staleAfterMs) this.#awakeSinceMs = nowMs;
    this.#steppedMs = nowMs;
    // A node that returns may have the logs that were missing.
    if (this.#replication.observe(context)) this.#scheduler.resetRetries();
    if (input.kind === "tick" || input.kind === "flush" || input.kind === "change") this.#outbox.flush(nowMs);
    this.#handle(context, input);
    this.#replication.settle(context);
    const { isCollecting } = this.#outbox;
    if (input.kind !== "message" && !(input.kind === "attempted" && isCollecting) && this.#isCaughtUp(context)) {
      const own = this.table.rules().filter((rule) => this.#owns(context, rule));
      this.#scheduler.cancelSuperseded((rule) => this.table.rule(rule.name) === rule);
      this.#scheduler.start(context, own, (rule) => this.#progressOf(context.wallMs, rule));
      // Delivering writes the collected outcomes, so it waits for the next tick.
      if (!isCollecting) this.#outbox.deliver(context, own, new Set([...this.#committing].flat()));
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
        this.#fireEarly(context);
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
          if (kind === "rule" && value === null) this.#outbox.resolveAll(context.wallMs, name);
        }
        this.#replication.commit(context, input.entries, (outcome) => {
          this.#effects.push({ kind: "replicated", caller: input.caller, ...outcome });
        });
        return;
      case "backfilling":
        this.#scheduler.backfilling(nowMs, input.group, input.newest);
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
   * gives the other nodes time to start, since the ticks that it backfills need their logs.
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

  /** Ignores a rule's latest evaluation if a wrong clock placed it in the future. */
  #progressOf(wallMs: number, rule: LiveRule): RuleProgress {
    const last = this.table.get("evaluation", rule.name)?.value;
    const isValid = last !== undefined && last.status.tickMs <= wallMs + this.#protocol.alertFutureMs;
    return new RuleProgress(rule, isValid ? last : undefined, last && this.#backfilled.get(last), this.#protocol);
  }

  #evaluated(context: AlertContext, { group, observed, sources }: AlertInput & { kind: "evaluated" }): void {
    const evaluating = this.#scheduler.end(context.nowMs, group);
    if (evaluating === undefined) return;
    const latestMs = (evaluating.backfillingSinceMs ?? context.nowMs) - evaluating.startedMs;
    this.#apply(context, evaluating, { observed, sources }, (progress, previous, result) =>
      progress.advance(previous, result, latestMs),
    );
  }

  /** A slow backfill does not hold back the alerts of the newest tick. */
  #fireEarly(context: AlertContext): void {
    for (const [evaluating, { observations, sources }] of this.#scheduler.takeOverdue(context.nowMs)) {
      const observed = observations.map((latest) => ({ latest, earlier: [] }));
      this.#apply(context, evaluating, { observed, sources }, (progress, previous, { latest }) =>
        progress.fireEarly(previous, latest),
      );
    }
  }

  #apply(context: AlertContext, { rules, startedMs }: Evaluating, { observed, sources }: Results, step: Step): void {
    const { nowMs, wallMs, spreadMs } = context;
    const run = { sources, node: nodeNameOf(context), elapsedMs: Math.round(nowMs - startedMs) };
    // Without a majority of clocks that agree, the window may not be the present.
    const unknown = `the nodes' clocks differ by ${shortDuration(spreadMs)}; synchronize them`;
    const doubt = spreadMs > this.#protocol.alertSpreadMs && { value: null, breaches: [], unknown };
    const entries = rules.flatMap((rule, index) => {
      const result = observed[index];
      if (result === undefined || this.table.rule(rule.name) !== rule) return [];
      return this.#record(wallMs, rule, { ...result, latest: { ...result.latest, ...doubt } }, run, step);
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
    step: Step,
  ): readonly Entry[] {
    const progress = this.#progressOf(wallMs, rule);
    if (!progress.isAdvancedBy(observed.latest)) return [];
    const { name, epoch, version: ruleVersion } = rule;
    const last = this.table.get("evaluation", name);
    const known = this.table.get("notifications", name) ?? notificationsEntry(name, epoch, []);
    const advance = step(progress, last && reconcile(last.value.status, known.value), observed);
    if (advance === undefined) return [];
    const { events, backfilled, ...outcome } = advance;
    const { status } = outcome;
    const added = notificationsOf(rule.value.rule, { status, events }, known.value);
    // Earlier values remain visible, so the sources that they came from remain relevant.
    const sources = [...new Set([...(last?.value.sources ?? []), ...run.sources])].sort();
    const firstDelayMs = progress.incompleteTickMs === status.tickMs ? last?.value.delayMs : undefined;
    const delayMs = firstDelayMs ?? Math.max(0, Math.round(wallMs - Math.max(status.tickMs, rule.value.appliedMs)));
    const value = { ...run, ...outcome, sources, ruleVersion, delayMs };
    if (backfilled !== undefined) this.#backfilled.set(value, backfilled);
    const evaluation: Entry = { kind: "evaluation", name, epoch, version: versionAfter(last, status.tickMs), value };
    const notifications = added.length === 0 ? known : mergeEntries(known, notificationsEntry(name, epoch, added));
    this.#outbox.refresh(rule, status, wallMs);
    return notifications === known ? [evaluation] : [evaluation, notifications];
  }
}
