/**
 * Decides when a node computes a job's root. The first alive member in ring order starts immediately. The member of
 * rank r also starts once coverage has not increased for r × 2 s. A node that sees another active root, or has only
 * just joined, waits one rank longer. Two roots waste work but give the same result, whereas having none would hang the
 * job.
 */

import type { JobId, NodeId } from "../../base/ids.js";
import { computes, type JobNeeds } from "../../job/capable-members.js";
import type { View } from "../member.js";
import { rootRanks } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";

/** Returns how long coverage may stall before the member of this rank starts the root. */
export const rootDelayMs = (rank: number, protocol: Protocol): number =>
  rank === 0 ? 0 : Math.min(rank * protocol.rankDelayMs, protocol.rankDelayMaxMs);

/** Members that do not meet the job's `needs` have no rank. */
interface Watched {
  readonly id: JobId;
  readonly isElsewhere: boolean;
  readonly needs: JobNeeds;
  readonly planner?: NodeId;
}

/**
 * Tests whether this node should start the root now. A node that is not on its own ring, or has not joined yet, waits
 * longest. A node that cannot work on the job never starts it.
 */
export function isRootDue(
  { id, isElsewhere, needs, planner }: Watched,
  view: View,
  joined: boolean,
  stalledForMs: number,
  protocol: Protocol,
): boolean {
  const compatible = new Set(view.members.filter(computes(needs)).map((member) => member.id));
  if (!compatible.has(view.self)) return false;
  const ranks = rootRanks(id, view).filter((member) => compatible.has(member));
  // The first member on the ring may be cut off from the holders or from the client, whereas the planner has reached both.
  if (view.obstacles !== undefined || view.members.some(({ state, blocked }) => state === "alive" && blocked?.length))
    ranks.sort((left, right) => Number(right === planner) - Number(left === planner));
  const rank = ranks.indexOf(view.self) + Number(isElsewhere);
  const delayMs = rank < Number(isElsewhere) || !joined ? protocol.rankDelayMaxMs : rootDelayMs(rank, protocol);
  // While another root is running, each further rank waits twice as long, so a stalled job has few roots in a large cluster.
  const extraRanks = isElsewhere ? Math.max(0, rank - Math.ceil(protocol.rankDelayMaxMs / protocol.rankDelayMs)) : 0;
  return stalledForMs >= delayMs * 2 ** extraRanks;
}
