/** One node of the simulated cluster: the production driver and cores over simulated ports, across restarts. */

import type { NodeId } from "../../src/base/ids.js";
import { type NodeDescription, PROTOCOL_VERSION } from "../../src/cluster/member.js";
import type { Epoch } from "../../src/cluster/membership/epoch.js";
import { decodeMembers, MEMBERS_STATE_KEY } from "../../src/cluster/membership/stored-members.js";
import type { Protocol } from "../../src/cluster/protocol.js";
import { SEMANTICS_VERSION } from "../../src/job/manifest.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import { NodeDriver } from "../../src/node/driver/node-driver.js";
import { SmallQueries } from "../../src/node/small/small-queries.js";
import { withVersionEnvelope } from "../../src/node/version-envelope.js";
import { watchedExchange } from "../../src/node/watched-exchange.js";
import type { SourcePlanner } from "../../src/planner/planner.js";
import { planningPorts } from "../../src/planner/planning-ports.js";
import type { Exchange } from "../../src/ports/exchange.js";
import type { Planner } from "../../src/ports/planner.js";
import type { RandomStream } from "../support/random-stream.js";
import { type CpuCosts, SimulatedCpu } from "./simulated-cpu.js";
import { type ExchangeServers, SimulatedExchange } from "./simulated-exchange.js";
import type { SimulatedNetwork } from "./simulated-network.js";
import { SimulatedProcess } from "./simulated-process.js";
import type { SimulatedDisk } from "./simulated-store.js";
import type { SimulatedTime } from "./simulated-time.js";
import { ToyCatalog, ToyExecutor, type ToyOptions, ToyPlanner } from "./toy-engine.js";

/** Connects a node to the links of restricted nodes, as a gateway or as such a node. */
export interface LinkHooks {
  /** Replaces some ports of a generation. */
  portsOf(node: SimulatedNode, direct: Exchange): Partial<Pick<DriverPorts, "exchange" | "peerNetwork">>;
  started(node: SimulatedNode, ports: DriverPorts): void;
  renewed(node: SimulatedNode): void;
  crashed(node: SimulatedNode): void;
}

export interface NodeSetup {
  readonly id: NodeId;
  /** Its ID as a member, if it is a copy of that node. `id` then names only the machine. */
  readonly identity?: NodeId;
  readonly links?: LinkHooks;
  /** All nodes of the cluster, if it is secured. */
  readonly all?: readonly NodeId[];
  readonly seeds: readonly string[];
  readonly time: SimulatedTime;
  readonly network: SimulatedNetwork;
  readonly disk: SimulatedDisk;
  readonly servers: ExchangeServers;
  readonly random: RandomStream;
  /** The offset of its wall clock. */
  readonly skewMs: number;
  readonly lateness: RandomStream;
  readonly protocol: Protocol;
  readonly toy: Omit<ToyOptions, "clock" | "self" | "semantics">;
  readonly threads: number;
  /** Without it, concurrent tasks do not slow each other down. */
  readonly cpu?: CpuCosts | undefined;
  /** The version that the node runs until it is upgraded. */
  readonly semantics?: number;
  /** The version that it reports. */
  readonly reportedSemantics?: number;
  /** Overrides fields of its description. */
  readonly description?: Partial<NodeDescription>;
  /** The initial incarnation of a generation. */
  readonly incarnationOf: (generation: number) => number;
  /** Wraps the ports of a generation, for example to observe the calls. */
  readonly decorate?: (ports: DriverPorts, self: NodeId) => DriverPorts;
  /** Whether it runs the production planner and small queries, instead of the toy planner. */
  readonly plansSources?: boolean;
  /** Whether it tracks whom it can call. */
  readonly checksPorts?: boolean;
}

/** The name in its credentials. */
const CLUSTER = "5d81c2715872da5c76de";

/** The Unix time at which a simulation starts. */
export const EPOCH_MS = 1.7e12;

export const addressOf = (id: NodeId): string => `${id}:7400`;

function chargePlans(planner: Planner, cpu: SimulatedCpu): void {
  const plan = planner.plan.bind(planner);
  planner.plan = (job, done) => plan(job, (planned) => void cpu.run(cpu.costs.planMs, () => done(planned)));
}

export class SimulatedNode {
  readonly id: NodeId;
  readonly identity: NodeId;
  readonly process: SimulatedProcess;
  readonly cpu: SimulatedCpu | undefined;
  driver: NodeDriver | undefined;
  small: SmallQueries | undefined;
  planner: SourcePlanner | undefined;
  /** The number of starts. */
  lives = 0;
  /** It crashed and is never restarted. */
  isGone = false;
  isSlowForEver = false;
  /** It received notice of its retirement. */
  isRetired = false;
  /** The number of its current issuer. Persistent, and not lost with its disk. */
  issuer = 1;
  stays: readonly NodeId[];
  readonly #setup: NodeSetup;
  #isUpgraded = false;
  #exchange: SimulatedExchange | undefined;

  constructor(setup: NodeSetup) {
    this.id = setup.id;
    this.identity = setup.identity ?? setup.id;
    this.#setup = setup;
    this.stays = setup.all ?? [];
    this.process = new SimulatedProcess(setup.time, EPOCH_MS + setup.skewMs, setup.lateness);
    this.cpu = setup.cpu && new SimulatedCpu(setup.time, this.process, setup.cpu);
    setup.network.addHost(setup.id, addressOf(setup.id), this);
  }

