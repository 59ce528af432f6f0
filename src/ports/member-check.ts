/** Whether this node can open new connections to a member's ports. */

import type { Member } from "../cluster/member.js";
import type { PortProblem } from "../cluster/reachability/blocked-port.js";

export interface MemberCheck {
  /** Always over new connections, since a firewall may let open ones pass. `done` gets undefined when all went well. */
  check(member: Member, done: (problem: PortProblem | undefined) => void): void;
}
