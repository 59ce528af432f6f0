/**
 * Runs searches, console pages and reports under the faults of a seed. The nodes run the production planner and small queries, and
 * the clients run the production `SnapshotMachine`. Every result must be exact or name what it lacks, and every query must end.
 */

import { decodeRecord } from "../../src/cluster/job/record-codec.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import { ClusterSimulation, failureOf, type SimReport } from "./cluster-simulation.js";
import { Failpoints } from "./failpoints.js";
import { planFaults } from "./fault-plan.js";
import { InvariantError } from "./invariants.js";
import { type Mutation, replacing } from "./mutation.js";
import { COMMANDS, SearchClient } from "./search-client.js";
import { type Failpoint, optionsOf, type SimOptions } from "./sim-options.js";
import { SimulatedCluster } from "./simulated-cluster.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

/** The options of the second run of each seed. */
export const WITH_SEARCHES = { searches: 5 } as const;

/** After the last fault, a query may still wait a minute for a member that is expected back, and then run. */
const QUERY_GRACE_MS = 100_000;
const VIEW_GRACE_MS = 35_000;
const STEP_MS = 250;

/** Runs the workload that the options select. */
export const simulate = (...given: ConstructorParameters<typeof ClusterSimulation>): SimReport =>
  new (given[2]?.searches ? SearchSimulation : ClusterSimulation)(...given).run();

class SearchSimulation {
  readonly #cluster: SimulatedCluster;
  readonly #failpoints: Failpoints;
  readonly #clients: SearchClient[] = [];

  constructor(
    seed: number,
    mutation: Mutation = {},
    changes: Partial<SimOptions> = {},
    onTrace?: (line: string) => void,
  ) {
    const time = new SimulatedTime();
    const options = { ...optionsOf(seed), ...changes };
    const watcher = { watch: (ports: DriverPorts, self: string) => this.#withFailpoints(ports, self) };
    this.#cluster = new SimulatedCluster(seed, options, mutation, time, new Trace(time, onTrace), new Tally(), watcher);
    this.#failpoints = new Failpoints(this.#cluster);
  }

  run(): SimReport {
    const { seed, options, mutation, tally, trace, time } = this.#cluster;
    const failure = failureOf(mutation, () => this.#play());
    const work = { finishMs: [], scannedLeaves: 0, distinctLeaves: 0 };
    return { seed, options, failure, tally, traceHash: trace.hash, simulatedMs: time.nowMs, ...work };
  }

  /** The first confirmed replica is what acknowledges a job, or makes its result visible. */
  #withFailpoints(ports: DriverPorts, self: string): DriverPorts {
    const reach = (point: Failpoint): void => {
      for (const node of this.#cluster.nodes) if (node.id === self) this.#failpoints.reached(point, node);
    };
    const exchange = replacing(ports.exchange, {
      replicate: (to, record, done) => {
        reach("midRepair");
        ports.exchange.replicate(to, record, (durable) => {
          done(durable);
          if (durable === true && this.#cluster.isFaulty)
            reach(decodeRecord(record)?.state === "RUNNING" ? "afterAcknowledge" : "afterFinish");
        });
      },
    });
    return { ...ports, exchange };
  }

  #play(): void {
    const cluster = this.#cluster;
    const { time, options } = cluster;
    cluster.start();
    planFaults(cluster);
    for (let number = 0; number < options.searches; number += 1) {
      const random = cluster.stream(`command ${number}`);
      const command = random.pick(COMMANDS);
      time.schedule(random.between(200, options.faultsEndMs), () =>
        this.#clients.push(new SearchClient(cluster, `${command} ${number}`, command)),
      );
    }
    this.#run(options.faultsEndMs);
    cluster.endFaults();
    this.#awaitClients();
    this.#run(VIEW_GRACE_MS, () => cluster.viewsAgree());
    this.#checkRecovery();
    const serving = () => cluster.nodes.filter(({ isUp, small }) => isUp && small?.isServing).map(({ id }) => id);
    this.#run(QUERY_GRACE_MS, () => serving().length === 0);
    if (serving().length > 0) throw new InvariantError(`all clients have ended, but ${serving()} still serve a query`);
  }

  /** Once the faults are over, a search may lack only what is lost for good. */
  #checkRecovery(): void {
    const cluster = this.#cluster;
    const last = new SearchClient(cluster, "last search", "search");
    this.#clients.push(last);
    this.#awaitClients();
    const isLasting =
      cluster.tally.of("grayLinks") > 0 || cluster.nodes.some((node) => node.isGone && cluster.holdsPrivateFiles(node));
    if (last.end?.code !== "COMPLETED" && !isLasting)
      throw new InvariantError(`a search after the last fault ended as ${last.end?.code}: ${last.end?.message}`);
  }

  #awaitClients(): void {
    this.#run(Number.POSITIVE_INFINITY, () => this.#clients.every(({ end }) => end !== undefined));
  }

  #run(durationMs: number, isOver: () => boolean = () => false): void {
    const { time, options } = this.#cluster;
    for (const endMs = time.nowMs + durationMs; time.nowMs < endMs && !isOver(); ) {
      time.runUntil(Math.min(endMs, time.nowMs + STEP_MS));
      for (const { name, end, waitingSinceMs = time.nowMs } of this.#clients) {
        if (end?.code === "invalid-query") throw new InvariantError(`${name} was refused: ${end.message}`);
        if (end === undefined && time.nowMs - Math.max(waitingSinceMs, options.faultsEndMs) > QUERY_GRACE_MS)
          throw new InvariantError(`a query of ${name} has not ended after ${QUERY_GRACE_MS} ms`);
      }
    }
  }
}
