/**
 * Sends and relays SWIM probes. Each period probes one member in round-robin order, reshuffled after every round. A
 * member that does not answer or is not connected is probed indirectly.
 */

import type { NodeId } from "../../base/ids.js";
import { ringHash } from "../../base/ring-hash.js";
import type { Member } from "../member.js";
import { isFull } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { Protocol } from "../protocol.js";
import type { Awareness } from "./awareness.js";
import type { MemberTable } from "./member-table.js";
import type { AckMessage, MembershipMessage, PingMessage, PingRequestMessage } from "./messages.js";

interface Probe {
  readonly target: Member;
  readonly number: number;
  readonly sentAtMs: number;
  isIndirect: boolean;
}

interface Relayed {
  readonly to: NodeId;
  readonly number: number;
  readonly sinceMs: number;
}

export interface Outgoing {
  readonly to: NodeId;
  readonly message: MembershipMessage;
}

export interface FailedProbe {
  readonly target: NodeId;
  readonly sentAtMs: number;
}

export const ackOf = ({ number, incarnation }: PingMessage, self: Member): AckMessage =>
  incarnation === self.incarnation ? { kind: "ack", number } : { kind: "ack", number, from: self };

export class Prober {
  readonly #self: NodeId;
  readonly #protocol: Protocol;
  readonly #awareness: Awareness;
  #probe: Probe | undefined;
  #probedAtMs = Number.NEGATIVE_INFINITY;
  #number = 0;
  #round: NodeId[] = [];
  /** Probes relayed for other nodes, by local sequence number. */
  readonly #relayed = new Map<number, Relayed>();

  constructor(self: NodeId, protocol: Protocol, awareness: Awareness) {
    this.#self = self;
    this.#protocol = protocol;
    this.#awareness = awareness;
  }

  /** Returns the messages to send, the probe that timed out, and the peer that missed a direct probe. */
  tick(
    nowMs: number,
    random: number,
    members: MemberTable,
    connected: ReadonlySet<NodeId>,
  ): {
    readonly outgoing: readonly Outgoing[];
    readonly failed: FailedProbe | undefined;
    readonly late: NodeId | undefined;
  } {
    const { probeIntervalMs, probeTimeoutMs } = this.#protocol;
    const { factor } = this.#awareness;
    const outgoing: Outgoing[] = [];
    let failed: FailedProbe | undefined;
    let late: NodeId | undefined;
    if (this.#probe !== undefined && nowMs - this.#probe.sentAtMs >= probeTimeoutMs * factor) {
      if (!this.#probe.isIndirect) {
        late = this.#probe.target.id;
        outgoing.push(...this.#probeIndirectly(this.#probe, random, connected));
      }
      if (nowMs - this.#probe.sentAtMs >= probeIntervalMs * factor) {
        failed = { target: this.#probe.target.id, sentAtMs: this.#probe.sentAtMs };
        this.#probe = undefined;
      }
    }
    if (this.#probe === undefined && nowMs - this.#probedAtMs >= probeIntervalMs) {
      outgoing.push(...this.#begin(nowMs, random, members, connected));
    }
    this.#forgetRelayed(nowMs);
    return { outgoing, failed, late };
  }

  /** Performs an indirect probe for another node. */
  relay(
    nowMs: number,
    to: NodeId,
    { number, target: id }: PingRequestMessage,
    members: MemberTable,
  ): readonly Outgoing[] {
    const target = members.get(id);
    if (target === undefined) return [];
    this.#number += 1;
    this.#relayed.set(this.#number, { to, number, sinceMs: nowMs });
    return [{ to: target.id, message: { kind: "ping", number: this.#number, about: target } }];
  }

  /** Handles an ack for a direct or relayed probe. */
  answered(sender: NodeId, { number, from }: AckMessage): readonly Outgoing[] {
    if (this.#probe?.number === number && this.#probe.target.id === (from?.id ?? sender)) {
      this.#probe = undefined;
      this.#awareness.better();
    }
    const relayed = this.#relayed.get(number);
    if (relayed === undefined || from === undefined) return [];
    this.#relayed.delete(number);
    return [{ to: relayed.to, message: { kind: "ack", number: relayed.number, from } }];
  }

  #begin(nowMs: number, random: number, members: MemberTable, connected: ReadonlySet<NodeId>): readonly Outgoing[] {
    // An isolated node cannot learn anything from a probe.
    const target = connected.size === 0 ? undefined : this.#next(members, random);
    if (target === undefined) return [];
    this.#probedAtMs = nowMs;
    // Under overload, neither this node nor its helpers may have connected yet. Connected members probe the target.
    if (!connected.has(target.id) && (target.demoted || members.get(this.#self)?.demoted)) return [];
    this.#number += 1;
    this.#probe = { target, number: this.#number, sentAtMs: nowMs, isIndirect: false };
    if (!connected.has(target.id)) return this.#probeIndirectly(this.#probe, random, connected);
    // Only a suspect has anything to refute. Records would be nearly all the traffic of an idle node.
    const known = target.state === "alive" ? { about: null, incarnation: target.incarnation } : { about: target };
    return [{ to: target.id, message: { kind: "ping", number: this.#number, ...known } }];
  }

  /** Returns the next alive or suspect member, reshuffling when the round is over. */
  #next(members: MemberTable, random: number): Member | undefined {
    const targetOf = (id: NodeId): Member | undefined => {
      const member = id === this.#self ? undefined : members.get(id);
      return member !== undefined && isPlaced(member) && isFull(member) ? member : undefined;
    };
    if (!this.#round.some((id) => targetOf(id) !== undefined)) {
      const rank = new Map(members.values().map(({ id }) => [id, ringHash(`${id}#${random}`)]));
      this.#round = [...rank.keys()].sort((left, right) => (rank.get(left) ?? 0) - (rank.get(right) ?? 0));
    }
    for (let id = this.#round.shift(); id !== undefined; id = this.#round.shift()) {
      const target = targetOf(id);
      if (target !== undefined) return target;
    }
    return undefined;
  }

  #probeIndirectly(probe: Probe, random: number, connected: ReadonlySet<NodeId>): readonly Outgoing[] {
    probe.isIndirect = true;
    const { number, target } = probe;
    const rank = (id: NodeId): number => ringHash(`${id}#${number}#${random}`);
    const helpers = [...connected].filter((id) => id !== target.id).sort((left, right) => rank(left) - rank(right));
    return helpers
      .slice(0, this.#protocol.indirectProbes)
      .map((to) => ({ to, message: { kind: "ping-request", number, target: target.id } }));
  }

  #forgetRelayed(nowMs: number): void {
    for (const [number, { sinceMs }] of this.#relayed) {
      if (nowMs - sinceMs >= this.#protocol.probeIntervalMs * this.#awareness.factor) this.#relayed.delete(number);
    }
  }
}
