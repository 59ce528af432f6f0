/** Compresses and decompresses raw Snappy blocks, as specified in `format_description.txt` of google/snappy. */

import { copyRun, sharedBytes } from "./bytes";

/** Returns whether [start, end) is a valid block of exactly `bytes` bytes. May overwrite 32 bytes after the output. */
export function unsnappy(start: usize, end: usize, target: usize, bytes: u32): bool {
  let at = start;
  while (at < end && load<u8>(at) >= 0x80) at++;
  at++;
  let out = target;
  const outEnd = target + bytes;
  while (at < end) {
    const tag = u32(load<u8>(at++));
    const word = load<u32>(at);
    const kind = tag & 3;
    let length = usize(tag >> 2) + 1;
    if (kind == 0) {
      if (length > 60) {
        at += length - 60;
        length = usize(word & (u32.MAX_VALUE >> (u32(64 - length) << 3))) + 1;
        if (at > end) return false;
      }
      if (length > end - at || length > outEnd - out) return false;
      v128.store(out, v128.load(at));
      for (let done: usize = 16; done < length; done += 16) v128.store(out + done, v128.load(at + done));
      at += length;
      out += length;
      continue;
    }
    const distance = usize(select<u32>(((tag >> 5) << 8) | (word & 0xff), select<u32>(word & 0xffff, word, kind == 2), kind == 1));
    length = select<usize>(((tag >> 2) & 7) + 4, length, kind == 1);
    at += 1 << (kind - 1);
    if (distance - 1 >= out - target || length > outEnd - out) return false;
    const from = out - distance;
    if (distance >= min<usize>(length, 8)) {
      store<u64>(out, load<u64>(from));
      for (let done: usize = 8; done < length; done += 8) store<u64>(out + done, load<u64>(from + done));
    } else {
      for (let done: usize = 0; done < length; done++) store<u8>(out + done, load<u8>(from + done));
    }
    out += length;
  }
  return at == end && out == outEnd;
}

/** The hash table of the compressor. @shared SNAPPY_TABLE_BYTES */
const SNAPPY_TABLE_BYTES: u32 = 65536;
const MAX_DISTANCE: u32 = 0xffff;
/** No match starts in this many bytes at the end. */
const TAIL_BYTES: u32 = 15;

/** Compresses greedily, and returns the address after the block. `target` must hold 64 bytes and 7/6 of the input. */
export function snappy(text: usize, length: u32, table: usize, target: usize): usize {
  let out = target;
  let rest = length;
  for (; rest >= 0x80; rest >>= 7) store<u8>(out++, rest | 0x80);
  store<u8>(out++, rest);
  const shift = max<u32>(clz(length) + 1, 18);
  memory.fill(table, 0, SNAPPY_TABLE_BYTES);
  let written: u32 = 0;
  // The step grows with every 32 misses, so that text without matches passes quickly.
  let misses: u32 = 32;
  for (let at: u32 = 1; at + TAIL_BYTES <= length; ) {
    const earlier = exchangeOffset(text, at, table, shift);
    if (at - earlier > MAX_DISTANCE || load<u32>(text + at) != load<u32>(text + earlier)) {
      at += at == written ? 1 : misses++ >> 5;
      continue;
    }
    const matched = sharedBytes(text + at, text + earlier, length - at);
    out = writeCopies(writeLiteral(out, text + written, at - written), at - earlier, matched);
    at += matched;
    written = at;
    misses = 32;
    if (at + TAIL_BYTES >= length) break;
    exchangeOffset(text, at - 1, table, shift);
  }
  return writeLiteral(out, text + written, length - written);
}

/** Returns the last offset whose four bytes had the same hash as those at `at`, which takes its place. */
@inline
function exchangeOffset(text: usize, at: u32, table: usize, shift: u32): u32 {
  const slot = table + (((load<u32>(text + at) * 0x1e35a7bd) >> shift) << 2);
  const earlier = load<u32>(slot);
  store<u32>(slot, at);
  return earlier;
}

function writeLiteral(out: usize, text: usize, length: u32): usize {
  if (length == 0) return out;
  const lengthBytes = length <= 60 ? 0 : (39 - clz(length - 1)) >> 3;
  store<u8>(out, (lengthBytes == 0 ? length - 1 : 59 + lengthBytes) << 2);
  store<u32>(out, length - 1, 1);
  copyRun(out + 1 + lengthBytes, text, length);
  return out + 1 + lengthBytes + length;
}

/** A copy has 4 to 64 bytes. */
function writeCopies(start: usize, distance: u32, length: u32): usize {
  let out = start;
  for (let rest = length; rest > 0; ) {
    const part: u32 = rest >= 68 ? 64 : rest > 64 ? 60 : rest;
    const isShort = part < 12 && distance < 2048;
    store<u8>(out, isShort ? 1 | ((part - 4) << 2) | ((distance >> 8) << 5) : 2 | ((part - 1) << 2));
    store<u16>(out, distance, 1);
    out += isShort ? 2 : 3;
    rest -= part;
  }
  return out;
}
