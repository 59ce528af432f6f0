/** Parses DEFLATE block headers: the block type and its Huffman codes. See inflate.ts. */

import {
  buildTable,
  DISTANCE_SYMBOLS,
  DISTANCES,
  LENGTH_CODE_BITS,
  LENGTH_CODE_SYMBOLS,
  LENGTH_CODES,
  lengthCodeTable,
  LITERAL_SYMBOLS,
  LITERALS,
} from "./inflate-codes";
import {
  BAD_BLOCK_TYPE,
  BAD_DISTANCES,
  BAD_LENGTH_CODES,
  BAD_LITERALS,
  BAD_REPEAT,
  BAD_STORED_LENGTH,
  drop,
  CONTINUE,
  IN_CODES,
  IN_STORED,
  InflateState,
  NEEDS_INPUT,
  NO_END_OF_BLOCK,
  refill,
  TOO_MANY_SYMBOLS,
} from "./inflate-state";

/** Buffer for up to 320 code lengths from a header. */
let lengths: usize = 0;
/** Whether the tables currently hold the fixed Huffman codes. */
let isFixed: bool = false;

const LENGTH_CODE_ORDER = memory.data<u8>([16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15]);

export function initLengths(address: usize): void {
  lengths = address;
}

export function resetCodes(): void {
  isFixed = false;
}

/** Consumes a complete block header, or nothing if more input is needed. */
export function takeHeader(state: InflateState): u32 {
  const bits = state.bits;
  const bitCount = state.bitCount;
  const input = state.input;
  const outcome = readHeader(state);
  if (outcome == NEEDS_INPUT) {
    // Return whole bytes to the input. A stored block starts on a byte boundary, and the host preserves only unconsumed
    // input.
    state.bits = bits & (((<u64>1) << (bitCount & 7)) - 1);
    state.bitCount = bitCount & 7;
    state.input = input - (bitCount >> 3);
  }
  return outcome;
}

function readHeader(state: InflateState): u32 {
  refill(state);
  if (state.bitCount < 3) return NEEDS_INPUT;
  const head = u32(state.bits) & 7;
  drop(state, 3);
  state.isLastBlock = head & 1;
  const type = head >> 1;
  if (type == 3) return BAD_BLOCK_TYPE;
  if (type == 0) return readStoredLength(state);
  const outcome = type == 1 ? useFixedCodes() : readCodes(state);
  if (outcome == CONTINUE) state.phase = IN_CODES;
  return outcome;
}

function readStoredLength(state: InflateState): u32 {
  drop(state, state.bitCount & 7);
  state.input -= state.bitCount >> 3;
  state.bits = 0;
  state.bitCount = 0;
  if (state.inputEnd - state.input < 4) return NEEDS_INPUT;
  const length = u32(load<u16>(state.input));
  if ((length ^ u32(load<u16>(state.input, 2))) != 0xffff) return BAD_STORED_LENGTH;
  state.input += 4;
  state.storedLeft = length;
  state.phase = IN_STORED;
  return CONTINUE;
}

function useFixedCodes(): u32 {
  if (isFixed) return CONTINUE;
  memory.fill(lengths, 8, 144);
  memory.fill(lengths + 144, 9, 112);
  memory.fill(lengths + 256, 7, 24);
  memory.fill(lengths + 280, 8, 8);
  buildTable(LITERALS, lengths, LITERAL_SYMBOLS);
  memory.fill(lengths, 5, DISTANCE_SYMBOLS);
  buildTable(DISTANCES, lengths, DISTANCE_SYMBOLS);
  isFixed = true;
  return CONTINUE;
}

function readCodes(state: InflateState): u32 {
  refill(state);
  if (state.bitCount < 14) return NEEDS_INPUT;
  const head = u32(state.bits);
  const literals: u32 = 257 + (head & 31);
  const distances: u32 = 1 + ((head >> 5) & 31);
  const lengthCodes: u32 = 4 + ((head >> 10) & 15);
  if (literals > 286 || distances > 30) return TOO_MANY_SYMBOLS;
  drop(state, 14);
  memory.fill(lengths, 0, LENGTH_CODE_SYMBOLS);
  for (let index: u32 = 0; index < lengthCodes; index++) {
    refill(state);
    if (state.bitCount < 3) return NEEDS_INPUT;
    store<u8>(lengths + load<u8>(LENGTH_CODE_ORDER + index), u8(state.bits) & 7);
    drop(state, 3);
  }
  if (!buildTable(LENGTH_CODES, lengths, LENGTH_CODE_SYMBOLS)) return BAD_LENGTH_CODES;
  const outcome = readLengths(state, literals + distances);
  if (outcome != CONTINUE) return outcome;
  if (load<u8>(lengths + 256) == 0) return NO_END_OF_BLOCK;
  isFixed = false;
  if (!buildTable(LITERALS, lengths, literals)) return BAD_LITERALS;
  return buildTable(DISTANCES, lengths + literals, distances) ? CONTINUE : BAD_DISTANCES;
}

/** Reads the run-length encoded code lengths of a block. */
function readLengths(state: InflateState, count: u32): u32 {
  for (let at: u32 = 0; at < count; ) {
    refill(state);
    const entry = load<u32>(lengthCodeTable + (usize(u32(state.bits) & ((1 << LENGTH_CODE_BITS) - 1)) << 2));
    const taken = entry & 0x3f;
    if (state.bitCount < taken) return NEEDS_INPUT;
    const symbol = entry >> 16;
    if (symbol < 16) {
      drop(state, taken);
      store<u8>(lengths + at, u8(symbol));
      at++;
      continue;
    }
    const repeatBits: u32 = symbol == 16 ? 2 : symbol == 17 ? 3 : 7;
    if (state.bitCount < taken + repeatBits) return NEEDS_INPUT;
    const repeats = (symbol == 18 ? 11 : 3) + (u32(state.bits >> taken) & ((1 << repeatBits) - 1));
    drop(state, taken + repeatBits);
    if ((symbol == 16 && at == 0) || at + repeats > count) return BAD_REPEAT;
    memory.fill(lengths + at, symbol == 16 ? load<u8>(lengths + at - 1) : 0, repeats);
    at += repeats;
  }
  return CONTINUE;
}

