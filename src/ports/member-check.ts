/** Checks whether this node can connect to a member's ports. */

import type { Member } from "../cluster/member.js";
import type { PortProblem } from "../cluster/reachability/blocked-port.js";

export interface MemberCheck {
  /**
   * Always opens new connections, because a firewall may keep established ones. Passes undefined to `done` on success.
   * A routine check may not verify which node is listening.
   */
  check(member: Member, done: (problem: PortProblem | undefined) => void, isRoutine?: boolean): void;
}
