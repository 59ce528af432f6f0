/** Cleans up message text in place. Rewritten strings go to `target`, which must have room for all of the strings. */

import { NESTED } from "./records";
import { i64At, isNull, setI64, spanAddress, spanLength, spanOf, Vector } from "./vector";

const ESCAPE: u8 = 0x1b;

/** Decodes the NESTED tokens that are arrays of bytes, such as `[104,105]`, in which journald writes unprintable text. */
export function decodeByteArrays(text: Vector, kinds: usize, target: usize, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(kinds + row) != u8(NESTED)) continue;
    const span = u64(i64At(text, row));
    const end = spanAddress(span) + spanLength(span);
    let at = spanAddress(span);
    let out = top;
    // Each round starts at the opening bracket or at a comma.
    while (at < end && load<u8>(at) == (out == top ? 0x5b : 0x2c)) {
      at++;
      while (at < end && load<u8>(at) == 0x20) at++;
      const first = at;
      let value: u32 = 0;
      for (; at < end && at < first + 3 && u32(load<u8>(at)) - 0x30 < 10; at++) value = value * 10 + load<u8>(at) - 0x30;
      if (at == first || value > 255) {
        out = top;
        break;
      }
      store<u8>(out++, u8(value));
      while (at < end && load<u8>(at) == 0x20) at++;
    }
    if (out == top || at != end - 1) continue;
    setI64(text, row, i64(spanOf(top, u32(out - top))));
    top = out;
  }
}

/** Removes ANSI control sequences, such as color codes, then final line breaks, and an empty first line with the indentation after it. */
export function stripColors(text: Vector, target: usize, rows: u32): void {
  const escape = i8x16.splat(ESCAPE);
  let top = target;
  for (let row: u32 = 0; row < rows; row++) {
    if (isNull(text, row) != 0) continue;
    const span = u64(i64At(text, row));
    let start = spanAddress(span);
    let end = start + spanLength(span);
    let at = start;
    while (at < end && !v128.any_true(i8x16.eq(v128.load(at), escape))) at += 16;
    if (at < end) {
      const written = copyWithoutColors(start, end, top);
      start = top;
      end = written;
      top = written;
    }
    while (end > start && (load<u8>(end - 1) == 0x0a || load<u8>(end - 1) == 0x0d)) end--;
    const first = load<u8>(start);
    if (first == 0x0a || first == 0x0d) while (start < end && load<u8>(start) <= 0x20) start++;
    setI64(text, row, i64(spanOf(start, u32(end - start))));
  }
}

/** Returns the address after the copy. */
function copyWithoutColors(start: usize, end: usize, target: usize): usize {
  let out = target;
  for (let at = start; at < end; at++) {
    if (load<u8>(at) == ESCAPE && load<u8>(at, 1) == 0x5b) {
      let last = at + 2;
      while (last < end && u32(load<u8>(last)) - 0x20 < 0x20) last++;
      if (last < end && u32(load<u8>(last)) - 0x40 < 0x3f) {
        at = last;
        continue;
      }
    }
    store<u8>(out++, load<u8>(at));
  }
  return out;
}
