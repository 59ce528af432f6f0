/**
 * Tracks how long members have been absent and which are expected back. Each node measures its own running time, so no
 * clocks are compared, and a suspended machine adds at most one second.
 */

import type { NodeId } from "../../base/ids.js";
import { goneRecord, type Member, type View } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { Protocol } from "../protocol.js";
import type { MemberTable } from "./member-table.js";

/** Maximum time credited to one tick. */
const MAX_TICK_MS = 1_000;

export class Absences {
  readonly #protocol: Protocol;
  readonly #absentMs = new Map<NodeId, number>();
  /** Members that were up before this node restarted and have not been reported since. */
  readonly #unseen = new Set<NodeId>();
  #uptimeMs = 0;
  #writtenAtMs = 0;
  #tickedAtMs: number | undefined;
  #awaited: ReadonlySet<NodeId> = new Set();

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /**
   * Registers a restored member. The whole cluster may have been restarted, so members that were up are expected back
   * for a while.
   */
  restored(member: Member): void {
    if (isPlaced(member)) this.#unseen.add(member.id);
  }

  /** The member connected, or a peer reported its state. */
  settled(member: NodeId): void {
    this.#unseen.delete(member);
  }

  /** Returns the record that declares a member dead. */
  deathOf(member: Member): Member {
    const isExpected = this.#unseen.delete(member.id);
    if (member.ephemeral === true) return goneRecord(member);
    const dead = { ...member, state: "dead" as const };
    return isExpected ? { ...dead, away: { returnMs: this.#protocol.returnMs } } : dead;
  }

  /** Tests whether this node is still looking for its seeds or for its previous members. */
  isDiscovering(isJoined: boolean): boolean {
    return this.#uptimeMs < this.#protocol.readyMs && (!isJoined || this.#unseen.size > 0);
  }

  /** Restores the durations persisted before a restart. */
  restore(absentMs: ReadonlyMap<NodeId, number> = new Map()): void {
    for (const [id, ms] of absentMs) this.#absentMs.set(id, ms);
  }

  /** How long each dead or away member has been absent while this node was running. */
  get all(): ReadonlyMap<NodeId, number> {
    return this.#absentMs;
  }

  absentMs(member: NodeId): number {
    return this.#absentMs.get(member) ?? 0;
  }

  /** Advances the durations. Returns true periodically while any member is absent, to have them persisted. */
  tick(nowMs: number, members: readonly Member[]): boolean {
    const elapsedMs = Math.min(MAX_TICK_MS, nowMs - (this.#tickedAtMs ?? nowMs));
    this.#tickedAtMs = nowMs;
    this.#uptimeMs += elapsedMs;
    for (const member of members) {
      if (isPlaced(member)) this.#absentMs.delete(member.id);
      else this.#absentMs.set(member.id, this.absentMs(member.id) + elapsedMs);
    }
    const isDue = this.#absentMs.size > 0 && this.#uptimeMs - this.#writtenAtMs >= this.#protocol.persistAgesMs;
    if (isDue) this.#writtenAtMs = this.#uptimeMs;
    return isDue;
  }

  /**
   * Applies the time limits for absent members. `gone` has the new records of those absent longer than `goneAfterMs`,
   * whose files are then omitted from results. `forgotten` lists the gone members that were removed from the table.
   */
  expire(table: MemberTable): { readonly gone: readonly Member[]; readonly forgotten: readonly Member[] } {
    const { goneAfterMs, forgetGoneMs, forgetEphemeralMs } = this.#protocol;
    const gone: Member[] = [];
    const forgotten: Member[] = [];
    for (const [id, absentMs] of this.#absentMs) {
      const member = table.get(id);
      const isEphemeral = member?.ephemeral === true;
      if (member === undefined) {
        this.#absentMs.delete(id);
      } else if (member.state === "dead" && (isEphemeral || absentMs >= goneAfterMs)) {
        gone.push(goneRecord(member));
      } else if (member.gone === true && absentMs >= (isEphemeral ? forgetEphemeralMs : forgetGoneMs)) {
        table.forget(id);
        forgotten.push(member);
      }
    }
    return { gone, forgotten };
  }

  /** Returns the members that are expected back. The set keeps its identity while it is unchanged. */
  awaitedOf({ members }: View): ReadonlySet<NodeId> {
    const awaited = members.filter((member) => this.#isAwaited(member)).map(({ id }) => id);
    const isSame = awaited.length === this.#awaited.size && awaited.every((id) => this.#awaited.has(id));
    if (!isSame) this.#awaited = new Set(awaited);
    return this.#awaited;
  }

  #isAwaited({ id, state, away }: Member): boolean {
    if (this.#unseen.has(id)) return this.#uptimeMs < this.#protocol.returnMs;
    return state === "dead" && away !== undefined && this.absentMs(id) < away.returnMs;
  }
}
