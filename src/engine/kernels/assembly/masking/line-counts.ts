/** Counts quotes and brackets from the start of a line. Each count resumes from the previous one, so a long line is read once. */

import { QUOTE } from "../ascii";
import { byteAt } from "./characters";
import { depthAt, endsLine, textNumber } from "./decoded-text";

/** Depths with the same remainder share an entry. */
const DEPTHS: u32 = 11;
const CHARACTERS: u32 = 128;
const MAX_QUOTE_DEPTH: u32 = 4;

@unmanaged
class Count {
  textNumber: u32;
  depth: u32;
  at: usize;
  count: u32;
}

const COUNTS = memory.data(CHARACTERS * DEPTHS * 16, 4);

/** Counts an ASCII character of the given depth in the part of the line before `at`. */
export function countBefore(at: usize, byte: u32, depth: u32): u32 {
  const known = changetype<Count>(COUNTS + ((depth % DEPTHS) * CHARACTERS + byte) * offsetof<Count>());
  let resume: usize = known.textNumber == textNumber && known.depth == depth ? known.at : 0;
  let count = known.count;
  for (; resume > at; resume--) {
    if (endsLine(resume - 1)) resume = 1;
    else if (byteAt(resume - 1) == byte && depthAt(resume - 1) == depth && count > 0) count--;
  }
  let added: u32 = 0;
  let before = at;
  for (; before != resume && !endsLine(before - 1); before--) {
    if (byteAt(before - 1) == byte && depthAt(before - 1) == depth) added++;
  }
  known.textNumber = textNumber;
  known.depth = depth;
  known.at = at;
  known.count = before == resume ? count + added : added;
  return known.count;
}

/** Returns the number of nested double-quoted strings that contain `at`. A quote of a lower depth ends one of them. */
export function enclosingStrings(at: usize): u32 {
  let depth: u32 = 0;
  while (depth < MAX_QUOTE_DEPTH && (countBefore(at, QUOTE, depth) & 1) == 1) depth++;
  return depth;
}
