/** Delivers the pending notifications of the rules that a node owns, and records the outcomes in the table. */

import { canonicalJson } from "../../base/canonical-json.js";
import { getOrCreate } from "../../base/get-or-create.js";
import type { Labels, Receiver } from "../../job/alert-rule.js";
import { type AlertEvent, openEvents, type RuleStatus } from "../../job/alert-status.js";
import { type AlertContext, type AlertEffect, type AlertInput, nodeNameOf } from "./alert-events.js";
import type { AlertTable, LiveRule } from "./alert-table.js";
import { type Entry, notificationsEntry } from "./entries.js";
import {
  type Delivery,
  type DeliveryError,
  dueSteps,
  eventKeyOf,
  type LostDelivery,
  lostDeliveries,
  type Notification,
  unresolved,
} from "./notifications.js";

/** Each error is replicated and stored, so a delivery records a different one at most this often. */
const ERROR_INTERVAL_MS = 30_000;

/** While an alert lasts, a delivery that was given up is tried again after as long as it has been failing, within these limits. */
const RETRY_MS = { min: 60_000, max: 1_800_000 };

/** Each write merges and replicates all of a rule's notifications. With more than this, outcomes are collected for one write. */
const MAX_EAGER_NOTIFICATIONS = 100;

const retryAtMs = ({ event, error }: LostDelivery): number =>
  error.timeMs + Math.min(RETRY_MS.max, Math.max(RETRY_MS.min, error.timeMs - event.tickMs));

interface Sending {
  readonly rule: LiveRule;
  readonly event: AlertEvent;
  readonly receiver: Receiver;
  /** The latest error that was recorded. */
  error?: DeliveryError;
}

export class AlertOutbox {
  readonly #table: AlertTable;
  readonly #write: (nowMs: number, entries: readonly Entry[]) => void;
  readonly #emit: (effect: AlertEffect) => void;
  readonly #sending = new Map<string, Sending>();
  /** The outcomes that are not in the table yet. */
  readonly #unwritten = new Map<LiveRule, Notification[]>();
  /** For each delivery that was given up, its receiver as JSON. A corrected receiver gets it at once. */
  #refusedBy = new Map<string, string>();

  constructor(
    table: AlertTable,
    write: (nowMs: number, entries: readonly Entry[]) => void,
    emit: (effect: AlertEffect) => void,
  ) {
    this.#table = table;
    this.#write = write;
    this.#emit = emit;
  }

