/**
 * Filters the input of {@link Membership}, admitting only nodes of this cluster. Two clusters that meet disconnect
 * before they exchange member records, so a wrong `--join` cannot merge them.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { NodeId } from "../../base/ids.js";
import { isRetired, type Member, type View } from "../member.js";
import type { Hello } from "../membership/hello.js";
import type { MembershipInput } from "../membership/membership-events.js";
import type { MembershipMessage } from "../membership/messages.js";
import type { Protocol } from "../protocol.js";
import type { OwnCluster } from "./own-cluster.js";

export type GateInput = MembershipInput | { readonly kind: "hello"; readonly from: NodeId; readonly hello: Hello };

export type GateEffect =
  /** Forward this input to the membership core, preserving order. */
  | { readonly kind: "pass"; readonly input: MembershipInput }
  | { readonly kind: "hello"; readonly to: NodeId; readonly hello: Hello }
  | { readonly kind: "hang-up"; readonly peer: NodeId }
  | { readonly kind: "persist"; readonly cluster: Uint8Array }
  /** The seed at `address` belongs to another cluster. */
  | {
      readonly kind: "foreign-cluster";
      readonly address: string;
      readonly clusters: { readonly theirs: string; readonly ours: string };
    };

interface Peer {
  readonly sinceMs: number;
  helloSentAtMs: number;
  address: string | undefined;
  hello: Hello | undefined;
  isAdmitted: boolean;
  /** Input buffered until the peer is admitted. */
  buffered: MembershipInput[];
}

/** Maximum buffered inputs per peer. Dropping more is safe because peers retransmit. */
const MAX_BUFFERED = 64;

export class ClusterGate {
  readonly #protocol: Protocol;
  readonly #own: OwnCluster;
  readonly #view: () => View;
  readonly #peers = new Map<NodeId, Peer>();
  /** Addresses of other clusters, with the earliest time at which to redial each. */
  readonly #foreignAddresses = new Map<string, number>();
  #seeds: readonly string[];
  #effects: GateEffect[] = [];

  /** `view` returns the current view of the membership core. */
  constructor(own: OwnCluster, seeds: readonly string[], protocol: Protocol, view: () => View) {
    this.#own = own;
    this.#seeds = seeds;
    this.#protocol = protocol;
    this.#view = view;
  }

  get cluster(): string {
    return this.#own.claim.cluster;
  }

  /** Returns false if another cluster recently answered at this address. */
  mayDial(nowMs: number, address: string): boolean {
    return nowMs >= (this.#foreignAddresses.get(address) ?? Number.NEGATIVE_INFINITY);
  }

  /** Handles one input and returns effects to apply in order. `nowMs` is monotonic. */
  step(nowMs: number, input: GateInput): readonly GateEffect[] {
    this.#effects = [];
    switch (input.kind) {
      case "hello":
        this.#onHello(nowMs, input.from, input.hello);
        break;
      case "connected":
        this.#onConnected(nowMs, input.peer, input);
        break;
      case "disconnected":
        this.#onDisconnected(nowMs, input);
        break;
      case "message":
        this.#onMessage(input.from, input);
        break;
      case "gossip":
        this.#pass({ ...input, message: this.#withoutForeignMembers(input.message) });
        break;
      case "remembered":
        if (input.members.length > 0 && this.#own.hasHistory()) this.#persist();
        this.#pass(input);
        break;
      case "seeds":
        this.#seeds = input.seeds;
        this.#foreignAddresses.clear();
        this.#pass(input);
        break;
      case "tick":
        this.#onTick(nowMs);
        this.#pass(input);
        break;
      default:
        this.#pass(input);
    }
    return this.#effects;
  }

  #pass(input: MembershipInput): void {
    this.#effects.push({ kind: "pass", input });
  }

  #persist(): void {
    this.#effects.push({ kind: "persist", cluster: this.#own.encode() });
  }

