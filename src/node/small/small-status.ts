/** Gives a small query the status that a job would have. */

import type { Digest, JobId, NodeId } from "../../base/ids.js";
import { isoTime } from "../../base/iso-time.js";
import { createEntry } from "../../cluster/job/job-entry.js";
import { completedRecord, type JobRecord, runningRecord } from "../../cluster/job/job-record.js";
import { statusOf } from "../../cluster/job/job-status.js";
import type { View } from "../../cluster/member.js";
import { reachOfJob } from "../../job/job-sources.js";
import { type Manifest, manifestDigest, SEMANTICS_VERSION } from "../../job/manifest.js";
import type { JobRequest } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import type { OmittedBytes } from "../../ports/holder-requests.js";
import { TableResult } from "../driver/reduction-effects.js";

/** What any node knows about a query while it runs. */
export interface RunningQuery {
  readonly id: JobId;
  /** The node that the client called. */
  readonly node: NodeId;
  readonly request: JobRequest;
  readonly sources: readonly string[];
  /** In Unix milliseconds. */
  readonly submittedMs: number;
}

function recordOf(manifest: Manifest): JobRecord {
  // No other node compares the manifest, so it needs no digest of its content.
  manifestDigest(manifest, manifest.jobId as string as Digest);
  return runningRecord(manifest);
}

const statusOfRecord = (record: JobRecord, view: View, root: NodeId): JobStatus =>
  statusOf({ ...createEntry(record, 0), root }, view, () => new Map());

export function runningStatus({ id, node, request, sources, submittedMs }: RunningQuery, view: View): JobStatus {
  const manifest: Manifest = {
    ...{ jobId: id, clientKey: "", request, planner: node, semanticsVersion: SEMANTICS_VERSION, nowMs: submittedMs },
    ...{ files: [], spanLevel: { kind: "files", level: 1 }, planDigest: "" as Digest },
  };
  return {
    ...statusOfRecord(recordOf(manifest), view, node),
    phase: "scanning",
    sources,
    ...reachOfJob(manifest, sources),
    ...(sources.length === 0 && { isForAdmins: true }),
  };
}

/** How a query ended. Other nodes receive no more than this, because notes and errors can name files. */
export interface QueryEnd extends Pick<JobStatus, "state" | "coverage"> {
  /** In Unix milliseconds. */
  readonly endedMs: number;
}

const ERRORS: Partial<Record<JobStatus["state"], string>> = {
  CANCELLED: "the job was cancelled",
  FAILED: "the query was refused; its client has the reason",
};

export function lastStatus(query: RunningQuery, { state, coverage, endedMs }: QueryEnd, view: View): JobStatus {
  const { phase: _, ...status } = runningStatus(query, view);
  return { ...status, state, coverage, ended: isoTime(endedMs), error: ERRORS[state] ?? null };
}

interface Ending extends OmittedBytes {
  readonly table: LazyResultTable;
  /** In Unix milliseconds. */
  readonly endedMs: number;
}

export function endedStatus(
  manifest: Manifest,
  { table, ruledOutBytes, skippedBytes, endedMs }: Ending,
  view: View,
): JobStatus {
  const record = { ...completedRecord(recordOf(manifest), new TableResult(table), table.counters), endedMs };
  const status = statusOfRecord(record, view, view.self);
  const bytesSkipped = (status.bytesSkipped ?? 0) + skippedBytes;
  return {
    ...status,
    ...(bytesSkipped > 0 && { bytesSkipped }),
    ...(ruledOutBytes > 0 && { bytesRuledOut: ruledOutBytes }),
  };
}
