/** Applies one edge of the key graph (key-graph.ts) to a set of lines: matches its text, and then its value. */

import { QUOTE } from "./ascii";
import { bitsOf, MASKS } from "./bytes";
import { BLOCK_LINES, CLOSE, Edge, END, OPEN, SCALAR, STRING, textOf, WORD } from "./key-graph";
import { STRING_ENDS, takeJsonValue, takeLogfmtValue, takeString, WORD_ENDS } from "./record-values";
import { BARE, NESTED, NONE, RecordProgram, setSlot, slotAt, TEXT } from "./records";
import { i64At, spanAddress, spanOf } from "./vector";

/** The cursor and the end of each line in the block. */
const CURSORS = memory.data(BLOCK_LINES * 4, 64);
const ENDS = memory.data(BLOCK_LINES * 4, 64);

/** For each line, a hash of the {@link SIGNATURE_BYTES} at its cursor. */
const SIGNATURES = memory.data(BLOCK_LINES, 64);
/** The length of the shortest text before a JSON value, `,"a":`. */
export const SIGNATURE_BYTES: u32 = 5;

/** The minus sign, the slash, and the distance from `-` to `9`. That range also contains the dot and the slash. */
const NUMBER_RANGE = memory.data<u8>([0x2d, 0x2f, 0x39 - 0x2d]);
const ESCAPED_QUOTE: u32 = 0x225c;
/** An edge's window doubles once its `overflow` reaches this value. */
const MAX_OVERFLOW: i32 = 256;

let program: RecordProgram = changetype<RecordProgram>(0);
/** The block's entries in the batch's lines, and its first row. */
let blockLines: usize = 0;
let firstRow: u32 = 0;

/** Starts a block of `count` lines from row `first`, and returns those that have not failed. */
export function beginBlock(recordProgram: RecordProgram, lines: usize, first: u32, count: u32): u64 {
  const block = lines + (usize(first) << 3);
  program = recordProgram;
  blockLines = block;
  firstRow = first;
  let failed: u64 = 0;
  for (let index: u32 = 0; index < count; index += 4) {
    const low = v128.load(block + (index << 3));
    const high = v128.load(block + (index << 3), 16);
    const cursors = i32x4.shuffle(low, high, 0, 2, 4, 6);
    v128.store(index << 2, cursors, CURSORS);
    v128.store(index << 2, i32x4.shuffle(low, high, 1, 3, 5, 7), ENDS);
    failed |= u64(i32x4.bitmask(i32x4.eq(cursors, i32x4.splat(NONE)))) << u64(index);
  }
  return ~failed & (~(<u64>0) >> u64(BLOCK_LINES - count));
}

@inline
function signatureAt(at: usize): u8 {
  // Multiplying by the shifted factor discards the later bytes.
  return u8((load<u64>(at) * (<u64>0x9e3779b97f << u64(64 - 8 * SIGNATURE_BYTES))) >> 56);
}

/** Prepares {@link withSignature}. It costs about as much as comparing the lines with one edge. */
export function storeSignatures(lines: u64): void {
  for (let rest = lines; rest != 0; rest &= rest - 1) {
    const index = usize(ctz(rest));
    store<u8>(index, signatureAt(load<u32>(index << 2, CURSORS)), SIGNATURES);
  }
}

/** Returns the lines that may continue with the edge's text. Their cursors must not have moved since {@link storeSignatures}. */
@inline
export function withSignature(edge: Edge, lines: u64): u64 {
  if (edge.textLength < SIGNATURE_BYTES) return lines;
  const signature = i8x16.splat(signatureAt(textOf(edge)));
  return lines & (u64(bitsOf(SIGNATURES, signature)) | (u64(bitsOf(SIGNATURES + 32, signature)) << 32));
}

/** Moves the matching lines to the edge's target, and returns them. */
export function applyEdge(edge: Edge, lines: u64): u64 {
  const kind = edge.kind;
  // The loops for values also compare a short text, but they are slow if many lines differ.
  const isSelected = edge.isSelective || edge.textLength > 16 || kind > WORD;
  let matched = isSelected ? withText(edge, lines) : lines;
  if (matched == 0) return 0;
  if (kind == END) return takeEnds(edge, matched);
  const isNeeded = edge.slot != NONE;
  let unusual = matched;
  if (kind == STRING) unusual = isNeeded ? takeStrings(edge, matched) : skipStrings(edge, matched);
  else if (kind == SCALAR) unusual = isNeeded ? takeNumbers(edge, matched) : skipNumbers(edge, matched);
  else if (kind == WORD) unusual = isNeeded ? takeWords(edge, matched) : skipWords(edge, matched);
  if (unusual != 0) matched ^= unusual ^ takeUnusual(edge, isSelected ? unusual : withText(edge, unusual));
  edge.isSelective = popcnt(lines ^ matched) > popcnt(lines) >> 3;
  edge.overflow = max(edge.overflow - i32(popcnt(matched)), 0);
  edge.target.lines |= matched;
  return matched;
}

