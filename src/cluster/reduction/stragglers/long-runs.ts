/**
 * Stops the scan of a run at the end of its current span. What it has scanned becomes a checkpoint, and the other spans are
 * queued one by one, so that they can move to other nodes.
 */

import { isRun } from "../../../job/tree.js";
import { helpersOf } from "../computing/run-helpers.js";
import type { VertexTask } from "../computing/vertex-task.js";
import type { ReductionState } from "../reduction-state.js";
import { queuedBytesOf } from "../root-progress.js";

export function stopLongRuns(state: ReductionState): void {
  for (const task of state.tasks.values()) {
    if (!task.isSpan || task.state !== "working" || task.isStopping || !task.isWanted || !isLong(task, state)) continue;
    task.isStopping = true;
    state.emit({ kind: "stop-scan", key: task.key });
  }
}

/** Tests whether a run has lasted too long, or would keep an idle holder waiting. */
function isLong(task: VertexTask, state: ReductionState): boolean {
  const { nowMs, protocol, tasks } = state;
  const { vertex, bytes, scannedBytes } = task;
  if (!isRun(vertex)) return false;
  const elapsedMs = nowMs - task.startedAtMs;
  if (elapsedMs >= protocol.maxRunMs) return true;
  const spanBytes = bytes / vertex.count;
  const restBytes = bytes - (Math.floor(scannedBytes / spanBytes) + 1) * spanBytes;
  const isWorthMoving = scannedBytes > 0 && (restBytes * elapsedMs) / scannedBytes > protocol.splitSpanMs / 2;
  // An idle node takes queued spans first.
  return isWorthMoving && queuedBytesOf(tasks) < restBytes && helpersOf(task.context, vertex, state).idle.length > 0;
}
