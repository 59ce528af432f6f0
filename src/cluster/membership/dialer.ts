/**
 * Decides which addresses to dial. A node always dials its seeds, and an isolated node dials every member. Otherwise
 * the member with the lower ID dials first and the other waits, which avoids duplicate connections.
 */

import type { NodeId } from "../../base/ids.js";
import { hasDeparted, isFull, isRetired, type Member } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { Protocol } from "../protocol.js";
import { Redial } from "./redial.js";

/** Matches `1.2.3.4:PORT` and `[::1]:PORT`. Anything else is a DNS name. */
const IP_ADDRESS = /^(?:[\d.]+|\[[^\]]*\]):\d+$/;

export class Dialer {
  readonly #self: NodeId;
  #seeds: readonly string[];
  readonly #protocol: Protocol;
  readonly #redial: Redial;
  /** The peer that answered at each seed address. */
  readonly #seedPeers = new Map<string, NodeId>();
  /** Seeds that led only to this node when they were last dialed. */
  readonly #ownSeeds = new Set<string>();
  readonly #dialedAtMs = new Map<string, number>();

  constructor(self: NodeId, seeds: readonly string[], protocol: Protocol) {
    this.#self = self;
    this.#seeds = seeds;
    this.#protocol = protocol;
    this.#redial = new Redial(protocol);
  }

  /** Replaces the seeds. */
  join(seeds: readonly string[]): void {
    this.#seeds = seeds;
  }

  /** A degraded node dials few addresses at a time, so that it can finish their handshakes. */
  throttle(isDegraded: boolean): void {
    this.#redial.isThrottled = isDegraded;
  }

  /** Records a connection. `address` is the dialed address, and `listen` is the address that the peer advertises. */
  connected(peer: NodeId, address: string | undefined, listen: string | undefined): void {
    if (address !== undefined) {
      this.#redial.forget(address);
      if (this.#seeds.includes(address)) this.#seedPeers.set(address, peer);
    }
    if (listen !== undefined) this.#redial.forget(listen);
  }

  /** Whether no seed is known to lead to another node. */
  get hasNoOtherSeed(): boolean {
    return this.#seeds.every((address) => this.#ownSeeds.has(address));
  }

  /** `isSelf` is true if the address leads only to this node. It is still redialed, since a DNS name can change. */
  failed(address: string, nowMs: number, random: number, isSelf = false): void {
    if (isSelf) this.#ownSeeds.add(address);
    else this.#ownSeeds.delete(address);
    this.#redial.failed(address, nowMs, random);
  }

  /** Discards the backoff of a member that no longer exists. */
  forget(address: string): void {
    this.#redial.forget(address);
  }

  /** Returns the addresses to dial now and marks those dials as in progress. */
  due(nowMs: number, random: number, members: readonly Member[], connected: ReadonlySet<NodeId>): readonly string[] {
    const addresses = this.#seeds.filter((address) => {
      if (this.#isSeedConnected(address, members, connected) && !this.#needsResolving(address, nowMs)) return false;
      // Retry sooner if this node is isolated or has never reached the seed: that cluster's queries lack this node's
      // files.
      const isKnown = this.#ownSeeds.has(address) || this.#isSeedKnown(address, members);
      const isUrgent = connected.size === 0 || !isKnown;
      return this.#redial.begin(address, nowMs, random, { isMissed: isUrgent });
    });
    for (const address of addresses) this.#dialedAtMs.set(address, nowMs);
    // Already connected to every member.
    if (connected.size >= members.length - 1) return addresses;
    this.#redial.count(members.filter((member) => !isPlaced(member) && isFull(member)).length);
    return [...addresses, ...this.dueOf(members, nowMs, random, connected)];
  }

  /**
   * Like {@link due}, for the given members. Includes members that left, so that both sides of a long partition
   * reconnect. An ephemeral member that was only partitioned dials the others itself.
   */
  dueOf(members: readonly Member[], nowMs: number, random: number, connected: ReadonlySet<NodeId>): readonly string[] {
    const addresses: string[] = [];
    for (const member of members) {
      const { id, listen } = member;
      if (connected.has(id) || id === this.#self || isRetired(member) || hasDeparted(member) || !isFull(member))
        continue;
      // An isolated node dials without delay, because no peer may be dialing it.
      const delayMs = this.#self < id || connected.size === 0 ? 0 : this.#protocol.higherIdDialDelayMs;
      if (this.#redial.begin(listen, nowMs, random, { delayMs })) addresses.push(listen);
    }
    return addresses;
  }

  /** A DNS name may resolve to several nodes and change over time. Resolving it again reunites a split cluster. */
  #needsResolving(address: string, nowMs: number): boolean {
    const dialedAtMs = this.#dialedAtMs.get(address) ?? Number.NEGATIVE_INFINITY;
    return !IP_ADDRESS.test(address) && nowMs - dialedAtMs >= this.#protocol.rediscoverMs;
  }

  #isSeedKnown(address: string, members: readonly Member[]): boolean {
    return this.#seedPeers.has(address) || members.some(({ listen }) => listen === address);
  }

  #isSeedConnected(address: string, members: readonly Member[], connected: ReadonlySet<NodeId>): boolean {
    const peer = this.#seedPeers.get(address);
    if (peer !== undefined && connected.has(peer)) return true;
    return members.some(({ id, listen }) => listen === address && connected.has(id));
  }
}
