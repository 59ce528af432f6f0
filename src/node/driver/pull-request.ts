/** Builds the request that pulls a vertex from a peer. */

import { isFull, type Member } from "../../cluster/member.js";
import { type VertexWant, WHOLE } from "../../cluster/reduction/vertex-want.js";
import { encodeExcerpt } from "../../job/excerpt.js";
import { type Manifest, manifestDigest, treeShapeOf } from "../../job/manifest.js";
import { isSpan, type Vertex, vertexName } from "../../job/tree.js";
import { vertexKeysOf } from "../../job/vertex-key.js";
import type { PullRequest } from "../../ports/exchange.js";

function pullRequestOf(manifest: Manifest, vertex: Vertex, want: VertexWant = WHOLE): PullRequest {
  // A batch of slices names the root, but needs only its own pieces, which are verified by their digests.
  const isBatch = want.kind === "slices";
  const excerpt = encodeExcerpt(manifest, isBatch ? want.finished.map((piece) => piece.vertex) : [vertex]);
  return {
    jobId: manifest.jobId,
    kind: isSpan(treeShapeOf(manifest), vertex) ? "map" : "reduce",
    vertex: vertexName(vertex),
    manifestDigest: manifestDigest(manifest),
    ...wireWantOf(want),
    ...(excerpt && { excerpt }),
    ...(excerpt && !isBatch && { vertexKey: vertexKeysOf(manifest).keyOf(vertex) }),
  };
}

/** Like {@link pullRequestOf}, for any member. What a restricted one receives is up to its guard. */
export function pullRequestFor(member: Member, manifest: Manifest, vertex: Vertex, want?: VertexWant): PullRequest {
  if (isFull(member)) return pullRequestOf(manifest, vertex, want);
  const names = { jobId: manifest.jobId, vertex: vertexName(vertex), manifestDigest: manifestDigest(manifest) };
  return { ...names, kind: "map", ...wireWantOf(want ?? WHOLE), guarded: { manifest, vertex } };
}

/** Converts a request to its wire form. A request for the whole value is the default and is omitted. */
function wireWantOf(want: VertexWant): Pick<PullRequest, "want"> {
  if (want.kind === "answer" || want.kind === "first" || (want.kind === "value" && want.inlineBytes === undefined))
    return {};
  if (want.kind !== "part") return { want };
  const { kind, part, finished } = want;
  return { want: { kind, part, finished } };
}
