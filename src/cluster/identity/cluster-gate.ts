/**
 * Filters the input of {@link Membership}, admitting only nodes of this cluster. Two clusters that meet disconnect
 * before they exchange member records, so a wrong `--join` cannot merge them.
 *
 * Legacy nodes (protocol version 2) send no hello. A legacy node is admitted if it is already a member, if this node is
 * new and was configured to join it, or if it has no other members.
 */

import type { NodeId } from "../../base/ids.js";
import { isRetired, type Member, type View } from "../member.js";
import { MemberTable } from "../membership/member-table.js";
import type { MembershipInput } from "../membership/membership-events.js";
import type { MembershipMessage } from "../membership/messages.js";
import type { Protocol } from "../protocol.js";
import type { Hello } from "./hello.js";
import type { OwnCluster } from "./own-cluster.js";

export type GateInput = MembershipInput | { readonly kind: "hello"; readonly from: NodeId; readonly hello: Hello };

export type GateEffect =
  /** Forward this input to the membership core, preserving order. */
  | { readonly kind: "pass"; readonly input: MembershipInput }
  | { readonly kind: "hello"; readonly to: NodeId; readonly hello: Hello }
  | { readonly kind: "ask"; readonly to: NodeId; readonly message: MembershipMessage }
  | { readonly kind: "hang-up"; readonly peer: NodeId }
  | { readonly kind: "keep"; readonly cluster: Uint8Array }
  /** The seed at `address` belongs to another cluster. */
  | {
      readonly kind: "parted";
      readonly address: string;
      readonly clusters: { readonly theirs: string; readonly ours: string };
    };

interface Peer {
  readonly sinceMs: number;
  saidAtMs: number;
  address: string | undefined;
  hello: Hello | undefined;
  isLetIn: boolean;
  /** Input buffered until the peer is admitted. */
  held: MembershipInput[];
}

/** Maximum buffered inputs per peer. Dropping more is safe because peers retransmit. */
const MAX_HELD = 64;
const PING_NUMBER = 0;

export class ClusterGate {
  readonly #protocol: Protocol;
  readonly #own: OwnCluster;
  readonly #view: () => View;
  readonly #peers = new Map<NodeId, Peer>();
  /** Addresses of other clusters, with the earliest time at which to redial each. */
  readonly #parted = new Map<string, number>();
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
    return nowMs >= (this.#parted.get(address) ?? Number.NEGATIVE_INFINITY);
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
        this.#pass({ ...input, message: this.#withoutStrangers(input.message) });
        break;
      case "remembered":
        if (input.members.length > 0 && this.#own.hasHistory()) this.#keep();
        this.#pass(input);
        break;
      case "seeds":
        this.#seeds = input.seeds;
        this.#parted.clear();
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

  #keep(): void {
    this.#effects.push({ kind: "keep", cluster: this.#own.encode() });
  }

  #peerOf(nowMs: number, id: NodeId): Peer {
    const known = this.#peers.get(id);
    if (known !== undefined) return known;
    const met: Peer = {
      sinceMs: nowMs,
      saidAtMs: Number.NEGATIVE_INFINITY,
      address: undefined,
      hello: undefined,
      isLetIn: false,
      held: [],
    };
    this.#peers.set(id, met);
    return met;
  }

