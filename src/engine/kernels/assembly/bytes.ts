/** Compares, searches and copies byte ranges. Loads may read up to 16 bytes past a range; the host keeps that memory valid. */

import { partialWord } from "./hash";
import { spanAddress, spanLength } from "./vector";

/** A 16-byte load at offset 16 - n yields a mask of the first n bytes. */
export const MASKS = memory.data<u8>([
  255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 255, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
  0, 0, 0,
]);

/** The last load may overlap the previous one, which avoids a loop over the remaining bytes. */
export function equalBytes(left: usize, right: usize, length: u32): bool {
  if (length >= 16) {
    const last = length - 16;
    for (let offset: u32 = 0; offset < last; offset += 16) {
      if (v128.any_true(v128.xor(v128.load(left + offset), v128.load(right + offset)))) return false;
    }
    return !v128.any_true(v128.xor(v128.load(left + last), v128.load(right + last)));
  }
  if (length >= 8) {
    const last = length - 8;
    return load<u64>(left) == load<u64>(right) && load<u64>(left + last) == load<u64>(right + last);
  }
  return partialWord(left, length) == partialWord(right, length);
}

/** Variant of {@link equalBytes} that does not branch on lengths up to 64, because such branches are often mispredicted. */
@inline
export function equalKeys(left: usize, right: usize, length: u32): bool {
  if (length > 64) return equalBytes(left, right, length);
  const last = max(length, 16) - 16;
  const second = min(last, 16);
  const third = min(last, 32);
  const front = v128.or(
    v128.xor(v128.load(left), v128.load(right)),
    v128.xor(v128.load(left + second), v128.load(right + second)),
  );
  const back = v128.or(
    v128.xor(v128.load(left + third), v128.load(right + third)),
    v128.xor(v128.load(left + last), v128.load(right + last)),
  );
  return !v128.any_true(v128.and(v128.or(front, back), v128.load(MASKS + 16 - (length - last))));
}

/** Returns the length of the common prefix of two ranges that have `length` bytes. */
@inline
export function sharedBytes(left: usize, right: usize, length: u32): u32 {
  let same: u32 = 0;
  for (let offset: u32 = 0; same == offset && offset < length; offset += 16) {
    same += ctz(~i8x16.bitmask(i8x16.eq(v128.load(left + offset), v128.load(right + offset))));
  }
  return min(same, length);
}

/** Compares lexicographically and returns a negative number, 0 or a positive number. A prefix sorts first. */
export function compareBytes(left: usize, leftLength: u32, right: usize, rightLength: u32): i32 {
  const shared = min(leftLength, rightLength);
  const same = sharedBytes(left, right, shared);
  if (same < shared) return i32(load<u8>(left + same)) - i32(load<u8>(right + same));
  return i32(leftLength > rightLength) - i32(leftLength < rightLength);
}

/** Copies `length` bytes and pads with zeros to a multiple of 8. */
export function copyPadded(target: usize, source: usize, length: u32): void {
  let offset: u32 = 0;
  if (length >= 16) {
    const last = length - 16;
    store<u64>(target + ((length + 7) & ~7) - 8, 0);
    for (; offset < last; offset += 16) v128.store(target + offset, v128.load(source + offset));
    v128.store(target + last, v128.load(source + last));
    return;
  }
  while (offset + 8 <= length) {
    store<u64>(target + offset, load<u64>(source + offset));
    offset += 8;
  }
  if (offset < length) store<u64>(target + offset, partialWord(source + offset, length - offset));
}

/** Copies a multiple of 8 bytes. */
@inline
export function copyWords(target: usize, source: usize, length: u32): void {
  const pairs = length & ~(<u32>15);
  for (let offset: u32 = 0; offset < pairs; offset += 16) v128.store(target + offset, v128.load(source + offset));
  if (pairs < length) store<u64>(target + pairs, load<u64>(source + pairs));
}

/** Copies `length` bytes and may overwrite up to 15 more. Use it to append strings back to back. */
@inline
export function copyRun(target: usize, source: usize, length: u32): void {
  for (let offset: usize = 0; offset < usize(length); offset += 16) {
    v128.store(target + offset, v128.load(source + offset));
  }
}

/** Copies exactly `length` bytes. The ranges may overlap if `target` precedes `source`. */
export function copyBytes(target: usize, source: usize, length: u32): void {
  if (length >= 16) {
    const last = length - 16;
    const tail = v128.load(source + last);
    for (let offset: u32 = 0; offset < last; offset += 16) v128.store(target + offset, v128.load(source + offset));
    v128.store(target + last, tail);
  } else if (length >= 8) copyEnds<u64>(target, source, length);
  else if (length >= 4) copyEnds<u32>(target, source, length);
  else if (length >= 2) copyEnds<u16>(target, source, length);
  else if (length == 1) store<u8>(target, load<u8>(source));
}

