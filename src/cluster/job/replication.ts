/**
 * Replicates a job record to the local disk and to the current ring successors, retrying until each has confirmed the
 * current version in its current generation. The same retry repairs joins, lost messages and lost disks. The originator
 * of a version sends it immediately and then announces the replicas; other nodes step in only if that announcement does
 * not arrive. Otherwise every successor would send a large result to every other. The repair of a finished job
 * starts with an offer, because a restarted peer usually still has its records.
 */

import type { NodeId } from "../../base/ids.js";
import { generationOf, type View } from "../member.js";
import { successorsOf } from "../placement/successors.js";
import type { Protocol } from "../protocol.js";
import { announcementOf, isTimeDependent, isUnderReplicated, type JobEntry, replicaTargets } from "./job-entry.js";
import type { JobEffect } from "./job-events.js";
import { recordVersion } from "./job-record.js";
import type { PendingReplica, ReplicaFlowControl } from "./replica-flow-control.js";
import { replicaPlacementKey } from "./replica-placement-key.js";
export function replicationEffects(
  entry: JobEntry,
  view: View,
  protocol: Protocol,
  flowControl: ReplicaFlowControl,
  nowMs: number,
): JobEffect[] {
  if (!isUnderReplicated(entry, view)) return [];
  const version = recordVersion(entry.record);
  const effects: JobEffect[] = [];
  let isSettled = true;
  const targets = successorsOf(entry.id, view, replicaTargets(entry, protocol)).filter(
    (member) => member !== view.self,
  );
  for (const to of [view.self, ...targets]) {
    // A restarted peer may have lost its disk. The local replica is known directly, so its generation is irrelevant.
    const peer = to === view.self ? undefined : view.members.find(({ id }) => id === to);
    const incarnation = peer?.incarnation ?? 0;
    const copy = entry.copies.get(to);
    if (copy?.version === version && generationOf(copy.incarnation) === generationOf(incarnation)) continue;
    isSettled = false;
    const sentAtMs = entry.sentAtMs.get(to);
    if (sentAtMs !== undefined && nowMs - sentAtMs < protocol.replicateMs) continue;
    const isOffered = peer !== undefined && flowControl.offers.add(entry, version, peer);
    const isDeferred = isOffered || (!entry.isOriginator && to !== view.self && sentAtMs === undefined);
    if (!isDeferred && to !== view.self && !flowControl.begin(to, pendingReplica(entry, version), nowMs)) continue;
    entry.sentAtMs.set(to, nowMs);
    if (isDeferred) continue;
    const copied = { jobId: entry.id, record: entry.record, version };
    effects.push(to === view.self ? { kind: "store", ...copied } : { kind: "replicate", to, incarnation, ...copied });
  }
  return isSettled ? markSettled(entry, view, targets) : effects;
}

/** Ends a round of replication, and returns the originator's announcements of any new replicas. */
function markSettled(entry: JobEntry, view: View, targets: readonly NodeId[]): JobEffect[] {
  const hasNewReplicas = entry.offers === undefined || [...entry.offers.values()].some(({ isMissing }) => isMissing);
  entry.settledIn = replicaPlacementKey(view);
  entry.offers = undefined;
  if (!entry.isOriginator || !hasNewReplicas) return [];
  const message = announcementOf(entry, view);
  // Only nodes that have a replica would repeat the replication.
  return targets.map((to) => ({ kind: "send", to, message }));
}

const pendingReplica = (entry: JobEntry, version: string): PendingReplica => ({
  id: entry.id,
  version,
  resultBytes: entry.record.result?.sizeBytes ?? 0,
  isUrgent: isTimeDependent(entry),
});
