/**
 * Skips wrapped lines without unwrapping or joining them. A line is a candidate if it contains a needle, or if it may be partial,
 * because a runtime can split a line in the middle of a needle. Only a record with a candidate can match.
 */

import { DOCKER_PART_BYTES, NO_LINE_END, TAG } from "./join-texts";
import { findNewline, LineSplit } from "./lines";
import { findNeedles, NeedleSet } from "./needles";
import { countNewlines, startOfLine } from "./prefilter-lines";

/** Both searches read a window while it is in the cache, and neither runs far past a hit of the other. */
const WINDOW_BYTES: usize = 16 * 1024;
/** `stdout F` and `stderr F`. */
const FULL_STDOUT: u64 = 0x462074756f647473;
const FULL_STDERR: u64 = 0x4620727265647473;
const SPACES = memory.data<u8>([0x20]);

/**
 * Returns the start of the first candidate, or else that of the line that contains `limit`. `from` starts a line. `needles` is a
 * `NeedleSet`, or 0 to find only partial lines.
 */
export function findWrappedCandidate(from: usize, limit: usize, needles: usize, partKind: u32): usize {
  const end = startOfLine(from, limit);
  for (let at = from; at < end; ) {
    const until = findNewline(at + min(WINDOW_BYTES, end - 1 - at), end) + 1;
    const match = needles == 0 ? 0 : findNeedles(at, until, changetype<NeedleSet>(needles));
    let stop = match == 0 ? until : startOfLine(at, match);
    if (partKind == TAG) stop = endOfFullLines(at, stop);
    if (partKind == NO_LINE_END) stop = endOfShortLines(at, stop);
    if (stop < until) return stop;
    at = until;
  }
  return end;
}

/** Advances to the start of the line that contains `target`, and returns the number of lines before it. */
export function skipLinesBefore(split: LineSplit, target: usize): u32 {
  const from = split.lineStart;
  split.lineStart = startOfLine(from, target);
  split.searchFrom = max(split.lineStart, split.searchFrom);
  return countNewlines(from, split.lineStart);
}

/** Returns the start of the first line that is not plainly a full line of CRI. Its timestamp has 20 to 35 bytes. */
function endOfFullLines(from: usize, end: usize): usize {
  const space = v128.load_splat<u8>(SPACES);
  let at = from;
  while (at < end) {
    const stream = at + 21 + usize(ctz(i8x16.bitmask(i8x16.eq(v128.load(at, 20), space)) | 0x8000));
    const word = load<u64>(stream);
    if (word != FULL_STDOUT && word != FULL_STDERR) break;
    if (v128.any_true(i8x16.eq(v128.load(at, 4), space))) break;
    at = findNewline(at, end) + 1;
  }
  return at;
}

/** Returns the start of the first line that is long enough to be a part of a line of Docker. */
function endOfShortLines(from: usize, end: usize): usize {
  let at = from;
  while (end - at >= usize(DOCKER_PART_BYTES)) {
    const next = startOfLine(at, at + DOCKER_PART_BYTES);
    if (next == at) return at;
    at = next;
  }
  return end;
}
