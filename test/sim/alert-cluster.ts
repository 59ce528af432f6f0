/**
 * A simulated cluster that evaluates alert rules: the production membership, clock and alert drivers, over a model of
 * the logs and of one receiver. The job protocol is simulated elsewhere, so here a query reads each reachable holder.
 */

import { nodeId } from "../../src/base/ids.js";
import { INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { type Protocol, protocolWith } from "../../src/cluster/protocol.js";
import type { AlertRule } from "../../src/job/alert-rule.js";
import type { AlertEvent, Observation } from "../../src/job/alert-status.js";
import { AlertDriver, type RuleWorker } from "../../src/node/alerts/alert-driver.js";
import { ClockSkew } from "../../src/node/clock-skew.js";
import type { Clock } from "../../src/ports/clock.js";
import { RandomStream } from "./random-stream.js";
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
  isReceiverUp = true;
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
          const driver = new AlertDriver({ clock, clocks, network: clocks.network, store, worker }, protocol);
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

  #workerOf(node: SimulatedNode, clock: Clock): RuleWorker {
    const after = (maxMs: number, run: () => void) => clock.setTimer(this.#random.between(1, maxMs), run);
    return {
      evaluate: ({ rules, tickMs }, done) =>
        after(300, () => {
          const observations = rules.map((rule) => this.#observe(node, rule, tickMs));
          after(300, () => done(observations, ["web"]));
        }),
      notify: ({ applied, event }, done) => {
        const attempt = (): void => {
          if (this.isReceiverUp) this.received.push({ ...event, rule: applied.rule.name, atMs: this.wallMs });
          cancel = this.isReceiverUp ? after(300, () => done(true)) : after(3000, attempt);
        };
        let cancel = after(300, attempt);
        return () => cancel();
      },
      refresh: () => undefined,
    };
  }
}
