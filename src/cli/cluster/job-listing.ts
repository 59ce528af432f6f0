/** The table of jobs, one row each. JSON output has the full `JobStatus`. */

import { shortDuration } from "../../base/duration.js";
import { percent } from "../../base/percent.js";
import { isEndUnknown, type JobStatus, phaseText } from "../../job/status.js";
import type { ListingColumn, ListingFormat } from "../options/listing.js";
import { listingText } from "../options/listing.js";
import { userZone } from "../options/user-zone.js";
import { localTimeText } from "../output/local-times.js";
import { standardOutput } from "../output/standard-streams.js";

const columnsIn = (zone: string | undefined): readonly ListingColumn<JobStatus>[] => [
  { name: "id", type: "string", value: (job) => job.id, isKey: true },
  { name: "state", type: "string", value: (job) => job.state },
  {
    name: `submitted (${zone ?? "UTC"})`,
    type: "string",
    value: (job) => job.submitted && localTimeText(job.submitted, zone),
    dropOrder: 5,
  },
  { name: "took", type: "string", value: (job) => (isEndUnknown(job) ? null : elapsedOf(job, Date.now())) },
  { name: "coverage", type: "string", value: (job) => percent(job.coverage), dropOrder: 6 },
  { name: "chunks", type: "string", value: (job) => `${job.chunksDone} of ${job.chunksTotal}`, dropOrder: 2 },
  { name: "bytes", type: "i64", value: (job) => BigInt(job.bytesTotal), dropOrder: 4 },
  { name: "unparsed", type: "i64", value: (job) => BigInt(job.unparsed), dropOrder: 3 },
  { name: "copies", type: "i64", value: (job) => BigInt(job.copies), dropOrder: 1 },
  { name: "sql", type: "string", value: (job) => job.title ?? job.sql },
  { name: "error", type: "string", value: (job) => job.error ?? "" },
];

/** The phase has a column only while a job runs. */
const jobColumnsFor = (jobs: readonly JobStatus[]): readonly ListingColumn<JobStatus>[] =>
  jobs.some(({ phase }) => phase !== undefined)
    ? columnsIn(userZone()).toSpliced(-2, 0, { name: "phase", type: "string", value: phaseText, isKey: true })
    : columnsIn(userZone());

/** Lists jobs on standard output. */
export const printJobs = (jobs: readonly JobStatus[], format: ListingFormat | undefined): void =>
  void standardOutput().write(listingText(jobs, jobColumnsFor(jobs), format, standardOutput()));

/** Returns a job's duration so far, or null if the node did not report its start time. */
export function elapsedOf({ submitted, ended }: Pick<JobStatus, "submitted" | "ended">, nowMs: number): string | null {
  if (submitted === null) return null;
  const endMs = ended === null ? nowMs : Date.parse(ended);
  // The two times may come from different clocks, so the difference can be negative.
  return shortDuration(Math.max(0, endMs - Date.parse(submitted)));
}
