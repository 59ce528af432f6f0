/** Feeds the alert core and executes its effects. Like the node driver, it uses callbacks, so the simulator runs it. */

import { decodeJson, encodeJson } from "../../base/json-bytes.js";
import { take } from "../../base/take.js";
import { AlertCore } from "../../cluster/alerts/alert-core.js";
import type {
  AlertEffect,
  AlertInput,
  AttemptResult,
  NewestTick,
  Replicated,
} from "../../cluster/alerts/alert-events.js";
import type { AlertTable } from "../../cluster/alerts/alert-table.js";
import { type Entry, isEntry, migrateEntry } from "../../cluster/alerts/entries.js";
import type { Observed } from "../../cluster/alerts/rule-progress.js";
import { fullView } from "../../cluster/member.js";
import type { Protocol } from "../../cluster/protocol.js";
import { workViewOf } from "../../cluster/work-view.js";
import { type Cancel, type Clock, repeatEvery } from "../../ports/clock.js";
import type { PeerNetwork } from "../../ports/peer-network.js";
import type { Store } from "../../ports/store.js";
import type { ClockSkew } from "../clock-skew.js";
import type { NodeService } from "../node-service.js";
import { AlertChannel } from "./alert-channel.js";

/** Key in the store. */
const ALERTS_STATE_KEY = "alerts";

export type EffectOf<Kind extends AlertEffect["kind"]> = Extract<AlertEffect, { kind: Kind }>;

export interface EvaluationEvents {
  /** Called before a backfill begins. */
  onBackfilling(newest: NewestTick): void;
  /** Called once, and never during the call of `evaluate`. */
  onDone(observed: readonly Observed[], sources: readonly string[]): void;
}

/** Runs the queries of rules and contacts their receivers. */
export interface RuleWorker {
  /** Reports nothing after it is canceled. */
  evaluate(task: EffectOf<"evaluate">, events: EvaluationEvents): Cancel;
  /** Reports each attempt, until one has an outcome other than `pending`. */
  notify(task: EffectOf<"notify">, onAttempt: (result: AttemptResult) => void): Cancel;
  refresh(task: EffectOf<"refresh">): void;
}

export interface AlertPorts {
  readonly clock: Clock;
  /** Supplies the time of the ticks, so that one wrong clock does not move them. */
  readonly clocks: Pick<ClockSkew, "clusterTime">;
  readonly network: PeerNetwork;
  readonly store: Pick<Store, "getState" | "putState">;
  readonly worker: RuleWorker;
  /** See `AlertContext`. */
  readonly isStrained?: () => boolean;
}

type Node = Pick<NodeService, "view" | "isReady">;

export class AlertDriver {
  readonly #ports: AlertPorts;
  readonly #protocol: Protocol;
  readonly #core: AlertCore;
  readonly #channel: AlertChannel;
  readonly #inbox: AlertInput[] = [];
  readonly #callers = new Map<number, (outcome: Replicated) => void>();
  readonly #deliveries = new Map<string, Cancel>();
  /** By group. */
  readonly #evaluations = new Map<string, Cancel>();
  #lastCaller = 0;
  /** Undefined unless the driver is running. */
  #node: Node | undefined;
  #cancelTimer: Cancel | undefined;

  constructor(ports: AlertPorts, protocol: Protocol) {
    this.#ports = ports;
    this.#protocol = protocol;
    this.#core = new AlertCore(storedEntries(ports.store.getState(ALERTS_STATE_KEY)), protocol);
    this.#channel = new AlertChannel(ports.network, (from, message) => {
      // A node of another cluster stays connected for a moment.
      const isMember = this.#node?.view().members.some(({ id, state }) => id === from && state !== "left");
      if (isMember === true) this.#take({ kind: "message", from, message });
    });
  }

  /** The network for the node's other components. */
  get network(): PeerNetwork {
    return this.#channel.network;
  }

  /** For reading only; see {@link change}. */
  get table(): AlertTable {
    return this.#core.table;
  }

  start(node: Node): void {
    this.#node = node;
    this.#cancelTimer = repeatEvery(this.#ports.clock, this.#protocol.alertTickMs, () => this.#take({ kind: "tick" }));
    this.#take({ kind: "tick" });
  }

  /** Pending notifications remain in the table, for the next owner or the next start. */
  stop(): void {
    this.#take({ kind: "flush" });
    this.#node = undefined;
    this.#cancelTimer?.();
    for (const cancel of this.#deliveries.values()) cancel();
  }

  /** Writes entries and replicates them. */
  change(entries: readonly Entry[], done: (outcome: Replicated) => void): void {
    this.#lastCaller += 1;
    this.#callers.set(this.#lastCaller, done);
    this.#take({ kind: "change", caller: this.#lastCaller, entries });
  }

  /** Queues inputs, so that a port that replies synchronously does not reenter the core. */
  #take(input: AlertInput): void {
    const node = this.#node;
    if (node === undefined || this.#inbox.push(input) > 1) return;
    const { clock, clocks } = this.#ports;
    try {
      for (const next of this.#inbox) {
        const context = {
          nowMs: clock.nowMs(),
          ...clocks.clusterTime(),
          view: fullView(workViewOf(node.view())),
          isReady: node.isReady(),
          isStrained: this.#ports.isStrained?.(),
        };
        for (const effect of this.#core.step(context, next)) this.#run(effect);
      }
    } finally {
      this.#inbox.length = 0;
    }
  }

  #run(effect: AlertEffect): void {
    const { store, worker } = this.#ports;
    switch (effect.kind) {
      case "send":
        this.#channel.send(effect.to, effect.message);
        return;
      case "store":
        store.putState(ALERTS_STATE_KEY, encodeJson(effect.entries), (isDurable) => {
          this.#take({ kind: "stored", isDurable });
        });
        return;
      case "replicated":
        take(this.#callers, effect.caller)?.(effect);
        return;
      case "evaluate":
        this.#evaluate(effect);
        return;
      case "abandon":
        take(this.#evaluations, effect.group)?.();
        return;
      case "notify":
        this.#notify(effect);
        return;
      case "withdraw":
        this.#deliveries.get(effect.delivery)?.();
        return;
      case "refresh":
        worker.refresh(effect);
        return;
    }
  }

  #evaluate(effect: EffectOf<"evaluate">): void {
    const { group } = effect;
    const cancel = this.#ports.worker.evaluate(effect, {
      onBackfilling: (newest) => this.#take({ kind: "backfilling", group, newest: asReplicated(newest) }),
      onDone: (observed, sources) => {
        this.#evaluations.delete(group);
        this.#take({ kind: "evaluated", group, observed: asReplicated(observed), sources });
      },
    });
    this.#evaluations.set(group, cancel);
  }

  #notify(effect: EffectOf<"notify">): void {
    const { delivery } = effect;
    let isOpen = true;
    const close = (): void => {
      isOpen = false;
      this.#deliveries.delete(delivery);
    };
    const cancel = this.#ports.worker.notify(effect, (result) => {
      if (!isOpen) return;
      if (result.outcome !== "pending") close();
      this.#take({ kind: "attempted", delivery, result });
    });
    if (!isOpen) return;
    this.#deliveries.set(delivery, () => {
      close();
      cancel();
    });
  }
}

/** A query can return NaN or infinity, which JSON turns into null on the other replicas. */
const asReplicated = <Value>(value: Value): Value => JSON.parse(JSON.stringify(value)) as Value;

function storedEntries(bytes: Uint8Array | undefined): readonly Entry[] {
  const entries = bytes && decodeJson(bytes);
  return Array.isArray(entries) ? entries.filter(isEntry).map(migrateEntry) : [];
}
