/** Finds the header of a cell in a table that a database client has printed, with bars between the columns and a ruler below the header. */

import { BAR, byteAt, DASH, isAlphanumeric, PLUS, SPACE } from "./characters";
import { endsLine } from "./decoded-text";

/** Less than the context before a block. */
const MAX_TABLE_BYTES: usize = 4096;

function lineStart(at: usize, limit: usize): usize {
  while (at > limit && !endsLine(at - 1)) at--;
  return at;
}

function isRuler(start: usize, end: usize): bool {
  let hasJoint = false;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    if (byte == PLUS || byte == BAR) hasJoint = true;
    else if (byte != DASH && byte > SPACE) return false;
  }
  return hasJoint;
}

function countBars(start: usize, end: usize): u32 {
  let count: u32 = 0;
  for (let at = start; at < end; at++) count += u32(byteAt(at) == BAR);
  return count;
}

/** Returns the end of the name of the column that has the word at `cell`, or 0. */
export function headerEnd(cell: usize): usize {
  const limit = cell - min(cell, MAX_TABLE_BYTES);
  let start = lineStart(cell, limit);
  let column = countBars(start, cell);
  let end: usize;
  do {
    end = start - 1;
    start = lineStart(end, limit);
    if (start <= limit || (!isRuler(start, end) && countBars(start, end) == 0)) return 0;
  } while (!isRuler(start, end));
  let at = lineStart(start - 1, limit);
  while (at < start - 1 && (byteAt(at) != BAR || column-- > 0)) at++;
  while (byteAt(at - 1) <= SPACE && !endsLine(at - 1)) at--;
  return isAlphanumeric(byteAt(at - 1)) ? at : 0;
}
