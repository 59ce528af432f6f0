/**
 * Runs searches, console pages and reports under the faults of a seed. The nodes run the production planner and small queries, and
 * the clients run the production `SnapshotMachine`. Every result must be exact or name what it lacks, and every query must end.
 */

import type { NodeId } from "../../src/base/ids.js";
import { decodeRecord } from "../../src/cluster/job/record-codec.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import { ClusterSimulation, failureOf, type SimReport } from "./cluster-simulation.js";
import { Failpoints } from "./failpoints.js";
import { planFaults } from "./fault-plan.js";
import { raiseFirewall } from "./firewalls.js";
import { InvariantError } from "./invariants.js";
import { linkProblemOf } from "./link-oracle.js";
import { type Mutation, replacing } from "./mutation.js";
import { COMMANDS, type Command, REPORT_DEADLINE_MS, SearchClient } from "./search-client.js";
import { type Failpoint, type Firewall, optionsOf, type SimOptions } from "./sim-options.js";
import { SimulatedCluster } from "./simulated-cluster.js";
import { NO_NUISANCE } from "./simulated-network.js";
import type { SimulatedNode } from "./simulated-node.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

/** The options of the second run of each seed. */
export const WITH_SEARCHES = { searches: 5 } as const;
/** Those of the third. */
export const WITH_RESTRICTED = { ...WITH_SEARCHES, restrictedNodes: 2 } as const;

/** After the last fault, a query may still wait a minute for a member that is expected back, and then run. */
const QUERY_GRACE_MS = 100_000;
const VIEW_GRACE_MS = 35_000;
/**
 * With a firewall as the only fault, a search ends within 30 s, and a job within 15 s of its deadline. A deadline limits the time
 * without progress, so the limit of a report counts from the last progress of its job.
 */
const BLOCKED_LIMIT_MS = { search: 30_000, report: REPORT_DEADLINE_MS + 15_000 };
/** Time for a node that has missed a call to find a relay, or to conclude that there is none. */
const REROUTE_MS = 15_000;
const REOPEN_MS = 15_000;
/** A silent link is closed after 20 s, and a node waits up to 15 s before it tries a gateway again. */
const LINK_GRACE_MS = 90_000;
/** Twins that take turns must not pass for settled. */
const STABLE_MS = 5_000;
const STEP_MS = 250;

/** Runs the workload that the options select. */
export const simulate = (...given: ConstructorParameters<typeof ClusterSimulation>): SimReport =>
  new (given[2]?.searches ? SearchSimulation : ClusterSimulation)(...given).run();

