/**
 * Introduces new members. Gossip is slow to reach a node that has just connected, so a few peers are notified directly.
 * That covers a small cluster; in a large one, gossip reaches the rest.
 */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../member.js";
import type { Outgoing } from "./prober.js";

/** Maximum number of peers notified directly. */
const MAX_INTRODUCTIONS = 8;

export class Introductions {
  /** The peer asked to introduce this node, if any. */
  #host: NodeId | undefined;

  /** Marks the first sync message of a joining node, so that exactly one peer introduces it. */
  asNewcomer(outgoing: readonly Outgoing[]): readonly Outgoing[] {
    return outgoing.map(({ to, message }) => {
      if (this.#host !== undefined || message.kind !== "sync") return { to, message };
      this.#host = to;
      return { to, message: { ...message, isNew: true } };
    });
  }

  /** Notifies some peers of new members. `isAll` is true if every peer was notified. `random` is in [0, 1). */
  introduce(
    members: readonly Member[],
    peers: readonly NodeId[],
    random: number,
  ): { readonly outgoing: readonly Outgoing[]; readonly isAll: boolean } {
    const first = Math.floor(random * peers.length);
    const recipients = [...peers.slice(first), ...peers.slice(0, first)].slice(0, MAX_INTRODUCTIONS);
    const outgoing = recipients.map((to): Outgoing => ({ to, message: { kind: "news", members } }));
    return { outgoing, isAll: peers.length <= MAX_INTRODUCTIONS };
  }
}
