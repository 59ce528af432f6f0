/**
 * Builds DEFLATE (RFC 1951) Huffman decoding tables from a block's code lengths. A table is indexed by the next bits of
 * the input. Codes longer than the index continue in a subtable stored after the main table.
 *
 * The layout of the tables, with subtables and with entries that include the extra bits, follows libdeflate by Eric
 * Biggers (https://github.com/ebiggers/libdeflate).
 */

/**
 * Layout of a table entry:
 *
 *   bits 0-5     bits consumed, including extra bits
 *   bit 6        LITERAL
 *   bit 7        SPECIAL: not a literal, length or distance
 *   bits 8-15    bits consumed before the extra bits
 *   bits 16-31   base value, to which the extra bits are added
 *
 * A literal entry holds one or two bytes in bits 16-31, and their count in bits 8-9. For a pair, bits 10-13 hold the
 * code length of the first literal.
 */
export const LITERAL: u32 = 0x40;
export const SPECIAL: u32 = 0x80;
export const PAIR_SHIFT: u32 = 10;
export const PAIR_MASK: u32 = 0x3c00;
/** Upper halves of SPECIAL entries. Any other value is the offset of a subtable, whose index width is in bits 8-15. */
export const END_OF_BLOCK: u32 = 0xffff;
export const INVALID: u32 = 0xfffe;

export const LITERAL_BITS: u32 = 10;
export const DISTANCE_BITS: u32 = 8;
export const LENGTH_CODE_BITS: u32 = 7;
export const LITERAL_SYMBOLS: u32 = 288;
export const DISTANCE_SYMBOLS: u32 = 32;
export const LENGTH_CODE_SYMBOLS: u32 = 19;
const MAX_CODE_BITS: u32 = 15;

/** Including subtables, a complete code needs up to 1334 entries for literals and 402 for distances. */
export let literalTable: usize = 0;
export let distanceTable: usize = 0;
/** The upper half of each entry is the symbol. */
export let lengthCodeTable: usize = 0;

/** Entry templates by symbol: complete entries except for the code length. */
let literalTemplates: usize = 0;
let distanceTemplates: usize = 0;
let lengthCodeTemplates: usize = 0;

/** Indexed by code length (u32): the number of codes, and the next free offset in `sortedSymbols`. */
let counts: usize = 0;
let offsets: usize = 0;
/** Symbols (u16) sorted by code length. */
let sortedSymbols: usize = 0;

/** Lays out the tables in the 9664 bytes at `address`. */
export function initTables(address: usize): void {
  literalTable = address;
  distanceTable = literalTable + 5376;
  lengthCodeTable = distanceTable + 1664;
  literalTemplates = lengthCodeTable + 512;
  distanceTemplates = literalTemplates + 1152;
  lengthCodeTemplates = distanceTemplates + 128;
  counts = lengthCodeTemplates + 128;
  offsets = counts + 64;
  sortedSymbols = offsets + 64;
  fillTemplates();
}

/** The three kinds of Huffman code in a block. They differ in their alphabets and in whether they may be incomplete. */
export const LITERALS: u32 = 0;
export const DISTANCES: u32 = 1;
export const LENGTH_CODES: u32 = 2;

@inline
function tableOf(kind: u32): usize {
  return kind == LITERALS ? literalTable : kind == DISTANCES ? distanceTable : lengthCodeTable;
}

@inline
function tableBitsOf(kind: u32): u32 {
  return kind == LITERALS ? LITERAL_BITS : kind == DISTANCES ? DISTANCE_BITS : LENGTH_CODE_BITS;
}

@inline
function templatesOf(kind: u32): usize {
  return kind == LITERALS ? literalTemplates : kind == DISTANCES ? distanceTemplates : lengthCodeTemplates;
}

