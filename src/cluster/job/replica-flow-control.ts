/**
 * Flow control for replicating job records. It limits the bytes in flight per peer so that other traffic is not
 * blocked, extends the retry timeout as the queue grows, and backs off exponentially from a peer that cannot store
 * replicas.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { JobId, NodeId } from "../../base/ids.js";
import type { Protocol } from "../protocol.js";
import { RepairPace } from "./repair-pace.js";
import { ReplicaOffers } from "./replica-offers.js";

/** Estimated size of a record without its result. */
const RECORD_BYTES = 2048;
/** A full queue adds this many `replicateMs` intervals to the retry timeout. */
const STRETCH = 4;
/** No call lasts longer than this, so older entries no longer count as in flight. */
export const CALL_TIMEOUT_MS = 60_000;
/** A replica may still be in transit for as long as it takes at this rate. Sending it again would slow a busy peer down further. */
const SLOW_BYTES_PER_MS = 256;
/** Maximum backoff from a peer that refuses replicas. */
const MAX_BACKOFF_MS = 60_000;

export interface ReplicaIdentity {
  readonly id: JobId;
  readonly version: string;
}

export interface PendingReplica extends ReplicaIdentity {
  readonly resultBytes: number;
  /** A client is waiting for the job's acknowledgment or result. */
  readonly isUrgent: boolean;
}

interface Sent {
  readonly version: string;
  readonly bytes: number;
  readonly sentAtMs: number;
}

/** Replicas in flight to one peer, oldest first. */
interface Lane {
  readonly sent: Map<JobId, Sent>;
  bytes: number;
  /** A record was held back because the queue was full. */
  hasBacklog: boolean;
}

/** Until `untilMs`, a peer that refused the last replica gets only urgent ones. */
interface Refusal {
  readonly backoffMs: number;
  readonly untilMs: number;
}

export class ReplicaFlowControl {
  readonly pace = new RepairPace();
  readonly offers = new ReplicaOffers();
  readonly #protocol: Protocol;
  readonly #lanes = new Map<NodeId, Lane>();
  readonly #refusals = new Map<NodeId, Refusal>();

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** Returns true and counts the replica as in flight if it may be sent now. */
  begin(to: NodeId, { id, version, resultBytes, isUrgent }: PendingReplica, nowMs: number): boolean {
    if (!isUrgent && nowMs < (this.#refusals.get(to)?.untilMs ?? 0)) return false;
    const lane = getOrCreate(this.#lanes, to, () => ({ sent: new Map(), bytes: 0, hasBacklog: false }));
    const before = lane.sent.get(id);
    if (before?.version === version && nowMs - before.sentAtMs < this.#retryTimeoutMs(lane, before)) return false;
    this.#forgetLost(lane, nowMs);
    remove(lane, id);
    const bytes = resultBytes + RECORD_BYTES;
    const isOneTooMany = !isUrgent && lane.sent.size >= this.#protocol.concurrentResends;
    // Ignore the new record's own size. Otherwise a stream of small records could starve a large one.
    if (isOneTooMany || lane.bytes >= this.#protocol.copiesBytes) {
      lane.hasBacklog = true;
      return false;
    }
    lane.sent.set(id, { version, bytes, sentAtMs: nowMs });
    lane.bytes += bytes;
    this.pace.sent(nowMs, isUrgent);
    return true;
  }

  /** Records a reply or a failed call. Returns true if another record is waiting to be sent. */
  end(to: NodeId, { id, version }: ReplicaIdentity, isAccepted: boolean, nowMs: number): boolean {
    this.#updateBackoff(to, isAccepted, nowMs);
    const lane = this.#lanes.get(to);
    // A late reply to an older version says nothing about the one in flight.
    if (lane === undefined || lane.sent.get(id)?.version !== version) return false;
    remove(lane, id);
    const { hasBacklog } = lane;
    if (lane.sent.size === 0) this.#lanes.delete(to);
    return hasBacklog;
  }

  /** Clears all backoffs after a view change, since a member may have returned with a new disk. */
  resetBackoff(): void {
    this.#refusals.clear();
  }

  #updateBackoff(to: NodeId, isAccepted: boolean, nowMs: number): void {
    const before = this.#refusals.get(to);
    if (isAccepted) this.#refusals.delete(to);
    else if (before === undefined || nowMs >= before.untilMs) {
      const backoffMs = Math.min(MAX_BACKOFF_MS, 2 * (before?.backoffMs ?? this.#protocol.replicateMs));
      this.#refusals.set(to, { backoffMs, untilMs: nowMs + backoffMs });
    }
  }

  #retryTimeoutMs(lane: Lane, sent: Sent): number {
    const { replicateMs, copiesBytes } = this.#protocol;
    const queueMs = replicateMs * (1 + Math.min(STRETCH, Math.floor((STRETCH * lane.bytes) / copiesBytes)));
    return Math.max(queueMs, Math.min(CALL_TIMEOUT_MS, sent.bytes / SLOW_BYTES_PER_MS));
  }

  #forgetLost(lane: Lane, nowMs: number): void {
    for (const [id, { sentAtMs }] of lane.sent) {
      if (nowMs - sentAtMs < CALL_TIMEOUT_MS) return;
      remove(lane, id);
    }
  }
}

function remove(lane: Lane, id: JobId): void {
  lane.bytes -= lane.sent.get(id)?.bytes ?? 0;
  lane.sent.delete(id);
}
