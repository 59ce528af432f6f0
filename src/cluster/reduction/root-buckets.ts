/**
 * Merges a root that is too large for one node. The groups are partitioned into hash buckets, and each bucket is merged
 * by a different member from slices of the root's pieces. Each member returns only the groups that can be in the
 * result, leaving the final selection to the root's node.
 */

import type { Digest, VertexKey } from "../../base/ids.js";
import { type FinishedVertex, type HashBucket, MAX_BUCKET_BITS } from "../../job/hash-bucket.js";
import type { Protocol } from "../protocol.js";
import { VertexFetch } from "./fetching/vertex-fetch.js";
import type { JobContext } from "./job-context.js";
import { keyOfWant } from "./vertex-want.js";

/** Maximum slices per job. Each is a separate request that costs both nodes about a millisecond. */
const MAX_SLICES = 4096;
/** A large cluster may have more, because its nodes share that cost. */
const MAX_SLICES_PER_NODE = 256;

/** Maximum number of buckets requested concurrently. */
const CONCURRENT_BUCKETS = 32;

/**
 * Returns log2 of the number of buckets, which depends only on the sizes of the pieces. Zero means that one node can
 * merge them.
 */
export function bucketBitsFor(finished: readonly FinishedVertex[], bucketBytes: number): number {
  const bytes = finished.reduce((sum, each) => sum + each.bytes, 0);
  const wanted = Math.ceil(Math.log2(Math.max(1, bytes / bucketBytes)));
  const maxSlices = Math.max(MAX_SLICES, MAX_SLICES_PER_NODE * new Set(finished.map(({ node }) => node)).size);
  const maxBits = Math.floor(Math.log2(maxSlices / Math.max(1, finished.length)));
  return Math.max(0, Math.min(wanted, maxBits, MAX_BUCKET_BITS));
}

export class RootBuckets {
  readonly context: JobContext;
  readonly fetches: readonly VertexFetch[];
  /** Key of the merged buckets. */
  readonly key: VertexKey;
  isOver = false;

  constructor(
    context: JobContext,
    finished: readonly FinishedVertex[],
    buckets: readonly HashBucket[],
    finish: Digest,
  ) {
    const { root } = context;
    this.context = context;
    this.key = keyOfWant(context.keyOf(root), { kind: "answer", finish });
    this.fetches = buckets.map((part) => {
      return new VertexFetch(context, root, undefined, { kind: "part", part, finished, finish });
    });
  }

  /** Returns the buckets to request now: as many as `members` nodes have memory for. */
  wanted(members: number, { mergingBytes, partBytes }: Protocol): readonly VertexFetch[] {
    const count = Math.min(CONCURRENT_BUCKETS, members * Math.max(1, Math.floor(mergingBytes / partBytes)));
    return this.fetches.filter((fetch) => !fetch.isDone).slice(0, count);
  }

  get isComplete(): boolean {
    return this.fetches.every((fetch) => fetch.isDone);
  }
}
