/** The parts of the driver that client and peer calls use. */

import type { NodeId } from "../../base/ids.js";
import type { JobCore } from "../../cluster/job/job-core.js";
import type { Member } from "../../cluster/member.js";
import type { AbsentMember } from "../../job/absent-member.js";
import type { DriverConfig } from "./driver-config.js";
import type { ExcerptJobs } from "./excerpt-jobs.js";
import type { Inbox } from "./inbox.js";
import type { JobEffects } from "./job-effects.js";
import type { ReductionEffects } from "./reduction-effects.js";
import type { SmallQueryHooks } from "./small-query-hooks.js";

export interface DriverParts {
  readonly config: DriverConfig;
  readonly inbox: Inbox;
  readonly jobs: JobCore;
  readonly excerpts: ExcerptJobs;
  readonly jobEffects: JobEffects;
  readonly reductionEffects: ReductionEffects;
  readonly small: () => SmallQueryHooks | undefined;
  /** Returns a unique call ID. */
  readonly nextNumber: () => number;
  readonly members: () => readonly Member[];
  /** Describes a member that a submission is waiting for. */
  readonly absentMember: (id: NodeId) => AbsentMember;
  /** Returns false once the node is shutting down. */
  readonly isRunning: () => boolean;
}