  #peerOf(nowMs: number, id: NodeId): Peer {
    return getOrCreate(this.#peers, id, () => ({
      sinceMs: nowMs,
      helloSentAtMs: Number.NEGATIVE_INFINITY,
      address: undefined,
      hello: undefined,
      isAdmitted: false,
      buffered: [],
    }));
  }

  #onConnected(nowMs: number, id: NodeId, input: MembershipInput & { readonly kind: "connected" }): void {
    const peer = this.#peerOf(nowMs, id);
    const isFound = input.address !== undefined && peer.address !== input.address;
    peer.address = input.address ?? peer.address;
    if (peer.isAdmitted) {
      this.#pass(input);
      return;
    }
    peer.buffered.push(input);
    if (isFound || peer.helloSentAtMs === Number.NEGATIVE_INFINITY) this.#sendHello(nowMs, id, peer);
    this.#evaluate(nowMs, id, peer);
  }

  /**
   * The peer may reject the connection first. Treat that as a rejection here too, to back off and to notify the
   * operator.
   */
  #onDisconnected(nowMs: number, input: MembershipInput & { readonly kind: "disconnected" }): void {
    const peer = this.#peers.get(input.peer);
    this.#peers.delete(input.peer);
    if (peer === undefined || peer.isAdmitted) this.#pass(input);
    else if (peer.hello !== undefined && nowMs - peer.sinceMs >= this.#protocol.helloMs / 2)
      this.#noteRejected(nowMs, peer);
  }

  #onHello(nowMs: number, id: NodeId, hello: Hello): void {
    const peer = this.#peerOf(nowMs, id);
    peer.hello = hello;
    this.#evaluate(nowMs, id, peer);
    if (!hello.isHeard && nowMs - peer.helloSentAtMs >= this.#protocol.helloRetryMs) this.#sendHello(nowMs, id, peer);
  }

  #onMessage(id: NodeId, input: MembershipInput & { readonly kind: "message" }): void {
    const peer = this.#peers.get(id);
    if (peer === undefined ? this.#isMember(id) : peer.isAdmitted) {
      this.#pass(peer === undefined ? { ...input, message: this.#withoutForeignMembers(input.message) } : input);
      return;
    }
    if (peer !== undefined && peer.buffered.length < MAX_BUFFERED) peer.buffered.push(input);
  }

  /** Retired members do not count. */
  #isMember(id: NodeId): boolean {
    const member = this.#view().members.find((known) => known.id === id);
    return member !== undefined && !isRetired(member);
  }

  #helloTo(id: NodeId, { address, hello }: Peer): Hello {
    return {
      kind: "hello",
      ...this.#own.claim,
      sought: address !== undefined && this.#seeds.includes(address) ? "join" : "member",
      isSeeking: this.#seeds.length > 0,
      isKnown: this.#isMember(id),
      isHeard: hello !== undefined,
    };
  }

  #sendHello(nowMs: number, to: NodeId, peer: Peer): void {
    peer.helloSentAtMs = nowMs;
    this.#effects.push({ kind: "hello", to, hello: this.#helloTo(to, peer) });
  }

  #evaluate(nowMs: number, id: NodeId, peer: Peer): void {
    const { hello } = peer;
    if (hello === undefined || !this.#own.isSameCluster(this.#helloTo(id, peer), hello)) return;
    const before = this.cluster;
    if (this.#own.unite(hello)) this.#persist();
    if (this.cluster !== before) {
      this.#pass({ kind: "own", changes: { cluster: this.cluster } });
      for (const [other, met] of this.#peers) if (other !== id) this.#sendHello(nowMs, other, met);
    }
    if (this.cluster !== hello.cluster) this.#sendHello(nowMs, id, peer);
    this.#admit(peer);
  }

  #admit(peer: Peer): void {
    if (peer.isAdmitted) return;
    peer.isAdmitted = true;
    for (const input of peer.buffered.splice(0)) this.#pass(input);
  }

  #onTick(nowMs: number): void {
    if (this.#own.tick(nowMs)) this.#persist();
    const { helloRetryMs, helloMs } = this.#protocol;
    for (const [id, peer] of this.#peers) {
      if (peer.isAdmitted) continue;
      const isLate = nowMs - peer.sinceMs >= helloMs;
      if (isLate && (peer.hello !== undefined || nowMs - peer.sinceMs >= NO_HELLO_TIMEOUT_FACTOR * helloMs))
        this.#reject(nowMs, id, peer);
      else if (nowMs - peer.helloSentAtMs >= helloRetryMs) this.#sendHello(nowMs, id, peer);
    }
  }

  #reject(nowMs: number, id: NodeId, peer: Peer): void {
    this.#peers.delete(id);
    this.#effects.push({ kind: "hang-up", peer: id });
    this.#noteRejected(nowMs, peer);
  }

  #noteRejected(nowMs: number, { address, hello }: Peer): void {
    if (address === undefined) return;
    this.#foreignAddresses.set(address, nowMs + this.#protocol.foreignRedialMs);
    if (!this.#seeds.includes(address)) return;
    const clusters = { theirs: hello?.cluster ?? "(unknown)", ours: this.cluster };
    this.#effects.push({ kind: "foreign-cluster", address, clusters });
  }

  /**
   * Drops the records of unknown nodes from other clusters, which gossip can deliver before the two clusters
   * disconnect.
   */
  #withoutForeignMembers(message: MembershipMessage): MembershipMessage {
    if (message.kind !== "news" && message.kind !== "sync") return message;
    const isOurs = ({ id, cluster }: Member): boolean =>
      cluster === undefined || cluster === this.cluster || this.#isMember(id);
    return message.members.every(isOurs) ? message : { ...message, members: message.members.filter(isOurs) };
  }
}

/** Timeout for a peer that sends no hello, as a multiple of `helloMs`. */
const NO_HELLO_TIMEOUT_FACTOR = 5;
