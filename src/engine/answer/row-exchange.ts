/**
 * Merges one hash bucket of the rows of all threads, while the other threads merge theirs. All read the blocks in the same order.
 * Once every thread has read one of its blocks, a thread drops the rows of the other buckets from it, and reuses the memory. No
 * thread waits for another: a slow one only delays that.
 */

import type { MergeAccumulator } from "../accumulator.js";
import type { GroupBucket } from "../partial/group-bucket.js";
import type { RowBlock } from "../pipeline/plan-groups.js";

/** If a larger share of a block's rows is in the bucket, moving them is not worth the memory that it frees. */
const MAX_MOVED_SHARE = 3 / 4;

export interface RowExchange {
  /** By thread. The thread's number is the index of its bucket. */
  readonly blocks: readonly (readonly RowBlock[])[];
  /** By thread, in shared memory: how many blocks it has read of each other thread. */
  readonly progress: Int32Array;
}

export const newRowExchange = (blocks: RowExchange["blocks"]): RowExchange => ({
  blocks,
  progress: new Int32Array(new SharedArrayBuffer(blocks.length * Int32Array.BYTES_PER_ELEMENT)),
});

/** Returns the number of rows that were merged into the group table, minus those that were dropped from it. */
export function exchangeRows(
  accumulator: MergeAccumulator,
  { blocks, progress }: RowExchange,
  share: GroupBucket,
): number {
  const own = blocks[share.index] ?? [];
  const others = blocks.filter((_, thread) => thread !== share.index);
  const rounds = Math.max(...blocks.map(({ length }) => length));
  let added = 0;
  let compacted = 0;
  let isWorthCompacting = true;
  for (let round = 0; round < rounds; round += 1) {
    for (const block of others.flatMap((list) => list[round] ?? [])) {
      const rows = accumulator.absorbRows(block, share);
      if (block.table === 0) added += rows;
    }
    Atomics.store(progress, share.index, round + 1);
    const readByAll = Math.min(...blocks.map((_, thread) => Atomics.load(progress, thread)));
    for (const block of own.slice(compacted, readByAll)) {
      if (!isWorthCompacting) break;
      const counts = accumulator.compactRows(block, share);
      if (counts === undefined) continue;
      if (block.table === 0) added += counts.kept - counts.rows;
      isWorthCompacting = counts.kept <= counts.rows * MAX_MOVED_SHARE;
    }
    compacted = readByAll;
  }
  return added;
}