  #onConnected(nowMs: number, id: NodeId, input: MembershipInput & { readonly kind: "connected" }): void {
    const peer = this.#peerOf(nowMs, id);
    const isFound = input.address !== undefined && peer.address !== input.address;
    peer.address = input.address ?? peer.address;
    if (peer.isLetIn) {
      this.#pass(input);
      return;
    }
    peer.held.push(input);
    if (isFound || peer.saidAtMs === Number.NEGATIVE_INFINITY) this.#say(nowMs, id, peer);
    this.#judge(nowMs, id, peer);
  }

  /**
   * The peer may reject the connection first. Treat that as a rejection here too, to back off and to notify the
   * operator.
   */
  #onDisconnected(nowMs: number, input: MembershipInput & { readonly kind: "disconnected" }): void {
    const peer = this.#peers.get(input.peer);
    this.#peers.delete(input.peer);
    if (peer === undefined || peer.isLetIn) this.#pass(input);
    else if (peer.hello !== undefined && nowMs - peer.sinceMs >= this.#protocol.helloMs / 2)
      this.#noteParted(nowMs, peer);
  }

  #onHello(nowMs: number, id: NodeId, hello: Hello): void {
    const peer = this.#peerOf(nowMs, id);
    peer.hello = hello;
    this.#judge(nowMs, id, peer);
    if (!hello.isHeard && nowMs - peer.saidAtMs >= this.#protocol.helloRetryMs) this.#say(nowMs, id, peer);
  }

  #onMessage(id: NodeId, input: MembershipInput & { readonly kind: "message" }): void {
    const peer = this.#peers.get(id);
    if (peer === undefined ? this.#isMember(id) : peer.isLetIn) {
      const isReleased = peer?.hello === undefined;
      this.#pass(isReleased ? { ...input, message: this.#withoutStrangers(input.message) } : input);
      return;
    }
    if (peer !== undefined && peer.held.length < MAX_HELD) peer.held.push(input);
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

  #say(nowMs: number, to: NodeId, peer: Peer): void {
    peer.saidAtMs = nowMs;
    this.#effects.push({ kind: "hello", to, hello: this.#helloTo(to, peer) });
  }

  #judge(nowMs: number, id: NodeId, peer: Peer): void {
    const { hello } = peer;
    if (hello === undefined || !this.#own.isOneWith(this.#helloTo(id, peer), hello)) return;
    const before = this.cluster;
    if (this.#own.unite(hello)) this.#keep();
    if (this.cluster !== before) {
      this.#pass({ kind: "own", changes: { cluster: this.cluster } });
      for (const [other, met] of this.#peers) if (other !== id) this.#say(nowMs, other, met);
    }
    if (this.cluster !== hello.cluster) this.#say(nowMs, id, peer);
    this.#letIn(peer);
  }

  #letIn(peer: Peer): void {
    if (peer.isLetIn) return;
    peer.isLetIn = true;
    for (const input of peer.held.splice(0)) this.#pass(input);
  }

  #onTick(nowMs: number): void {
    if (this.#own.tick(nowMs)) this.#keep();
    const { helloRetryMs, helloMs } = this.#protocol;
    for (const [id, peer] of this.#peers) {
      if (peer.isLetIn) continue;
      const isLate = nowMs - peer.sinceMs >= helloMs;
      if (peer.hello === undefined && isLate && this.#mayLetInReleased(id, peer)) this.#letIn(peer);
      else if (isLate && (peer.hello !== undefined || nowMs - peer.sinceMs >= GIVE_UP * helloMs))
        this.#part(nowMs, id, peer);
      else if (nowMs - peer.saidAtMs >= helloRetryMs) {
        this.#say(nowMs, id, peer);
        // A legacy node answers a ping with its own member record, and the ping reveals nothing about this cluster.
        if (peer.hello === undefined && isLate) {
          this.#effects.push({ kind: "ask", to: id, message: { kind: "ping", number: PING_NUMBER, about: null } });
        }
      }
    }
  }

  #mayLetInReleased(id: NodeId, peer: Peer): boolean {
    const { isFresh, sought } = this.#helloTo(id, peer);
    return this.#isMember(id) || (isFresh && sought === "join") || isAlone(peer.held);
  }

  #part(nowMs: number, id: NodeId, peer: Peer): void {
    this.#peers.delete(id);
    this.#effects.push({ kind: "hang-up", peer: id });
    this.#noteParted(nowMs, peer);
  }

  #noteParted(nowMs: number, { address, hello }: Peer): void {
    if (address === undefined) return;
    this.#parted.set(address, nowMs + this.#protocol.partedMs);
    if (!this.#seeds.includes(address)) return;
    const clusters = { theirs: hello?.cluster ?? "(a released version)", ours: this.cluster };
    this.#effects.push({ kind: "parted", address, clusters });
  }

  /**
   * Drops the records of unknown nodes from other clusters, which gossip can deliver before the two clusters
   * disconnect. A cluster with legacy members is exempt: it has no common ID yet, and its upgraded nodes discover each
   * other only through legacy nodes.
   */
  #withoutStrangers(message: MembershipMessage): MembershipMessage {
    if (message.kind !== "news" && message.kind !== "sync") return message;
    const isOurs = ({ id, cluster }: Member): boolean =>
      cluster === undefined || cluster === this.cluster || this.#isMember(id);
    const isWhole = message.members.every(isOurs) || this.#view().members.some(isReleased);
    return isWhole ? message : { ...message, members: message.members.filter(isOurs) };
  }
}

const isReleased = ({ cluster, state }: Member): boolean => cluster === undefined && state !== "left";

/** Timeout for a peer that sends no hello, as a multiple of `helloMs`. */
const GIVE_UP = 5;

/** Tests whether a legacy node has no other members: the digest of its table then equals that of its own record. */
function isAlone(held: readonly MembershipInput[]): boolean {
  const messages = held.flatMap((input) => (input.kind === "message" ? input.message : []));
  const account = messages.flatMap((message) => (message.kind === "ack" ? message.from : [])).at(-1);
  const digests = messages.flatMap((message) => (message.kind === "compare" ? message.digests : [])).at(-1);
  if (account === undefined || digests === undefined) return false;
  const table = new MemberTable();
  table.merge(account, 0);
  return table.digests(1).join("") === digests;
}
