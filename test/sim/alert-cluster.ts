/**
 * A simulated cluster that evaluates alert rules: the production membership, clock and alert drivers, over a model of
 * the logs and of one receiver. The job protocol is simulated elsewhere, so here a query reads each reachable holder.
 */

import { nodeId } from "../../src/base/ids.js";
import { Lifetime } from "../../src/base/lifetime.js";
import type { Observed } from "../../src/cluster/alerts/rule-progress.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { type Protocol, protocolWith } from "../../src/cluster/protocol.js";
import type { AlertRule } from "../../src/job/alert-rule.js";
import type { AlertEvent, Observation } from "../../src/job/alert-status.js";
import {
  AlertDriver,
  type EffectOf,
  type EvaluationEvents,
  type RuleWorker,
} from "../../src/node/alerts/alert-driver.js";
import { ClockSkew } from "../../src/node/clock-skew.js";
import type { Cancel, Clock } from "../../src/ports/clock.js";
import { RandomStream } from "../support/random-stream.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

/** The wall time at which a simulation starts; see `SimulatedNode`. */
export const START_MS = 1.7e12;

/** A period in which one log receives errors, in Unix milliseconds. */
export interface Incident {
  readonly rule: string;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Undefined for a shared source. */
  readonly holder: SimulatedNode | undefined;
}

export const QUICK_QUERY_MS = [1, 300] as const;

/** An evaluation that a node has started. Times are Unix milliseconds. */
export interface Evaluated {
  readonly node: SimulatedNode;
  readonly task: EffectOf<"evaluate">;
  readonly startedMs: number;
  endedMs?: number;
}

export interface AlertSetup {
  /** The offset of each node's clock. */
  readonly skewsMs: readonly number[];
  /** The last node runs a release without alerts. */
  readonly hasOlderNode?: boolean;
  /** Each node has logs of its own. */
  readonly isPrivate?: boolean;
  readonly protocol?: Partial<Protocol>;
}

export class AlertCluster {
  readonly time = new SimulatedTime();
  readonly network: SimulatedNetwork;
  readonly nodes: readonly SimulatedNode[];
  readonly incidents: Incident[] = [];
  readonly observed: (Observation & { readonly rule: string })[] = [];
  readonly received: (AlertEvent & { readonly rule: string; readonly atMs: number })[] = [];
  /** The notifications that the receiver has rejected permanently. */
  readonly rejected: AlertEvent[] = [];
  receiver: "up" | "down" | "rejecting" = "up";
  /** The shortest and the longest time that a query takes. */
  queryMs: readonly [number, number] = QUICK_QUERY_MS;
  /** Whether queries are late and backfills run out of time at random. */
  isErratic = false;
  isStrained = false;
  /** The number of ticks for which a backfill has time otherwise. */
  backfillTicks = Number.POSITIVE_INFINITY;
  readonly evaluations: Evaluated[] = [];
  readonly #setup: AlertSetup;
  readonly #random: RandomStream;
  readonly #drivers = new Map<SimulatedNode, AlertDriver>();

  constructor(seed: number, setup: AlertSetup) {
    const { time } = this;
    const stream = (concern: string): RandomStream => new RandomStream(seed, concern);
    const servers: ExchangeServers = new Map();
    const protocol = protocolWith(setup.protocol);
    this.#setup = setup;
    this.#random = stream("work");
    this.network = new SimulatedNetwork(time, seed, NO_NUISANCE, new Trace(time, undefined), new Tally());
    this.nodes = setup.skewsMs.map((skewMs, index) => {
      // The seed varies the IDs, and with them the ring.
      const node: SimulatedNode = new SimulatedNode({
        ...{ id: nodeId(`n${index}-${seed}`), seeds: index === 0 ? [] : [addressOf(nodeId(`n0-${seed}`))] },
        ...{ time, network: this.network, servers, protocol, skewMs, threads: 1 },
        disk: new SimulatedDisk(time, stream(`disk ${index}`), { fsyncMs: 50, tornWrites: 0.3 }),
        random: stream(`node ${index}`),
        lateness: stream(`lateness ${index}`),
        incarnationOf: (generation) => generation * INCARNATIONS_PER_GENERATION,
        toy: { files: [], spanLevel: { kind: "range", level: 0 }, taskMs: () => 1 },
        decorate: (ports) => {
          const { clock, store, peerNetwork } = ports;
          if (peerNetwork === null) return ports;
          const clocks = new ClockSkew(peerNetwork, clock);
          clocks.start();
          if (setup.hasOlderNode && index === setup.skewsMs.length - 1)
            return { ...ports, peerNetwork: clocks.network };
          const worker = this.#workerOf(node, clock);
          const isStrained = (): boolean => this.isStrained;
          const driver = new AlertDriver(
            { clock, clocks, network: clocks.network, store, worker, isStrained },
            protocol,
          );
          this.#drivers.set(node, driver);
          return { ...ports, peerNetwork: driver.network };
        },
      });
      return node;
    });
  }

