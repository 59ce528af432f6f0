/** Turns a request into a manifest: compiles the SQL, finds the files, and fetches their versions and digests. */

import type { JobId, NodeId } from "../base/ids.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import type { Member, View } from "../cluster/member.js";
import type { QueryPlan } from "../engine/plan.js";
import type { FailedHolder } from "../job/dropped-holders.js";
import type { Finding } from "../job/findings.js";
import type { AbsenceCause, CallFailure } from "../job/holder-failure.js";
import type { Manifest } from "../job/manifest.js";
import type { JobRequest } from "../job/request.js";
import type { LazyResultTable } from "../job/result.js";
import type { CatalogRequest, Listing } from "./source-catalog.js";

/** Passes a request to the catalog of a holder. Calls `done` once. */
export type Describe = (
  holder: Member,
  request: CatalogRequest,
  done: (listing: Listing | CallFailure) => void,
) => void;

export interface PlanJob {
  readonly jobId: JobId;
  readonly clientKey: string;
  readonly request: JobRequest;
  readonly view: View;
  /** The manifest of the job that the request continues. */
  readonly earlier?: Manifest;
  /**
   * Refuse the plan if input is missing, even if an incomplete result is allowed, so that the caller can wait for it.
   */
  readonly waitsForMissing?: boolean;
  /** The value of `now()`, if it was chosen before the files are listed. */
  readonly nowMs?: number;
  /** Set for a small query, whose holders keep all lists in memory and search their indexes when they scan. */
  readonly small?: {
    readonly describe: Describe;
    /** Why the holders for which `describe` has failed did not respond. */
    readonly causes: ReadonlyMap<NodeId, AbsenceCause>;
  };
}

export interface Planner {
  plan(job: PlanJob, done: (outcome: Manifest | PlanRefusal) => void): void;
  /**
   * Returns the plan that a manifest's request compiles to. It is the same on every node with that semantics version.
   */
  queryPlanOf(manifest: Manifest): QueryPlan;
  /**
   * Returns the manifest with its types widened to fit the findings, or undefined if no type changes. Returns a refusal
   * if the query is invalid with the wider types.
   * Depends only on its arguments.
   */
  widen(manifest: Manifest, findings: readonly Finding[]): Manifest | PlanRefusal | undefined;
  /**
   * If `answer` is a subquery result, returns the manifest that continues with it. Returns undefined if it is the final
   * result. Depends only on its arguments.
   */
  proceed(manifest: Manifest, answer: LazyResultTable): Manifest | PlanRefusal | undefined;
  /** Returns the manifest of the files of a listed entry, or undefined if this node does not have their list. */
  expand?(manifest: Manifest, entry: number): Manifest | undefined;
  /** Returns the manifest without these holders. Only a planner whose jobs may drop holders has this method. */
  dropHolders?(manifest: Manifest, failed: readonly FailedHolder[], view: View): Manifest | PlanRefusal;
}
