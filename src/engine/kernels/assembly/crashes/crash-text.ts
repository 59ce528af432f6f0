/**
 * The lines in which crashes are searched: either a text, or the rows of a batch of wrapped lines. A line is then its address, or its
 * row plus one. Its neighbors are those of the same stream. 0 is no line.
 */

import { findNewline } from "../lines";
import { startOfLine } from "../prefilter-lines";
import { RecordShapes, START_BYTES } from "../record-shapes";
import { evidentKind, kindOf, NO_KIND } from "./line-kinds";

/** Keep in sync with `CRASH_REACH_BYTES` and `crashWindowOf` in record-shapes.ts. */
const MAX_REACH_BYTES: u32 = 128 * 1024;
const WINDOWS_PER_REACH: u32 = 8;

/** The neighbors of wrapped lines. Each array has a u16 per row, which is a line as defined above. */
@unmanaged
export class StreamRows {
  /** {u32 start, u32 end} of each row, with its wrapper and without it. */
  raw: usize;
  inner: usize;
  previous: usize;
  next: usize;
}

let shapesAt: usize = 0;
/** A `StreamRows`, or 0 for a text. */
let rowsAt: usize = 0;
/** The bounds of a text. `floor` starts a line. */
export let floor: usize = 0;
let ceiling: usize = 0;

@inline
export function crashShapes(): RecordShapes {
  return changetype<RecordShapes>(shapesAt);
}

@inline
export function reachBytes(): usize {
  return min(crashShapes().reach, MAX_REACH_BYTES);
}

@inline
export function windowBytes(): usize {
  return reachBytes() / WINDOWS_PER_REACH;
}

export function useText(start: usize, end: usize, shapes: RecordShapes): void {
  shapesAt = changetype<usize>(shapes);
  rowsAt = 0;
  floor = start;
  ceiling = end;
}

export function useRows(rows: StreamRows, shapes: RecordShapes): void {
  shapesAt = changetype<usize>(shapes);
  rowsAt = changetype<usize>(rows);
}

export function nextLine(line: usize): usize {
  if (rowsAt != 0) return load<u16>(changetype<StreamRows>(rowsAt).next + ((line - 1) << 1));
  const next = findNewline(line, ceiling) + 1;
  return next < ceiling ? next : 0;
}

export function previousLine(line: usize): usize {
  if (line == 0) return 0;
  if (rowsAt != 0) return load<u16>(changetype<StreamRows>(rowsAt).previous + ((line - 1) << 1));
  return line > floor ? startOfLine(floor, line - 1) : 0;
}

@inline
export function positionOf(line: usize): usize {
  return rowsAt == 0 ? line : load<u32>(changetype<StreamRows>(rowsAt).raw + ((line - 1) << 3));
}

/** Returns the end of as much of a line of the text as determines its kind. */
@inline
function endOfStart(line: usize): usize {
  const end = findNewline(line, min(ceiling, line + START_BYTES + 2));
  return end - usize(end > line && load<u8>(end - 1) == 0x0d);
}

export function kindAt(line: usize): u32 {
  if (line == 0) return NO_KIND;
  if (rowsAt == 0) return kindOf(line, endOfStart(line), crashShapes());
  const inner = changetype<StreamRows>(rowsAt).inner + ((line - 1) << 3);
  return kindOf(load<u32>(inner), load<u32>(inner, 4), crashShapes());
}

/** See `evidentKind`. Only for a text. */
export function evidentKindAt(line: usize): u32 {
  return evidentKind(line, endOfStart(line), crashShapes());
}
