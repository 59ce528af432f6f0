/**
 * A keyed permutation of strings whose symbols each have their own radix: a Feistel network, with SipHash-2-4 (Aumasson and
 * Bernstein, 2012) as its round function.
 */

import { lowBytes } from "../vector";
import { MaskSettings } from "./settings";

export const MAX_SYMBOLS: u32 = 320;
const ROUNDS: u32 = 8;
/** A hash of 64 bits supplies this many symbols. */
const SYMBOLS_PER_HASH: u32 = 6;

const SYMBOLS = memory.data(MAX_SYMBOLS + 8);
const RADICES = memory.data(MAX_SYMBOLS + 8);

@inline
export function setSymbol(index: u32, value: u32, radix: u32): void {
  store<u8>(SYMBOLS + index, value);
  store<u8>(RADICES + index, radix);
}

@inline
export function symbolAt(index: u32): u32 {
  return load<u8>(SYMBOLS + index);
}

/** Hashes the 8 bytes of `first`, followed by `length` bytes at `data`. */
function sipHash(settings: MaskSettings, first: u64, data: usize, length: u32): u64 {
  let v0 = settings.keyLow ^ 0x736f6d6570736575;
  let v1 = settings.keyHigh ^ 0x646f72616e646f6d;
  let v2 = settings.keyLow ^ 0x6c7967656e657261;
  let v3 = settings.keyHigh ^ 0x7465646279746573;
  const words = (length >> 3) + 2;
  let word = first;
  // The last two steps, which have no input, are the finalization.
  for (let step: u32 = 1; step <= words + 2; step++) {
    v3 ^= word;
    v0 += v1; v1 = rotl(v1, 13) ^ v0; v0 = rotl(v0, 32); v2 += v3; v3 = rotl(v3, 16) ^ v2;
    v0 += v3; v3 = rotl(v3, 21) ^ v0; v2 += v1; v1 = rotl(v1, 17) ^ v2; v2 = rotl(v2, 32);
    v0 += v1; v1 = rotl(v1, 13) ^ v0; v0 = rotl(v0, 32); v2 += v3; v3 = rotl(v3, 16) ^ v2;
    v0 += v3; v3 = rotl(v3, 21) ^ v0; v2 += v1; v1 = rotl(v1, 17) ^ v2; v2 = rotl(v2, 32);
    v0 ^= word;
    if (step == words) v2 ^= 0xff;
    word = step < words ? load<u64>(data + ((step - 1) << 3)) : 0;
    if (step == words - 1) word = (word & lowBytes(length & 7)) | (u64(length + 8) << 56);
  }
  return v0 ^ v1 ^ v2 ^ v3;
}

/** Permutes the first `count` symbols. Each sequence of radices has a permutation of its own. Without a key, all symbols become 1. */
export function permute(settings: MaskSettings, count: u32): void {
  if (settings.hasKey == 0) {
    for (let index: u32 = 0; index < count; index++) store<u8>(SYMBOLS + index, u32(load<u8>(RADICES + index) > 1));
    return;
  }
  const tweak = sipHash(settings, 0, RADICES, count);
  const half = count >> 1;
  for (let round: u32 = 0; round < ROUNDS; round++) {
    const isLeft = (round & 1) == 0;
    const end = isLeft ? half : count;
    for (let index: u32 = isLeft ? 0 : half; index < end; ) {
      let random = sipHash(settings, tweak + u64((index << 8) | round), SYMBOLS + (isLeft ? half : 0), isLeft ? count - half : half) >> 8;
      for (const stop = min(end, index + SYMBOLS_PER_HASH); index < stop; index++) {
        const radix: u32 = load<u8>(RADICES + index);
        random = (random & 0xffffffffffffff) * u64(radix);
        const sum = symbolAt(index) + u32(random >> 56);
        store<u8>(SYMBOLS + index, sum - (radix & (0 - u32(sum >= radix))));
      }
    }
  }
}
