/** A simulated cluster: nodes, network, disks, files and faults, derived from one seed and its options. */

import { assert } from "../../src/base/assert.js";
import { type JobId, type NodeId, nodeId } from "../../src/base/ids.js";
import { fullView, INCARNATIONS_PER_GENERATION } from "../../src/cluster/member.js";
import { PROTOCOL_SETTINGS, type Protocol, protocolWith } from "../../src/cluster/protocol.js";
import { SEMANTICS_VERSION } from "../../src/job/manifest.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import { RandomStream } from "../support/random-stream.js";
import { gatewayHooks, restrictedHooks } from "./link-hooks.js";
import type { Mutation } from "./mutation.js";
import type { SimOptions } from "./sim-options.js";
import { SimulatedLinks } from "./simulated-links.js";
import { SimulatedNetwork } from "./simulated-network.js";
import { addressOf, type NodeSetup, SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";
import type { SimulatedTime } from "./simulated-time.js";
import type { Tally } from "./tally.js";
import type { ToyOptions } from "./toy-engine.js";
import { type ToyFile, ToySources } from "./toy-sources.js";
import type { Trace } from "./trace.js";

/** Events for an observer of the cluster. */
export interface Watcher extends Pick<ToyOptions, "onPlanned" | "onWidened" | "onScanned"> {
  /** Wraps the ports of a node's generation, to observe the calls. */
  watch(ports: DriverPorts, self: NodeId): DriverPorts;
}

export class SimulatedCluster {
  readonly seed: number;
  readonly options: SimOptions;
  readonly mutation: Mutation;
  readonly time: SimulatedTime;
  readonly network: SimulatedNetwork;
  /** The full nodes. */
  readonly nodes: readonly SimulatedNode[];
  readonly restricted: readonly SimulatedNode[];
  /** Undefined without restricted nodes. */
  readonly links: SimulatedLinks | undefined;
  readonly sources: ToySources;
  readonly tally: Tally;
  readonly trace: Trace;
  readonly #clones: SimulatedNode[] = [];
  readonly #common: Pick<NodeSetup, "time" | "network" | "servers" | "protocol" | "toy">;

  constructor(
    seed: number,
    options: SimOptions,
    mutation: Mutation,
    time: SimulatedTime,
    trace: Trace,
    tally: Tally,
    watcher: Watcher,
  ) {
    this.seed = seed;
    this.options = options;
    this.mutation = mutation;
    this.time = time;
    this.trace = trace;
    this.tally = tally;
    this.network = new SimulatedNetwork(time, seed, options, trace, tally);
    this.network.zoneDelayMs = options.zoneDelayMs;
    this.network.rejects = options.rejects;
    this.sources = new ToySources(this.#makeFiles());
    const [random, { network, protocol }] = [this.stream("nodes"), this];
    this.#common = { time, network, servers: new Map(), protocol, toy: this.#toyOptions(watcher, random) };
    const world = { time, network, random: this.stream("links") };
    this.links = options.restrictedNodes === 0 ? undefined : new SimulatedLinks(world, this.#common.servers, trace);
    this.nodes = this.#makeNodes(watcher, random);
    this.restricted = this.#restrictedIds.map((id) => this.#makeRestricted(id, id, 0));
  }

  /** Returns a stopped copy of a restricted node, whose first start has this generation. */
  addClone({ identity }: SimulatedNode, generation: number): SimulatedNode {
    const clone = this.#makeRestricted(nodeId(`copy${this.#clones.length}`), identity, Math.max(0, generation - 1));
    this.#clones.push(clone);
    return clone;
  }

  /** Returns a restricted node and its copies. */
  machinesOf(id: NodeId): readonly SimulatedNode[] {
    return [...this.restricted, ...this.#clones].filter(({ identity }) => identity === id);
  }

  get #restrictedIds(): readonly NodeId[] {
    return Array.from({ length: this.options.restrictedNodes }, (_, index) => nodeId(`r${index}`));
  }

  stream(concern: string): RandomStream {
    return new RandomStream(this.seed, concern);
  }

  get isFaulty(): boolean {
    return this.time.nowMs < this.options.faultsEndMs;
  }

  /** Starts the nodes one after the other, and some much later. */
  start(): void {
    const random = this.stream("start");
    const { lateNodes } = this.options;
    this.nodes.forEach((node, index) => {
      const isLate = index > 0 && index >= this.nodes.length - lateNodes;
      if (isLate) this.tally.add("lateNodes");
      this.time.schedule(isLate ? random.between(3000, 6000) : index * 20, () => node.start());
    });
    for (const node of this.restricted) this.time.schedule(random.pick([10, 200, 2000]), () => node.start());
  }

  /** Stops the continuous faults. Faults that are scheduled to last longer continue. */
  endFaults(): void {
    this.trace.event("end of faults");
    const { slowTailMs, duplication, reordering } = this.network.options;
    this.network.options = { loss: 0, slowTailMs, duplication, reordering };
    for (const node of [...this.nodes, ...this.restricted]) {
      if (node.process.isFrozen) node.process.thaw();
      node.upgrade();
      node.start();
      this.tally.add("tornWrites", node.disk.tornWrites);
      this.tally.add("fsyncMs", node.disk.slowSyncs);
    }
  }

  /** Nodes that remain at the end. */
  get remaining(): readonly SimulatedNode[] {
    return this.nodes.filter((node) => !node.isGone);
  }

  /** Nodes with the same semantics version as this one, including itself. */
  alike({ semantics }: SimulatedNode): readonly SimulatedNode[] {
    return this.nodes.filter((node) => node.semantics === semantics);
  }

  /** Whether some file is readable only on this node. */
  holdsPrivateFiles(node: SimulatedNode): boolean {
    return this.sources.files.some((file) => file.node === node.id);
  }

  /** Disks on which an intact record of the job would survive a crash. */
  copiesOf(id: JobId): number {
    return this.remaining.filter((node) => node.disk.recordOf(id) !== undefined).length;
  }

  viewsAgree(): boolean {
    const there = this.remaining;
    return there.every((node) => {
      const members = node.driver === undefined ? [] : fullView(node.driver.view()).members;
      const alive = members.filter((member) => member.state === "alive").map((member) => member.id);
      return alive.length === there.length && there.every(({ id }) => alive.includes(id));
    });
  }

  describeViews(): string {
    const viewOf = (node: SimulatedNode): string =>
      (node.driver?.view().members ?? [])
        .map((member) => `${member.id}=${member.state}@${member.incarnation}`)
        .join(" ");
    return this.nodes.map((node) => `${node.id}: ${viewOf(node)}`).join("; ");
  }

  get protocol(): Protocol {
    const retentionMs = this.options.retentionMs || PROTOCOL_SETTINGS.retentionMs.default;
    const { inlineBytes, maxFileLeaves } = this.options;
    // About four hash buckets per root. The number of slices is vertices times buckets.
    const partBytes = 50 + 60 * maxFileLeaves;
    const small = inlineBytes === 0 ? {} : { inlineBytes, partBytes, pinnedBytes: 2000 };
    return protocolWith({ retentionMs, maxRunMs: 500, ...small, ...this.mutation.protocol });
  }

  #makeFiles(): readonly ToyFile[] {
    const random = this.stream("files");
    const { nodes, files, gone, hasPrivateFiles, maxFileLeaves, otherVersions } = this.options;
    const [restricted, owners] = [this.#restrictedIds, this.stream("restricted files")];
    const ownerOf = (index: number, full: NodeId): NodeId =>
      restricted.length > 0 && (index === 0 || owners.chance(0.4)) ? owners.pick(restricted) : full;
    if (this.options.searches > 0)
      return Array.from({ length: 2 * files }, (_, index) => ({
        source: "web",
        path: `access-${index}.log`,
        node: ownerOf(index, nodeId(`n${random.integer(otherVersions, nodes - 1)}`)),
        sizeBytes: random.integer(1, Math.ceil(maxFileLeaves / 2)) * LEAF_BYTES - random.integer(0, 1000),
      }));
    // The node that fails permanently is usually the last one, so its files are the ones that go missing.
    const holder = (): number => (gone > 0 && random.chance(0.5) ? nodes - 1 : random.integer(0, nodes - 1));
    return Array.from({ length: files }, (_, index) => ({
      source: "web",
      path: `access-${index}.log`,
      // Jobs of one version cannot read the private files of a node with the other.
      node: random.chance(0.5) && hasPrivateFiles && otherVersions === 0 ? nodeId(`n${holder()}`) : null,
      sizeBytes: random.integer(1, maxFileLeaves) * LEAF_BYTES - random.integer(0, 1000),
    }));
  }

  #toyOptions(watcher: Watcher, random: RandomStream): NodeSetup["toy"] {
    const work = this.stream("work");
    const spanLevel = random.pick([
      { kind: "range", level: 0 },
      { kind: "range", level: 1 },
      { kind: "files", level: 1 },
    ] as const);
    const leafMs = random.pick([1, 20, this.options.searches > 0 ? 50 : 200]);
    const { sources } = this;
    return {
      files: sources.files,
      sources,
      spanLevel:
        this.options.hasRuns && spanLevel.kind === "range" ? { ...spanLevel, hasRuns: true as const } : spanLevel,
      taskMs: (leaves: number) => work.between(0.5, 1.5) * leafMs * leaves,
      isNarrow: this.options.lateTypes > 0,
      ...(watcher.onPlanned && { onPlanned: watcher.onPlanned }),
      ...(watcher.onWidened && { onWidened: watcher.onWidened }),
      ...(watcher.onScanned && { onScanned: watcher.onScanned }),
    };
  }

  #makeRestricted(id: NodeId, identity: NodeId, earlierLives: number): SimulatedNode {
    const { description, ...machine } = this.#machine(this.network.hostCount);
    assert(this.links !== undefined, "a cluster with restricted nodes has links");
    return new SimulatedNode({
      ...this.#common,
      ...machine,
      id,
      identity,
      description: { ...description, sources: [{ name: "web", shared: false }], listen: "", grpc: "", http: "" },
      links: restrictedHooks(this.links, nodeId("n0")),
      seeds: [],
      threads: 1,
      incarnationOf: (generation) => (earlierLives + generation) * INCARNATIONS_PER_GENERATION,
      plansSources: true,
    });
  }

  #makeNodes(watcher: Watcher, random: RandomStream): readonly SimulatedNode[] {
    const { decorate } = this.mutation;
    const all = Array.from({ length: this.options.nodes }, (_, index) => nodeId(`n${index}`));
    return all.map((id, index) => {
      const ports = (made: DriverPorts): DriverPorts => watcher.watch(decorate?.(made, id) ?? made, id);
      return new SimulatedNode({
        ...this.#common,
        id,
        all: [...all, ...this.#restrictedIds],
        ...(this.links && { links: gatewayHooks(this.links) }),
        ...this.#machine(index),
        seeds: index === 0 ? [] : [addressOf(nodeId(`n${random.integer(0, index - 1)}`))],
        threads: random.integer(1, 4),
        incarnationOf: this.mutation.incarnationOf ?? ((generation) => generation * INCARNATIONS_PER_GENERATION),
        decorate: ports,
        checksPorts: this.options.searches > 0,
        plansSources: this.options.searches > 0,
      });
    });
  }

  /** Per-node state: a disk, clocks and a version. */
  #machine(index: number) {
    const { skewMs, fsyncMs, tornWrites, otherVersions, zones } = this.options;
    const skew = this.stream(`skew ${index}`).between(-1, 1) * skewMs;
    if (skewMs > 0) this.tally.add("skewMs");
    const isOther = index < otherVersions;
    if (isOther) this.tally.add("otherVersions");
    const sources = this.sources.files.some(({ node }) => node === `n${index}`) ? [{ name: "web", shared: false }] : [];
    const semantics = isOther ? SEMANTICS_VERSION + 1 : SEMANTICS_VERSION;
    return {
      random: this.stream(`node ${index}`),
      lateness: this.stream(`lateness ${index}`),
      skewMs: skew,
      description: { zone: zones === 0 ? "" : `z${index % zones}`, ...(this.options.searches > 0 && { sources }) },
      disk: new SimulatedDisk(this.time, this.stream(`disk ${index}`), { fsyncMs, tornWrites, ...this.mutation.disk }),
      semantics,
      ...(this.mutation.saysAnyVersion === true && { reportedSemantics: SEMANTICS_VERSION }),
    };
  }
}
