/** Converts code point ranges to sequences of byte ranges (R. Cox, "Regular Expression Matching in the Wild"). */

import type { CodeRange } from "./pattern.js";

/** An inclusive range of bytes. */
export type ByteRange = readonly [first: number, last: number];

const MAX_POINT_BY_LENGTH = [0x7f, 0x7ff, 0xffff];
const FIRST_SURROGATE = 0xd800;
const LAST_SURROGATE = 0xdfff;
const CONTINUATION_BITS = 6;

/** Returns sequences that together match the UTF-8 encoding of exactly these code points. */
export function utf8Sequences([first, last]: CodeRange): readonly (readonly ByteRange[])[] {
  if (first > last) return [];
  if (first <= LAST_SURROGATE && last >= FIRST_SURROGATE) {
    return [...utf8Sequences([first, FIRST_SURROGATE - 1]), ...utf8Sequences([LAST_SURROGATE + 1, last])];
  }
  for (const maxPoint of MAX_POINT_BY_LENGTH) {
    if (first <= maxPoint && last > maxPoint) {
      return [...utf8Sequences([first, maxPoint]), ...utf8Sequences([maxPoint + 1, last])];
    }
  }
  if (last <= 0x7f) return [[[first, last]]];
  return splitByContinuation(first, last);
}

/** Splits the range until every byte after the first differing one spans all continuation bytes. */
function splitByContinuation(first: number, last: number): readonly (readonly ByteRange[])[] {
  for (let bits = CONTINUATION_BITS; bits <= 3 * CONTINUATION_BITS; bits += CONTINUATION_BITS) {
    const mask = 2 ** bits - 1;
    if ((first & ~mask) === (last & ~mask)) continue;
    if ((first & mask) !== 0) {
      return [...utf8Sequences([first, first | mask]), ...utf8Sequences([(first | mask) + 1, last])];
    }
    if ((last & mask) !== mask) {
      return [...utf8Sequences([first, (last & ~mask) - 1]), ...utf8Sequences([last & ~mask, last])];
    }
  }
  const from = encoded(first);
  const to = encoded(last);
  return [from.map((byte, index): ByteRange => [byte, to[index] ?? byte])];
}

const encoder = new TextEncoder();
const encoded = (point: number): readonly number[] => [...encoder.encode(String.fromCodePoint(point))];