/** Returns the lines that continue with the edge's text. The text may extend past the end of a line. */
function withText(edge: Edge, lines: u64): u64 {
  const matched = withBytes(edge, 0, lines);
  return edge.textLength > 16 ? withBytes(edge, 16, matched) : matched;
}

/** Like {@link withText}, for up to 16 bytes from `offset`. */
function withBytes(edge: Edge, offset: usize, lines: u64): u64 {
  const text = v128.load(textOf(edge) + offset);
  const mask = maskOf(edge.textLength - u32(offset));
  let matched: u64 = 0;
  for (let rest = lines; rest != 0; rest &= rest - 1) {
    const index = ctz(rest);
    const equal = equalBits(load<u32>(usize(index) << 2, CURSORS) + offset, text, mask);
    matched |= u64((equal + 1) >> 16) << index;
  }
  return matched;
}

@inline
function maskOf(length: u32): v128 {
  return v128.load(MASKS + 16 - min(length, 16));
}

/** Returns 0xffff if the bytes at `at` equal `text` wherever `mask` is set. `text` is zero elsewhere. */
@inline
function equalBits(at: usize, text: v128, mask: v128): u32 {
  return i8x16.bitmask(i8x16.eq(v128.and(v128.load(at), mask), text));
}

// The following functions are copies of a loop, in which the constant arguments are resolved at compile time.

function takeStrings(edge: Edge, lines: u64): u64 {
  return takeValues(edge, lines, STRING, true, STRING_ENDS);
}

function skipStrings(edge: Edge, lines: u64): u64 {
  return takeValues(edge, lines, STRING, false, STRING_ENDS);
}

function takeNumbers(edge: Edge, lines: u64): u64 {
  return takeValues(edge, lines, SCALAR, true, NUMBER_RANGE);
}

function skipNumbers(edge: Edge, lines: u64): u64 {
  return takeValues(edge, lines, SCALAR, false, NUMBER_RANGE);
}

function takeWords(edge: Edge, lines: u64): u64 {
  return takeValues(edge, lines, WORD, true, WORD_ENDS);
}

function skipWords(edge: Edge, lines: u64): u64 {
  return takeValues(edge, lines, WORD, false, WORD_ENDS);
}

/** Advances the lines with a usual value past it, and returns the others. */
@inline
function takeValues(edge: Edge, lines: u64, kind: u32, isNeeded: bool, endBytes: usize): u64 {
  if (edge.window == 16) return takeWithin(16, edge, lines, kind, isNeeded, endBytes);
  if (edge.window == 32 || kind == SCALAR) return takeWithin(32, edge, lines, kind, isNeeded, endBytes);
  return takeWithin(64, edge, lines, kind, isNeeded, endBytes);
}

@inline
function takeWithin(window: u32, edge: Edge, lines: u64, kind: u32, isNeeded: bool, endBytes: usize): u64 {
  const textLength = usize(edge.textLength);
  // The operands of `endsAt`: two bytes that end the value or, for a number, the three of NUMBER_RANGE.
  const first = v128.load_splat<u8>(endBytes);
  const second = v128.load_splat<u8>(endBytes, 1);
  const third = v128.load_splat<u8>(endBytes, 2);
  const kinds = isNeeded ? slotAt(program, edge.slot).kinds + firstRow : 0;
  const spans = isNeeded ? slotAt(program, edge.slot).spans.values + (usize(firstRow) << 3) : 0;
  const text = v128.load(textOf(edge));
  const mask = maskOf(edge.textLength);
  let rest = lines;
  let unusual: u64 = 0;
  while (rest != 0) {
    // The inner loop stops at an unusual line, which keeps its body straight.
    do {
      const index = usize(ctz(rest));
      const cursor = usize(load<u32>(index << 2, CURSORS));
      if (equalBits(cursor, text, mask) != 0xffff) break;
      const value = cursor + textLength;
      const end = usize(load<u32>(index << 2, ENDS));
      let length = valueLength(window, value, kind, isNeeded, first, second, third);
      let stop = value + length;
      while (window == 64 && length == 64) {
        if (stop >= end) break;
        length = valueLength(window, stop, kind, isNeeded, first, second, third);
        stop += length;
      }
      if (kind == WORD) {
        stop = min(stop, end);
        if (stop <= value) break;
        if (load<u8>(value) <= 0x27) break; // One comparison covers both quotes, and the rare ! # $ % and &.
        if (window < 64 && length == window) break;
      } else {
        if (stop >= end) break;
        if (isUnusual(kind, isNeeded, value, stop)) break;
      }
      if (isNeeded) {
        store<u8>(kinds + index, u8(kind == STRING ? TEXT : BARE));
        store<u64>(spans + (index << 3), spanOf(value, u32(stop - value)));
      }
      store<u32>(index << 2, u32(stop) + u32(kind == STRING), CURSORS);
      rest &= rest - 1;
    } while (rest != 0);
    unusual |= rest & (0 - rest);
    rest &= rest - 1;
  }
  return unusual;
}

