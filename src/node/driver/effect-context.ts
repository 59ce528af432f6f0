import type { JobId } from "../../base/ids.js";
import type { JobRecord } from "../../cluster/job/job-record.js";
import type { View } from "../../cluster/member.js";
import type { ReductionEffect } from "../../cluster/reduction/reduction-events.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import type { Inbox } from "./inbox.js";
import type { VertexWorker } from "./vertex-worker.js";

/** What the driver needs to apply the reduction core's effects. */
export interface EffectContext {
  readonly ports: DriverPorts;
  readonly config: DriverConfig;
  readonly inbox: Inbox;
  readonly worker: VertexWorker;
  view(): View;
  recordOf(id: JobId): JobRecord | undefined;
}

export type Effect<Kind extends ReductionEffect["kind"]> = Extract<ReductionEffect, { readonly kind: Kind }>;