class SearchSimulation {
  readonly #cluster: SimulatedCluster;
  readonly #failpoints: Failpoints;
  #isBehindFirewall = false;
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
    this.#run(options.faultsEndMs + REOPEN_MS - time.nowMs);
    this.#settleLinks();
    this.#checkRecovery();
    if (options.firewall !== "none") this.#playFirewall(options.firewall);
    const serving = () =>
      [...cluster.nodes, ...cluster.restricted]
        .filter(({ isUp, small }) => isUp && small?.isServing)
        .map(({ id }) => id);
    this.#run(QUERY_GRACE_MS, () => serving().length === 0);
    if (serving().length > 0) throw new InvariantError(`all clients have ended, but ${serving()} still serve a query`);
  }

  #settleLinks(): void {
    const cluster = this.#cluster;
    if (cluster.links === undefined) return;
    let last = { problem: "", atMs: cluster.time.nowMs };
    const isSettled = (): boolean => {
      const problem = linkProblemOf(cluster);
      if (problem !== undefined) last = { problem, atMs: cluster.time.nowMs };
      return cluster.time.nowMs - last.atMs >= STABLE_MS;
    };
    this.#run(LINK_GRACE_MS, isSettled);
    if (!isSettled()) throw new InvariantError(`the links have not settled: ${last.problem}`);
  }

  /** The ports close while commands run, and stay closed until those have ended. */
  #playFirewall(kind: Firewall): void {
    const cluster = this.#cluster;
    const { network, time, sources } = cluster;
    const random = cluster.stream("firewall");
    network.options = NO_NUISANCE;
    // A member that is expected back is awaited for longer than these limits.
    this.#isBehindFirewall = cluster.remaining.every(({ driver }) => (driver?.view().awaited?.size ?? 0) === 0);
    time.schedule(random.pick([0, 10, 100, 1000]) * random.next(), () => raiseFirewall(cluster, kind, random));
    for (const command of ["search", "report"] as const)
      this.#clients.push(new SearchClient(cluster, `early ${command}`, command));
    this.#run(1000);
    const { node, end: first } = this.#runCommand("first blocked search", "search");
    this.#run(REROUTE_MS);
    const { end } = this.#runCommand("blocked report", "report", node);
    const isOpen = (from: NodeId, to: NodeId | null): boolean =>
      to !== null && network.isUp(to) && network.canConnect(from, to, "gRPC");
    const hasRoutes = sources.files.every((file) =>
      cluster.remaining.some(({ id }) => isOpen(node.id, id) && isOpen(id, file.node)),
    );
    const mustComplete = kind === "one-direction" && hasRoutes && !this.#hasLastingFault;
    for (const [name, outcome] of [
      ["the first search", first],
      ["a report", end],
    ] as const)
      if (mustComplete && outcome?.code !== "COMPLETED")
        throw new InvariantError(
          `another member reaches each holder, but ${name} ended as ${outcome?.code}: ${outcome?.message}`,
        );
    this.#runCommand("blocked job", "lenient report", node);
    network.unblockAll();
    this.#run(REOPEN_MS);
    this.#checkRecovery(node);
  }

  #runCommand(name: string, command: Command, node?: SimulatedNode): SearchClient {
    const client = new SearchClient(this.#cluster, name, command, node);
    this.#clients.push(client);
    this.#awaitClients();
    return client;
  }

  /** Once the faults are over, a search may lack only what is lost for good. */
  #checkRecovery(via?: SimulatedNode): void {
    const { name, end } = this.#runCommand(`the search after the ${via ? "firewall" : "faults"}`, "search", via);
    if (end?.code !== "COMPLETED" && !this.#hasLastingFault)
      throw new InvariantError(`${name} ended as ${end?.code}: ${end?.message}`);
  }

  get #hasLastingFault(): boolean {
    const cluster = this.#cluster;
    return (
      cluster.tally.of("grayLinks") > 0 ||
      cluster.nodes.some((node) => node.isGone && cluster.holdsPrivateFiles(node)) ||
      cluster.restricted.some(({ identity }) => !cluster.machinesOf(identity).some(({ isUp }) => isUp))
    );
  }

  #awaitClients(): void {
    this.#run(Number.POSITIVE_INFINITY, () => this.#clients.every(({ end }) => end !== undefined));
  }

  #run(durationMs: number, isOver: () => boolean = () => false): void {
    const { time, options } = this.#cluster;
    for (const endMs = time.nowMs + durationMs; time.nowMs < endMs && !isOver(); ) {
      time.runUntil(Math.min(endMs, time.nowMs + STEP_MS));
      for (const client of this.#clients) {
        const { name, command, end, waitingSinceMs = time.nowMs } = client;
        const enforce = (limitMs: number, progressMs = 0): void => {
          if (time.nowMs - Math.max(waitingSinceMs, options.faultsEndMs, progressMs) > limitMs)
            throw new InvariantError(`a query of ${name} has not ended after ${limitMs} ms`);
        };
        if (end?.code === "invalid-query") throw new InvariantError(`${name} was refused: ${end.message}`);
        if (end !== undefined) continue;
        enforce(QUERY_GRACE_MS);
        if (!this.#isBehindFirewall) continue;
        if (command.endsWith("report")) enforce(BLOCKED_LIMIT_MS.report, client.sampleProgressMs());
        else enforce(BLOCKED_LIMIT_MS.search);
      }
    }
  }
}
