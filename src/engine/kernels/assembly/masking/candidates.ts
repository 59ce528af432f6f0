/**
 * The places that a SIMD search has found in a batch of text. A detector first lists them and then examines them, because a branch
 * on each block of text is often mispredicted.
 */

/** A multiple of the sizes of blocks, which have 48 or 64 bytes. */
export const BATCH_BYTES: usize = 3072;
/** The entries are offsets of 16 bits. `addCandidates` writes up to three entries past the last one. */
export const CANDIDATES = memory.data(2 * (3072 + 4), 2);

/** Appends `offset` plus the index of each bit to the list that ends at `top`, and returns the new end. Most blocks have few bits. */
@inline
export function addCandidates(top: usize, offset: usize, bits: u64): usize {
  const end = top + (usize(popcnt(bits)) << 1);
  store<u16>(top, offset + usize(ctz(bits)));
  bits &= bits - 1;
  store<u16>(top, offset + usize(ctz(bits)), 2);
  bits &= bits - 1;
  store<u16>(top, offset + usize(ctz(bits)), 4);
  for (bits &= bits - 1; bits != 0; bits &= bits - 1, top += 2) store<u16>(top, offset + usize(ctz(bits)), 6);
  return end;
}
