/**
 * Limits the unfinished jobs per user, so that one client cannot starve the others. The limit is checked twice: on
 * submission, against the jobs being planned on this node, and after planning, against all running jobs in the cluster.
 *
 * Simultaneous submissions to several nodes can exceed the limit by about one job per node. A strict limit would need
 * consensus before every job.
 */

import type { JobId } from "../../base/ids.js";
import type { Submit, SubmitOutcome } from "./job-events.js";

export interface KnownJob {
  readonly id: JobId;
  readonly user: string | undefined;
}

export type TooManyJobs = Extract<SubmitOutcome, { kind: "too-many-jobs" }>;

/**
 * Returns a refusal if the submitter has reached the limit. `jobsPerUser` applies if the certificate sets no limit. The
 * node's own user is exempt.
 */
export function tooManyJobs(
  { request: { submitter }, maxJobs, smallQueries = [] }: Pick<Submit, "request" | "maxJobs" | "smallQueries">,
  known: readonly KnownJob[],
  jobsPerUser: number,
): TooManyJobs | undefined {
  if (submitter === undefined) return undefined;
  const { name } = submitter;
  const limit = maxJobs ?? jobsPerUser;
  const jobs = [...new Set([...known.flatMap(({ id, user }) => (user === name ? id : [])), ...smallQueries])];
  return jobs.length < limit ? undefined : { kind: "too-many-jobs", name, jobs, limit };
}
