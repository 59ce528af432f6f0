/** Follows a running job until the moment to kill a node. */

import { setTimeout as pause } from "node:timers/promises";
import { JobState, type JobStatus } from "../../../src/generated/logmr/v1/jobs.js";
import type { ClusterView } from "./cluster-view.js";
import { DemoError } from "./commands.js";

const POLL_MS = 20;
/** There is no limit on the total time, because a large job yields the CPU to every other program on the machine. */
const STALL_TIMEOUT_MS = 60_000;

/**
 * Waits until a node reports a coverage of at least `point` (0 to 1), and returns that coverage.
 * Throws a {@link DemoError} if the job ends first, or stops advancing.
 */
export async function coverageBeyond(
  point: number,
  views: readonly Pick<ClusterView, "status">[],
  jobId: string,
): Promise<number> {
  let reached = 0;
  let advancedAtMs = performance.now();
  for (;;) {
    const statuses = await Promise.all(views.map((view) => view.status(jobId)));
    const known = statuses.filter((status): status is JobStatus => status !== undefined);
    if (known.some(({ state, coverage }) => state !== JobState.RUNNING || coverage >= 1)) {
      throw new DemoError("the job ended before anything could be killed: use a larger --size or more --copies");
    }
    const coverage = Math.max(0, ...known.map((status) => status.coverage));
    if (coverage >= point) return coverage;
    if (coverage > reached) {
      reached = coverage;
      advancedAtMs = performance.now();
    } else if (performance.now() - advancedAtMs > STALL_TIMEOUT_MS) {
      throw new DemoError(`the job has been stuck at ${percent(reached)} for ${STALL_TIMEOUT_MS / 1000} s`);
    }
    await pause(POLL_MS);
  }
}

export const percent = (share: number): string => `${Math.round(share * 100)}%`;
