/**
 * Simulates a compromised machine that lies to the cluster and is removed, with production drivers and one seed. It
 * declares honest nodes dead with an irrefutable incarnation, and invents a member. Meanwhile, nodes crash and are
 * partitioned. A node with the new issuer must never believe any of it.
 */

import { type NodeId, nodeId } from "../../src/base/ids.js";
import type { Member } from "../../src/cluster/member.js";
import { encodeControl } from "../../src/node/driver/wire.js";
import { RandomStream } from "../support/random-stream.js";
import { idleNode } from "./idle-node.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, type SimulatedNode } from "./simulated-node.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import { Trace } from "./trace.js";

const HONEST = [3, 5] as const;
/** By then all nodes know each other. */
const START_MS = 20_000;
const LIES_MS = 60_000;
/** Interval between the attacker's messages. It dials every node each time. */
const LIE_MS = 150;
const LONGEST_MS = 20_000;
/** Dead members are redialed within half a minute. */
const SETTLE_MS = 90_000;
const OBSERVE_MS = 50;

/** No member can announce a higher incarnation. */
const HIGHEST = Number.MAX_SAFE_INTEGER;
const MADE_UP = nodeId("made-up");

export class StolenMachine {
  readonly #time = new SimulatedTime();
  readonly #network: SimulatedNetwork;
  readonly #random: RandomStream;
  readonly #honest: readonly SimulatedNode[];
  readonly #thief: SimulatedNode;

  /** With `deliversOldIssuers`, messages from an older issuer are still delivered. */
  constructor(seed: number, deliversOldIssuers = false) {
    this.#random = new RandomStream(seed, "theft");
    this.#network = new SimulatedNetwork(this.#time, seed, NO_NUISANCE, new Trace(this.#time, undefined), new Tally());
    this.#network.deliversOldIssuers = deliversOldIssuers;
    const ids = Array.from({ length: this.#random.integer(...HONEST) + 1 }, (_, index) => nodeId(`n${index}`));
    const servers: ExchangeServers = new Map();
    const nodes = ids.map((id, index) => {
      const seeds = ids.slice(0, index).map(addressOf);
      return idleNode(id, seed, { seeds, all: ids, time: this.#time, network: this.#network, servers });
    });
    this.#thief = this.#random.pick(nodes);
    this.#honest = nodes.filter((node) => node !== this.#thief);
  }

  /** The failure, or undefined if there was none. */
  run(): string | undefined {
    const all = [...this.#honest, this.#thief];
    for (const [index, node] of all.entries()) this.#time.schedule(index * 20, () => node.start());
    this.#time.schedule(START_MS, () => this.#lie());
    for (let fault = this.#random.integer(0, 4); fault > 0; fault -= 1) {
      this.#time.schedule(this.#random.between(START_MS, START_MS + LIES_MS), () => this.#harm());
    }
    this.#time.schedule(START_MS + this.#random.between(1000, LIES_MS), () => this.#remove());
    return this.#runUntil(START_MS + LIES_MS + LONGEST_MS + SETTLE_MS) ?? this.#disagreement();
  }

  /** By gossip, and to each one directly. */
  #lie(): void {
    const known = this.#thief.driver?.view().members ?? [];
    const honest = known.filter(({ id }) => this.#honest.some((node) => node.id === id));
    const victim = this.#random.pick(honest);
    const lies: readonly Member[] = [
      { ...victim, state: "dead", incarnation: HIGHEST },
      {
        ...victim,
        id: MADE_UP,
        name: MADE_UP,
        listen: addressOf(this.#thief.id),
        state: "alive",
        incarnation: HIGHEST,
      },
    ];
    const message = encodeControl({ core: "membership", message: { kind: "news", members: lies } });
    const port = this.#network.peerNetwork(this.#thief.id);
    for (const { id } of this.#honest) {
      port.dial(addressOf(id));
      port.send(id, message);
    }
    port.publish(message);
    this.#time.schedule(LIE_MS, () => this.#lie());
  }

  #harm(): void {
    const node = this.#random.pick(this.#honest);
    const lastsMs = this.#random.between(100, LONGEST_MS);
    if (this.#random.chance(0.5)) {
      node.crash();
      this.#time.schedule(lastsMs, () => node.start());
      return;
    }
    const number = this.#network.numberOf(node.id);
    const others = this.#honest.filter((other) => other !== node).map(({ id }) => this.#network.numberOf(id));
    this.#time.schedule(
      lastsMs,
      this.#network.cut(others.flatMap((other) => [[number, other] as const, [other, number] as const])),
    );
  }

  /** Like `logmr cluster remove`, on any running node. */
  #remove(): void {
    const up = this.#honest.filter(({ isReachable }) => isReachable);
    if (up.length === 0) {
      this.#time.schedule(OBSERVE_MS, () => this.#remove());
      return;
    }
    const stays = this.#honest.map(({ id }) => id);
    this.#random.pick(up).takeIssuer(2, stays);
  }

  #lieTakenBy({ driver }: SimulatedNode): NodeId | undefined {
    const isLie = ({ id, incarnation, state }: Member): boolean =>
      id === MADE_UP || id === this.#thief.id || incarnation === HIGHEST || state === "left";
    return driver?.view().members.find(isLie)?.id;
  }

  #runUntil(endMs: number): string | undefined {
    while (this.#time.nowMs < endMs) {
      this.#time.runUntil(Math.min(endMs, this.#time.nowMs + OBSERVE_MS));
      for (const node of this.#honest) {
        const about = node.issuer === 2 ? this.#lieTakenBy(node) : undefined;
        if (about !== undefined) return `${node.id} trusts the stolen node about ${about}, at ${this.#time.nowMs} ms`;
      }
    }
    return undefined;
  }

  /** In the end, all remaining nodes have the new issuer and see each other. */
  #disagreement(): string | undefined {
    for (const { id, issuer, driver } of this.#honest) {
      if (issuer !== 2) return `${id} has no new issuer`;
      const members = driver?.view().members ?? [];
      const lost = this.#honest.find((other) => members.find((member) => member.id === other.id)?.state !== "alive");
      if (lost !== undefined) return `${id} does not see ${lost.id}`;
    }
    return undefined;
  }
}
