/** How jobs are shown: one line each in a table. Programs get `JobStatus` as it is. */

import { shortDuration } from "../../base/duration.js";
import type { JobStatus } from "../../job/status.js";
import type { ListingColumn } from "../output/listing.js";
import { percent } from "../output/percent.js";

export const JOB_COLUMNS: readonly ListingColumn<JobStatus>[] = [
  { name: "id", type: "string", value: (job) => job.id },
  { name: "state", type: "string", value: (job) => job.state },
  { name: "submitted (UTC)", type: "string", value: (job) => job.submitted?.slice(0, 19).replace("T", " ") ?? null },
  { name: "took", type: "string", value: (job) => tookOf(job, Date.now()) },
  { name: "coverage", type: "string", value: (job) => percent(job.coverage) },
  { name: "chunks", type: "string", value: (job) => `${job.chunksDone} of ${job.chunksTotal}` },
  { name: "bytes", type: "i64", value: (job) => BigInt(job.bytesTotal) },
  { name: "unparsed", type: "i64", value: (job) => BigInt(job.unparsed) },
  { name: "copies", type: "i64", value: (job) => BigInt(job.copies) },
  { name: "sql", type: "string", value: (job) => job.title ?? job.sql },
  { name: "error", type: "string", value: (job) => job.error ?? "" },
];

/** Without the jobs that another one of the same person has continued: a report is one line. */
export function withoutContinued(jobs: readonly JobStatus[]): readonly JobStatus[] {
  const nameOf = (id: string | null, { submitter }: JobStatus): string => `${id} ${submitter}`;
  const continued = new Set(jobs.map((job) => nameOf(job.continues, job)));
  return jobs.filter((job) => !continued.has(nameOf(job.id, job)));
}

/** How long a job has run until its end, or until now; null where the node does not tell. */
export function tookOf({ submitted, ended }: Pick<JobStatus, "submitted" | "ended">, nowMs: number): string | null {
  if (submitted === null) return null;
  const endMs = ended === null ? nowMs : Date.parse(ended);
  // Two machines' clocks: a short job may seem to end before it began.
  return shortDuration(Math.max(0, endMs - Date.parse(submitted)));
}
