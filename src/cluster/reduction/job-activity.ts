/** Says what a running job is doing, and which node it waits for. */

import type { NodeId, VertexKey } from "../../base/ids.js";
import type { JobActivity } from "../../job/status.js";
import type { VertexTask } from "./computing/vertex-task.js";
import type { VertexFetch } from "./fetching/vertex-fetch.js";
import type { ReductionState } from "./reduction-state.js";
import { doneBytesOf } from "./root-progress.js";
import type { RunningJob } from "./running-job.js";

type Tasks = ReadonlyMap<VertexKey, VertexTask>;

/** Returns the node with the most bytes left to scan below these fetches, or else with the most unfinished merges. */
export function slowestNodeOf(fetches: readonly VertexFetch[], tasks: Tasks): NodeId | undefined {
  const left = new Map<NodeId, number>();
  const add = (fetch: VertexFetch): void => {
    if (fetch.isDone) return;
    const children = tasks.get(fetch.key)?.children.filter(({ isDone }) => !isDone) ?? [];
    for (const child of children) add(child);
    const attempt = fetch.attempts.at(-1);
    const node = attempt?.progress?.slowest ?? attempt?.node ?? fetch.file?.node;
    if (children.length === 0 && node)
      left.set(node, (left.get(node) ?? 0) + 1 + Math.max(0, fetch.bytes - doneBytesOf(fetch, tasks)));
  };
  for (const fetch of fetches) add(fetch);
  return [...left].sort((one, other) => other[1] - one[1])[0]?.[0];
}

/** Returns undefined unless this node computes the job's root. */
export function activityOf(
  { root, buckets }: RunningJob,
  { tasks, view: { self }, nowMs, protocol }: ReductionState,
): JobActivity | undefined {
  if (root === undefined) return undefined;
  const fetches = [root, ...(buckets?.fetches ?? [])];
  if (fetches.every(({ isDone }) => isDone))
    return {
      phase: "finishing",
      slowest: self,
      ...(buckets === undefined ? { isMerging: true } : { isShuffling: true }),
    };
  const slowest = slowestNodeOf(fetches, tasks);
  const hasAdvanced = ({ advancedAtMs }: VertexFetch, withinMs: number): boolean =>
    advancedAtMs !== undefined && nowMs - advancedAtMs < withinMs;
  const isShuffling = buckets?.fetches.some((fetch) => hasAdvanced(fetch, protocol.pullStallMs));
  const isScanning = !root.isDone && doneBytesOf(root, tasks) < root.bytes;
  return {
    ...(isShuffling && { isShuffling }),
    ...(!isScanning && hasAdvanced(root, protocol.beaconMs) && { isMerging: true }),
    phase: isScanning ? "scanning" : "merging",
    ...(slowest && { slowest }),
  };
}
