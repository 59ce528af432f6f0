/**
 * Simulates two clusters that are mistakenly configured to join each other, with production drivers and one seed. Each
 * cluster starts within a minute, under crashes and partitions. Later, some nodes restart with an address of the other
 * cluster, and a new node starts with addresses of both. In the end, each node must know all of its own cluster and
 * nothing else.
 */

import { type NodeId, nodeId } from "../../src/base/ids.js";
import type { Member } from "../../src/cluster/member.js";
import { encodeMembers, MEMBERS_STATE_KEY } from "../../src/cluster/membership/stored-members.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import { RandomStream } from "../support/random-stream.js";
import { idleNode } from "./idle-node.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, type SimulatedNode } from "./simulated-node.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

const MAX_NODES = 4;
/** A cluster's nodes start within this time, and are established after twice as long. */
const START_MS = 20_000;
const GROWN_MS = 120_000;
const FAULTS_MS = 60_000;
/** Addresses of other clusters are redialed within five minutes, and members within half a minute. */
const SETTLE_MS = 60_000;
const OBSERVE_MS = 1000;
const LONGEST_CUT_MS = 20_000;

interface Group {
  readonly name: string;
  readonly nodes: SimulatedNode[];
}

/** Clusters with data directories from a released version, which stored members but no cluster ID. */
const UPGRADED_SHARE = 0.3;

const releasedMember = (id: NodeId): Member => ({
  id,
  name: id,
  incarnation: 1,
  listen: addressOf(id),
  grpc: `${id}:7401`,
  http: `${id}:7402`,
  threads: 1,
  zone: "",
  sources: [],
  protocolVersion: 2,
  semanticsVersion: 1,
  state: "alive",
});

/** The same ports, but a disk without stored members returns these. */
function remembering(members: readonly Member[], ports: DriverPorts): DriverPorts {
  if (members.length === 0) return ports;
  const { store } = ports;
  const getState = (name: string): Uint8Array | undefined =>
    store.getState(name) ?? (name === MEMBERS_STATE_KEY ? encodeMembers(members) : undefined);
  return { ...ports, store: { ...store, getState } };
}

export class ClusterMeetings {
  readonly #time = new SimulatedTime();
  readonly #trace = new Trace(this.#time, undefined);
  readonly #network: SimulatedNetwork;
  readonly #servers: ExchangeServers = new Map();
  readonly #random: RandomStream;
  readonly #seed: number;
  readonly #groups: readonly Group[];
  /** In some seeds, a node is configured to join both clusters on its first start, and ends up in one. */
  readonly #guest: SimulatedNode;
  /** The seeds of each node, reread on every start. */
  readonly #seeds = new Map<NodeId, string[]>();

