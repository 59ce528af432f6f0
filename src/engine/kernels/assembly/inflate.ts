/**
 * Resumable DEFLATE (RFC 1951) decoder. It stops when the input is exhausted or the output is full, always between
 * symbols or before a block header, and continues from there on the next call. It accepts, rejects and decodes the same
 * streams as zlib.
 */

import {
  DISTANCE_BITS,
  distanceTable,
  END_OF_BLOCK,
  INVALID,
  LITERAL,
  LITERAL_BITS,
  literalTable,
  PAIR_MASK,
  PAIR_SHIFT,
  initTables,
  SPECIAL,
} from "./inflate-codes";
import { resetCodes, initLengths, takeHeader } from "./inflate-headers";
import {
  AT_HEADER,
  BAD_DISTANCE_CODE,
  BAD_LITERAL_CODE,
  BLOCK_ENDED,
  drop,
  ENDED,
  CONTINUE,
  IN_STORED,
  InflateState,
  NEEDS_INPUT,
  OUTPUT_FULL,
  refill,
  TOO_FAR_BACK,
} from "./inflate-state";

/** Offsets of the data stored after the state: Huffman tables, match copy patterns and code lengths. */
const TABLES: usize = 64;
const PATTERNS: usize = TABLES + 9728;
const PERIODS: usize = PATTERNS + 256;
const LENGTHS: usize = PERIODS + 16;

const LITERAL_MASK: u32 = (1 << LITERAL_BITS) - 1;
const DISTANCE_MASK: u32 = (1 << DISTANCE_BITS) - 1;

/** Maximum input that one iteration of the fast loop reads, in bytes. */
const FAST_INPUT_BYTES: usize = 32;

/**
 * For each distance n below 16: the shuffle that repeats n bytes across a vector (at offset 16 × n), and the largest
 * multiple of n that fits in 16.
 */
let patterns: usize = 0;
let periods: usize = 0;

/** Initializes the data stored after the state. Call it once. */
export function initInflateState(state: InflateState): void {
  const at = changetype<usize>(state);
  initTables(at + TABLES);
  initLengths(at + LENGTHS);
  patterns = at + PATTERNS;
  periods = at + PERIODS;
  for (let distance: u32 = 1; distance < 16; distance++) {
    store<u8>(periods + distance, u8(16 - (16 % distance)));
    for (let byte: u32 = 0; byte < 16; byte++) store<u8>(patterns + (distance << 4) + byte, u8(byte % distance));
  }
}

/** Starts a new stream at `input`. */
export function resetInflateState(state: InflateState): void {
  state.bits = 0;
  state.bitCount = 0;
  state.phase = AT_HEADER;
  state.isLastBlock = 0;
  resetCodes();
}

/**
 * Continues decoding, and returns the reason for stopping. At the end of the stream, `input` points to the first byte
 * after the compressed data.
 */
export function inflate(state: InflateState): u32 {
  while (true) {
    let outcome: u32;
    if (state.phase == AT_HEADER) outcome = takeHeader(state);
    else if (state.phase == IN_STORED) outcome = copyStored(state);
    else outcome = decodeSymbols(state);
    if (outcome == CONTINUE) continue;
    if (outcome != BLOCK_ENDED) return outcome;
    state.phase = AT_HEADER;
    if (state.isLastBlock == 0) continue;
    state.input -= state.bitCount >> 3;
    state.bits = 0;
    state.bitCount = 0;
    return ENDED;
  }
}

function copyStored(state: InflateState): u32 {
  while (state.storedLeft > 0) {
    if (state.output >= state.outputLimit) return OUTPUT_FULL;
    const available = min(state.inputEnd - state.input, state.outputLimit - state.output);
    const length = min(u32(available), state.storedLeft);
    if (length == 0) return NEEDS_INPUT;
    memory.copy(state.output, state.input, length);
    state.input += length;
    state.output += length;
    state.storedLeft -= length;
  }
  return BLOCK_ENDED;
}

function decodeSymbols(state: InflateState): u32 {
  while (true) {
    if (state.output >= state.outputLimit) return OUTPUT_FULL;
    if (state.input + FAST_INPUT_BYTES <= state.inputEnd) decodeFast(state);
    if (state.output >= state.outputLimit) return OUTPUT_FULL;
    const outcome = decodeOne(state);
    if (outcome != CONTINUE) return outcome;
  }
}

/** Slow path: decodes one symbol and its distance with bounds checks. Consumes nothing if the input ends first. */
function decodeOne(state: InflateState): u32 {
  refill(state);
  const available = state.bitCount;
  const bits = state.bits;
  let entry = literalEntry(bits);
  let taken = takenBits;
  if ((entry & LITERAL) != 0) {
    // The input may end after the first literal of a pair.
    const isPair = (entry & PAIR_MASK) != 0 && taken <= available;
    if (!isPair && (entry & PAIR_MASK) != 0) taken = (entry & PAIR_MASK) >> PAIR_SHIFT;
    if (taken > available) return NEEDS_INPUT;
    store<u16>(state.output, u16(entry >> 16));
    state.output += isPair ? 2 : 1;
    drop(state, taken);
    return CONTINUE;
  }
  if (taken > available) return NEEDS_INPUT;
  if ((entry & SPECIAL) != 0) {
    if (entry >> 16 != END_OF_BLOCK) return BAD_LITERAL_CODE;
    drop(state, taken);
    return BLOCK_ENDED;
  }
  const length = (entry >> 16) + extraOf(bits >> (taken - (entry & 0x3f)), entry);
  const rest = bits >> taken;
  entry = distanceEntry(rest);
  const distanceTaken = takenBits;
  if (taken + distanceTaken > available) return NEEDS_INPUT;
  if ((entry & SPECIAL) != 0) return BAD_DISTANCE_CODE;
  const distance = (entry >> 16) + extraOf(rest >> (distanceTaken - (entry & 0x3f)), entry);
  if (distance > u32(state.output - state.windowStart)) return TOO_FAR_BACK;
  copyMatch(state.output, distance, length);
  state.output += length;
  drop(state, taken + distanceTaken);
  return CONTINUE;
}

