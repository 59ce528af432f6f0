/**
 * Retires members permanently. A live member is asked to drain and retire itself; this node retires a dead one on its
 * behalf. Either way, the retirement is replicated before it is acknowledged.
 */

import type { NodeId } from "../../base/ids.js";
import { hasDeparted, isRetired, type Member, retiredRecord } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { Protocol } from "../protocol.js";
import type { MemberTable } from "./member-table.js";
import type { MembershipEffect, RetireInput } from "./membership-events.js";
import type { Outgoing } from "./prober.js";

/** Replicas in addition to this node, enough to survive the loss of two disks. */
const OTHER_COPIES = 2;
/** Maximum number of members asked for a replica. Some may not answer. */
const MAX_NOTIFIED = 8;

interface Retirement {
  readonly input: RetireInput;
  readonly number: number;
  readonly sinceMs: number;
  isRequested: boolean;
  /** When this node first had the tombstone. Undefined while the member drains. */
  retiredAtMs: number | undefined;
  readonly notified: Set<NodeId>;
  readonly confirmed: Set<NodeId>;
}

export class Retirements {
  readonly #self: NodeId;
  readonly #table: MemberTable;
  readonly #protocol: Protocol;
  readonly #open = new Map<number, Retirement>();
  #lastNumber = 0;

  constructor(self: NodeId, table: MemberTable, protocol: Protocol) {
    this.#self = self;
    this.#table = table;
    this.#protocol = protocol;
  }

  begin(nowMs: number, input: RetireInput): void {
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    const [notified, confirmed] = [new Set<NodeId>(), new Set<NodeId>()];
    this.#open.set(number, {
      input,
      number,
      sinceMs: nowMs,
      isRequested: false,
      retiredAtMs: undefined,
      notified,
      confirmed,
    });
  }

  /** Handles a completed local write, and returns the confirmation to send. */
  written({ to, number }: { readonly to: NodeId; readonly number: number }): readonly Outgoing[] {
    if (to !== this.#self) return [{ to, message: { kind: "kept", number } }];
    this.confirm(to, number);
    return [];
  }

  /** Records that a node, possibly this one, has persisted the retirement. */
  confirm(by: NodeId, number: number): void {
    this.#open.get(number)?.confirmed.add(by);
  }

  /** Advances all pending retirements. `publish` merges and gossips a record created here. */
  advance(
    nowMs: number,
    connected: ReadonlySet<NodeId>,
    publish: (record: Member) => void,
  ): readonly MembershipEffect[] {
    return [...this.#open.values()].flatMap((retirement) => {
      const { input, sinceMs } = retirement;
      const member = this.#table.get(input.member);
      if (member === undefined) return this.#end(retirement);
      if (!isRetired(member)) {
        const mayGo = isPlaced(member) && connected.has(member.id);
        if (mayGo && nowMs - sinceMs < this.#protocol.drainMs + this.#protocol.acknowledgeMs) {
          if (retirement.isRequested) return [];
          retirement.isRequested = true;
          return [{ kind: "send", to: member.id, message: { kind: "retire", by: input.by, atMs: input.atMs } }];
        }
        publish(retiredRecord(member, input));
      }
      return this.#spread(nowMs, retirement, connected);
    });
  }

  #spread(nowMs: number, retirement: Retirement, connected: ReadonlySet<NodeId>): readonly MembershipEffect[] {
    const { input, number, notified, confirmed } = retirement;
    const record = this.#table.get(input.member);
    const others = [...connected].filter((id) => {
      const other = this.#table.get(id);
      return other !== undefined && other.ephemeral !== true && isPlaced(other);
    });
    const isNew = retirement.retiredAtMs === undefined;
    retirement.retiredAtMs ??= nowMs;
    const isDurable = confirmed.has(this.#self) && confirmed.size > Math.min(OTHER_COPIES, others.length);
    if (isDurable || nowMs - retirement.retiredAtMs >= this.#protocol.durabilityMs) return this.#end(retirement);
    const fresh = others.filter((id) => !notified.has(id)).slice(0, MAX_NOTIFIED - notified.size);
    for (const id of fresh) notified.add(id);
    const effects: MembershipEffect[] = isNew ? [this.persist({ to: this.#self, number })] : [];
    if (record === undefined) return effects;
    return [
      ...effects,
      ...fresh.map((to) => ({
        kind: "send" as const,
        to,
        message: { kind: "keep" as const, number, member: record },
      })),
    ];
  }

  /** Returns the effect that persists the members. `onDisk` is notified afterward. */
  persist(onDisk?: { readonly to: NodeId; readonly number: number }): MembershipEffect {
    const members = this.#table.sorted().filter((member) => member.id !== this.#self && !hasDeparted(member));
    return { kind: "remember", members, ...(onDisk === undefined ? {} : { onDisk }) };
  }

  #end({ input, number, confirmed }: Retirement): readonly MembershipEffect[] {
    this.#open.delete(number);
    return [{ kind: "retired", caller: input.caller, copies: confirmed.size }];
  }
}