function fillTemplates(): void {
  for (let symbol: u32 = 0; symbol < 256; symbol++) {
    store<u32>(literalTemplates + (symbol << 2), (symbol << 16) | (1 << 8) | LITERAL);
  }
  store<u32>(literalTemplates + (256 << 2), (END_OF_BLOCK << 16) | SPECIAL);
  fillBases(literalTemplates + (257 << 2), 28, 3, 2);
  store<u32>(literalTemplates + (285 << 2), 258 << 16);
  fillBases(distanceTemplates, 30, 1, 1);
  for (let symbol: u32 = 286; symbol < LITERAL_SYMBOLS; symbol++) {
    store<u32>(literalTemplates + (symbol << 2), (INVALID << 16) | SPECIAL);
  }
  for (let symbol: u32 = 30; symbol < DISTANCE_SYMBOLS; symbol++) {
    store<u32>(distanceTemplates + (symbol << 2), (INVALID << 16) | SPECIAL);
  }
  for (let symbol: u32 = 0; symbol < LENGTH_CODE_SYMBOLS; symbol++) {
    store<u32>(lengthCodeTemplates + (symbol << 2), symbol << 16);
  }
}

/**
 * Fills length or distance templates. The first two groups of 2^groupBits symbols have no extra bits, and each later
 * group has one more.
 */
function fillBases(templates: usize, symbols: u32, first: u32, groupBits: u32): void {
  let base = first;
  for (let symbol: u32 = 0; symbol < symbols; symbol++) {
    const group = symbol >> groupBits;
    const extra = group == 0 ? 0 : group - 1;
    store<u32>(templates + (symbol << 2), (base << 16) | extra);
    base += 1 << extra;
  }
}

/**
 * Builds the table for one kind of code from `symbols` one-byte code lengths. Returns false unless DEFLATE allows the
 * code. It must be complete, empty or a single one-bit code, and the last is not allowed for LENGTH_CODES.
 */
export function buildTable(kind: u32, lengths: usize, symbols: u32): bool {
  const longest = countLengths(lengths, symbols);
  const left = unusedCodes(longest);
  if (left < 0 || (left > 0 && longest > 0 && (longest > 1 || kind == LENGTH_CODES))) return false;
  const table = tableOf(kind);
  if (left > 0) {
    const size: usize = 1 << tableBitsOf(kind);
    // If the code-length code is empty, zlib decodes every bit as a length of 0.
    const entry: u32 = kind == LENGTH_CODES ? 1 : (INVALID << 16) | SPECIAL | 1;
    for (let index: usize = 0; index < size; index++) store<u32>(table + (index << 2), entry);
  }
  sortSymbols(lengths, symbols);
  fillTable(table, tableBitsOf(kind), templatesOf(kind), longest);
  if (kind == LITERALS) pairLiterals();
  return true;
}

/** Counts the codes of each length, and returns the maximum length. */
function countLengths(lengths: usize, symbols: u32): u32 {
  memory.fill(counts, 0, 64);
  for (let symbol: u32 = 0; symbol < symbols; symbol++) {
    const count = counts + (usize(load<u8>(lengths + symbol)) << 2);
    store<u32>(count, load<u32>(count) + 1);
  }
  let longest = MAX_CODE_BITS;
  while (longest > 0 && load<u32>(counts + (longest << 2)) == 0) longest--;
  return longest;
}

/**
 * Returns the number of unused codes of the maximum length. A negative result means that the code is oversubscribed.
 */
function unusedCodes(longest: u32): i32 {
  let left: i32 = 1;
  for (let length: u32 = 1; length <= longest; length++) {
    left = (left << 1) - i32(load<u32>(counts + (length << 2)));
    if (left < 0) return left;
  }
  return left;
}

function sortSymbols(lengths: usize, symbols: u32): void {
  let offset: u32 = 0;
  for (let length: u32 = 1; length <= MAX_CODE_BITS; length++) {
    store<u32>(offsets + (length << 2), offset);
    offset += load<u32>(counts + (length << 2));
  }
  for (let symbol: u32 = 0; symbol < symbols; symbol++) {
    const length = load<u8>(lengths + symbol);
    if (length == 0) continue;
    const next = offsets + (usize(length) << 2);
    const at = load<u32>(next);
    store<u32>(next, at + 1);
    store<u16>(sortedSymbols + (usize(at) << 1), u16(symbol));
  }
}

