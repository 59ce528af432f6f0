/**
 * Introduces new members. Gossip is slow to reach a node that has just connected, so a few peers are notified directly.
 * That covers a small cluster; in a large one, gossip reaches the rest.
 */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../member.js";
import type { Sending } from "./prober.js";

/** Maximum number of peers notified directly. */
const MAX_INTRODUCTIONS = 8;

export class Introductions {
  /** The peer asked to introduce this node, if any. */
  #host: NodeId | undefined;

  /** Marks the first sync message of a joining node, so that exactly one peer introduces it. */
  asNewcomer(sendings: readonly Sending[]): readonly Sending[] {
    return sendings.map(({ to, message }) => {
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
  ): { readonly sendings: readonly Sending[]; readonly isAll: boolean } {
    const first = Math.floor(random * peers.length);
    const told = [...peers.slice(first), ...peers.slice(0, first)].slice(0, MAX_INTRODUCTIONS);
    const sendings = told.map((to): Sending => ({ to, message: { kind: "news", members } }));
    return { sendings, isAll: peers.length <= MAX_INTRODUCTIONS };
  }
}
