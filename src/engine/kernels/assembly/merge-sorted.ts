/**
 * Merges inputs that are in canonical order with a tree of losers (Knuth, TAOCP volume 3, section 5.4.1). A node of the tree
 * holds the top 56 bits of a hash and the number of an input, so a match is one comparison.
 */

import { copyWords } from "./bytes";
import { GroupTable, rowBytes } from "./group-table";
import { compareRows } from "./sort-rows";

const INPUT_MASK: u64 = 255;
/** Sorts after every row, because no input has the number 255. */
const ENDED: u64 = 0xffffffffffffffff;

/** @sharedGroup MERGE_OUTCOME */
const DONE: i32 = -1;
const FULL: i32 = -2;
const UNORDERED: i32 = -3;

/** @shared SORTED_MERGE */
@unmanaged
export class SortedMerge {
  /** A power of two. */
  leaves: u32;
  /** A u64 for each leaf. */
  tree: usize;
  /** {u32 row, u32 end, u32 isLast, u32 unused} for each leaf. There are only whole rows up to `end`. */
  cursors: usize;
  /** The end of the output. */
  top: usize;
  /** The last row may start here, and extend beyond it. */
  limit: usize;
  /** The last row of the output, or 0. */
  last: usize;
  /** Pairs of rows with equal keys, whose accumulators the host must merge. */
  groups: usize;
  sources: usize;
  pairs: u32;
  /** Number of rows in the output. */
  rows: u32;
  /** The input whose next row is not in the tree. */
  input: u32;
  bucket: u32;
  bucketCount: u32;
}

/** Plays the matches below a node, and returns the winner. */
function play(merge: SortedMerge, node: u32): u64 {
  if (node >= merge.leaves) {
    const input = node - merge.leaves;
    const row = usize(load<u32>(merge.cursors + (input << 4)));
    return row == load<u32>(merge.cursors + (input << 4), 4) ? ENDED : (load<u64>(row) & ~INPUT_MASK) | input;
  }
  const left = play(merge, node << 1);
  const right = play(merge, (node << 1) + 1);
  store<u64>(merge.tree + (node << 3), max(left, right));
  return min(left, right);
}

/** Builds the tree. Every input must have a row, or have ended. */
export function beginSortedMerge(merge: SortedMerge): void {
  const winner = play(merge, 1);
  merge.input = winner == ENDED ? 0 : u32(winner & INPUT_MASK);
}

/**
 * Appends the next rows that are in the bucket to the output. Returns an input that needs more rows, or `DONE`, or
 * `FULL` if there is no space for rows or pairs, or `UNORDERED` if a row sorts before the previous one.
 */
export function mergeSorted(table: GroupTable, merge: SortedMerge, maxPairs: u32): i32 {
  const leaves = merge.leaves;
  const tree = merge.tree;
  const cursors = merge.cursors;
  const limit = merge.limit;
  const fixedBytes = rowBytes(table, 0);
  let top = merge.top;
  let last = merge.last;
  let input = merge.input;
  let pairs: u32 = 0;
  let rows = merge.rows;
  let outcome = FULL;
  while (top <= limit && pairs < maxPairs) {
    let cursor = cursors + (input << 4);
    let row = usize(load<u32>(cursor));
    let key = ENDED;
    if (row != load<u32>(cursor, 4)) {
      key = (load<u64>(row) & ~INPUT_MASK) | input;
    } else if (load<u32>(cursor, 8) == 0) {
      outcome = i32(input);
      break;
    }
    for (let node = (leaves + input) >> 1; node > 0; node >>= 1) {
      // Hashes are random, so a branch would be mispredicted half of the time.
      const other = load<u64>(tree + (node << 3));
      const swap = (key ^ other) & (u64(0) - u64(other < key));
      store<u64>(tree + (node << 3), other ^ swap);
      key ^= swap;
    }
    if (key == ENDED) {
      outcome = DONE;
      break;
    }
    input = u32(key & INPUT_MASK);
    cursor = cursors + (input << 4);
    row = usize(load<u32>(cursor));
    const size = fixedBytes + ((load<u32>(row, 8) + 7) & ~7);
    store<u32>(cursor, u32(row) + size);
    if (u32((u64(load<u32>(row, 4)) * merge.bucketCount) >> 32) != merge.bucket) continue;
    if (last != 0 && load<u64>(last) >= load<u64>(row)) {
      const order = compareRows(table, last, row);
      if (order > 0) return UNORDERED;
      if (order == 0) {
        store<u32>(merge.groups + (pairs << 2), u32(last));
        store<u32>(merge.sources + (pairs << 2), u32(row));
        pairs++;
        continue;
      }
    }
    copyWords(top, row, size);
    last = top;
    top += size;
    rows++;
  }
  merge.top = top;
  merge.last = last;
  merge.input = input;
  merge.pairs = pairs;
  merge.rows = rows;
  return outcome;
}
