/** Running jobs that are known only from gossip. That is enough to enforce the limit per user, and to fetch them for a client. */

import type { JobId, NodeId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";

export interface AnnouncedJob {
  readonly id: JobId;
  /** The name of the submitter, or empty. */
  readonly user: string;
  /** A node that has the record. */
  readonly node: NodeId;
  readonly atMs: number;
}

/** A job is dropped after this many missed beacons, in case the announcement of its end was lost. */
const MAX_MISSED_BEACONS = 5;

export class AnnouncedJobs extends Map<JobId, AnnouncedJob> {
  expire(nowMs: number, { beaconMs }: Protocol): void {
    for (const { id, atMs } of this.values()) if (nowMs - atMs >= MAX_MISSED_BEACONS * beaconMs) this.delete(id);
  }
}
