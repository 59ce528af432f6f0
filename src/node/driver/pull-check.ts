/** Validates a pull request. */

import { type Capabilities, computes } from "../../job/capable-members.js";
import { forbiddenReading } from "../../job/job-sources.js";
import type { Manifest } from "../../job/manifest.js";
import { parseVertexName, type Vertex } from "../../job/tree.js";
import { vertexKeysOf } from "../../job/vertex-key.js";
import type { PullFailure, PullRequest } from "../../ports/exchange.js";
import { isPullable } from "./pullable.js";

export type CheckedPull =
  | { readonly manifest: Manifest; readonly vertex: Vertex }
  | { readonly failure: PullFailure; readonly detail: string };

/** `manifest` is that of the request, if this node has it. */
export function checkPull(
  { jobId, manifestDigest, vertex: name, want, vertexKey }: PullRequest,
  manifest: Manifest | undefined,
  self: Capabilities,
): CheckedPull {
  if (manifest === undefined) {
    return { failure: "unknown-job", detail: `job ${jobId} is unknown on this node with manifest ${manifestDigest}` };
  }

  const vertex = parseVertexName(name);
  const finished = want !== undefined && "finished" in want ? want.finished.map((each) => each.vertex) : [];
  if (vertex === undefined || ![vertex, ...finished].every((each) => isPullable(manifest, each))) {
    return { failure: "failed", detail: `job ${jobId} has no vertex ${name}` };
  }
  const forbidden = forbiddenReading(manifest);
  if (forbidden !== undefined) return { failure: "declined", detail: forbidden };
  if (!computes(manifest)(self))
    return { failure: "declined", detail: "the job needs another semantics version, or --allow-code" };
  if (vertexKey !== undefined && vertexKey !== vertexKeysOf(manifest).keyOf(vertex)) {
    return {
      failure: "failed",
      detail: `the nodes disagree on vertex ${name}; run the same version of logmr on all of them`,
    };
  }
  return { manifest, vertex };
}
