/** The state of a job that this node works on. */

import type { VertexKey } from "../../base/ids.js";
import type { View } from "../member.js";
import type { ReportedRate } from "./cache-hints.js";
import type { Cover } from "./cover.js";
import type { Attempt } from "./fetching/attempt.js";
import type { VertexFetch } from "./fetching/vertex-fetch.js";
import type { JobContext } from "./job-context.js";
import type { RootBuckets } from "./root-buckets.js";
import type { IdleReports } from "./stragglers/idle-reports.js";

export interface RunningJob {
  readonly context: JobContext;
  readonly digest: string;
  /** Set only if this node computes the root. */
  root: VertexFetch | undefined;
  /** Set only if the root is too large to merge locally. */
  buckets: RootBuckets | undefined;
  /** Number of failed bucketed merges. */
  bucketFailures: number;
  /** Values kept in memory because peers request slices of them. */
  readonly pinned: Set<VertexKey>;
  pinnedBytes: number;
  /** Set once the root's deadline has passed, if an incomplete result is allowed. */
  cover: Cover | undefined;
  /** Whether this node's own spans were started speculatively. */
  hasSpeculated: boolean;
  /** Set only if the job is placed in runs. */
  idleReports?: IdleReports;
  /** The view in which the owners of such a job started their spans. */
  firstView?: View;
  /** The latest local scan of such a job. */
  rate?: ReportedRate;
  /** The progress last reported to the job core. */
  lastReported: string;
}

export const runningJob = (context: JobContext, digest: string): RunningJob => ({
  context,
  digest,
  root: undefined,
  buckets: undefined,
  bucketFailures: 0,
  pinned: new Set(),
  pinnedBytes: 0,
  cover: undefined,
  hasSpeculated: false,
  lastReported: "",
});

export interface OpenPull {
  readonly fetch: VertexFetch;
  readonly attempt: Attempt;
}
