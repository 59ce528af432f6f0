/**
 * Chooses how a thread merges partials. They are sorted, so large ones are merged as streams if few of their groups are kept,
 * or if all are sent to a peer. A hash table is needed for side tables, row limits and shared scans, whose rows depend on
 * each other; for results that keep many groups, which may have to spill; and whenever the stream gives up.
 */

import { type Accumulator, firstRows, rowsWanted, sealFirstRows } from "../engine/front/execution.js";
import {
  coversResult,
  type GroupBucket,
  groupBucketOf,
  PendingPartial,
  sealShortlisted,
} from "../engine/front/partials.js";
import type { QueryPlan } from "../engine/plan.js";
import type { PartialSource } from "../ports/stored-partial.js";
import type { ThreadRequest } from "./protocol.js";
import { absorbAll, absorbBucket, bytesOf, streamAll } from "./stored-partials.js";

type MergeRequest = Extract<ThreadRequest, { readonly kind: "merge" }>;

/** A partial that can be returned in memory. */
export type MergedPartial = Pick<PendingPartial, "bytes" | "toBytes">;

/** The hash table of less input stays in the cache, and needs no buffers. */
const MIN_STREAMED_BYTES = 256 * 1024;
/** Without HAVING, a larger LIMIT would keep too many groups. */
const MAX_STREAMED_ROWS = 16_384;
/** A packed partial is built in the thread's memory, and may take this share of it. */
const PACKED_SHARE = 1 / 4;

const inMemory = (partial: Uint8Array): MergedPartial => ({ bytes: partial.length, toBytes: () => partial });

/**
 * Merges partials into the empty accumulator, and keeps only the groups that can be in the result. Returns false, with the
 * accumulator still empty, if a hash table must merge them instead.
 */
export function streamFirstRows(
  accumulator: Accumulator,
  plan: QueryPlan,
  partials: readonly PartialSource[],
  share: GroupBucket,
): boolean {
  const { having, windows } = plan.finish;
  const keepsFew = windows === undefined && (having !== null || rowsWanted(plan) <= MAX_STREAMED_ROWS);
  if (!keepsFew || !accumulator.isStreamable || bytesOf(partials) < MIN_STREAMED_BYTES) return false;
  const isMerged = streamAll(accumulator, partials, (sources) =>
    accumulator.streamChosen(sources, share, (rows) => [...firstRows(plan, rows)]) ? true : undefined,
  );
  return isMerged === true;
}

/** Returns undefined if the top-k candidates do not cover the result. Throws a `PartialsLostError` or a `PartialError`. */
export function mergePartials(accumulator: Accumulator, request: MergeRequest): MergedPartial | undefined {
  const { partials, share, part, first, isPacked = false } = request;
  const bucket = share ?? groupBucketOf(part);
  const isShortlisted = part?.only !== undefined || part?.threshold !== undefined;
  const maxPackedBytes = PACKED_SHARE * (accumulator.budgetBytes ?? Number.POSITIVE_INFINITY);
  const keepsAll = first === undefined || (first.finish.having === null && first.finish.limit === null);
  if (isPacked && keepsAll && !isShortlisted && accumulator.isStreamable) {
    const packed = streamAll(accumulator, partials, (all) => accumulator.streamPacked(all, bucket, maxPackedBytes));
    if (packed !== undefined) return inMemory(packed);
  }
  if (first === undefined || isShortlisted || !streamFirstRows(accumulator, first, partials, bucket)) {
    if (share === undefined) absorbBucket(accumulator, partials, part);
    else absorbAll(accumulator, partials, share, true);
  }
  if (first === undefined && part?.groups !== undefined && accumulator.spilledRuns() === undefined)
    return inMemory(sealShortlisted(accumulator, part.groups));
  if (first !== undefined && part !== undefined && !coversResult(first, accumulator, part)) return undefined;
  const sealed = first === undefined ? accumulator.beginSeal() : sealFirstRows(first, accumulator);
  const packs = isPacked && !isShortlisted && sealed instanceof PendingPartial && sealed.bytes <= maxPackedBytes;
  return packs ? inMemory(sealed.toPackedBytes()) : sealed;
}
