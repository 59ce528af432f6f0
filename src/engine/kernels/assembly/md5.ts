/** MD5 (RFC 1321), for `md5()` and `hash()`. */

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
const LAST_BLOCKS = memory.data(128);

let a: u32 = 0;
let b: u32 = 0;
let c: u32 = 0;
let d: u32 = 0;

@inline
function rotated(sum: u32, step: u32): u32 {
  return rotl<u32>(sum, load<u8>(ROTATIONS + (((step >> 4) << 2) | (step & 3))));
}

@inline
function wordAt(block: usize, word: u32, step: u32): u32 {
  return load<u32>(SINES + (usize(step) << 2)) + load<u32>(block + (usize(word & 15) << 2));
}

/** Each round has its own branch-free loop. */
function processBlock(block: usize): void {
  let p = a;
  let q = b;
  let r = c;
  let s = d;
  for (let step: u32 = 0; step < 16; step++) {
    const next = q + rotated(p + ((q & r) | (~q & s)) + wordAt(block, step, step), step);
    p = s;
    s = r;
    r = q;
    q = next;
  }
  for (let step: u32 = 16; step < 32; step++) {
    const next = q + rotated(p + ((s & q) | (~s & r)) + wordAt(block, 5 * step + 1, step), step);
    p = s;
    s = r;
    r = q;
    q = next;
  }
  for (let step: u32 = 32; step < 48; step++) {
    const next = q + rotated(p + (q ^ r ^ s) + wordAt(block, 3 * step + 5, step), step);
    p = s;
    s = r;
    r = q;
    q = next;
  }
  for (let step: u32 = 48; step < 64; step++) {
    const next = q + rotated(p + (r ^ (q | ~s)) + wordAt(block, 7 * step, step), step);
    p = s;
    s = r;
    r = q;
    q = next;
  }
  a += p;
  b += q;
  c += r;
  d += s;
}

/** Leaves the digest in `a` to `d`. */
function digest(text: usize, length: usize): void {
  a = 0x67452301;
  b = 0xefcdab89;
  c = 0x98badcfe;
  d = 0x10325476;
  let at: usize = 0;
  for (; at + BLOCK_BYTES <= length; at += BLOCK_BYTES) processBlock(text + at);
  const rest = length - at;
  const last = rest < LENGTH_AT ? 0 : BLOCK_BYTES;
  memory.fill(LAST_BLOCKS, 0, 2 * BLOCK_BYTES);
  memory.copy(LAST_BLOCKS, text + at, rest);
  store<u8>(LAST_BLOCKS + rest, 0x80);
  store<u64>(LAST_BLOCKS + last, u64(length) << 3, LENGTH_AT);
  processBlock(LAST_BLOCKS);
  if (last != 0) processBlock(LAST_BLOCKS + BLOCK_BYTES);
}

/** Returns the first 60 bits of the digest. */
function hashOf(text: usize, length: usize): u64 {
  digest(text, length);
  return ((u64(bswap<u32>(a)) << 32) | u64(bswap<u32>(b))) >> 4;
}

/** Computes `hash()` of UTF-8 strings. */
export function hashStrings(text: Vector, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const missing = isNull(text, row);
    const span = missing != 0 ? 0 : u64(i64At(text, row));
    setI64(out, row, missing != 0 ? 0 : hashOf(spanAddress(span), spanLength(span)));
    setNull(out, row, missing);
  }
}

const DIGEST_BYTES: u32 = 32;

/** Writes a word as eight hexadecimal digits, lowest byte first. */
@inline
function storeDigits(at: usize, word: u32): void {
  for (let byte: usize = 0; byte < 4; byte++) {
    const high = (word >> u32((byte << 3) + 4)) & 15;
    const low = (word >> u32(byte << 3)) & 15;
    store<u8>(at + (byte << 1), high < 10 ? 0x30 + high : 0x57 + high);
    store<u8>(at + (byte << 1), low < 10 ? 0x30 + low : 0x57 + low, 1);
  }
}

/** Writes the digest of each UTF-8 string to `target`, as 32 hexadecimal digits per row. */
export function digestStrings(text: Vector, target: usize, out: Vector, rows: u32): void {
  let top = target;
  for (let row: u32 = 0; row < rows; row++, top += DIGEST_BYTES) {
    const missing = isNull(text, row);
    setI64(out, row, spanOf(top, DIGEST_BYTES));
    setNull(out, row, missing);
    if (missing != 0) continue;
    const span = u64(i64At(text, row));
    digest(spanAddress(span), spanLength(span));
    storeDigits(top, a);
    storeDigits(top + 8, b);
    storeDigits(top + 16, c);
    storeDigits(top + 24, d);
  }
}
