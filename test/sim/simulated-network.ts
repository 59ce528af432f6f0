/**
 * A simulated network with heavy-tailed delay, loss, duplication, reordering, and directional link failures. It carries
 * both the peer network and the exchange. A lost exchange message causes no error.
 */

import type { NodeId } from "../../src/base/ids.js";
import { MAX_MESSAGE_BYTES } from "../../src/cluster/membership/messages.js";
import type { PeerNetwork, PeerNetworkHandlers } from "../../src/ports/peer-network.js";
import { RandomStream } from "../support/random-stream.js";
import type { SimulatedProcess } from "./simulated-process.js";
import type { SimulatedTime } from "./simulated-time.js";
import type { Tally } from "./tally.js";
import type { Trace } from "./trace.js";

export interface NetworkOptions {
  readonly loss: number;
  readonly duplication: number;
  /** Fraction of messages that are delayed long enough to be reordered. */
  readonly reordering: number;
  /** Scale of the heavy-tailed part of the delay. */
  readonly slowTailMs: number;
}

/** One direction of the link between two hosts, by host number. */
export type Direction = readonly [from: number, to: number];

export type Port = "gossip" | "gRPC";

/** What a node presents before it is admitted. */
export interface Member {
  readonly process: SimulatedProcess;
  readonly zone: string;
  readonly issuer: number;
  /** The nodes that may receive this issuer without a token. */
  readonly stays: readonly NodeId[];
  takeIssuer(issuer: number, stays: readonly NodeId[]): void;
}

interface Host {
  readonly number: number;
  readonly id: NodeId;
  readonly address: string;
  readonly process: SimulatedProcess;
  readonly member: Member;
  handlers: PeerNetworkHandlers | undefined;
  /** Numbers of the connected hosts. */
  readonly links: Set<number>;
}

/** The message size limit, plus the byte that identifies the core. */
const MAX_CONTROL_BYTES = MAX_MESSAGE_BYTES + 1;
export const DIAL_TIMEOUT_MS = 3000;
/** A connection over a broken link times out after about this long. */
const BROKEN_MS = 6000;
const HELD_BACK_MS = 2000;
/** A message with a longer delay counts as slow. */
const SLOW_MS = 100;

export const NO_NUISANCE: NetworkOptions = { loss: 0, duplication: 0, reordering: 0, slowTailMs: 0 };

export class SimulatedNetwork {
  readonly #time: SimulatedTime;
  readonly #trace: Trace;
  readonly #tally: Tally;
  readonly #random: { readonly [concern in "loss" | "duplication" | "reordering" | "delay" | "tail"]: RandomStream };
  readonly #breaking: RandomStream;
  readonly #hosts: Host[] = [];
  readonly #byId = new Map<NodeId, Host>();
  readonly #byAddress = new Map<string, Host>();
  /** The number of faults that block each direction. */
  readonly #cuts = new Map<number, number>();
  /** The firewall's rules, each of which drops the connections that one host opens to one port of another. */
  readonly #blocks = new Set<string>();
  options: NetworkOptions;
  /** Whether messages from an older issuer are delivered. This is an injected bug for mutation tests. */
  deliversOldIssuers = false;
  /** Whether the firewall rejects connections to gRPC ports, instead of dropping them. */
  rejects = false;
  /** One-way delay between zones, in addition to the usual delay. */
  zoneDelayMs = 0;
  /** Control messages delivered over any route, and their bytes. */
  readonly traffic = { messages: 0, bytes: 0 };

