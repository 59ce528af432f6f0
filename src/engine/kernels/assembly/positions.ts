/**
 * A bit-parallel NFA for patterns whose DFA would be too large, built by the engine's `regex/positions.ts`. Each bit of
 * a 128-bit word is one position. A step consumes one character and takes the same time however many positions are
 * active.
 */

import { isIllFormed, pointLength, pointOf, takePoint } from "./points";
import { findBytes } from "./strings";
import { copyNulls, i64At, isNull, setBool, spanAddress, spanLength, Vector } from "./vector";

/** A set of positions takes 16 bytes. */
@unmanaged
class Positions {
  /** The positions at which a match may start: at the start of the text, and elsewhere. */
  entered: usize;
  /** The positions that complete a match: anywhere, and at the end of the text. */
  completing: usize;
  /** The follow sets of each group of eight positions, indexed by group × 256 + the group's bits. */
  following: usize;
  groupCount: u32;
  /** The positions that accept a character, indexed by ASCII code and then by code point range. */
  accepting: usize;
  /** The first code point of each range, as u32, starting at 0x80. */
  rangeStarts: usize;
  rangeCount: u32;
  /** A literal that every match contains. It may be empty. */
  literal: usize;
  literalLength: u32;
}

const ASCII: u32 = 128;

export function matchPositions(text: Vector, positions: Positions, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    setBool(out, row, u32(hasMatch(spanAddress(span), spanAddress(span) + spanLength(span), positions)));
  }
}

function hasMatch(start: usize, end: usize, positions: Positions): bool {
  if (findBytes(start, end, positions.literal, positions.literalLength) == 0) return false;
  const completing = v128.load(positions.completing);
  let entered = v128.load(positions.entered);
  let threads = i64x2.splat(0);
  let at = start;
  while (at < end) {
    let taken = u32(load<u8>(at));
    let accepting = taken;
    if (taken >= ASCII) {
      taken = takePoint(at, end);
      accepting = ASCII + rangeOf(pointOf(taken), positions);
      at += pointLength(taken);
    } else at++;
    threads = v128.and(v128.or(followersOf(threads, positions), entered), v128.load(positions.accepting + (usize(accepting) << 4)));
    if (v128.any_true(v128.and(threads, completing))) return true;
    entered = v128.load(positions.entered, 16);
  }
  return v128.any_true(v128.and(threads, v128.load(positions.completing, 16)));
}

/** Returns the union of the follow sets of the active positions. */
@inline
function followersOf(threads: v128, positions: Positions): v128 {
  let following = i64x2.splat(0);
  let set = u64(i64x2.extract_lane(threads, 0));
  let sets = positions.following;
  const groupCount = positions.groupCount;
  for (let group: u32 = 0; group < groupCount; group++) {
    if (group == 8) set = u64(i64x2.extract_lane(threads, 1));
    following = v128.or(following, v128.load(sets + (usize(set & 0xff) << 4)));
    set >>= 8;
    sets += 256 << 4;
  }
  return following;
}

/** Returns the index of the range that contains a non-ASCII code point. */
function rangeOf(point: u32, positions: Positions): u32 {
  let low: u32 = 0;
  let high = positions.rangeCount;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (load<u32>(positions.rangeStarts + (usize(middle) << 2)) <= point) low = middle;
    else high = middle;
  }
  return low;
}

/**
 * Lists, as u32, the rows that did not match and contain invalid UTF-8, which a DFA cannot match. Returns their count.
 */
export function listIllFormed(text: Vector, matches: Vector, rows: u32, list: usize): u32 {
  let count: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0 || load<u8>(matches.values + row) != 0) continue;
    const span = u64(i64At(text, row));
    if (!isIllFormed(spanAddress(span), spanAddress(span) + spanLength(span))) continue;
    store<u32>(list + (usize(count) << 2), row);
    count++;
  }
  return count;
}
