/**
 * How newcomers are made known. Gossip takes a while to reach whom it has just met: those already here hear of newcomers
 * directly, as many of them as all are in a small cluster. In a large one gossip tells the rest.
 */

import type { NodeId } from "../../base/ids.js";
import type { Member } from "../member.js";
import type { Sending } from "./prober.js";

/** Peers that a node tells of a newcomer. */
const MAX_INTRODUCTIONS = 8;

export class Introductions {
  /** The peer that introduces this node to the others; undefined while none was asked to. */
  #host: NodeId | undefined;

  /** What a node says that has met nobody yet: one peer suffices to tell the others. */
  asNewcomer(sendings: readonly Sending[]): readonly Sending[] {
    return sendings.map(({ to, message }) => {
      if (this.#host !== undefined || message.kind !== "sync") return { to, message };
      this.#host = to;
      return { to, message: { ...message, isNew: true } };
    });
  }

  /** Tells some peers of strangers; `isAll` if those are all. `random` is in [0, 1). */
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
