/** The blocks of a time summary: byte ranges of a file, with the times and counters of the records that start in them. */

import type { RangeStats, TimeSpan } from "../../../engine/plan-time.js";
import { type DroppedValues, mergeDropped } from "../../../job/dropped-values.js";
import type { ByteRange } from "../../../job/tree.js";
import type { ZoneStats } from "../../../ports/executor.js";

const KIB = 1024;
const MIB = 1024 * KIB;
/** A scan of a container's log starts this far before its range, so smaller blocks would cost more than they save. */
const MIN_BLOCK_BYTES = 256 * KIB;
/** The size of a leaf, so that no block crosses the boundary of a span. */
const USUAL_BLOCK_BYTES = MIB;
/** A scan reports the times of at most this much text at once. */
const MAX_SCANNED_BLOCK_BYTES = 4 * MIB;
/** A file that would have more blocks gets larger ones. */
const MAX_BLOCKS = 2048;
/** Near the end of a file, a block has at most this share of the text after its start. */
const MAX_TAIL_SHARE = 1 / 8;

export interface Block extends ByteRange, Omit<RangeStats, "times" | "dropped"> {
  /** The earliest and latest time in Unix milliseconds, rounded outward. `minMs > maxMs` if no record has a time. */
  readonly minMs: number;
  readonly maxMs: number;
  /** These quote the log, so they are omitted from a stored summary. A scan that needs them reads the block again. */
  readonly dropped?: readonly DroppedValues[] | "omitted" | undefined;
  /** Set if appending can change the block: the size and modification time of the file for which it is valid. */
  readonly version?: string | undefined;
}

/** The bounds of a block without any time. */
const NO_TIMES = { minMs: Number.MAX_SAFE_INTEGER, maxMs: Number.MIN_SAFE_INTEGER };
/** The bounds of a block whose times a scan could not establish. It is never skipped. */
export const ALL_TIMES = { minMs: Number.MIN_SAFE_INTEGER, maxMs: Number.MAX_SAFE_INTEGER };

/** Inclusive, in Unix milliseconds. */
export type Bounds = Pick<Block, "minMs" | "maxMs">;

/** Division rounds toward zero, so a millisecond is added on the side where that rounds inward. */
export const boundsOf = ({ min, max }: TimeSpan): Bounds => ({
  minMs: Number(min / 1000n) - Number(min % 1000n < 0n),
  maxMs: Number(max / 1000n) + Number(max % 1000n > 0n),
});

export const isOutside = (block: Block, limits: Bounds): boolean =>
  block.minMs > block.maxMs || block.maxMs < limits.minMs || block.minMs > limits.maxMs;

export function blockOf({ start, end, times, ...stats }: ZoneStats): Block {
  const { hasUndated, lines, bytes, unparsed, malformedFields, coverageBytes, dropped } = stats;
  const { minMs, maxMs } = times === null ? NO_TIMES : boundsOf(times);
  return { start, end, minMs, maxMs, hasUndated, lines, bytes, unparsed, malformedFields, coverageBytes, dropped };
}

export const examplesOf = ({ dropped = [] }: Block): readonly DroppedValues[] => (dropped === "omitted" ? [] : dropped);

const powerOfTwoBelow = (bytes: number): number => 2 ** Math.floor(Math.log2(Math.max(1, bytes)));

/** Returns the size of the block at an offset. Blocks are aligned to their size, and are smallest at the end, where most queries begin. */
function blockBytesAt(offset: number, fileBytes: number): number {
  const maxBytes = Math.max(USUAL_BLOCK_BYTES, 2 * powerOfTwoBelow(fileBytes / MAX_BLOCKS));
  return Math.min(maxBytes, Math.max(MIN_BLOCK_BYTES, powerOfTwoBelow((fileBytes - offset) * MAX_TAIL_SHARE)));
}

const nextMultiple = (offset: number, bytes: number): number => offset - (offset % bytes) + bytes;

/** Divides unknown text into the ranges of new blocks. The text that appending can change is one range. */
export function newBlocksIn({ start, end }: ByteRange, sealedSize: number): readonly ByteRange[] {
  const ranges: ByteRange[] = [];
  for (let from = start; from < end; ) {
    const next = nextMultiple(from, Math.min(MAX_SCANNED_BLOCK_BYTES, blockBytesAt(from, sealedSize)));
    const to = next < sealedSize ? Math.min(end, next) : end;
    ranges.push({ start: from, end: to });
    from = to;
  }
  return ranges;
}

/** Returns all of `preferred`, and the blocks of `others` that overlap none of them. Each list is in file order. */
export function overlay(preferred: readonly Block[], others: readonly Block[]): readonly Block[] {
  if (preferred.length === 0 || others.length === 0) return preferred.length === 0 ? others : preferred;
  const all: Block[] = [];
  let index = 0;
  for (const block of others) {
    for (let next = preferred[index]; next !== undefined && next.end <= block.start; next = preferred[index]) {
      all.push(next);
      index += 1;
    }
    if (block.end <= (preferred[index]?.start ?? block.end)) all.push(block);
  }
  return all.concat(preferred.slice(index));
}

/** Joins the neighbors that have become too small for their place, because the file has grown. */
export function compacted(blocks: readonly Block[], sealedSize: number): readonly Block[] {
  const joined: Block[] = [];
  for (const block of blocks) {
    const last = joined.at(-1);
    const isNeighbor = last?.end === block.start && last.version === undefined && block.version === undefined;
    if (isNeighbor && block.end <= nextMultiple(last.start, blockBytesAt(last.start, sealedSize)))
      joined[joined.length - 1] = union(last, block);
    else joined.push(block);
  }
  return joined;
}

const union = (left: Block, right: Block): Block => ({
  start: left.start,
  end: right.end,
  minMs: Math.min(left.minMs, right.minMs),
  maxMs: Math.max(left.maxMs, right.maxMs),
  hasUndated: left.hasUndated || right.hasUndated,
  lines: left.lines + right.lines,
  bytes: left.bytes + right.bytes,
  unparsed: left.unparsed + right.unparsed,
  malformedFields: left.malformedFields + right.malformedFields,
  coverageBytes: left.coverageBytes + right.coverageBytes,
  dropped: droppedIn(left, right),
});

function droppedIn(left: Block, right: Block): Block["dropped"] {
  if (left.dropped === "omitted" || right.dropped === "omitted") return "omitted";
  return right.dropped === undefined ? left.dropped : mergeDropped(left.dropped, right.dropped);
}

/** Returns the parts of `range` that none of `others` covers. They must be in file order. */
export function without(range: ByteRange, others: readonly ByteRange[]): readonly ByteRange[] {
  const rest: ByteRange[] = [];
  let start = range.start;
  for (const other of others) {
    if (other.start >= range.end) break;
    if (other.start > start) rest.push({ start, end: other.start });
    start = Math.max(start, other.end);
  }
  return start < range.end ? [...rest, { start, end: range.end }] : rest;
}
