/**
 * Matches regular expressions with a DFA, which regex/automaton.ts builds. Each byte takes one table lookup. Two
 * optimizations skip most bytes with SIMD: a required literal is searched for first, and a state with few exit bytes
 * jumps to the next of them.
 */

import { findBytes } from "./strings";
import { copyNulls, i64At, isNull, setBool, spanAddress, spanLength, Vector } from "./vector";

const FOUND: u32 = 1;

const LITERAL_NONE: u32 = 0;
const LITERAL_AT_START: u32 = 2;

@unmanaged
class Dfa {
  /** Byte class of each of the 256 byte values. */
  classes: usize;
  /** Next state (u16), indexed by state × classCount + class. */
  transitions: usize;
  classCount: u32;
  start: u32;
  /** One byte per state: 1 if it accepts at the end of the text. */
  matchesAtEnd: usize;
  /** 0 if there is no literal, 1 if every match contains it, and 2 if every match starts with it. */
  literalMode: u32;
  literal: usize;
  literalLength: u32;
  /** A state that only the three bytes at `exits` leave (they may repeat), or 0 if there is none. */
  idleState: u32;
  exits: usize;
}

export function matchDfa(text: Vector, dfa: Dfa, out: Vector, rows: u32): void {
  const values = out.values;
  if (dfa.literalMode == LITERAL_NONE) memory.fill(values, 1, rows);
  else markCandidates(text, dfa.literal, dfa.literalLength, values, rows);
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(values + row) == 0 || isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    setBool(out, row, u32(hasMatch(spanAddress(span), spanLength(span), dfa)));
  }
}

/** Maximum distance between the two probed bytes of a literal. This bounds how far loads read past a string. */
const MAX_DISTANCE: u32 = 31;

/**
 * Writes 0 for each row that cannot contain the literal, judging by two of its bytes. Bytes past the end of a string
 * may cause false positives. The loop makes no calls, has no early exit, and always tests at least 128 bytes, because
 * those branches would often be mispredicted.
 */
export function markCandidates(text: Vector, literal: usize, length: u32, out: usize, rows: u32): void {
  const first = v128.load_splat<u8>(literal);
  const distance = usize(min(length - 1, MAX_DISTANCE));
  const last = v128.load_splat<u8>(literal + distance);
  const values = text.values;
  const stride = text.stride;
  for (let row: usize = 0; row < usize(rows); row++) {
    const span = load<u64>(values + row * stride);
    const start = spanAddress(span);
    const end = start + spanLength(span);
    let found = v128.or(
      candidatesAt(start, start + distance, first, last),
      candidatesAt(start + 64, start + 64 + distance, first, last),
    );
    for (let at = start + 128; at < end; at += 64) found = v128.or(found, candidatesAt(at, at + distance, first, last));
    store<u8>(out + row, u8(v128.any_true(found)));
  }
}

function hasMatch(text: usize, length: u32, dfa: Dfa): bool {
  const end = text + length;
  let at = text;
  if (dfa.literalMode != LITERAL_NONE) {
    const match = findBytes(text, end, dfa.literal, dfa.literalLength);
    if (match == 0) return false;
    // The host sets this mode only if the pattern has no assertion before the literal.
    if (dfa.literalMode == LITERAL_AT_START) at = match;
  }
  const classes = dfa.classes;
  const transitions = dfa.transitions;
  const classCount = dfa.classCount;
  const idleState = dfa.idleState;
  let state = dfa.start;
  while (at < end) {
    if (state == idleState) {
      at = findExit(at, end, dfa.exits);
      if (at >= end) break;
    }
    const byteClass = load<u8>(classes + load<u8>(at));
    state = load<u16>(transitions + (usize(state * classCount + byteClass) << 1));
    if (state <= FOUND) return state == FOUND;
    at++;
  }
  return load<u8>(dfa.matchesAtEnd + state) != 0;
}

/** Tests 64 positions for the literal's two probed bytes, and ORs the results into one vector. */
@inline
function candidatesAt(at: usize, lastAt: usize, first: v128, last: v128): v128 {
  return v128.or(
    v128.or(
      v128.and(i8x16.eq(v128.load(at), first), i8x16.eq(v128.load(lastAt), last)),
      v128.and(i8x16.eq(v128.load(at, 16), first), i8x16.eq(v128.load(lastAt, 16), last)),
    ),
    v128.or(
      v128.and(i8x16.eq(v128.load(at, 32), first), i8x16.eq(v128.load(lastAt, 32), last)),
      v128.and(i8x16.eq(v128.load(at, 48), first), i8x16.eq(v128.load(lastAt, 48), last)),
    ),
  );
}

/** Returns the address of the first exit byte in [from, end), or an address at or after `end`. */
function findExit(from: usize, end: usize, exits: usize): usize {
  const first = i8x16.splat(load<i8>(exits));
  const second = i8x16.splat(load<i8>(exits, 1));
  const third = i8x16.splat(load<i8>(exits, 2));
  let at = from;
  while (at < end) {
    const bytes = v128.load(at);
    const hits = i8x16.bitmask(
      v128.or(v128.or(i8x16.eq(bytes, first), i8x16.eq(bytes, second)), i8x16.eq(bytes, third)),
    );
    if (hits != 0) return at + ctz(hits);
    at += 16;
  }
  return end;
}
