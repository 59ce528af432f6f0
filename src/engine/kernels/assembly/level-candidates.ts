/** Skips the words that cannot be a level, 16 bytes at a time. Most words in a message are not levels. */

import { isLetter, isWordByte } from "./ascii";
import { within } from "./bytes";
import { spanAddress } from "./vector";

const HASH_BITS: u32 = 12;
/** One bit for each hash of the first three letters of a name. */
const PREFIXES = memory.data((1 << HASH_BITS) >> 3);

@inline
function prefixHash(at: usize): u32 {
  return (((load<u32>(at) | 0x202020) << 8) * 0x9e3779b1) >> (32 - HASH_BITS);
}

/** Makes {@link nextCandidate} stop at these names. `names` has `count` spans of at least three letters. */
export function addCandidates(names: usize, count: u32): void {
  for (let index: u32 = 0; index < count; index++) {
    const hash = prefixHash(spanAddress(load<u64>(names + (usize(index) << 3))));
    store<u8>(PREFIXES + (hash >> 3), u32(load<u8>(PREFIXES + (hash >> 3))) | (1 << (hash & 7)));
  }
}

@inline
function isCandidate(at: usize): bool {
  const first = load<u8>(at);
  if (first == 0x0a || !isLetter(load<u8>(at, 1))) return first < 0x61;
  const hash = prefixHash(at);
  return ((u32(load<u8>(PREFIXES + (hash >> 3))) >> (hash & 7)) & 1) != 0;
}

/**
 * Returns the first line break, lone capital letter or word that may be a name, at or after `at`. `start` is the start of the
 * text. The result is at least `limit` if there is none before it.
 */
export function nextCandidate(start: usize, at: usize, limit: usize): usize {
  for (; at < limit; at += 16) {
    const bytes = v128.load(at);
    const letters = u32(i8x16.bitmask(within(v128.or(bytes, i8x16.splat(0x20)), 0x61, 26)));
    const inWord = ((letters | u32(i8x16.bitmask(within(bytes, 0x30, 10)))) << 1) | u32(at > start && isWordByte(load<u8>(at - 1)));
    for (let starts = (letters & ~inWord) | u32(i8x16.bitmask(within(bytes, 0x0a, 1))); starts != 0; starts &= starts - 1) {
      if (isCandidate(at + ctz(starts))) return at + ctz(starts);
    }
  }
  return at;
}
