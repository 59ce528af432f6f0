/** Scans the values of JSON and logfmt, except for JSON objects. */

import { bitsOf, bitsOfEither } from "./bytes";
import { BARE, ESCAPED, NESTED, NULL_VALUE, RecordProgram, setSlot, TEXT, BOOLEAN } from "./records";
import { closingApostrophe } from "./single-quotes";

// Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration.
/** The quote and the backslash. */
export const STRING_ENDS = memory.data<u8>([0x22, 0x5c]);
/** The space and the tab. */
export const WORD_ENDS = memory.data<u8>([0x20, 0x09]);

/** Consumes a string after its opening quote. Returns the address after the closing quote, or 0 if there is none. */
export function takeString(start: usize, end: usize, program: RecordProgram, slot: u32, row: u32): usize {
  const close = endOfString(start, end);
  if (close >= end) return 0;
  setSlot(program, slot, row, hasEscape ? ESCAPED : TEXT, start, close);
  return close + 1;
}

/** Consumes a quoted string or a word, which may be empty. Returns the address after it, or 0 if it is invalid. */
export function takeLogfmtValue(start: usize, end: usize, program: RecordProgram, slot: u32, row: u32): usize {
  if (start < end && load<u8>(start) == 0x22) {
    const after = takeString(start + 1, end, program, slot, row);
    return after == end || isWhitespace(load<u8>(after)) ? after : 0;
  }
  const close = program.readsSingleQuotes != 0 ? closingApostrophe(start, end) : 0;
  if (close != 0 && (close + 1 == end || isWhitespace(load<u8>(close + 1)))) {
    setSlot(program, slot, row, TEXT, start + 1, close);
    return close + 1;
  }
  let at = start;
  for (let length: u32 = 32; length == 32 && at < end; at += length) {
    length = ctz(bitsOfEither(at, v128.load_splat<u8>(WORD_ENDS), v128.load_splat<u8>(WORD_ENDS, 1)));
  }
  at = min(at, end);
  setSlot(program, slot, row, at > start ? BARE : NULL_VALUE, start, at);
  return at;
}

@inline
export function isWhitespace(byte: u8): bool {
  return byte == 0x20 || byte == 0x09;
}

/** Consumes a string, array, number or keyword. Returns the address after it, or 0 if it is invalid. */
export function takeJsonValue(start: usize, end: usize, program: RecordProgram, slot: u32, row: u32): usize {
  const byte = load<u8>(start);
  if (byte == 0x22) return takeString(start + 1, end, program, slot, row);
  if (byte == 0x5b) {
    const valueEnd = endOfArray(start, end);
    if (valueEnd != 0) setSlot(program, slot, row, NESTED, start, valueEnd);
    return valueEnd;
  }
  let at = start;
  if (byte == 0x2d || u32(byte) - 0x30 < 10) {
    while (at < end && isNumberByte(load<u8>(at))) at++;
    if (at == start + 1 && isInfinity(at, end)) return takeNonFinite(at + INFINITY_BYTES, program, slot, row);
    setSlot(program, slot, row, BARE, start, at);
    return at;
  }
  const word = load<u32>(start);
  if (end - start >= 4 && word == 0x65757274) at = start + 4;
  else if (end - start >= 5 && word == 0x736c6166 && load<u8>(start, 4) == 0x65) at = start + 5;
  if (at > start) {
    setSlot(program, slot, row, BOOLEAN, start, at);
    return at;
  }
  if (end - start >= 3 && (word & 0xffffff) == 0x4e614e) return takeNonFinite(start + 3, program, slot, row);
  if (isInfinity(start, end)) return takeNonFinite(start + INFINITY_BYTES, program, slot, row);
  if (end - start < 4 || word != 0x6c6c756e) return 0;
  setSlot(program, slot, row, NULL_VALUE, start, start);
  return start + 4;
}

const INFINITY_BYTES: usize = 8;

/** Python writes `Infinity` and `NaN` in JSON output. */
function isInfinity(at: usize, end: usize): bool {
  return at + INFINITY_BYTES <= end && load<u64>(at) == 0x7974696e69666e49;
}

/** Treats a non-finite number as NULL. */
function takeNonFinite(valueEnd: usize, program: RecordProgram, slot: u32, row: u32): usize {
  setSlot(program, slot, row, NULL_VALUE, valueEnd, valueEnd);
  return valueEnd;
}