  /** The true time, in Unix milliseconds. */
  get wallMs(): number {
    return START_MS + this.time.nowMs;
  }

  start(node: SimulatedNode): void {
    if (node.isUp) return;
    node.start();
    if (node.driver !== undefined) this.#drivers.get(node)?.start(node.driver);
  }

  /** Shuts a node down gracefully. */
  stop(node: SimulatedNode): void {
    this.alertsOf(node)?.stop();
    node.leave();
  }

  /** Returns undefined for a node that is down or has no alerts. */
  alertsOf(node: SimulatedNode): AlertDriver | undefined {
    return node.isUp ? this.#drivers.get(node) : undefined;
  }

  /** Returns the incidents that have lines in a tick's window. */
  incidentsAt({ name, windowMs }: AlertRule, tickMs: number): readonly Incident[] {
    return this.incidents.filter(({ rule, fromMs, untilMs }) => {
      return rule === name && fromMs < tickMs && untilMs > tickMs - windowMs;
    });
  }

  #observe(node: SimulatedNode, rule: AlertRule, tickMs: number): Observation {
    const isReadable = (holder: SimulatedNode | undefined): boolean =>
      holder === undefined ||
      holder === node ||
      (holder.isReachable &&
        this.network.isReachable(node.id, holder.id) &&
        this.network.isReachable(holder.id, node.id));
    const seen = this.incidentsAt(rule, tickMs).filter(
      ({ fromMs, holder }) => fromMs < this.wallMs && isReadable(holder),
    );
    const isComplete = !this.#setup.isPrivate || this.nodes.every(isReadable);
    const breaches = seen.length > 0 ? [{ labels: {}, value: seen.length }] : [];
    const observation = {
      tickMs,
      value: seen.length,
      breaches,
      ...(!isComplete && { unknown: "a holder is missing" }),
    };
    this.observed.push({ ...observation, rule: rule.name });
    return observation;
  }

  /** A late query sees only some of the logs. */
  #evaluate(node: SimulatedNode, clock: Clock, task: EffectOf<"evaluate">, events: EvaluationEvents): Cancel {
    const { rules, tickMs, missedMs } = task;
    const evaluation: Evaluated = { node, task, startedMs: this.wallMs };
    this.evaluations.push(evaluation);
    const lifetime = new Lifetime();
    lifetime.own(() => (evaluation.endedMs = this.wallMs));
    const query = (done: () => void): void => lifetime.own(clock.setTimer(this.#random.between(...this.queryMs), done));
    const end = lifetime.endWith((observed: readonly Observed[]) => events.onDone(observed, ["web"]));
    query(() => {
      const isLate = this.isErratic && this.#random.chance(0.25);
      const late = { unknown: "a holder is late", isLate: true } as const;
      const observations = rules.map((rule): Observation => {
        if (!isLate) return this.#observe(node, rule, tickMs);
        const seen = this.#random.chance(0.5) ? this.#observe(node, rule, tickMs) : { tickMs, value: 0, breaches: [] };
        return { ...seen, ...late };
      });
      const wanted = observations.map(({ unknown }, index) => (unknown === undefined ? (missedMs[index] ?? []) : []));
      const finish = (): void => {
        const count = this.isErratic ? this.#random.integer(1, 6) : this.backfillTicks;
        const earlierOf = (rule: AlertRule, index: number): readonly Observation[] =>
          (wanted[index] ?? []).slice(0, count).map((ms) => this.#observe(node, rule, ms));
        const earlier = rules.map(earlierOf);
        end(observations.map((latest, index) => ({ latest, earlier: earlier[index] ?? [] })));
      };
      if (wanted.flat().length === 0) finish();
      else {
        events.onBackfilling({ observations, sources: ["web"] });
        query(finish);
      }
    });
    return lifetime.end;
  }

  #workerOf(node: SimulatedNode, clock: Clock): RuleWorker {
    const after = (maxMs: number, run: () => void) => clock.setTimer(this.#random.between(1, maxMs), run);
    return {
      evaluate: (task, events) => this.#evaluate(node, clock, task, events),
      notify: ({ applied, event }, onAttempt) => {
        const attempt = (): void => {
          if (this.receiver === "down") {
            cancel = after(3000, attempt);
            onAttempt({ outcome: "pending", error: "connection refused" });
          } else if (this.receiver === "rejecting") {
            this.rejected.push(event);
            onAttempt({ outcome: "failed", error: "status 404" });
          } else {
            this.received.push({ ...event, rule: applied.rule.name, atMs: this.wallMs });
            cancel = after(300, () => onAttempt({ outcome: "sent" }));
          }
        };
        let cancel = after(300, attempt);
        return () => cancel();
      },
      refresh: () => undefined,
    };
  }
}