/** Returns the number of bytes before the first one that may end a value, up to `window`. */
@inline
function valueLength(window: u32, at: usize, kind: u32, isNeeded: bool, first: v128, second: v128, third: v128): u32 {
  let low = endsAt(at, kind, isNeeded, first, second, third);
  if (window == 16) return ctz(low | 0x10000);
  low |= endsAt(at + 16, kind, isNeeded, first, second, third) << 16;
  if (window == 32) return ctz(low);
  const high =
    endsAt(at + 32, kind, isNeeded, first, second, third) | (endsAt(at + 48, kind, isNeeded, first, second, third) << 16);
  return u32(ctz(u64(low) | (u64(high) << 32)));
}

/** Returns a bitmask of the next 16 bytes that may end a value. In a needed string, that includes backslashes. */
@inline
function endsAt(at: usize, kind: u32, isNeeded: bool, first: v128, second: v128, third: v128): u32 {
  const bytes = v128.load(at);
  if (kind == STRING && !isNeeded) return i8x16.bitmask(i8x16.eq(bytes, first));
  if (kind != SCALAR) return i8x16.bitmask(v128.or(i8x16.eq(bytes, first), i8x16.eq(bytes, second)));
  return i8x16.bitmask(v128.andnot(i8x16.le_u(i8x16.sub(bytes, first), third), i8x16.eq(bytes, second))) ^ 0xffff;
}

/** Whether [value, stop) is anything but a string without significant escapes, or a number without an exponent. */
@inline
function isUnusual(kind: u32, isNeeded: bool, value: usize, stop: usize): bool {
  if (kind == SCALAR) {
    // A number starts with a digit or `-`, and `,` or `}` follows it.
    const next = u32(load<u8>(stop));
    return (((next - 0x2c) * (next - 0x7d)) | u32(stop == value) | u32(load<u8>(value) == 0x2e)) != 0;
  }
  if (isNeeded) return load<u8>(stop) != QUOTE;
  // The difference is from 1 to 255 for a quote after any byte but a backslash.
  return (u32(load<u16>(stop - 1)) ^ ESCAPED_QUOTE) - 1 >= 255;
}

/** Finishes the lines that end after the edge's text, and returns them. */
function takeEnds(edge: Edge, lines: u64): u64 {
  const textLength = edge.textLength;
  const block = blockLines;
  let ended = lines;
  for (let rest = lines; rest != 0; rest &= rest - 1) {
    const index = usize(ctz(rest));
    const end = load<u32>(index << 2, ENDS);
    if (load<u32>(index << 2, CURSORS) + textLength == end) store<u32>(block + (index << 3), end);
    else ended ^= rest & (0 - rest);
  }
  return ended;
}

/** Advances lines past the edge's text and any value. Returns those that match. */
function takeUnusual(edge: Edge, lines: u64): u64 {
  let matched = lines;
  for (let rest = lines; rest != 0; rest &= rest - 1) {
    const index = u32(ctz(rest));
    const value = usize(load<u32>(index << 2, CURSORS) + edge.textLength);
    const end = usize(load<u32>(index << 2, ENDS));
    const next = value <= end ? takeAfterText(edge, value, end, firstRow + index) : 0;
    if (next == 0) matched ^= rest & (0 - rest);
    else store<u32>(index << 2, u32(next), CURSORS);
    if (next >= value + edge.window) edge.overflow += 16;
  }
  if (edge.overflow >= MAX_OVERFLOW) {
    edge.window = min<u16>(edge.window << 1, 64);
    edge.overflow = 0;
  }
  return matched;
}

/** Consumes what follows an edge's text. Returns the address after it, or 0 if it does not match. */
function takeAfterText(edge: Edge, at: usize, end: usize, row: u32): usize {
  const kind = edge.kind;
  const slot = edge.slot;
  if (kind == STRING) return takeString(at, end, program, slot, row);
  if (kind == SCALAR) return at < end ? takeJsonValue(at, end, program, slot, row) : 0;
  if (kind == WORD) return takeLogfmtValue(at, end, program, slot, row);
  if (kind == OPEN) setSlot(program, slot, row, NESTED, at - 1, at);
  if (kind == CLOSE) setSlot(program, slot, row, NESTED, spanAddress(u64(i64At(slotAt(program, slot).spans, row))), at);
  return at;
}