/** Whether a byte is a digit, `+`, `-`, `.`, `e` or `E`. */
@inline
function isNumberByte(byte: u8): bool {
  return u32(byte) - 0x30 < 10 || byte == 0x2e || byte == 0x2d || byte == 0x2b || (byte | 0x20) == 0x65;
}

/** Whether the last string scanned by {@link endOfString} contains a backslash. */
let hasEscape: bool = false;

/**
 * `start` follows an opening quote. Returns the address of the closing quote, or an address at or after `end` if there
 * is none.
 */
export function endOfString(start: usize, end: usize): usize {
  const quote = v128.load_splat<u8>(STRING_ENDS);
  const backslash = v128.load_splat<u8>(STRING_ENDS, 1);
  const first = start + usize(ctz(bitsOfEither(start, quote, backslash)));
  hasEscape = false;
  if (load<u8>(first) == 0x22) return first;
  let escapes: u64 = 0;
  for (let at = start; at < end; at += 64) {
    const backslashes = u64(bitsOf(at, backslash)) | (u64(bitsOf(at + 32, backslash)) << 32);
    const quotes = u64(bitsOf(at, quote)) | (u64(bitsOf(at + 32, quote)) << 32);
    // A quote after exactly one backslash is escaped. The first two bytes depend on the previous block.
    let candidates = quotes & ~((backslashes << 1) & ~((backslashes << 2) | 2));
    for (; candidates != 0; candidates &= candidates - 1) {
      const close = at + usize(ctz(candidates));
      let run = close;
      while (load<u8>(run - 1) == 0x5c) run--;
      if (((close - run) & 1) != 0) continue;
      hasEscape = (escapes | (backslashes & (candidates ^ (candidates - 1)))) != 0;
      return close;
    }
    escapes |= backslashes;
  }
  return end;
}

/** Returns the address after an array's closing bracket, or 0 if there is none. Skips over strings. */
export function endOfArray(start: usize, end: usize): usize {
  const quote = v128.load_splat<u8>(STRING_ENDS);
  const backslash = v128.load_splat<u8>(STRING_ENDS, 1);
  let depth: u32 = 0;
  let inString: u32 = 0;
  for (let at = start; at < end; at += 32) {
    const quoted = prefixXor(bitsOf(at, quote)) ^ inString;
    inString = u32(i32(quoted) >> 31);
    const escapes = bitsOf(at, backslash);
    const visible = ~quoted & (escapes - 1) & ~escapes;
    const opens = bitsOfEither(at, v128.load_splat<u8>(BRACKETS), v128.load_splat<u8>(BRACKETS, 1)) & visible;
    const closes = bitsOfEither(at, v128.load_splat<u8>(BRACKETS, 2), v128.load_splat<u8>(BRACKETS, 3)) & visible;
    for (let rest = closes; rest != 0; rest &= rest - 1) {
      if (--depth + popcnt(opens & (rest ^ (rest - 1))) != 0) continue;
      const after = at + usize(ctz(rest)) + 1;
      return after <= end ? after : 0;
    }
    if (escapes != 0) return endOfEscapedArray(start, end);
    depth += popcnt(opens);
  }
  return 0;
}

/** Given the bits of the quotes, returns those from each opening quote up to its closing one. */
@inline
export function prefixXor(quotes: u32): u32 {
  let bits = quotes ^ (quotes << 1);
  bits ^= bits << 2;
  bits ^= bits << 4;
  bits ^= bits << 8;
  return bits ^ (bits << 16);
}

/** `[`, `{`, `]` and `}`. */
export const BRACKETS = memory.data<u8>([0x5b, 0x7b, 0x5d, 0x7d]);

function endOfEscapedArray(start: usize, end: usize): usize {
  let depth: u32 = 0;
  let at = start;
  while (at < end) {
    const byte = load<u8>(at);
    at++;
    if (byte == 0x22) {
      at = endOfString(at, end) + 1;
    } else if (byte == 0x5b || byte == 0x7b) {
      depth++;
    } else if (byte == 0x5d || byte == 0x7d) {
      depth--;
      if (depth == 0) return at;
    }
  }
  return 0;
}
