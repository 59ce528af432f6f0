/**
 * This node's own member record. Only a member raises its incarnation, so its record overrides those of other nodes.
 */

import { goneRecord, type Member, type NodeDescription, type Retirement, retiredRecord } from "../member.js";
import type { Protocol } from "../protocol.js";
import { EventLoopLag } from "./event-loop-lag.js";
import type { DescriptionChanges } from "./membership-events.js";

/** Methods that return a boolean return true if the record changed and must be published. */
export class OwnRecord {
  readonly #lag: EventLoopLag;
  #member: Member;

  constructor(self: NodeDescription, protocol: Protocol) {
    this.#lag = new EventLoopLag(protocol);
    this.#member = { ...self, state: "alive" };
  }

  get member(): Member {
    return this.#member;
  }

  /** Records event loop lag. Sustained lag marks the node as degraded. */
  lagged(nowMs: number, lateMs: number): boolean {
    if (!this.#lag.add(nowMs, lateMs) || this.#member.demoted === true) return false;
    return this.#update({ ...this.#member, demoted: true });
  }

  change(changes: DescriptionChanges): boolean {
    return this.#update({ ...this.#member, ...changes });
  }

  recovered(nowMs: number, members: number): boolean {
    if (this.#member.demoted !== true || !this.#lag.hasRecovered(nowMs, members)) return false;
    const { demoted, ...healthy } = this.#member;
    return this.#update(healthy);
  }

  /** Refutes a record that reports this node as suspect, dead, gone or elsewhere by raising the incarnation. */
  refuted({ incarnation, state, grpc }: Member): boolean {
    if (incarnation < this.#member.incarnation) return false;
    if (incarnation === this.#member.incarnation && state === "alive" && grpc === this.#member.grpc) return false;
    return this.#update({ ...this.#member, incarnation });
  }

  get isLeaving(): boolean {
    return this.#member.state !== "alive";
  }

  /** Announces a shutdown. Unless it is retired or ephemeral, the node is expected back within `returnMs`. */
  leave({ returnMs, retired }: { readonly returnMs: number; readonly retired?: Retirement }): void {
    if (retired !== undefined) this.#member = retiredRecord(this.#member, retired);
    else if (this.#member.ephemeral === true) this.#update(goneRecord(this.#member));
    else this.#update({ ...this.#member, state: "dead", away: { returnMs } });
  }

  /** Does nothing once the node is leaving. */
  #update(member: Member): boolean {
    if (this.isLeaving) return false;
    this.#member = { ...member, incarnation: member.incarnation + 1 };
    return true;
  }
}
