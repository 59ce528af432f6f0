/**
 * Evidence that members have failed: silence, suspicions from any node, and restored members that remain unconfirmed.
 */

import type { NodeId } from "../../base/ids.js";
import type { Member, MemberState, View } from "../member.js";
import type { Protocol } from "../protocol.js";
import { announceStretch } from "./announcing.js";
import type { Census } from "./census.js";
import type { MemberTable } from "./member-table.js";
import { Suspicions } from "./suspicion.js";

export interface Verdict {
  readonly id: NodeId;
  readonly state: MemberState;
}

export class Doubts {
  readonly #table: MemberTable;
  readonly #protocol: Protocol;
  readonly #census: Census;
  readonly #suspicions = new Suspicions();
  readonly #heardAtMs = new Map<NodeId, number>();
  /** Members restored from disk that no peer has confirmed yet. */
  readonly #unconfirmed = new Set<NodeId>();
  /** When each peer's last connection closed. */
  readonly #gone = new Map<NodeId, number>();

  constructor(table: MemberTable, census: Census, protocol: Protocol) {
    this.#census = census;
    this.#table = table;
    this.#protocol = protocol;
  }

  heard(nowMs: number, from: NodeId): void {
    this.#heardAtMs.set(from, nowMs);
    this.#unconfirmed.delete(from);
  }

  wasHeardAfter(atMs: number, member: NodeId): boolean {
    return (this.#heardAtMs.get(member) ?? 0) > atMs;
  }

  connected(nowMs: number, peer: NodeId): void {
    this.heard(nowMs, peer);
    this.#gone.delete(peer);
  }

  disconnected(nowMs: number, peer: NodeId): void {
    for (const id of this.#gone.keys()) if (!this.isGone(nowMs, id)) this.#gone.delete(id);
    this.#gone.set(peer, nowMs);
  }

  /** Tests whether the peer has just disconnected. Messages that arrive later come from a new connection. */
  isGone(nowMs: number, peer: NodeId): boolean {
    return nowMs - (this.#gone.get(peer) ?? Number.NEGATIVE_INFINITY) < this.#protocol.probeIntervalMs;
  }

  remembered(member: NodeId): void {
    this.#unconfirmed.add(member);
  }

  /** Removes and returns the unconfirmed members that listen on an address. */
  takeUnconfirmed(address: string): readonly NodeId[] {
    const there = [...this.#unconfirmed].filter((id) => this.#table.get(id)?.listen === address);
    for (const id of there) this.#unconfirmed.delete(id);
    return there;
  }

  /** Records that `by` reported a member's state. */
  told(nowMs: number, by: NodeId, { id, state, incarnation }: Member): void {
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

  /** Returns peers that are still connected although they have long been dead and silent. */
  mute(nowMs: number, connected: ReadonlySet<NodeId>): readonly NodeId[] {
    return [...connected].filter((peer) => {
      if (this.#table.get(peer)?.state !== "dead") return false;
      const heardAtMs = Math.max(this.#heardAtMs.get(peer) ?? 0, this.#table.changedAtMs(peer));
      return nowMs - heardAtMs >= this.#protocol.hangUpMs;
    });
  }

  /**
   * Declares suspects dead when their timeout expires, and suspects members that have long been disconnected and
   * silent.
   */
  verdicts(nowMs: number, view: View, connected: ReadonlySet<NodeId>): readonly Verdict[] {
    const { self, members } = view;
    const { living, suspects } = this.#census.of(view);
    // Fast path: fully connected, with no suspects.
    if (suspects === 0 && connected.size >= members.length - 1) return [];
    const verdicts: Verdict[] = [];
    const silenceMs = this.#protocol.silenceMs * announceStretch(living);
    for (const { id, state } of members) {
      if (id === self) continue;
      if (state === "suspect") {
        const sinceMs = this.#table.changedAtMs(id);
        const isOver = this.#suspicions.isOver(id, living, sinceMs, nowMs, this.#protocol);
        if (isOver) verdicts.push({ id, state: "dead" });
      } else if (state === "alive" && !connected.has(id)) {
        const heardAtMs = Math.max(this.#heardAtMs.get(id) ?? 0, this.#table.changedAtMs(id));
        if (nowMs - heardAtMs >= silenceMs) verdicts.push({ id, state: "suspect" });
      }
    }
    return verdicts;
  }
}
