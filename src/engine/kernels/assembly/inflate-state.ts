/** State and bit buffer of the DEFLATE decoder in inflate.ts. */

/** The host allocates this zeroed, and updates the addresses whenever it moves the buffers. */
@unmanaged
export class InflateState {
  /** The bit buffer, with the next bit lowest. Bits beyond `bitCount` are either further input bits or 0. */
  bits: u64;
  bitCount: u32;
  /** The first byte not yet counted in `bitCount`. */
  input: usize;
  inputEnd: usize;
  output: usize;
  /** Output ends at most 262 bytes past this address, and up to 31 more bytes may be overwritten. */
  outputLimit: usize;
  /** Matches may not refer to data before this address. */
  windowStart: usize;
  phase: u32;
  isLastBlock: u32;
  /** Bytes remaining in the current stored block. */
  storedLeft: u32;
  // The tables and buffers of inflate.ts follow, at offset TABLES.
}

/** Decoder phases: before a block header, in a stored block, or in a Huffman-coded block. */
export const AT_HEADER: u32 = 0;
export const IN_STORED: u32 = 1;
export const IN_CODES: u32 = 2;

/** Status codes. BLOCK_ENDED and CONTINUE are internal; the others are returned to the host. */
export const NEEDS_INPUT: u32 = 0;
export const OUTPUT_FULL: u32 = 1;
export const ENDED: u32 = 2;
export const BLOCK_ENDED: u32 = 3;
export const CONTINUE: u32 = 4;
/** Error codes. The host's inflater.ts maps them to zlib's messages. */
export const BAD_BLOCK_TYPE: u32 = 16;
export const BAD_STORED_LENGTH: u32 = 17;
export const TOO_MANY_SYMBOLS: u32 = 18;
export const BAD_LENGTH_CODES: u32 = 19;
export const BAD_REPEAT: u32 = 20;
export const NO_END_OF_BLOCK: u32 = 21;
export const BAD_LITERALS: u32 = 22;
export const BAD_DISTANCES: u32 = 23;
export const BAD_LITERAL_CODE: u32 = 24;
export const BAD_DISTANCE_CODE: u32 = 25;
export const TOO_FAR_BACK: u32 = 26;

/** Refills the bit buffer one byte at a time, without reading past the input. */
@inline
export function refill(state: InflateState): void {
  // Clear the bits beyond `bitCount`, because their bytes will be loaded again.
  state.bits &= ((<u64>1) << state.bitCount) - 1;
  while (state.bitCount <= 55 && state.input < state.inputEnd) {
    state.bits |= u64(load<u8>(state.input)) << state.bitCount;
    state.input++;
    state.bitCount += 8;
  }
}

@inline
export function drop(state: InflateState, count: u32): void {
  state.bits >>= count;
  state.bitCount -= count;
}

