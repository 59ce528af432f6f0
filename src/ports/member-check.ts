/** Checks whether this node can connect to a member's ports. */

import type { NodeId } from "../base/ids.js";
import type { Member, Obstacle } from "../cluster/member.js";
import type { PortProblem } from "../cluster/reachability/blocked-port.js";

export interface MemberCheck {
  /**
   * Always opens new connections, because a firewall may keep established ones. Passes undefined to `done` on success.
   * A routine check may not verify which node is listening. If both ports fail, the problem is that of gRPC, and `isConnected`
   * says whether an established connection to it still works.
   */
  check(
    member: Member,
    done: (problem: PortProblem | undefined, isConnected?: boolean) => void,
    isRoutine?: boolean,
  ): void;
  /** Directs the later calls to these members through their relays. */
  reroute(obstacles: ReadonlyMap<NodeId, Obstacle>): void;
}
