/** Code points of texts that may be no UTF-8: as decoders of the web have it, U+FFFD stands for each part that is none. */

const REPLACEMENT: u32 = 0xfffd;
const POINT_BITS: u32 = 24;

/** The code point at `at`, which is before `end`, in the low 24 bits; how many bytes it has in the high 8. */
export function takePoint(at: usize, end: usize): u32 {
  const lead = u32(load<u8>(at));
  if (lead < 0x80) return lead | (1 << POINT_BITS);
  if (lead < 0xc2 || lead > 0xf4) return REPLACEMENT | (1 << POINT_BITS);
  const length: u32 = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  // Of the second byte: so that no point has two forms, none is a half of UTF-16, and none is beyond the last.
  let lowest: u32 = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
  let highest: u32 = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
  let point = lead & (0x7f >> length);
  for (let consumed: u32 = 1; consumed < length; consumed++) {
    const byte = at + consumed < end ? u32(load<u8>(at + consumed)) : 0;
    if (byte < lowest || byte > highest) return REPLACEMENT | (consumed << POINT_BITS);
    point = (point << 6) | (byte & 0x3f);
    lowest = 0x80;
    highest = 0xbf;
  }
  return point | (length << POINT_BITS);
}

@inline
export function pointOf(decoded: u32): u32 {
  return decoded & ((1 << POINT_BITS) - 1);
}

@inline
export function pointLength(decoded: u32): u32 {
  return decoded >> POINT_BITS;
}

/** Whether some part of a text is no UTF-8. */
export function isIllFormed(start: usize, end: usize): bool {
  let at = start;
  while (at < end) {
    const high = u32(i8x16.bitmask(v128.load(at)));
    if (high == 0) {
      at += 16;
      continue;
    }
    at += ctz(high);
    if (at >= end) return false;
    const decoded = takePoint(at, end);
    // U+FFFD itself has three bytes, of which the last two continue it.
    const isLiteral = pointLength(decoded) == 3 && load<u8>(at) == 0xef && load<u8>(at, 2) == 0xbd;
    if (pointOf(decoded) == REPLACEMENT && !isLiteral) return true;
    at += pointLength(decoded);
  }
  return false;
}