/** Bits consumed by the last {@link literalEntry} or {@link distanceEntry} result, including extra bits. */
let takenBits: u32 = 0;

@inline
function literalEntry(bits: u64): u32 {
  return entryOf(literalTable, LITERAL_BITS, bits);
}

@inline
function distanceEntry(bits: u64): u32 {
  return entryOf(distanceTable, DISTANCE_BITS, bits);
}

/** Returns the entry for the next bits, following a subtable for long codes. */
function entryOf(table: usize, tableBits: u32, bits: u64): u32 {
  let entry = load<u32>(table + (usize(u32(bits) & ((1 << tableBits) - 1)) << 2));
  takenBits = entry & 0x3f;
  if ((entry & SPECIAL) == 0 || entry >> 16 >= INVALID) return entry;
  const index = u32(bits >> tableBits) & ((1 << ((entry >> 8) & 0xff)) - 1);
  entry = load<u32>(table + (usize((entry >> 16) + index) << 2));
  takenBits += entry & 0x3f;
  return entry;
}

/** Extracts the extra bits of a length or distance. `bits` must start at the entry's code. */
@inline
function extraOf(bits: u64, entry: u32): u32 {
  return u32((bits & (((<u64>1) << (entry & 0x3f)) - 1)) >> ((entry >> 8) & 0x3f));
}

/** Copies `length` bytes from `distance` bytes before `output`. May overwrite up to 31 more. */
@inline
function copyMatch(output: usize, distance: u32, length: u32): void {
  const from = output - distance;
  const first = v128.load(from);
  if (distance >= 16) {
    v128.store(output, first);
    v128.store(output, v128.load(from, 16), 16);
    for (let at: u32 = 32; at < length; at += 16) v128.store(output + at, v128.load(from + at));
    return;
  }
  const pattern = i8x16.swizzle(first, v128.load(patterns + (distance << 4)));
  const period = u32(load<u8>(periods + distance));
  for (let at: u32 = 0; at < length; at += period) v128.store(output + at, pattern);
}

/**
 * Fast path: decodes symbols while there is enough input and output space to skip per-symbol bounds checks. Stops
 * before a long code, the end of the block or an error.
 */
function decodeFast(state: InflateState): void {
  const inputLimit = state.inputEnd - FAST_INPUT_BYTES;
  const outputLimit = state.outputLimit;
  const windowStart = state.windowStart;
  const literals = literalTable;
  const distances = distanceTable;
  let bits = state.bits;
  let bitCount = u64(state.bitCount);
  let input = state.input;
  let output = state.output;
  bits |= load<u64>(input) << bitCount;
  input += usize((63 - bitCount) >> 3);
  bitCount |= 56;
  let entry = load<u32>(literals + (usize(u32(bits) & LITERAL_MASK) << 2));
  while (input <= inputLimit && output < outputLimit) {
    if ((entry & LITERAL) != 0) {
      store<u16>(output, u16(entry >> 16));
      output += (entry >> 8) & 3;
      bits >>= u64(entry);
      bitCount -= u64(entry & 0x3f);
      entry = load<u32>(literals + (usize(u32(bits) & LITERAL_MASK) << 2));
      if ((entry & LITERAL) != 0) {
        store<u16>(output, u16(entry >> 16));
        output += (entry >> 8) & 3;
        bits >>= u64(entry);
        bitCount -= u64(entry & 0x3f);
        entry = load<u32>(literals + (usize(u32(bits) & LITERAL_MASK) << 2));
      }
      bits |= load<u64>(input) << bitCount;
      input += usize((63 - bitCount) >> 3);
      bitCount |= 56;
      if ((entry & LITERAL) != 0) continue;
    }
    // At least 56 bits are buffered. A length uses up to 20 and its distance up to 28.
    const rest = bits >> u64(entry);
    const distanceCode = load<u32>(distances + (usize(u32(rest) & DISTANCE_MASK) << 2));
    const distance = (distanceCode >> 16) + extraOf(rest, distanceCode);
    if (((entry | distanceCode) & SPECIAL) != 0 || distance > u32(output - windowStart)) break;
    const length = (entry >> 16) + extraOf(bits, entry);
    bits = rest >> u64(distanceCode);
    bitCount -= u64((entry & 0x3f) + (distanceCode & 0x3f));
    // Look up the next entry first, so that it overlaps with the copy's memory latency.
    bits |= load<u64>(input) << bitCount;
    input += usize((63 - bitCount) >> 3);
    bitCount |= 56;
    entry = load<u32>(literals + (usize(u32(bits) & LITERAL_MASK) << 2));
    copyMatch(output, distance, length);
    output += length;
  }
  state.bits = bits;
  state.bitCount = u32(bitCount);
  state.input = input;
  state.output = output;
}
