/** Parses integer fields, following the contract in tokenizer.ts. */

import { ABSENT, BARE } from "./records";
import { FAILED, setI64, setNoToken, setNull, spanOf, Vector } from "./vector";

/**
 * Parses decimal digits that fit in an i64, or `-` for NULL, and skips the `delimiter` byte after them. With `mayEnd`,
 * the end of the line also ends the field.
 */
export function takeInteger(lines: usize, rows: u32, delimiter: u32, mayEnd: u32, out: usize): u32 {
  const linesEnd = lines + (usize(rows) << 3);
  let value: usize = out == 0 ? 0 : changetype<Vector>(out).values;
  let missing: usize = out == 0 ? 0 : changetype<Vector>(out).nulls;
  let failed: u32 = 0;
  for (let line = lines; line < linesEnd; line += 8) {
    const start = load<u32>(line);
    const end = load<u32>(line, 4);
    let isTaken = false;
    if (start < end) {
      // Parse up to 7 digits at once, without branching on their count. After the XOR, digits are 0 to 9.
      const digits = load<u64>(start) ^ 0x3030303030303030;
      const nonDigits = ((digits + 0x7676767676767676) | digits) & 0x8080808080808080;
      // A dash counts as one digit. The resulting value is ignored.
      const isMissing = u32(u8(digits) == (0x2d ^ 0x30));
      const length = (u32(ctz(nonDigits)) >> 3) + isMissing;
      const at = start + length;
      if (length - 1 < 7 && at < end && load<u8>(at) == u8(delimiter)) {
        store<u32>(line, at + 1);
        isTaken = true;
        if (out != 0) {
          store<u64>(value, parseDigitWord(digits << (64 - (u64(length) << 3))));
          store<u8>(missing, u8(isMissing));
        }
      }
    }
    if (!isTaken) failed += takeIntegerSlow(line, delimiter, mayEnd, out, u32(line - lines) >> 3);
    value += 8;
    missing += 1;
  }
  return failed;
}

/**
 * Slow path of {@link takeInteger} for one line: handles long integers and failures. It is a separate function to
 * reduce register pressure in the loop.
 */
export function takeIntegerSlow(line: usize, delimiter: u32, mayEnd: u32, out: usize, row: u32): u32 {
  const start = load<u32>(line);
  const end = load<u32>(line, 4);
  let at = start;
  let value: u64 = 0;
  let isMissing: u32 = 0;
  let isValid = start < end;
  if (isValid && load<u8>(at) == 0x2d) {
    at++;
    isMissing = 1;
  } else {
    while (at < end) {
      const digit = u32(load<u8>(at)) - 0x30;
      if (digit > 9) break;
      // 19 digits fit in a u64, but a 20th could wrap around, so check before multiplying.
      if (value > 922337203685477580) isValid = false;
      value = value * 10 + digit;
      at++;
    }
    isValid = isValid && at > start && value <= <u64>i64.MAX_VALUE;
  }
  isValid = isValid && (at < end ? load<u8>(at) == u8(delimiter) : mayEnd != 0);
  if (isValid) {
    store<u32>(line, at + u32(at < end));
    if (out != 0) {
      setI64(changetype<Vector>(out), row, i64(value));
      setNull(changetype<Vector>(out), row, isMissing);
    }
    return 0;
  }
  store<u32>(line, FAILED);
  if (out != 0) setNoToken(changetype<Vector>(out), row);
  return u32(start != FAILED);
}

/**
 * Converts a word of decimal digit values to a number. The last digit is in the highest byte, and unused low bytes are
 * 0.
 */
@inline
export function parseDigitWord(digits: u64): u64 {
  const pairs = (digits * 10 + (digits >> 8)) & 0x00ff00ff00ff00ff;
  const fours = (pairs * 100 + (pairs >> 16)) & 0x0000ffff0000ffff;
  return (fours * 10000 + (fours >> 32)) & 0xffffffff;
}

/** The token that stands for a missing value. */
const ZERO = memory.data<u64>([0x30]);

/**
 * Converts the leading tokens that are absent, or 1 to 8 bare digits without a leading zero, and returns their count, rounded down
 * to a multiple of 4. Most integers are that short. `out` must not be `tokens`, because its later rows may be overwritten.
 */
export function takeShortIntegers(tokens: Vector, kinds: usize, out: Vector, rows: u32): u32 {
  if (kinds == 0 || tokens.stride != 8 || out.stride != 8 || out.nullStride != 1) return 0;
  const spans = tokens.values;
  const values = out.values;
  const nulls = out.nulls;
  // A separate pass reads the text, so that its cache misses overlap.
  let count: u32 = 0;
  for (; count < rows; count++) {
    const kind = u32(load<u8>(kinds + count));
    const span = select<u64>(spanOf(ZERO, 1), load<u64>(spans + (count << 3)), kind == ABSENT);
    const length = u32(span >> 32);
    if ((((kind - BARE) * (kind - ABSENT)) | ((length - 1) >> 3)) != 0) break;
    const digits = load<u64>(u32(span)) ^ 0x3030303030303030;
    if (u32(u8(digits)) < u32(length > 1)) break;
    store<u64>(values + (count << 3), digits << u64(0 - (length << 3)));
    store<u8>(nulls + count, u8(kind == ABSENT));
  }
  return parseDigitWords(values, count);
}

/** Loaded from memory, because V8 rebuilds a v128 constant on every loop iteration. */
const WORD_CONSTANTS = memory.data<u16>([0x0909, 0x0a01, 100, 1, 10000, 1]);

/** Applies {@link parseDigitWord} in place, four words at a time, until a byte exceeds 9. Returns the number of converted words. */
function parseDigitWords(words: usize, count: u32): u32 {
  const nines = v128.load_splat<u16>(WORD_CONSTANTS);
  const tens = v128.load_splat<u16>(WORD_CONSTANTS, 2);
  const hundreds = v128.load_splat<u32>(WORD_CONSTANTS, 4);
  const tenThousands = v128.load_splat<u32>(WORD_CONSTANTS, 8);
  let done: u32 = 0;
  for (; done + 4 <= count; done += 4) {
    const at = words + (done << 3);
    const low = v128.load(at);
    const high = v128.load(at, 16);
    if (v128.any_true(i8x16.sub_sat_u(i8x16.max_u(low, high), nines))) break;
    const lowFours = i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(low, tens), 8), hundreds);
    const highFours = i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(high, tens), 8), hundreds);
    const eights = i32x4.dot_i16x8_s(i16x8.narrow_i32x4_u(lowFours, highFours), tenThousands);
    v128.store(at, i64x2.extend_low_i32x4_u(eights));
    v128.store(at, i64x2.extend_high_i32x4_u(eights), 16);
  }
  return done;
}
