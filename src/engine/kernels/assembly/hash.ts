/**
 * The hash by which partials are ordered. It is unseeded and is part of the partial format, so changing it requires a
 * new format version.
 *
 * Two lanes apply multiply and xorshift to 8-byte words. The last two words are the key's last 16 bytes, which may
 * overlap earlier words. Shorter keys use their first and last 8 bytes, or one zero-padded word.
 */

const FIRST: u64 = 0x9e3779b97f4a7c15;
const SECOND: u64 = 0xc2b2ae3d27d4eb4f;
const THIRD: u64 = 0x165667b19e3779f9;

@inline
function mix(word: u64, multiplier: u64): u64 {
  const product = word * multiplier;
  return product ^ (product >> 32);
}

/** A load at offset 8 - n yields a mask of the first n bytes. */
const WORD_MASKS = memory.data<u64>([0xffffffffffffffff, 0]);

/** Loads the first `count` bytes at `at`, up to 8, as a word. The following bytes are read but masked off. */
@inline
export function partialWord(at: usize, count: u32): u64 {
  return load<u64>(at) & load<u64>(WORD_MASKS + 8 - min(count, 8));
}

export function hashKey(key: usize, length: u32, nullMask: u32): u64 {
  return hashOf(key, length, nullMask);
}

/** Inlined {@link hashKey}, for loops where the call would cost as much as hashing a short key. */
@inline
export function hashOf(key: usize, length: u32, nullMask: u32): u64 {
  let left: u64 = FIRST ^ (u64(length) * THIRD);
  let right: u64 = SECOND ^ u64(nullMask);
  if (length - 17 < 32) {
    // A key of 17 to 48 bytes needs one or two rounds. Compute both, because the branch would often be mispredicted.
    left = mix(left ^ load<u64>(key), FIRST);
    right = mix(right ^ load<u64>(key, 8), SECOND);
    const secondLeft = mix(left ^ load<u64>(key, 16), FIRST);
    const secondRight = mix(right ^ load<u64>(key, 24), SECOND);
    left = select(secondLeft, left, length > 32);
    right = select(secondRight, right, length > 32);
  } else {
    let at = key;
    let remaining = length;
    while (remaining > 16) {
      left = mix(left ^ load<u64>(at), FIRST);
      right = mix(right ^ load<u64>(at, 8), SECOND);
      at += 16;
      remaining -= 16;
    }
  }
  // No branches here either. A key of fewer than 8 bytes has no second word.
  left = mix(left ^ partialWord(key + max(length, 16) - 16, length), FIRST);
  right = mix(right ^ (load<u64>(key + max(length, 8) - 8) & (u64(length < 8) - 1)), SECOND);
  return mix(mix(left ^ rotl(right, 31), THIRD), FIRST);
}
