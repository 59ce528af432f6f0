/** Converts pull tasks and the locations of finished partials to and from the wire format. */

import { definedOnly } from "../base/defined-only.js";
import { type JobId, nodeId } from "../base/ids.js";
import type { PulledWant } from "../cluster/reduction/reduction-events.js";
import type {
  PullTask,
  Want,
  FinishedVertex as WireFinished,
  Leaders as WireLeaders,
} from "../generated/logmr/v1/exchange.js";
import { type FinishedVertex, isHashBucket, type TopKCandidates } from "../job/hash-bucket.js";
import { parseVertexName, vertexName } from "../job/tree.js";
import type { PullRequest } from "../ports/exchange.js";

export const taskToWire = ({ kind, want, excerpt, ...names }: PullRequest): PullTask => ({
  ...names,
  isMerged: kind === "reduce",
  excerpt: excerpt && Buffer.from(excerpt),
  want: want && wantToWire(want),
});

function wantToWire(want: PulledWant): Want {
  if (want.kind === "value") return { ...want, part: undefined, partialDigest: "", finished: [] };
  const { bits, prefix, only = [], groups = [] } = want.part;
  const part = { bits, prefix, only: [...only], groups: [...groups] };
  if (want.kind === "slice") return { ...want, part, finished: [] };
  const finished = want.finished.map(({ candidates: _, ...piece }) => finishedToWire(piece));
  return { kind: want.kind, part, partialDigest: "", finished };
}

/** Returns undefined for an invalid task. */
export function taskFromWire({
  jobId,
  manifestDigest,
  isMerged,
  vertex,
  ...optional
}: PullTask): PullRequest | undefined {
  const want = optional.want && wantFromWire(optional.want);
  if (optional.want !== undefined && want === undefined) return undefined;
  const kind = isMerged ? "reduce" : "map";
  return { jobId: jobId as JobId, manifestDigest, kind, vertex, ...definedOnly({ ...optional, want }) };
}

function wantFromWire({ kind, inlineBytes, partialDigest, ...wire }: Want): PulledWant | undefined {
  if (kind === "value") return { kind, ...definedOnly({ inlineBytes }) };
  if (wire.part === undefined || !isHashBucket(wire.part)) return undefined;
  const { bits, prefix, only, groups } = wire.part;
  const part = { bits, prefix, ...(only.length > 0 && { only }), ...(groups.length > 0 && { groups }) };
  if (kind === "slice") return { kind, part, partialDigest };
  const finished = allFromWire(wire.finished);
  return finished && (kind === "part" || kind === "slices") ? { kind, part, finished } : undefined;
}

export const finishedToWire = ({ vertex, bytes, groups, candidates, ...names }: FinishedVertex): WireFinished => ({
  ...names,
  vertex: vertexName(vertex),
  bytes: BigInt(bytes),
  groups: BigInt(groups),
  leaders: candidates && topKToWire(candidates),
});

const topKToWire = ({ by, groups, values, rows }: TopKCandidates): WireLeaders => ({
  by,
  groups: [...groups],
  values: [...values],
  rowCount: rows?.count ?? 0,
  rows: Buffer.from(rows?.partial ?? []),
});

const topKFromWire = ({ by, groups, values, rowCount: count, rows: partial }: WireLeaders): TopKCandidates => ({
  by,
  groups,
  values,
  ...(count > 0 ? { rows: { count, partial: new Uint8Array(partial) } } : {}),
});

/** Returns undefined if any vertex name is invalid. */
export function allFromWire(all: readonly WireFinished[]): readonly FinishedVertex[] | undefined {
  const finished: FinishedVertex[] = [];
  for (const { vertex: name, node, bytes, groups, partialDigest, leaders: candidates } of all) {
    const vertex = parseVertexName(name);
    if (vertex === undefined) return undefined;
    const size = { bytes: Number(bytes), groups: Number(groups), partialDigest };
    finished.push({
      vertex,
      node: nodeId(node),
      ...size,
      ...(candidates === undefined ? {} : { candidates: topKFromWire(candidates) }),
    });
  }
  return finished;
}