  constructor(seed: number) {
    this.#seed = seed;
    this.#random = new RandomStream(seed, "meetings");
    this.#network = new SimulatedNetwork(this.#time, seed, NO_NUISANCE, this.#trace, new Tally());
    this.#groups = ["a", "b"].map((name) => {
      const ids = Array.from({ length: this.#random.integer(1, MAX_NODES) }, (_, index) => nodeId(`${name}${index}`));
      const remembered = this.#random.chance(UPGRADED_SHARE) ? ids.map(releasedMember) : [];
      return { name, nodes: ids.map((id, index) => this.#node(id, ids.slice(0, index), remembered)) };
    });
    this.#guest = this.#node(nodeId("guest"), [], []);
  }

  /** The failure, or undefined if both clusters end up intact and separate. */
  run(): string | undefined {
    for (const { nodes } of this.#groups) {
      nodes.forEach((node, index) => {
        this.#time.schedule(index === 0 ? 0 : this.#random.between(0, START_MS), () => node.start());
      });
    }
    this.#planFaults(START_MS, 2);
    const merged = this.#runUntil(GROWN_MS);
    if (merged !== undefined) return merged;
    this.#planWrongJoins();
    this.#planGuest();
    this.#planFaults(GROWN_MS + FAULTS_MS, 3);
    return this.#runUntil(GROWN_MS + FAULTS_MS + LONGEST_CUT_MS + SETTLE_MS) ?? this.#apart();
  }

  #node(id: NodeId, earlier: readonly NodeId[], remembered: readonly Member[]): SimulatedNode {
    const seeds = earlier.length === 0 ? [] : [addressOf(this.#random.pick(earlier))];
    this.#seeds.set(id, seeds);
    const surroundings = { time: this.#time, network: this.#network, servers: this.#servers };
    return idleNode(id, this.#seed, { ...surroundings, seeds, decorate: (ports) => remembering(remembered, ports) });
  }

  /** Injects crashes and broken links that end before or shortly after `endMs`. */
  #planFaults(endMs: number, count: number): void {
    const nodes = this.#groups.flatMap((group) => group.nodes);
    for (let fault = 0; fault < count; fault += 1) {
      const atMs = this.#random.between(this.#time.nowMs, endMs);
      const node = this.#random.pick(nodes);
      const lastsMs = this.#random.between(100, LONGEST_CUT_MS);
      if (this.#random.chance(0.5)) {
        this.#time.schedule(atMs - this.#time.nowMs, () => node.crash());
        this.#time.schedule(atMs - this.#time.nowMs + lastsMs, () => node.start());
        continue;
      }
      const number = this.#network.numberOf(node.id);
      const directions = nodes.flatMap(({ id }) => {
        const other = this.#network.numberOf(id);
        return other === number
          ? []
          : ([
              [number, other],
              [other, number],
            ] as const);
      });
      this.#time.schedule(atMs - this.#time.nowMs, () => {
        const heal = this.#network.cut(directions);
        this.#time.schedule(lastsMs, heal);
      });
    }
  }

  /** Restarts nodes of one cluster with an address of the other, as a configuration mistake would. */
  #planWrongJoins(): void {
    const [left, right] = this.#groups;
    if (left === undefined || right === undefined) return;
    for (const [own, other] of [
      [left, right],
      [right, left],
    ] as const) {
      // A node that has always been alone and has no seeds may be adopted by either cluster.
      if (own.nodes.length === 1 || other.nodes.length === 1) continue;
      const node = this.#random.pick(own.nodes);
      this.#seeds.get(node.id)?.push(addressOf(this.#random.pick(other.nodes).id));
      this.#time.schedule(this.#random.between(0, FAULTS_MS), () => {
        node.crash();
        node.start();
      });
    }
  }

  #planGuest(): void {
    const random = new RandomStream(this.#seed, "guest");
    if (this.#groups.some(({ nodes }) => nodes.length === 1) || random.chance(0.5)) return;
    this.#seeds.get(this.#guest.id)?.push(...this.#groups.map(({ nodes }) => addressOf(random.pick(nodes).id)));
    this.#time.schedule(random.between(0, FAULTS_MS), () => this.#guest.start());
  }

  /** Fails as soon as a node knows a member of the other cluster. */
  #runUntil(endMs: number): string | undefined {
    while (this.#time.nowMs < endMs) {
      this.#time.runUntil(Math.min(endMs, this.#time.nowMs + OBSERVE_MS));
      for (const { name, nodes } of this.#groups) {
        for (const node of nodes) {
          const members = node.driver?.view().members.filter(({ id }) => id !== this.#guest.id);
          const stranger = members?.find(({ id }) => !id.startsWith(name));
          if (stranger !== undefined) return `merged: ${node.id} knows ${stranger.id} after ${this.#time.nowMs} ms`;
        }
      }
    }
    return undefined;
  }

  /** Nodes that do not see all of their own cluster alive. */
  #apart(): string | undefined {
    for (const { nodes } of this.#groups) {
      for (const node of nodes) {
        const members = node.driver?.view().members.filter(({ id }) => id !== this.#guest.id) ?? [];
        const alive = members.filter(({ state }) => state === "alive");
        if (alive.length !== nodes.length) return `apart: ${node.id} sees ${alive.map(({ id }) => id).join(" ")}`;
      }
    }
    return undefined;
  }
}
