/**
 * Tracks the partition, the peers and the frame of the current row. Rows are visited in order, and every bound only moves
 * forward, so each costs constant time per row. No row is read before a bound needs it.
 */

import { bitsAt, DOUBLE, findFlag, flagsAt, isNullAt, orderedAt, orderedDouble, PagedColumn, STARTS_PARTITION, STARTS_PEERS } from "./pages";

/** @sharedGroup FRAME_UNITS */
const ROWS: u32 = 0;
const RANGE: u32 = 1;
const GROUPS: u32 = 2;

/** The first two of `EDGE_KINDS` in windows/window-calls.ts. */
export const UNBOUNDED: u32 = 0;
const CURRENT_ROW: u32 = 1;

/** One end of a frame. The host sets the first two fields. */
@unmanaged
export class FrameEdge {
  /** Negative for PRECEDING. It is a double if the frame is a RANGE of doubles. */
  offset: i64;
  /** UNBOUNDED, CURRENT_ROW, or 2 for an offset. */
  kind: u32;
  /** The first row of the frame, or the row after its last. */
  place: u32;
  /** For GROUPS, the peer group that starts at `place`. */
  group: u32;
}

/** The host sets the first eight fields, and zeroes the rest. */
@unmanaged
export class WindowCursor {
  pages: usize;
  /** The number of rows in all partitions. */
  total: u32;
  /** ROWS, RANGE, or 2 for GROUPS. */
  unit: u32;
  start: FrameEdge;
  end: FrameEdge;
  /** The sort key of a RANGE with an offset, and its direction. */
  key: PagedColumn;
  isDescending: u32;
  nullsFirst: u32;

  partitionStart: u32;
  /** The rows before this one are known to be in the partition. */
  scanned: u32;
  peerStart: u32;
  /** The row after the last peer. It is outdated unless it exceeds `peerStart`. */
  peerEnd: u32;
  /** The number of the current peer group in the partition, from 0. */
  group: u32;
}

/** Moves to the next row, and returns whether it starts a partition. */
@inline
export function enterRow(cursor: WindowCursor, row: u32): bool {
  const flags = flagsAt(cursor.pages, row);
  if (flags != 0) {
    cursor.peerStart = row;
    cursor.group++;
  }
  if (cursor.scanned <= row) cursor.scanned = row + 1;
  if ((flags & STARTS_PARTITION) == 0) return false;
  cursor.partitionStart = cursor.start.place = cursor.end.place = row;
  cursor.group = cursor.start.group = cursor.end.group = 0;
  return true;
}

/** Clamps a position to the range from the partition's first row to the row after its last. */
@inline
export function withinPartition(cursor: WindowCursor, position: i64): u32 {
  if (position > i64(cursor.scanned)) scanPartition(cursor, u32(min(position, i64(cursor.total))));
  return u32(max(min(position, i64(cursor.scanned)), i64(cursor.partitionStart)));
}

function scanPartition(cursor: WindowCursor, limit: u32): void {
  cursor.scanned = findFlag(cursor.pages, STARTS_PARTITION, cursor.scanned, limit);
}

@inline
export function partitionEnd(cursor: WindowCursor): u32 {
  return withinPartition(cursor, cursor.total);
}

/** Whether a row that does not precede the partition is in it. */
@inline
export function isInPartition(cursor: WindowCursor, row: i64): bool {
  return i64(withinPartition(cursor, row + 1)) > row;
}

function endOfPeers(cursor: WindowCursor, first: u32): u32 {
  const row = findFlag(cursor.pages, STARTS_PEERS, first + 1, cursor.total);
  if (cursor.scanned < row) cursor.scanned = row;
  return row;
}

@inline
export function peerEnd(cursor: WindowCursor, row: u32): u32 {
  if (cursor.peerEnd <= row) cursor.peerEnd = endOfPeers(cursor, row);
  return cursor.peerEnd;
}

/** Sets the `place` of both edges for the current row. The frame is empty unless its start precedes its end. */
@inline
export function moveFrame(cursor: WindowCursor, row: u32): void {
  if (cursor.start.kind != UNBOUNDED) cursor.start.place = placeOf(cursor, cursor.start, row, 0);
  cursor.end.place = cursor.end.kind == UNBOUNDED ? partitionEnd(cursor) : placeOf(cursor, cursor.end, row, 1);
}

/** `isEnd` is 1 for the end of the frame, which is exclusive. */
function placeOf(cursor: WindowCursor, edge: FrameEdge, row: u32, isEnd: u32): u32 {
  if (cursor.unit == ROWS) return withinPartition(cursor, i64(row + isEnd) + edge.offset);
  // NULLs are peers of each other, and are not within range of any other value.
  if (edge.kind == CURRENT_ROW || (cursor.unit == RANGE && isNullAt(cursor.key, row))) {
    return isEnd != 0 ? peerEnd(cursor, row) : cursor.peerStart;
  }
  if (cursor.unit == RANGE) return placeInRange(cursor, edge, row, isEnd);
  let place = edge.place;
  for (const group = i64(cursor.group + isEnd) + edge.offset; i64(edge.group) < group && isInPartition(cursor, place); edge.group++) {
    place = endOfPeers(cursor, place);
  }
  return place;
}

function placeInRange(cursor: WindowCursor, edge: FrameEdge, row: u32, isEnd: u32): u32 {
  const key = cursor.key;
  const value = bitsAt(key, row);
  // Complementing the values turns a descending order into an ascending one.
  const flip = -i64(cursor.isDescending);
  let border: i64;
  let includesBorder = isEnd != 0;
  if (key.type == DOUBLE) {
    const offset = reinterpret<f64>(edge.offset);
    border = orderedDouble(reinterpret<f64>(value) + (flip != 0 ? -offset : offset)) ^ flip;
  } else {
    border = (value ^ flip) + edge.offset;
    if ((border < (value ^ flip)) != (edge.offset < 0)) {
      // The border is beyond all 64-bit integers.
      includesBorder = edge.offset > 0;
      border = includesBorder ? i64.MAX_VALUE : i64.MIN_VALUE;
    }
  }
  let place = edge.place;
  for (; isInPartition(cursor, place); place++) {
    if (isNullAt(key, place)) {
      if (cursor.nullsFirst == 0) break;
    } else {
      const other = orderedAt(key, place) ^ flip;
      if (other > border || (other == border && !includesBorder)) break;
    }
  }
  return place;
}
