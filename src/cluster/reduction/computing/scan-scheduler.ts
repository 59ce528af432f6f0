/**
 * Chooses the next span to scan by stride scheduling (Waldspurger, Weihl, 1995), so that a small job never waits for a
 * large one. A job's pass grows by the bytes scanned divided by its share, and the lowest pass runs next. A new job
 * starts at the global pass, which advances on every turn, so new arrivals cannot starve older jobs. All jobs of one
 * user split one share.
 */

import type { JobId } from "../../../base/ids.js";
import type { JobPriority, JobRequest } from "../../../job/request.js";
import { urgencyOf } from "../../../job/urgency.js";
import type { VertexTask } from "./vertex-task.js";

/** Relative shares of the scanned bytes while several jobs are waiting. */
const SHARES: { readonly [priority in JobPriority]: number } = { low: 1, normal: 4, high: 16 };

export class ScanScheduler {
  /** The pass of each job with local tasks. */
  readonly #passes = new Map<JobId, number>();
  /** The global pass. */
  #globalPass = 0;
  /** The global pass before the latest turn, which is still being scanned. */
  #previousGlobalPass = 0;

  /**
   * Returns the next queued span, if any. Requested spans come before speculative ones, then the lowest pass wins, then
   * arrival order.
   */
  next(tasks: Iterable<VertexTask>): VertexTask | undefined {
    const spans = [...tasks].filter((task) => task.isSpan);
    const shares = sharesOf(spans);
    this.#syncJobs(shares);
    const passOf = (task: VertexTask): number => this.#passes.get(jobOf(task)) ?? 0;
    let best: VertexTask | undefined;
    for (const task of spans) {
      if (task.state !== "queued") continue;
      if (best === undefined || comesBefore(task, best, passOf)) best = task;
    }
    if (best === undefined) return undefined;
    this.#passes.set(jobOf(best), passOf(best) + best.bytes / (shares.get(jobOf(best)) ?? 1));
    this.#previousGlobalPass = this.#globalPass;
    this.#globalPass += best.bytes / [...shares.values()].reduce((sum, share) => sum + share, 0);
    return best;
  }

  /** Starts new and returning jobs at the global pass, with neither debt nor credit. */
  #syncJobs(present: ReadonlyMap<JobId, number>): void {
    for (const id of this.#passes.keys()) if (!present.has(id)) this.#passes.delete(id);
    for (const id of present.keys()) if (!this.#passes.has(id)) this.#passes.set(id, this.#previousGlobalPass);
  }
}

/** Returns a queued span of an urgent job, if only bulk jobs are being scanned. */
export function overtakingSpan(tasks: Iterable<VertexTask>): VertexTask | undefined {
  let found: VertexTask | undefined;
  for (const task of tasks) {
    if (!task.isSpan || urgencyOf(task.context.manifest) === "bulk") continue;
    if (task.state === "working") return undefined;
    if (task.state === "queued" && task.isWanted) found ??= task;
  }
  return found;
}

function comesBefore(task: VertexTask, other: VertexTask, passOf: (task: VertexTask) => number): boolean {
  if (task.isWanted !== other.isWanted) return task.isWanted;
  if (passOf(task) === passOf(other)) return task.isResumed && !other.isResumed;
  return passOf(task) < passOf(other);
}

/** Returns the share of each job. */
function sharesOf(tasks: readonly VertexTask[]): ReadonlyMap<JobId, number> {
  const requests = new Map(tasks.map((task) => [jobOf(task), task.context.manifest.request]));
  const jobsOf = new Map<string, number>();
  for (const { submitter } of requests.values()) {
    if (submitter !== undefined) jobsOf.set(submitter.name, (jobsOf.get(submitter.name) ?? 0) + 1);
  }
  const shareOf = ({ priority = "normal", submitter }: JobRequest): number =>
    SHARES[priority] / (jobsOf.get(submitter?.name ?? "") ?? 1);
  return new Map([...requests].map(([id, request]) => [id, shareOf(request)]));
}

const jobOf = (task: VertexTask): JobId => task.context.manifest.jobId;
