/**
 * Decodes the pages of Parquet into cells of 8 bytes: integers, the bits of floats, or string spans. See `Encodings.md` in
 * apache/parquet-format. The input is [start, end), which may be damaged. A kernel may overwrite 64 bytes after its output.
 */

import { spanAddress, spanLength, spanOf } from "./vector";

/** The address after the last varint. */
let varintEnd: usize = 0;

@inline
function readVarint(start: usize): u64 {
  let value: u64 = 0;
  let at = start;
  for (let shift: u64 = 0; shift < 70; shift += 7) {
    const byte = load<u8>(at++);
    value |= u64(byte & 0x7f) << shift;
    if (byte < 0x80) break;
  }
  varintEnd = at;
  return value;
}

function readZigzag(start: usize): u64 {
  const value = readVarint(start);
  return (value >> 1) ^ (0 - (value & 1));
}

/** Decodes definition levels of one bit to NULL flags. Returns the number of values, or -1 if the input is invalid. */
export function decodeLevels(start: usize, end: usize, nulls: usize, rows: u32): i32 {
  let at = start;
  let present: u32 = 0;
  for (let row: u32 = 0; row < rows; ) {
    const header = u32(readVarint(at));
    at = varintEnd;
    if ((header & 1) == 0) {
      const level = u32(load<u8>(at++));
      const count = min(header >> 1, rows - row);
      if (at > end || level > 1) return -1;
      for (let done: u32 = 0; done < count; done += 16) v128.store(nulls + row + done, i8x16.splat(i8(level ^ 1)));
      present += level * count;
      row += count;
      continue;
    }
    const bytes = min(header >> 1, (rows - row + 7) >> 3);
    if (at > end || bytes > end - at) return -1;
    for (const last = at + bytes; at < last; at++, row += 8) {
      const bits = u32(load<u8>(at)) & ((1 << min(rows - row, 8)) - 1);
      const lanes = (u64(bits ^ 0xff) * 0x0101010101010101) & 0x8040201008040201;
      store<u64>(nulls + row, ((lanes + 0x7f7f7f7f7f7f7f7f) >> 7) & 0x0101010101010101);
      present += popcnt(bits);
    }
  }
  return present;
}

/** Decodes indexes of `width` bits, and looks them up in a dictionary of `size` cells. Returns whether they are valid. */
export function decodeIndexes(start: usize, end: usize, width: u32, dictionary: usize, size: u32, cells: usize, count: u32): bool {
  if (width > 32) return false;
  const mask = u32((u64(1) << width) - 1);
  const cellsEnd = cells + (count << 3);
  let at = start;
  for (let out = cells; out < cellsEnd; ) {
    // Some writers omit the run if all indexes are 0.
    const header = width == 0 ? count << 1 : u32(readVarint(at));
    if (width != 0) at = varintEnd;
    const left = u32(cellsEnd - out) >> 3;
    if ((header & 1) == 0) {
      const index = load<u32>(at) & u32((u64(1) << ((width + 7) & ~7)) - 1);
      at += (width + 7) >> 3;
      if (at > end || index >= size) return false;
      const pair = v128.load_splat<u64>(dictionary + (index << 3));
      const last = out + (min(header >> 1, left) << 3);
      for (; out < last; out += 16) v128.store(out, pair);
      out = last;
      continue;
    }
    const run = min(min(header >> 1, left) << 3, left);
    const bytes = (run * width + 7) >> 3;
    if (at > end || bytes > end - at) return false;
    let bit: u32 = 0;
    for (const last = out + (run << 3); out < last; out += 8, bit += width) {
      const index = u32(load<u64>(at + (bit >> 3)) >> (bit & 7)) & mask;
      if (index >= size) return false;
      store<u64>(out, load<u64>(dictionary + (index << 3)));
    }
    at += bytes;
  }
  return true;
}

/** Decodes plain values of 1, 32 or 64 bits. The caller checks the size of the input. */
export function decodeFixed(start: usize, bits: u32, cells: usize, count: u32): void {
  if (bits == 64) for (let at: u32 = 0; at < count; at += 2) v128.store(cells + (at << 3), v128.load(start + (at << 3)));
  else if (bits == 32) for (let at: u32 = 0; at < count; at += 2) v128.store(cells + (at << 3), v128.load32x2_s(start + (at << 2)));
  else for (let at: u32 = 0; at < count; at++) store<u64>(cells + (at << 3), (u32(load<u8>(start + (at >> 3))) >> (at & 7)) & 1);
}

/** Like {@link decodeFixed}, for BYTE_STREAM_SPLIT. */
export function decodeStreams(start: usize, bits: u32, cells: usize, count: u32): void {
  for (let at: u32 = 0; at < count; at++) {
    let value: i64 = 0;
    for (let shift: u32 = 0; shift < bits; shift += 8) value |= i64(load<u8>(start + (shift >> 3) * count + at)) << shift;
    store<i64>(cells + (at << 3), bits == 32 ? i64(i32(value)) : value);
  }
}

