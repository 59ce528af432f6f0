/** Finds the lines whose text may be split or encoded. `masking/hidden-texts.ts` handles them, and has the same constants. */

import { OPEN_BRACE, QUOTE } from "../ascii";
import { hasWord, splat } from "./characters";

const CONTAINER_LINES: u32 = 1;
const JOURNAL_ENTRIES: u32 = 2;
const WIDE_LINES: u32 = 4;

@inline
function markBits(at: usize, brace: v128, quote: v128, fold: v128, letterE: v128, letterP: v128): u32 {
  const first = v128.load(at), last = v128.load(at, 5);
  // Folding maps both `d` and `E` to `e`.
  const letters = v128.and(i8x16.eq(v128.or(first, fold), letterE), i8x16.eq(last, letterP));
  return i8x16.bitmask(v128.or(letters, v128.and(i8x16.eq(first, brace), i8x16.eq(last, quote))));
}

/** Returns a bit for each wrapper in the text. Each mark is found by two of its characters, which are five bytes apart, and UTF-16 by a NUL. Newlines must follow the text. */
export function findWrappers(text: usize, length: u32): u32 {
  const brace = splat(OPEN_BRACE), quote = splat(QUOTE), letterP = splat(0x50), fold = splat(0x21), letterE = splat(0x65);
  const end = text + length;
  let found: u32 = 0;
  let lowest = splat(0xff);
  for (let at = text; at < end; ) {
    let bits: u32;
    do {
      lowest = i8x16.min_u(lowest, i8x16.min_u(v128.load(at), v128.load(at, 16)));
      bits = markBits(at, brace, quote, fold, letterE, letterP) | (markBits(at + 16, brace, quote, fold, letterE, letterP) << 16);
      at += 32;
    } while (bits == 0 && at < end);
    for (; bits != 0; bits &= bits - 1) {
      const mark = at - 32 + ctz(bits);
      if (hasWord(mark, '{"log":"') || hasWord(mark, "dout p ") || hasWord(mark, "derr p ")) found |= CONTAINER_LINES;
      else if (hasWord(mark - 14, '__realtime_timestamp"')) found |= JOURNAL_ENTRIES;
    }
  }
  return i8x16.all_true(lowest) ? found : found | WIDE_LINES;
}