/** Copies between one and two words, as two that may overlap. */
@inline
function copyEnds<Word>(target: usize, source: usize, length: u32): void {
  const last = length - sizeof<Word>();
  const tail = load<Word>(source + last);
  store<Word>(target, load<Word>(source));
  store<Word>(target + last, tail);
}

/** Exports {@link copyRun} to the host, because JavaScript copies shared memory one word at a time. */
export function copyMemory(target: usize, source: usize, length: u32): void {
  copyRun(target, source, length);
}

/** Zeroes a multiple of 16 bytes for the host, because JavaScript fills shared memory one byte at a time. */
export function clearMemory(target: usize, length: u32): void {
  for (let offset: u32 = 0; offset < length; offset += 16) v128.store(target + offset, i8x16.splat(0));
}

/** Returns a bitmask of the next 32 bytes that equal `needle`. */
@inline
export function bitsOf(at: usize, needle: v128): u32 {
  return maskOfPair(i8x16.eq(v128.load(at), needle), i8x16.eq(v128.load(at, 16), needle));
}

/** Like {@link bitsOf}, for 64 bytes. */
@inline
export function bitsOfBlock(at: usize, needle: v128): u64 {
  return u64(bitsOf(at, needle)) | (u64(bitsOf(at + 32, needle)) << 32);
}

/** Like {@link bitsOf}, for two needles. */
@inline
export function bitsOfEither(at: usize, needle: v128, other: v128): u32 {
  const low = v128.load(at);
  const high = v128.load(at, 16);
  return maskOfPair(v128.or(i8x16.eq(low, needle), i8x16.eq(low, other)), v128.or(i8x16.eq(high, needle), i8x16.eq(high, other)));
}

/** Returns the start of the next character. At the end of the text, returns an address past `end`. */
export function nextCharacter(at: usize, end: usize): usize {
  let next = at + 1;
  while (next < end && (load<u8>(next) & 0xc0) == 0x80) next++;
  return next;
}

/** Returns the address of the first such byte in [from, end), or `end`. */
@inline
export function findByte(from: usize, end: usize, byte: u32): usize {
  const wanted = i8x16.splat(i8(byte));
  for (let at = from; at < end; at += 16) {
    const hits = i8x16.bitmask(i8x16.eq(v128.load(at), wanted));
    if (hits != 0) return min(at + usize(ctz(hits)), end);
  }
  return end;
}

/** Returns the address of the first of two bytes in [from, end), or `end`. */
@inline
export function findEither(from: usize, end: usize, one: u32, other: u32): usize {
  for (let at = from; at < end; at += 16) {
    const bytes = v128.load(at);
    const bits = i8x16.bitmask(v128.or(i8x16.eq(bytes, i8x16.splat(i8(one))), i8x16.eq(bytes, i8x16.splat(i8(other)))));
    if (bits != 0) return min(at + ctz(bits), end);
  }
  return end;
}

/** Sets each lane to all ones if its byte is in [first, first + count). */
@inline
export function within(bytes: v128, first: i8, count: i8): v128 {
  return i8x16.lt_u(i8x16.sub(bytes, i8x16.splat(first)), i8x16.splat(count));
}

export function hasByte(from: usize, end: usize, byte: u32): bool {
  return findByte(from, end, byte) < end;
}

/** Returns the address after the last occurrence of `byte`, or else `start`. */
export function afterLast(start: usize, end: usize, byte: u32): usize {
  let at = end;
  while (at > start && load<u8>(at - 1) != byte) at--;
  return at;
}

/** Returns the end of a line without its carriage return. */
@inline
export function withoutReturn(start: usize, end: usize): usize {
  return end - usize(u32(end > start) & u32(load<u8>(end - 1) == 0x0d));
}

/** Combines two comparison results into a 32-bit mask. */
@inline
export function maskOfPair(low: v128, high: v128): u32 {
  return u32(i8x16.bitmask(low)) | (u32(i8x16.bitmask(high)) << 16);
}

/** Like {@link copyRun}, and returns the address after the copy. */
@inline
export function appendRun(target: usize, source: usize, length: u32): usize {
  copyRun(target, source, length);
  return target + length;
}

@inline
export function equalSpans(left: u64, right: u64): bool {
  return spanLength(left) == spanLength(right) && equalBytes(spanAddress(left), spanAddress(right), spanLength(left));
}

/** Returns a bitmask of the lanes that equal `byte`. */
@inline
export function lanesOf(bytes: v128, byte: u32): u32 {
  return u32(i8x16.bitmask(i8x16.eq(bytes, i8x16.splat(i8(byte)))));
}
