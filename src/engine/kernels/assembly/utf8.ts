/** Encodes UTF-8, and decodes it even if it is ill-formed. As in the WHATWG Encoding Standard, each invalid sequence becomes U+FFFD. */

export const REPLACEMENT: u32 = 0xfffd;
const POINT_BITS: u32 = 24;

/**
 * Decodes the code point at `at`, which must be before `end`. Returns it in the low 24 bits, with its byte length in
 * the high 8.
 */
export function takePoint(at: usize, end: usize): u32 {
  const lead = u32(load<u8>(at));
  if (lead < 0x80) return lead | (1 << POINT_BITS);
  if (lead < 0xc2 || lead > 0xf4) return REPLACEMENT | (1 << POINT_BITS);
  const length: u32 = lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  // These bounds on the second byte exclude overlong forms, surrogates and values above U+10FFFF.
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

/** Returns the address after the character at `at`, or 0 if it is invalid. */
@inline
export function skipCharacter(at: usize, end: usize): usize {
  const decoded = takePoint(at, end);
  // A literal U+FFFD in the input is valid.
  const isLiteral = pointLength(decoded) == 3 && load<u8>(at) == 0xef && load<u8>(at, 2) == 0xbd;
  return pointOf(decoded) == REPLACEMENT && !isLiteral ? 0 : at + pointLength(decoded);
}

/** Whether [start, end) contains invalid UTF-8. */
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
    at = skipCharacter(at, end);
    if (at == 0) return true;
  }
  return false;
}

/** Encodes a code point, and returns the address after it. */
export function writePoint(target: usize, point: u32): usize {
  const tails = u32(point >= 0x80) + u32(point >= 0x800) + u32(point >= 0x10000);
  store<u8>(target, tails == 0 ? point : (0xff80 >> tails) | (point >> (6 * tails)));
  for (let tail: u32 = 1; tail <= tails; tail++) store<u8>(target + tail, 0x80 | ((point >> (6 * (tails - tail))) & 0x3f));
  return target + tails + 1;
}