  constructor(time: SimulatedTime, seed: number, options: NetworkOptions, trace: Trace, tally: Tally) {
    const stream = (concern: string): RandomStream => new RandomStream(seed, `network ${concern}`);
    this.#time = time;
    this.#trace = trace;
    this.#tally = tally;
    this.#random = {
      loss: stream("loss"),
      duplication: stream("duplication"),
      reordering: stream("reordering"),
      delay: stream("delay"),
      tail: stream("tail"),
    };
    this.#breaking = stream("breaking");
    this.options = options;
  }

  addHost(id: NodeId, address: string, member: Member): void {
    const { process } = member;
    const host: Host = {
      number: this.#hosts.length,
      id,
      address,
      process,
      member,
      handlers: undefined,
      links: new Set(),
    };
    this.#hosts.push(host);
    this.#byId.set(id, host);
    this.#byAddress.set(address, host);
  }

  get hostCount(): number {
    return this.#hosts.length;
  }

  numberOf(id: NodeId): number {
    return this.#hostOf(id).number;
  }

  isReachable(from: NodeId, to: NodeId): boolean {
    return this.#isOpen(this.numberOf(from), this.numberOf(to));
  }

  isUp(id: NodeId): boolean {
    return this.#hostOf(id).process.isUp;
  }

  /**
   * Breaks some directions. Affected connections close after a while, or immediately with `atOnce`. Returns a function
   * that restores them.
   */
  cut(directions: readonly Direction[], { atOnce = false } = {}): () => void {
    for (const [from, to] of directions) {
      this.#addCut(from, to, 1);
      const brokenMs = this.#breaking.between(1000, BROKEN_MS);
      if (atOnce) this.#unlink(from, to);
      else {
        this.#time.schedule(brokenMs, () => {
          if (!this.#isOpen(from, to)) this.#unlink(from, to);
        });
      }
    }
    return () => {
      for (const [from, to] of directions) this.#addCut(from, to, -1);
    };
  }

  block(from: NodeId, to: NodeId, port: Port): void {
    this.#trace.event(`block ${from} to ${to} ${port}`);
    this.#blocks.add(`${from} ${to} ${port}`);
    if (port === "gossip") this.#unlink(this.numberOf(from), this.numberOf(to));
  }

  unblockAll(): void {
    this.#trace.event("unblock all ports");
    this.#blocks.clear();
  }

  isBlocked(from: NodeId, to: NodeId, port: Port): boolean {
    return this.#blocks.size > 0 && this.#blocks.has(`${from} ${to} ${port}`);
  }

  isRejected(from: NodeId, to: NodeId, port: Port): boolean {
    return this.rejects && port === "gRPC" && this.isBlocked(from, to, port);
  }

  /** Draws the delay of one message. */
  delayBetween(from: NodeId, to: NodeId): number {
    return this.#delayMs(this.#hostOf(from), this.#hostOf(to));
  }

  canConnect(from: NodeId, to: NodeId, port: Port): boolean {
    return this.isReachable(from, to) && this.isReachable(to, from) && !this.isBlocked(from, to, port);
  }

  /** Binds a callback to the current generation of the host's process. */
  guard(id: NodeId, run: () => void): () => void {
    return this.#hostOf(id).process.guard(run);
  }

  /** Closes a node's connections, as when its process dies. Reachable peers notice. */
  closeAll(id: NodeId): void {
    const host = this.#hostOf(id);
    for (const other of [...host.links]) this.#unlink(host.number, other);
  }

  /** Delivers a message over the direct link, possibly late, twice or never. */
  transmit(from: NodeId, to: NodeId, deliver: () => void): void {
    const sender = this.numberOf(from);
    const receiver = this.#hostOf(to);
    this.#transmit(this.#hostOf(from), receiver, () => {
      if (this.#isOpen(sender, receiver.number) && this.#haveOneIssuer(sender, receiver.number)) deliver();
    });
  }

  /** The peer network for one generation of a node. */
  peerNetwork(id: NodeId): PeerNetwork {
    const host = this.#hostOf(id);
    const { process } = host;
    return {
      self: id,
      start: (handlers) => {
        host.handlers = {
          onConnected: process.guard(handlers.onConnected),
          onDisconnected: process.guard(handlers.onDisconnected),
          onDialFailed: process.guard(handlers.onDialFailed),
          onMessage: process.guard(handlers.onMessage),
          onGossip: process.guard(handlers.onGossip),
        };
      },
      dial: (address) => this.#dial(host, address),
      hangUp: (peer) => this.#unlink(host.number, this.numberOf(peer)),
      send: (to, message) => this.#send(host, this.#hostOf(to), message),
      publish: (message) => {
        checkSize(message);
        this.#trace.message("publish", host.number, host.number, message.length);
        const { issuer } = host.member;
        for (const to of this.#reachedByGossip(host)) {
          this.#transmit(host, to, () => {
            if (!this.#isHeard(issuer, to)) return;
            this.#count(message);
            to.handlers?.onGossip(id, message);
          });
        }
      },
    };
  }

  #count(message: Uint8Array): void {
    this.traffic.messages += 1;
    this.traffic.bytes += message.length;
  }

  #send(from: Host, to: Host, message: Uint8Array): void {
    checkSize(message);
    if (!from.links.has(to.number)) return;
    this.#trace.message("send", from.number, to.number, message.length);
    const { issuer } = from.member;
    this.#transmit(from, to, () => {
      if (!this.#isOpen(from.number, to.number) || !this.#isHeard(issuer, to)) return;
      this.#count(message);
      to.handlers?.onMessage(from.id, message);
    });
  }

  /** Any route will do, since relays have already been chosen. */
  #transmit(from: Host, to: Host, deliver: () => void): void {
    const { loss, duplication } = this.options;
    if (loss > 0 && this.#random.loss.chance(loss)) {
      this.#tally.add("loss");
      return;
    }
    const isTwice = duplication > 0 && this.#random.duplication.chance(duplication);
    if (isTwice) this.#tally.add("duplication");
    const guarded = to.process.guard(deliver);
    for (let copy = isTwice ? 0 : 1; copy < 2; copy += 1) {
      this.#time.schedule(this.#delayMs(from, to) + to.process.lateMs(), guarded);
    }
  }

  /** Usually a millisecond or two. The tail lets much later messages overtake some. */
  #delayMs(from: Host, to: Host): number {
    const { slowTailMs, reordering } = this.options;
    let delayMs = this.#random.delay.between(0.3, 2) + (from.member.zone === to.member.zone ? 0 : this.zoneDelayMs);
    if (slowTailMs > 0) {
      const tailMs = slowTailMs * (1 / (1 - 0.95 * this.#random.tail.next()) - 1) * 0.1;
      if (tailMs > SLOW_MS) this.#tally.add("slowTailMs");
      delayMs += tailMs;
    }
    if (reordering > 0 && this.#random.reordering.chance(reordering)) {
      this.#tally.add("reordering");
      delayMs += this.#random.reordering.between(50, HELD_BACK_MS);
    }
    return delayMs;
  }

  #dial(from: Host, address: string): void {
    const to = this.#byAddress.get(address);
    const failed = from.process.guard((reason: string) => from.handlers?.onDialFailed(address, reason));
    if (to === undefined || to === from) {
      this.#time.schedule(1, () => failed("refused"));
      return;
    }
    const arrived = from.process.guard(() => {
      if (!to.process.isUp || to.handlers === undefined) return failed("refused");
      if (from.links.has(to.number)) return from.handlers?.onConnected(to.id, address);
      if (!this.#haveOneIssuer(from.number, to.number)) {
        const [older, newer] = from.member.issuer < to.member.issuer ? [from, to] : [to, from];
        const { issuer, stays } = newer.member;
        if (stays.includes(older.id)) older.member.takeIssuer(issuer, stays);
        return failed("the cluster has a new issuer");
      }
      from.links.add(to.number);
      to.links.add(from.number);
      this.#trace.message("link", from.number, to.number, 0);
      from.handlers?.onConnected(to.id, address);
      to.handlers.onConnected(from.id);
    });
    this.#time.schedule(this.#delayMs(from, to) * 3, () => {
      if (this.canConnect(from.id, to.id, "gossip")) arrived();
      else this.#time.schedule(DIAL_TIMEOUT_MS, () => failed("timed out"));
    });
  }

  #unlink(left: number, right: number): void {
    const one = this.#hosts[left];
    const other = this.#hosts[right];
    if (one === undefined || other === undefined || !one.links.delete(right)) return;
    other.links.delete(left);
    this.#trace.message("unlink", left, right, 0);
    one.handlers?.onDisconnected(other.id);
    other.handlers?.onDisconnected(one.id);
  }

  /** All nodes that a flood over working links reaches. */
  #reachedByGossip(from: Host): readonly Host[] {
    const reached = new Set([from]);
    for (const near of reached) {
      if (reached.size === this.#hosts.length) break;
      for (const number of near.links) {
        const far = this.#hosts[number];
        if (far?.process.isUp && !reached.has(far) && this.#isOpen(near.number, number)) reached.add(far);
      }
    }
    reached.delete(from);
    return [...reached];
  }

  #hostOf(id: NodeId): Host {
    const host = this.#byId.get(id);
    if (host === undefined) throw new Error(`no host ${id}`);
    return host;
  }

  /** Connections and gossip are limited to one issuer. */
  #isHeard(issuer: number, { member }: Host): boolean {
    return issuer === member.issuer || this.deliversOldIssuers;
  }

  #haveOneIssuer(left: number, right: number): boolean {
    return this.#hosts[left]?.member.issuer === this.#hosts[right]?.member.issuer;
  }

  #isOpen(from: number, to: number): boolean {
    return this.#cuts.size === 0 || (this.#cuts.get(from * MAX_HOSTS + to) ?? 0) === 0;
  }

  #addCut(from: number, to: number, count: 1 | -1): void {
    const key = from * MAX_HOSTS + to;
    const cuts = (this.#cuts.get(key) ?? 0) + count;
    if (cuts === 0) this.#cuts.delete(key);
    else this.#cuts.set(key, cuts);
  }
}

const MAX_HOSTS = 4096;

/** The production transport closes the stream on a longer message. */
function checkSize(message: Uint8Array): void {
  if (message.length > MAX_CONTROL_BYTES) throw new Error(`a control message has ${message.length} bytes`);
}