/**
 * Assigns canonical codes: count up over the sorted symbols, and append a 0 bit whenever the length grows. The input
 * stores a code's first bit lowest, so indexes are bit-reversed.
 */
function fillTable(table: usize, tableBits: u32, templates: usize, longest: u32): void {
  const tableSize: u32 = 1 << tableBits;
  let code: u32 = 0;
  let next = sortedSymbols;
  let subtable: u32 = tableSize;
  let indexBits: u32 = 0;
  let prefix: u32 = 0xffffffff;
  for (let length: u32 = 1; length <= longest; length++) {
    code <<= 1;
    for (let left = load<u32>(counts + (length << 2)); left > 0; left--) {
      const entry = load<u32>(templates + (usize(load<u16>(next)) << 2));
      next += 2;
      const reversed = reverseBits(code, length);
      code++;
      if (length <= tableBits) {
        fillEvery(table, reversed, length, tableSize, entry);
        continue;
      }
      const begin = reversed & (tableSize - 1);
      if (begin != prefix) {
        subtable = prefix == 0xffffffff ? tableSize : subtable + (1 << indexBits);
        prefix = begin;
        indexBits = subtableBits(code - 1, length, left, tableBits, longest);
        store<u32>(table + (usize(begin) << 2), (subtable << 16) | (indexBits << 8) | SPECIAL | tableBits);
      }
      fillEvery(table + (usize(subtable) << 2), reversed >> tableBits, length - tableBits, 1 << indexBits, entry);
    }
  }
}

/**
 * Returns the index width of the subtable whose first code is `code`, one of `left` remaining codes of `length` bits.
 *
 * By RFC 1951, section 3.2.2, the codes of one length are consecutive, and those of the next length start at twice the
 * value after them. The longest code of a subtable therefore has the first length whose codes reach the next prefix.
 */
function subtableBits(code: u32, length: u32, left: u32, tableBits: u32, longest: u32): u32 {
  const prefix = code >> (length - tableBits);
  let nextCode = code + left;
  for (let bits = length; bits < longest; bits++) {
    if (nextCode >> (bits - tableBits) > prefix) return bits - tableBits;
    nextCode = (nextCode << 1) + load<u32>(counts + ((bits + 1) << 2));
  }
  return longest - tableBits;
}

@inline
function reverseBits(code: u32, length: u32): u32 {
  let bits = ((code & 0x5555) << 1) | ((code >> 1) & 0x5555);
  bits = ((bits & 0x3333) << 2) | ((bits >> 2) & 0x3333);
  bits = ((bits & 0x0f0f) << 4) | ((bits >> 4) & 0x0f0f);
  bits = ((bits & 0x00ff) << 8) | (bits >> 8);
  return bits >> (16 - length);
}

/** Stores a code's entry at every index that starts with the code. */
@inline
function fillEvery(table: usize, code: u32, length: u32, size: u32, template: u32): void {
  const isBase = (template & (LITERAL | SPECIAL)) == 0;
  const entry = template + length + (isBase ? length << 8 : 0);
  for (let index = code; index < size; index += 1 << length) store<u32>(table + (usize(index) << 2), entry);
}

/** Merges each literal entry with the following literal, if both codes fit in the index. */
function pairLiterals(): void {
  const size: u32 = 1 << LITERAL_BITS;
  // Iterate downward: the bits after a code form a lower index, whose entry is still unpaired.
  for (let index = size - 1; index > 0; index--) {
    const first = load<u32>(literalTable + (usize(index) << 2));
    if ((first & LITERAL) == 0) continue;
    const taken = first & 0x3f;
    const second = load<u32>(literalTable + (usize(index >> taken) << 2));
    const both = taken + (second & 0x3f);
    if ((second & LITERAL) == 0 || both > LITERAL_BITS) continue;
    const literals = ((first >> 16) & 0xff) | ((second >> 8) & 0xff00);
    store<u32>(literalTable + (usize(index) << 2), (literals << 16) | (taken << PAIR_SHIFT) | (2 << 8) | LITERAL | both);
  }
}