  /** Closes all connections, since they use the previous issuer. Only the nodes in `stays` get the new one. */
  takeIssuer(issuer: number, stays: readonly NodeId[] = this.stays): void {
    this.#setup.network.closeAll(this.id);
    this.issuer = issuer;
    this.stays = stays;
    this.#setup.links?.renewed(this);
    this.driver?.begin(this.#epoch);
  }

  get #epoch(): Epoch {
    return { issuer: String(this.issuer), stays: this.stays };
  }

  get isUp(): boolean {
    return this.process.isUp;
  }

  /** Whether a client could reach it now. */
  get isReachable(): boolean {
    return this.process.isUp && !this.process.isFrozen;
  }

  get zone(): string {
    return this.#setup.description?.zone ?? "";
  }

  get seeds(): readonly string[] {
    return this.#setup.seeds;
  }

  get disk(): SimulatedDisk {
    return this.#setup.disk;
  }

  get openPulls(): number {
    return this.#exchange?.openPulls ?? 0;
  }

  get semantics(): number {
    return this.#isUpgraded ? SEMANTICS_VERSION : (this.#setup.semantics ?? SEMANTICS_VERSION);
  }

  /** Stops the node if it runs another version. Its next start has this one. */
  upgrade(): void {
    if (this.semantics === SEMANTICS_VERSION) return;
    this.crash();
    this.#isUpgraded = true;
  }

  start(): void {
    if (this.process.isUp || this.isGone || this.isRetired) return;
    const { id, seeds, network, disk, random, protocol, threads, incarnationOf } = this.#setup;
    this.process.start();
    this.lives += 1;
    const toy = this.#toyOptions();
    this.#exchange = new SimulatedExchange(id, this.#setup.time, network, this.process, this.#setup.servers);
    const linked = this.#setup.links?.portsOf(this, this.#exchange);
    const made: DriverPorts = {
      clock: toy.clock,
      random,
      peerNetwork: withVersionEnvelope(network.peerNetwork(id), this.#setup.reportedSemantics ?? this.semantics),
      exchange: this.#exchange,
      ...linked,
      ...(this.#setup.checksPorts && this.#portChecks(this.#exchange, linked?.exchange)),
      store: disk.open(this.process),
      executor: new ToyExecutor(toy),
      catalog: new ToyCatalog(toy),
      planner: new ToyPlanner(toy),
    };
    const ports = this.#setup.decorate?.(made, id) ?? made;
    const planning = this.#setup.plansSources
      ? planningPorts({ id: this.identity, zone: this.zone, threads }, { ...ports, sources: ports.catalog })
      : undefined;
    this.planner = planning?.planner;
    if (planning !== undefined && this.cpu !== undefined) chargePlans(planning.planner, this.cpu);
    this.driver = new NodeDriver(
      { ...ports, ...planning },
      {
        self: {
          id: this.identity,
          name: this.identity,
          incarnation: incarnationOf(this.lives),
          listen: addressOf(id),
          grpc: `${id}:7401`,
          http: `${id}:7402`,
          threads,
          zone: "",
          sources: [{ name: "web", shared: true }],
          protocolVersion: PROTOCOL_VERSION,
          semanticsVersion: this.#setup.reportedSemantics ?? this.semantics,
          ...this.#setup.description,
        },
        seeds,
        ...(this.#setup.all && { cluster: CLUSTER, epoch: this.#epoch }),
        protocol,
        scanSlots: 2,
        isDurable: true,
        onRetired: () => {
          this.isRetired = true;
          this.leave();
        },
      },
    );
    this.small =
      planning &&
      this.driver.withSmallQueries((driver) => new SmallQueries({ ...ports, ...planning, driver, secret: () => "" }));
    this.driver.start();
    this.#setup.links?.started(this, ports);
  }

  /** Whether it would still know the other node after a crash and a restart. */
  remembers(other: NodeId): boolean {
    const bytes = this.disk.stateOf(MEMBERS_STATE_KEY);
    return bytes !== undefined && decodeMembers(bytes).some((member) => member.id === other);
  }

  crash(): void {
    if (!this.process.isUp) return;
    this.process.crash();
    this.driver = undefined;
    this.#exchange = undefined;
    this.#setup.servers.delete(this.id);
    this.#setup.disk.crash();
    this.#setup.links?.crashed(this);
    this.#setup.network.closeAll(this.id);
  }

  /** Shuts down gracefully, as on SIGTERM. */
  leave(): void {
    const { driver } = this;
    driver?.stop(() => {
      if (this.driver === driver) this.crash();
    });
  }

  #portChecks(direct: SimulatedExchange, exchange: Exchange = direct): Pick<DriverPorts, "exchange" | "memberCheck"> {
    const watched = watchedExchange(exchange, {
      clock: this.process.clock(),
      view: () => this.driver?.view() ?? { self: this.id, members: [] },
      onMissed: ({ id }) => this.driver?.reach.take({ kind: "missed", member: id }),
      onCalled: () => undefined,
    });
    return { exchange: watched, memberCheck: direct };
  }

  #toyOptions(): ToyOptions {
    const { toy } = this.#setup;
    const slowness = (): number => this.process.slowness;
    return {
      ...toy,
      slowness,
      cpu: this.cpu,
      clock: this.process.clock(),
      self: this.identity,
      semantics: this.semantics,
    };
  }
}