  /** Starts the due deliveries of `own`, except for the rules named in `held`, and withdraws all others. */
  deliver({ nowMs, wallMs }: AlertContext, own: readonly LiveRule[], held: ReadonlySet<string>): void {
    this.flush(nowMs);
    const wanted = new Map<string, Sending>();
    const stillRefused = new Map<string, string>();
    for (const rule of own) {
      const all = this.#table.get("notifications", rule.name)?.value ?? [];
      const isSilenced = (labels: Labels): boolean => this.#table.silenceOf(rule.name, wallMs, labels) !== undefined;
      for (const { action, event, receiver: name } of dueSteps(all, isSilenced)) {
        // A receiver that is not known yet arrives with the next sync.
        const receiver = this.#table.get("receiver", name)?.value;
        if (action === "drop") this.#record(rule, event, { receiver: name, outcome: "silenced" });
        else if (receiver === null) this.#record(rule, event, { receiver: name, outcome: "failed" });
        else if (receiver !== undefined) wanted.set(`${eventKeyOf(event)} ${name}`, { rule, event, receiver });
      }
      for (const lost of lostDeliveries(all)) {
        const { event, receiver: name } = lost;
        const [delivery, receiver] = [`${eventKeyOf(event)} ${name}`, this.#table.get("receiver", name)?.value];
        if (!receiver || !rule.value.rule.notify.includes(name) || isSilenced(event.alert.labels)) continue;
        const refusedBy = this.#refusedBy.get(delivery) ?? canonicalJson(receiver);
        stillRefused.set(delivery, refusedBy);
        if (refusedBy !== canonicalJson(receiver) || wallMs >= retryAtMs(lost))
          wanted.set(delivery, { rule, event, receiver });
      }
    }
    this.flush(nowMs);
    this.#refusedBy = stillRefused;
    for (const [delivery, { receiver }] of this.#sending) {
      // A receiver whose URL was corrected gets the pending notifications at the new URL.
      const current = wanted.get(delivery)?.receiver;
      if (current !== undefined && canonicalJson(current) === canonicalJson(receiver)) continue;
      this.#sending.delete(delivery);
      this.#emit({ kind: "withdraw", delivery });
    }
    for (const [delivery, sending] of wanted) {
      const { rule, event, receiver } = sending;
      if (this.#sending.has(delivery) || held.has(rule.name)) continue;
      this.#sending.set(delivery, sending);
      this.#emit({ kind: "notify", delivery, applied: rule.value, event, receiver });
    }
  }

  attempted(context: AlertContext, { delivery, result }: AlertInput & { kind: "attempted" }): void {
    const sending = this.#sending.get(delivery);
    if (sending === undefined) return;
    const { nowMs, wallMs } = context;
    const { rule, event, receiver, error: recorded } = sending;
    if (result.outcome === "failed") this.#refusedBy.set(delivery, canonicalJson(receiver));
    if (result.outcome !== "pending") this.#sending.delete(delivery);
    else if (recorded && (recorded.message === result.error || wallMs - recorded.timeMs < ERROR_INTERVAL_MS)) return;
    const error = "error" in result && { message: result.error, node: nodeNameOf(context), timeMs: Math.round(wallMs) };
    if (error) sending.error = error;
    this.#record(rule, event, { receiver: receiver.name, outcome: result.outcome, ...(error && { error }) });
    if ((this.#table.get("notifications", rule.name)?.value.length ?? 0) <= MAX_EAGER_NOTIFICATIONS) this.flush(nowMs);
  }

  /** Whether outcomes wait for {@link flush}. Until then, the table shows their deliveries as pending. */
  get isCollecting(): boolean {
    return this.#unwritten.size > 0;
  }

  flush(nowMs: number): void {
    const entries = [...this.#unwritten].map(([{ name, epoch }, outcomes]) =>
      notificationsEntry(name, epoch, outcomes),
    );
    this.#unwritten.clear();
    if (entries.length > 0) this.#write(nowMs, entries);
  }

  /** Repeats a rule's open events. Those that are not in the table yet are left out, because they are not replicated. */
  refresh({ name, value: applied }: LiveRule, status: RuleStatus, wallMs: number): void {
    const keys = new Set(this.#table.get("notifications", name)?.value.map(({ event }) => eventKeyOf(event)));
    const events = openEvents(status).filter(
      (event) => keys.has(eventKeyOf(event)) && this.#table.silenceOf(name, wallMs, event.alert.labels) === undefined,
    );
    for (const receiverName of events.length === 0 ? [] : applied.rule.notify) {
      const receiver = this.#table.get("receiver", receiverName)?.value;
      if (receiver) this.#emit({ kind: "refresh", applied, events, receiver });
    }
  }

  /** Resolves the open episodes of a rule that is being deleted. No other node takes these deliveries over. */
  resolveAll(tickMs: number, name: string): void {
    const applied = this.#table.rule(name)?.value;
    const tasks = new Map<string, AlertEffect>();
    for (const { event: start, deliveries } of unresolved(this.#table.get("notifications", name)?.value ?? [])) {
      const event = { state: "resolved", tickMs, alert: start.alert } as const;
      for (const sent of deliveries.filter(({ outcome }) => outcome === "sent")) {
        const receiver = this.#table.get("receiver", sent.receiver)?.value;
        const delivery = `${eventKeyOf(event)} ${sent.receiver}`;
        if (applied && receiver) tasks.set(delivery, { kind: "notify", delivery, applied, event, receiver });
      }
    }
    for (const task of tasks.values()) this.#emit(task);
  }

  #record(rule: LiveRule, event: AlertEvent, delivery: Delivery): void {
    getOrCreate(this.#unwritten, rule, () => []).push({ event, deliveries: [delivery] });
  }
}
