/**
 * MD5 (RFC 1321), for `md5()` and `hash()`. Each step depends on the previous one, so four strings are digested at once, one in
 * each SIMD lane.
 */

import { clearMemory, copyBytes } from "./bytes";
import { i64At, isNull, setI64, setNull, spanAddress, spanLength, spanOf, Vector } from "./vector";

const BLOCK_BYTES: usize = 64;
/** Offset of the message's bit length in the last block. */
const LENGTH_AT: usize = 56;

const SINES = memory.data<u32>([
  0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
  0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
  0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
  0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
  0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
  0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
  0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
  0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391,
]);
/** Rotation amounts, by round and by step modulo 4. */
const ROTATIONS = memory.data<u8>([7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21]);
const LANES: u32 = 4;
/** The padded end of each lane's string, which takes one or two blocks. */
const TAILS = memory.data(4 * 128, 16);
/** The 16 words of the current block, and the 4 words of the digest. Each is a vector with one value per lane. */
const WORDS = memory.data(16 * 16, 16);
const STATE = memory.data(4 * 16, 16);
/** The number of blocks in each lane's padded string. */
const BLOCK_COUNTS = memory.data(16, 16);

/** Computes one step. `mixed` is the round's function of `q` and the other two words. */
@inline
function nextWord(p: v128, q: v128, mixed: v128, word: u32, step: u32): v128 {
  const input = i32x4.add(v128.load32_splat(SINES + (usize(step) << 2)), v128.load(WORDS + (usize(word & 15) << 4)));
  const sum = i32x4.add(i32x4.add(p, input), mixed);
  const bits = i32(load<u8>(ROTATIONS + (((step >> 4) << 2) | (step & 3))));
  return i32x4.add(q, v128.or(i32x4.shl(sum, bits), i32x4.shr_u(sum, 32 - bits)));
}

/** Adds the block in WORDS to the state of the lanes that are set in `active`. */
function processBlock(active: v128): void {
  let p = v128.load(STATE);
  let q = v128.load(STATE, 16);
  let r = v128.load(STATE, 32);
  let s = v128.load(STATE, 48);
  for (let step: u32 = 0; step < 64; step++) {
    let next: v128;
    if (step < 16) next = nextWord(p, q, v128.bitselect(r, s, q), step, step);
    else if (step < 32) next = nextWord(p, q, v128.bitselect(q, r, s), 5 * step + 1, step);
    else if (step < 48) next = nextWord(p, q, v128.xor(q, v128.xor(r, s)), 3 * step + 5, step);
    else next = nextWord(p, q, v128.xor(r, v128.or(q, v128.not(s))), 7 * step, step);
    p = s;
    s = r;
    r = q;
    q = next;
  }
  v128.store(STATE, i32x4.add(v128.load(STATE), v128.and(p, active)));
  v128.store(STATE, i32x4.add(v128.load(STATE, 16), v128.and(q, active)), 16);
  v128.store(STATE, i32x4.add(v128.load(STATE, 32), v128.and(r, active)), 32);
  v128.store(STATE, i32x4.add(v128.load(STATE, 48), v128.and(s, active)), 48);
}

/** A NULL, or a row past the end, counts as an empty string. */
@inline
function spanAt(text: Vector, row: u32, rows: u32): u64 {
  return row >= rows || isNull(text, row) != 0 ? 0 : u64(i64At(text, row));
}

/** Writes the padded end of a lane's string, and returns its total number of blocks. */
function padTail(lane: u32, span: u64): u32 {
  const tail = TAILS + lane * 2 * BLOCK_BYTES;
  const length = spanLength(span);
  const rest = length % u32(BLOCK_BYTES);
  const last = rest < u32(LENGTH_AT) ? 0 : BLOCK_BYTES;
  clearMemory(tail, 2 * u32(BLOCK_BYTES));
  copyBytes(tail, spanAddress(span) + length - rest, rest);
  store<u8>(tail + rest, 0x80);
  store<u64>(tail + last, u64(length) << 3, LENGTH_AT);
  return u32((length + last) / BLOCK_BYTES) + 1;
}

/** Copies a block of a lane's string to WORDS. The last one stands in for those past the end. */
function loadBlock(lane: u32, span: u64, index: u32): void {
  const whole = spanLength(span) / u32(BLOCK_BYTES);
  const block = index < whole ? spanAddress(span) + index * BLOCK_BYTES : TAILS + (lane * 2 + min(index - whole, 1)) * BLOCK_BYTES;
  for (let at: usize = 0; at < BLOCK_BYTES; at += 4) store<u32>(WORDS + (at << 2) + (lane << 2), load<u32>(block + at));
}

/** Digests the strings of the rows from `first` on, one in each lane. */
function digestLanes(text: Vector, first: u32, rows: u32): void {
  v128.store(STATE, i32x4.splat(0x67452301));
  v128.store(STATE, i32x4.splat(0xefcdab89), 16);
  v128.store(STATE, i32x4.splat(0x98badcfe), 32);
  v128.store(STATE, i32x4.splat(0x10325476), 48);
  let blocks: u32 = 0;
  for (let lane: u32 = 0; lane < LANES; lane++) {
    const count = padTail(lane, spanAt(text, first + lane, rows));
    store<u32>(BLOCK_COUNTS + (lane << 2), count);
    blocks = max(blocks, count);
  }
  for (let index: u32 = 0; index < blocks; index++) {
    for (let lane: u32 = 0; lane < LANES; lane++) loadBlock(lane, spanAt(text, first + lane, rows), index);
    processBlock(i32x4.gt_s(v128.load(BLOCK_COUNTS), i32x4.splat(index)));
  }
}

/** Returns a word of the digest of a row that {@link digestLanes} has just processed. */
@inline
function digestWord(row: u32, word: u32): u32 {
  return load<u32>(STATE + (word << 4) + ((row % LANES) << 2));
}

/** Computes `hash()` of UTF-8 strings, which is the first 60 bits of the digest. */
export function hashStrings(text: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    if (row % LANES == 0) digestLanes(text, row, rows);
    const missing = isNull(text, row);
    const hash = ((u64(bswap<u32>(digestWord(row, 0))) << 32) | u64(bswap<u32>(digestWord(row, 1)))) >> 4;
    setI64(out, row, missing != 0 ? 0 : hash);
    setNull(out, row, missing);
  }
}

const DIGEST_BYTES: u32 = 32;

/** Writes a word as eight hexadecimal digits, lowest byte first. */
@inline
function storeDigits(at: usize, word: u32): void {
  const bytes = i16x8.extend_low_i8x16_u(i32x4.splat(word));
  const nibbles = v128.and(v128.or(i16x8.shr_u(bytes, 4), i16x8.shl(bytes, 8)), i8x16.splat(15));
  const digits = i8x16(0x30, 0x31, 0x32, 0x33, 0x34, 0x35, 0x36, 0x37, 0x38, 0x39, 0x61, 0x62, 0x63, 0x64, 0x65, 0x66);
  v128.store64_lane(at, i8x16.swizzle(digits, nibbles), 0);
}

/** Writes the digest of each UTF-8 string to `target`, as 32 hexadecimal digits per row. */
export function digestStrings(text: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++, top += DIGEST_BYTES) {
    if (row % LANES == 0) digestLanes(text, row, rows);
    setI64(out, row, spanOf(top, DIGEST_BYTES));
    setNull(out, row, isNull(text, row));
    for (let word: u32 = 0; word < 4; word++) storeDigits(top + (word << 3), digestWord(row, word));
  }
}
