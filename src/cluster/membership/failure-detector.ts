/**
 * Evidence that members have failed: silence, suspicions from any node, and restored members that remain unconfirmed.
 */

import type { NodeId } from "../../base/ids.js";
import { fullView, hasDeparted, type Member, type MemberState, type View } from "../member.js";
import type { Protocol } from "../protocol.js";
import { announceFactor } from "./announcing.js";
import type { Census } from "./census.js";
import type { MemberTable } from "./member-table.js";
import { Suspicions } from "./suspicion.js";

export interface Verdict {
  readonly id: NodeId;
  readonly state: MemberState;
}

export class FailureDetector {
  readonly #table: MemberTable;
  readonly #protocol: Protocol;
  readonly #census: Census;
  readonly #suspicions = new Suspicions();
  readonly #lastSeenAtMs = new Map<NodeId, number>();
  /** Members restored from disk that no peer has confirmed yet. */
  readonly #unconfirmed = new Set<NodeId>();
  /** When each peer's last connection closed. */
  readonly #disconnectedAtMs = new Map<NodeId, number>();

  constructor(table: MemberTable, census: Census, protocol: Protocol) {
    this.#census = census;
    this.#table = table;
    this.#protocol = protocol;
  }

  markSeen(nowMs: number, from: NodeId): void {
    this.#lastSeenAtMs.set(from, nowMs);
    this.#unconfirmed.delete(from);
  }

  wasSeenAfter(atMs: number, member: NodeId): boolean {
    return (this.#lastSeenAtMs.get(member) ?? 0) > atMs;
  }

  connected(nowMs: number, peer: NodeId): void {
    this.markSeen(nowMs, peer);
    this.#disconnectedAtMs.delete(peer);
  }

  disconnected(nowMs: number, peer: NodeId): void {
    for (const id of this.#disconnectedAtMs.keys())
      if (!this.hasJustDisconnected(nowMs, id)) this.#disconnectedAtMs.delete(id);
    this.#disconnectedAtMs.set(peer, nowMs);
  }

  /** Tests whether the peer has just disconnected. Messages that arrive later come from a new connection. */
  hasJustDisconnected(nowMs: number, peer: NodeId): boolean {
    return nowMs - (this.#disconnectedAtMs.get(peer) ?? Number.NEGATIVE_INFINITY) < this.#protocol.probeIntervalMs;
  }

  restored(member: NodeId): void {
    this.#unconfirmed.add(member);
  }

  /** Removes and returns the unconfirmed members that listen on an address. */
  takeUnconfirmed(address: string): readonly NodeId[] {
    const there = [...this.#unconfirmed].filter((id) => this.#table.get(id)?.listen === address);
    for (const id of there) this.#unconfirmed.delete(id);
    return there;
  }

  /** Records that `by` reported a member's state. */
  reported(nowMs: number, by: NodeId, { id, state, incarnation }: Member): void {
    this.#unconfirmed.delete(id);
    if (state === "suspect") this.#suspicions.add(id, incarnation, by, nowMs);
  }

  /** Returns true if this is the first time that `by` suspects this incarnation. */
  suspect(nowMs: number, by: NodeId, { id, incarnation }: Member): boolean {
    return this.#suspicions.add(id, incarnation, by, nowMs);
  }

  /** Clears the suspicion of a member. */
  settled(member: NodeId): void {
    this.#suspicions.forget(member);
  }

  /** Discards all evidence about a member that was removed from the table. */
  forget(member: NodeId): void {
    this.settled(member);
    this.#lastSeenAtMs.delete(member);
  }

  /** Returns peers that are still connected although they have long been dead and silent. */
  silentPeers(nowMs: number, connected: ReadonlySet<NodeId>): readonly NodeId[] {
    return [...connected].filter((peer) => {
      const member = this.#table.get(peer);
      if (member === undefined || (member.state !== "dead" && !hasDeparted(member))) return false;
      const lastSeenAtMs = Math.max(this.#lastSeenAtMs.get(peer) ?? 0, this.#table.changedAtMs(peer));
      return nowMs - lastSeenAtMs >= this.#protocol.hangUpMs;
    });
  }

  /**
   * Declares suspects dead when their timeout expires, and suspects members that have long been disconnected and
   * silent.
   */
  verdicts(nowMs: number, view: View, connected: ReadonlySet<NodeId>): readonly Verdict[] {
    const { self, members } = view;
    const { alive, suspects } = this.#census.of(view);
    // Fast path: fully connected, with no suspects.
    if (suspects === 0 && connected.size >= fullView(view).members.length - 1) return [];
    const verdicts: Verdict[] = [];
    const silenceMs = this.#protocol.silenceMs * announceFactor(alive);
    for (const { id, state, restricted } of members) {
      if (id === self) continue;
      if (state === "suspect") {
        const sinceMs = this.#table.changedAtMs(id);
        const isOver = this.#suspicions.hasExpired(id, alive, sinceMs, nowMs, this.#protocol);
        if (isOver) verdicts.push({ id, state: "dead" });
      } else if (state === "alive" && restricted === undefined && !connected.has(id)) {
        const lastSeenAtMs = Math.max(this.#lastSeenAtMs.get(id) ?? 0, this.#table.changedAtMs(id));
        if (nowMs - lastSeenAtMs >= silenceMs) verdicts.push({ id, state: "suspect" });
      }
    }
    return verdicts;
  }
}
