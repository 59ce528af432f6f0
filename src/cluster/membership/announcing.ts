/**
 * Paces the periodic announcements that keep a member alive for nodes without a direct connection to it. The interval
 * grows with the cluster, so each node receives O(log n) announcements per second.
 */

import type { NodeId } from "../../base/ids.js";
import type { View } from "../member.js";
import { isFull } from "../member.js";
import { isPlaced } from "../placement/ring.js";
import type { Protocol } from "../protocol.js";

/** About SHARE × log2(members) members announce themselves per `announceMs`. */
const SHARE = 3;

/** Returns the factor applied to `announceMs` and `silenceMs`. It is 1 in a small cluster. */
export const announceFactor = (members: number): number =>
  members < 2 ? 1 : Math.max(1, members / (SHARE * Math.log2(members)));

/** Returns all other members if the node is connected to exactly those, and undefined otherwise. */
export function audienceOf({ self, members }: View, connected: ReadonlySet<NodeId>): readonly NodeId[] | undefined {
  const others = members.filter((member) => isPlaced(member) && isFull(member) && member.id !== self);
  const isFullMesh = others.length === connected.size && others.every(({ id }) => connected.has(id));
  return isFullMesh ? others.map(({ id }) => id) : undefined;
}

export class Announcements {
  readonly #protocol: Pick<Protocol, "announceMs">;
  #atMs = Number.NEGATIVE_INFINITY;

  constructor(protocol: Pick<Protocol, "announceMs">) {
    this.#protocol = protocol;
  }

  /** Returns true if an announcement is due, and restarts the interval. */
  isDue(nowMs: number, members: number): boolean {
    if (nowMs - this.#atMs < this.#protocol.announceMs * announceFactor(members)) return false;
    this.#atMs = nowMs;
    return true;
  }
}
