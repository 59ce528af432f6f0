/** The state of a job that this node works on. */

import type { VertexKey } from "../../base/ids.js";
import type { Cover } from "./cover.js";
import type { Attempt } from "./fetching/attempt.js";
import type { VertexFetch } from "./fetching/vertex-fetch.js";
import type { JobContext } from "./job-context.js";
import type { RootParts } from "./root-parts.js";

export interface RunningJob {
  readonly context: JobContext;
  readonly digest: string;
  /** Set only if this node computes the root. */
  root: VertexFetch | undefined;
  /** Set only if the root is too large to merge locally. */
  parts: RootParts | undefined;
  /** Number of failed bucketed merges. */
  partFailures: number;
  /** Values kept in memory because peers request slices of them. */
  readonly lent: Set<VertexKey>;
  lentBytes: number;
  /** Set once the root's deadline has passed, if an incomplete result is allowed. */
  cover: Cover | undefined;
  /** Whether this node's own spans were started speculatively. */
  hasForesight: boolean;
  /** The progress last reported to the job core. */
  told: string;
}

export const runningJob = (context: JobContext, digest: string): RunningJob => ({
  context,
  digest,
  root: undefined,
  parts: undefined,
  partFailures: 0,
  lent: new Set(),
  lentBytes: 0,
  cover: undefined,
  hasForesight: false,
  told: "",
});

export interface OpenPull {
  readonly fetch: VertexFetch;
  readonly attempt: Attempt;
}
