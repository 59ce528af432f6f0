/** Decodes and finds backslash escapes. functions/scalar/escapes.ts is the reference implementation. */

import { BACKSLASH, ESCAPE, hexAt } from "./ascii";
import { copyBytes } from "./bytes";
import { endOfSequence } from "./clean-text";
import { writePoint } from "./utf8";
import { i64At, isNull, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

/** The bytes that start an escape or a color code, and the letters of `\u` and `\x`. V8 would rebuild a v128 constant in a loop. */
const MARKS = memory.data<u8>([0x5c, 0x1b, 0x75, 0x78]);
/** The length of `\xHH`, which stands for a byte. The other escapes stand for code points. */
const BYTE_ESCAPE_LENGTH: u32 = 4;

/** The characters that one or more escaped needles contain. formats/steps/stored-needles.ts builds it. */
@unmanaged
export class NeedleAlphabet {
  /** One byte per ASCII character, 1 if it is in the alphabet. The byte at 0x80 stands for all other characters. */
  members: usize;
  /** Whether a member has an escape of two characters, such as `\"`. */
  hasShortEscapes: u32;
}

/** Returns the length of the escape at a backslash in the high byte, and its value in the others. 0 if it is none. */
function takeEscape(at: usize, end: usize): u32 {
  if (at + 1 >= end) return 0;
  const letter = u32(load<u8>(at, 1));
  if (letter == 0x22 || letter == 0x27 || letter == 0x2f || letter == 0x5c) return (2 << 24) | letter;
  if (letter == 0x75) return takeUnicodeEscape(at, end);
  if (letter == 0x78) {
    const byte = hexAt(at + 2, 2, end);
    return byte < 0 ? 0 : (BYTE_ESCAPE_LENGTH << 24) | byte;
  }
  const control: u32 = letter == 0x6e ? 10 : letter == 0x74 ? 9 : letter == 0x72 ? 13 : letter == 0x62 ? 8 : letter == 0x66 ? 12 : 0;
  return control == 0 ? 0 : (2 << 24) | control;
}

/** Like {@link takeEscape}, for a `\u` escape or a surrogate pair. A lone surrogate becomes U+FFFD. */
export function takeUnicodeEscape(at: usize, end: usize): u32 {
  const unit = hexAt(at + 2, 4, end);
  if (unit < 0) return 0;
  if ((unit & 0xf800) != 0xd800) return (6 << 24) | unit;
  const low = unit < 0xdc00 && load<u16>(at, 6) == 0x755c ? hexAt(at + 8, 4, end) : -1;
  if (low < 0xdc00 || low > 0xdfff) return (6 << 24) | 0xfffd;
  return (12 << 24) | (0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00));
}

@inline
function marksAt(at: usize, backslash: v128, escape: v128): v128 {
  const bytes = v128.load(at);
  return v128.or(i8x16.eq(bytes, backslash), i8x16.eq(bytes, escape));
}

/** Returns the address of the first backslash or ESC in [from, end), or `end`. */
@inline
function nextMark(from: usize, end: usize): usize {
  const backslash = v128.load_splat<u8>(MARKS);
  const escape = v128.load_splat<u8>(MARKS, 1);
  let at = from;
  for (; at < end; at += 32) {
    const low = marksAt(at, backslash, escape);
    const high = marksAt(at + 16, backslash, escape);
    if (!v128.any_true(v128.or(low, high))) continue;
    at += usize(ctz(i8x16.bitmask(low) | (i8x16.bitmask(high) << 16)));
    break;
  }
  return min(at, end);
}

/** Removes the control sequences (ECMA-48, 5.4) of [from, end) in place, and returns the new end. */
function removeColors(from: usize, end: usize): usize {
  let top = from;
  for (let at = from; at < end; at++) {
    const after = load<u8>(at) == ESCAPE && load<u8>(at, 1) == 0x5b ? endOfSequence(at + 2, end) : 0;
    if (after == 0) store<u8>(top++, load<u8>(at));
    else at = after - 1;
  }
  return top;
}

/** Writes the decoded text of [from, end) to `target`, and returns the address after it. `first` is its first mark. */
function decodeText(from: usize, first: usize, end: usize, target: usize): usize {
  copyBytes(target, from, u32(first - from));
  let top = target + (first - from);
  let mayHaveColors = false;
  for (let at = first; at < end; ) {
    const taken = load<u8>(at) == BACKSLASH ? takeEscape(at, end) : 0;
    const value = taken == 0 ? u32(load<u8>(at)) : taken & 0xffffff;
    if (value < 0x80 || taken >> 24 == BYTE_ESCAPE_LENGTH) store<u8>(top++, value);
    else top = writePoint(top, value);
    if (value == u32(ESCAPE)) mayHaveColors = true;
    at += max<u32>(1, taken >> 24);
    if (load<u8>(at) == BACKSLASH) continue;
    const next = nextMark(at, end);
    copyBytes(top, at, u32(next - at));
    top += next - at;
    at = next;
  }
  return mayHaveColors ? removeColors(target, top) : top;
}

/** Computes `decode_escapes`. `target` must hold as many bytes as the strings. */
export function decodeEscapes(text: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    const span = isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
    const start = spanAddress(span);
    const end = start + spanLength(span);
    const first = nextMark(start, end);
    const length = first == end ? spanLength(span) : u32(decodeText(start, first, end, top) - top);
    // Every replacement shortens the text.
    const isChanged = length < spanLength(span);
    store<u8>(out.nulls + row, u8(!isChanged));
    setI64(out, row, spanOf(top, isChanged ? length : 0));
    if (isChanged) top += length;
  }
}

/**
 * Returns the address of the first color code or escaped member of the alphabet that starts in [from, until), or 0. An
 * escape may extend to `end`. The second half of `\\` can be a false positive.
 */
export function findEscape(from: usize, until: usize, end: usize, alphabet: NeedleAlphabet): usize {
  const backslash = v128.load_splat<u8>(MARKS);
  const escape = v128.load_splat<u8>(MARKS, 1);
  for (let at = from; at < until; at += 64) {
    const low = v128.or(marksAt(at, backslash, escape), marksAt(at + 16, backslash, escape));
    const high = v128.or(marksAt(at + 32, backslash, escape), marksAt(at + 48, backslash, escape));
    if (!v128.any_true(v128.or(low, high))) continue;
    for (let block = at; block < at + 64; block += 16) {
      for (let hits = candidatesAt(block, alphabet); hits != 0; hits &= hits - 1) {
        const mark = block + usize(ctz(hits));
        if (mark >= until) return 0;
        if (load<u8>(mark) == ESCAPE) return mark;
        const taken = takeEscape(mark, end);
        if (taken != 0 && load<u8>(alphabet.members + min<u32>(taken & 0xffffff, 0x80)) != 0) return mark;
      }
    }
  }
  return 0;
}

/** Returns one bit for each of 16 bytes that may start an escape of a member. JSON inside JSON is full of `\"`. */
@inline
function candidatesAt(at: usize, alphabet: NeedleAlphabet): u32 {
  const bytes = v128.load(at);
  let starts = i8x16.eq(bytes, v128.load_splat<u8>(MARKS));
  if (alphabet.hasShortEscapes == 0) starts = v128.and(starts, marksAt(at + 1, v128.load_splat<u8>(MARKS, 2), v128.load_splat<u8>(MARKS, 3)));
  return i8x16.bitmask(v128.or(starts, i8x16.eq(bytes, v128.load_splat<u8>(MARKS, 1))));
}
