/**
 * Limits the unfinished jobs per user, so that one client cannot starve the others. The limit is checked twice: on
 * submission, against the jobs being planned on this node, and after planning, against all running jobs in the cluster.
 *
 * Simultaneous submissions to several nodes can exceed the limit by about one job per node. A strict limit would need
 * consensus before every job.
 */

import type { JobId } from "../../base/ids.js";
import type { JobInput, SubmitOutcome } from "./job-events.js";

interface KnownJob {
  readonly id: JobId;
  readonly user: string | undefined;
}

/**
 * Returns a refusal if the submitter has reached the limit. `jobsPerUser` applies if the certificate sets no limit. The
 * node's own user is exempt.
 */
export function tooManyJobs(
  { request: { submitter }, maxJobs }: Pick<Extract<JobInput, { kind: "submit" }>, "request" | "maxJobs">,
  known: readonly KnownJob[],
  jobsPerUser: number,
): SubmitOutcome | undefined {
  if (submitter === undefined) return undefined;
  const { name } = submitter;
  const limit = maxJobs ?? jobsPerUser;
  const jobs = known.filter(({ user }) => user === name).map(({ id }) => id);
  return jobs.length < limit ? undefined : { kind: "too-many-jobs", name, jobs, limit };
}
