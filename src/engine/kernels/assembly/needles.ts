/**
 * Searches text for any of a set of needles, with or without regard to ASCII case. formats/steps/stored-needles.ts builds
 * the structures.
 *
 * One needle is found by comparing two of its rare bytes with SIMD. Several are found by hashing a gram, a few
 * consecutive bytes of text, at regular intervals. The interval is short enough that every occurrence of every needle
 * contains a sampled gram, so the cost does not depend on the number of needles.
 */

import { maskOfPair } from "./bytes";
import { findEscape, NeedleAlphabet } from "./escapes";
import { copyNulls, i64At, isNull, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** Followed by the needle's bytes at {@link BYTES_AT} and a mask of the significant bits of each at {@link MASKS_AT}. */
@unmanaged
class Needle {
  /** At most 64. */
  length: u32;
  /** Offsets of the two rarest bytes. */
  first: u32;
  second: u32;
}

/** @shared NEEDLE_BYTES_AT */
const BYTES_AT: usize = 16;
/** @shared NEEDLE_MASKS_AT */
const MASKS_AT: usize = 80;

/** An entry in a hash chain. */
@unmanaged
class Gram {
  needle: Needle;
  /** Offset of the gram in the needle. */
  offset: u32;
  next: Gram;
}

@unmanaged
export class NeedleSet {
  /** The characters of the needles that may be written with escapes, or 0 if none may. */
  alphabet: NeedleAlphabet;
  /** The only needle, or 0 if there are several. */
  only: Needle;
  /** Length of a gram, at most 8. */
  gramBytes: u32;
  /** Distance between sampled grams. */
  stride: u32;
  /** One byte per hash value: 1 if its chain is not empty. Unlike `chains`, this fits in the L1 cache. */
  occupied: usize;
  /** The first {@link Gram} for each hash value. */
  chains: usize;
}

/** @shared NEEDLE_HASH_BITS */
const HASH_BITS: u64 = 14;
/** @shared NEEDLE_HASH_FACTOR */
const HASH_FACTOR: u64 = 0x9e3779b97f4a7c15;
const LOWERCASE: u64 = 0x2020202020202020;

const MAX_NEEDLE_BYTES: usize = 64;
/** Both searches read a window while it is in the L1 cache. It starts small, because a match may be near. */
const FIRST_WINDOW_BYTES: usize = 256;
const MAX_WINDOW_BYTES: usize = 8192;

/**
 * Returns the address of an occurrence in [from, end), or 0. No occurrence ends before the returned one starts. An escape
 * that may be part of a needle counts as an occurrence.
 */
export function findNeedles(from: usize, end: usize, needles: NeedleSet): usize {
  if (changetype<usize>(needles.alphabet) == 0) return findLiterally(from, end, needles);
  let windowBytes = FIRST_WINDOW_BYTES;
  for (let at = from; at < end; windowBytes = min(windowBytes << 1, MAX_WINDOW_BYTES)) {
    const until = at + min(windowBytes, end - at);
    const escape = findEscape(at, until, end, needles.alphabet);
    const match = findLiterally(at - min(at - from, MAX_NEEDLE_BYTES), escape != 0 ? escape : until, needles);
    if ((match | escape) != 0) return match != 0 ? match : escape;
    at = until;
  }
  return 0;
}

@inline
function findLiterally(from: usize, end: usize, needles: NeedleSet): usize {
  return changetype<usize>(needles.only) != 0 ? findOne(from, end, needles.only) : findAny(from, end, needles);
}

/** Copies a string column, emptying the strings that contain no needle so that a slower matcher skips them. */
export function keepCandidates(text: Vector, needles: NeedleSet, out: Vector, rows: u32): void {
  copyNulls(text, out, rows);
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const start = spanAddress(span);
    setI64(out, row, findNeedles(start, start + spanLength(span), needles) != 0 ? span : spanOf(start, 0));
  }
}

function findOne(from: usize, end: usize, needle: Needle): usize {
  const first = changetype<usize>(needle) + needle.first;
  const second = changetype<usize>(needle) + needle.second;
  const firstByte = v128.load_splat<u8>(first, BYTES_AT);
  const firstMask = v128.load_splat<u8>(first, MASKS_AT);
  const secondByte = v128.load_splat<u8>(second, BYTES_AT);
  const secondMask = v128.load_splat<u8>(second, MASKS_AT);
  const firstOffset = usize(needle.first);
  const secondOffset = usize(needle.second);
  for (let at = from; at < end; at += 64) {
    const left = at + firstOffset;
    const right = at + secondOffset;
    const hits0 = v128.and(equalAt(left, firstByte, firstMask), equalAt(right, secondByte, secondMask));
    const hits1 = v128.and(equalAt(left + 16, firstByte, firstMask), equalAt(right + 16, secondByte, secondMask));
    const hits2 = v128.and(equalAt(left + 32, firstByte, firstMask), equalAt(right + 32, secondByte, secondMask));
    const hits3 = v128.and(equalAt(left + 48, firstByte, firstMask), equalAt(right + 48, secondByte, secondMask));
    if (!v128.any_true(v128.or(v128.or(hits0, hits1), v128.or(hits2, hits3)))) continue;
    for (let hits = u64(maskOfPair(hits0, hits1)) | (u64(maskOfPair(hits2, hits3)) << 32); hits != 0; hits &= hits - 1) {
      const match = at + usize(ctz(hits));
      if (isAt(match, end, needle)) return match;
    }
  }
  return 0;
}

function findAny(from: usize, end: usize, needles: NeedleSet): usize {
  const stride = usize(needles.stride);
  const occupied = needles.occupied;
  const chains = needles.chains;
  // Multiplying by the shifted factor discards the bytes after the gram.
  const factor = HASH_FACTOR << u64(64 - (needles.gramBytes << 3));
  for (let at = from + stride - 1; at < end; at += stride) {
    const hash = usize(((load<u64>(at) | LOWERCASE) * factor) >> (64 - HASH_BITS));
    if (load<u8>(occupied + hash) == 0) continue;
    for (let gram = load<Gram>(chains + (hash << 2)); changetype<usize>(gram) != 0; gram = gram.next) {
      if (isAt(at - gram.offset, end, gram.needle)) return at - gram.offset;
    }
  }
  return 0;
}

@inline
function isAt(at: usize, end: usize, needle: Needle): bool {
  const length = usize(needle.length);
  if (at + length > end) return false;
  for (let offset: usize = 0; offset < length; offset += 16) {
    const stored = changetype<usize>(needle) + offset;
    if (!i8x16.all_true(equalAt(at + offset, v128.load(stored, BYTES_AT), v128.load(stored, MASKS_AT)))) return false;
  }
  return true;
}

@inline
function equalAt(at: usize, bytes: v128, masks: v128): v128 {
  return i8x16.eq(v128.and(v128.load(at), masks), bytes);
}