/** Decodes plain byte arrays. Returns the length of the longest, or -1 if the input is invalid. */
export function decodeArrays(start: usize, end: usize, cells: usize, count: u32): i32 {
  let at = start;
  let longest: u32 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const length = load<u32>(at);
    at += 4;
    if (at > end || length > end - at) return -1;
    store<u64>(cells + (index << 3), spanOf(at, length));
    longest = max(longest, length);
    at += length;
  }
  return longest;
}

/** Decodes DELTA_BINARY_PACKED integers of 32 or 64 bits. Returns the address after them, or 0 if the input is invalid. */
export function decodeDeltas(start: usize, end: usize, bits: u32, cells: usize, count: u32): usize {
  const blockValues = u32(readVarint(start));
  const miniblocks = u32(readVarint(varintEnd));
  if (readVarint(varintEnd) < count || miniblocks == 0 || miniblocks > blockValues || blockValues > 1 << 24) return 0;
  const each = blockValues / miniblocks;
  const unused = i64(64 - bits);
  let value = readZigzag(varintEnd);
  let at = varintEnd;
  store<i64>(cells, (i64(value) << unused) >> unused);
  for (let index: u32 = 1; index < count; ) {
    const least = readZigzag(at);
    const widths = varintEnd;
    if (widths > end || miniblocks > end - widths) return 0;
    at = widths + miniblocks;
    for (let miniblock: u32 = 0; miniblock < miniblocks && index < count; miniblock++) {
      const width = u32(load<u8>(widths + miniblock));
      const last = min(count, index + each);
      if (width > 64 || ((last - index) * width + 7) >> 3 > u32(end - at)) return 0;
      const mask = width == 64 ? u64.MAX_VALUE : (u64(1) << width) - 1;
      for (let bit: u32 = 0; index < last; index++, bit += width) {
        const from = at + (bit >> 3);
        value += least + (((load<u64>(from) >> (bit & 7)) | ((load<u64>(from, 8) << 1) << (63 - (bit & 7)))) & mask);
        store<i64>(cells + (index << 3), (i64(value) << unused) >> unused);
      }
      at += min((each * width + 7) >> 3, u32(end - at));
    }
  }
  return at <= end ? at : 0;
}

/** Replaces lengths with the spans of consecutive strings. Returns whether those are within the input. */
export function locateArrays(start: usize, end: usize, cells: usize, count: u32): bool {
  let at = start;
  for (let index: u32 = 0; index < count; index++) {
    const length = load<u32>(cells + (index << 3));
    if (length > end - at) return false;
    store<u64>(cells + (index << 3), spanOf(at, length));
    at += length;
  }
  return true;
}

/** Returns the size of the output of {@link prependPrefixes}, or -1 if a prefix is longer than the previous string. */
export function prefixedBytes(prefixes: usize, cells: usize, count: u32): f64 {
  let total: u64 = 0;
  let length: u64 = 0;
  for (let index: u32 = 0; index < count; index++) {
    const prefix = load<u64>(prefixes + (index << 3));
    if (prefix > length) return -1;
    length = prefix + load<u32>(cells + (index << 3), 4);
    total += length;
  }
  return f64(total);
}

/** Completes the suffixes in `cells` with the start of the previous string, as in DELTA_BYTE_ARRAY. */
export function prependPrefixes(prefixes: usize, cells: usize, count: u32, target: usize): void {
  let previous = target;
  let out = target;
  for (let index: u32 = 0; index < count; index++) {
    const prefix = load<u32>(prefixes + (index << 3));
    const suffix = load<u64>(cells + (index << 3));
    for (let done: u32 = 0; done < prefix; done += 16) v128.store(out + done, v128.load(previous + done));
    for (let done: u32 = 0; done < spanLength(suffix); done += 16) v128.store(out + prefix + done, v128.load(spanAddress(suffix) + done));
    store<u64>(cells + (index << 3), spanOf(out, prefix + spanLength(suffix)));
    previous = out;
    out += prefix + spanLength(suffix);
  }
}

/** Moves `count` consecutive cells to their rows, and clears the cells of the NULL rows. */
export function spreadCells(cells: usize, count: u32, nulls: usize, rows: u32): void {
  let left = count;
  for (let row = rows; row > left; ) {
    if (row >= 8 && load<u64>(nulls + row - 8) == 0) {
      row -= 8;
      left -= 8;
      const from = cells + (left << 3);
      const to = cells + (row << 3);
      v128.store(to, v128.load(from, 48), 48);
      v128.store(to, v128.load(from, 32), 32);
      v128.store(to, v128.load(from, 16), 16);
      v128.store(to, v128.load(from));
      continue;
    }
    for (const first = row - min(row, 8); row > first; ) {
      const isNull = u32(load<u8>(nulls + --row));
      left -= isNull ^ 1;
      store<u64>(cells + (row << 3), load<u64>(cells + (left << 3)) & (u64(isNull) - 1));
    }
  }
}
