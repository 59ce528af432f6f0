/**
 * Packed rows have no hash, no padding, and no high zero bytes in their *words*: the accumulators and fixed-width keys.
 *
 *   u8 keyLength | u8 nullMask | for every two words: their lengths in 4 bits each, and their bytes | the rest of the key
 *
 * If either of the first two values is too large, the byte 255 is followed by both as u32.
 */

import { copyPadded, copyRun } from "./bytes";
import { isKeyLayout } from "./check-rows";
import { GroupTable, ROW_HEADER_BYTES, rowBytes, rowKey } from "./group-table";
import { hashOf, partialWord } from "./hash";

const LONG_HEADER: u32 = 255;

/** Packs the rows in [from, end), and returns the end of the output. It needs at most twice their size, plus 16 bytes. */
export function packRows(table: GroupTable, from: usize, end: usize, target: usize, fixedCount: u32): usize {
  const words = (table.accumulatorBytes >> 3) + fixedCount;
  let top = target;
  for (let row = from; row < end; ) {
    const keyLength = load<u32>(row, 8);
    const nullMask = load<u32>(row, 12);
    if (keyLength < LONG_HEADER && nullMask < 256) {
      store<u16>(top, keyLength | (nullMask << 8));
      top += 2;
    } else {
      store<u8>(top, LONG_HEADER);
      store<u64>(top, load<u64>(row, 8), 1);
      top += 9;
    }
    const first = row + ROW_HEADER_BYTES;
    for (let word: u32 = 0; word < words; word += 2) {
      const left = load<u64>(first + (word << 3));
      const right = select<u64>(load<u64>(first + (word << 3), 8), 0, word + 1 < words);
      const leftLength = u32(71 - clz(left)) >> 3;
      const rightLength = u32(71 - clz(right)) >> 3;
      store<u8>(top, leftLength | (rightLength << 4));
      store<u64>(top, left, 1);
      store<u64>(top + leftLength, right, 1);
      top += 1 + leftLength + rightLength;
    }
    const rest = keyLength - (fixedCount << 3);
    copyRun(top, first + (words << 3), rest);
    top += rest;
    row += rowBytes(table, keyLength);
  }
  return top;
}

/**
 * Unpacks untrusted rows until one is invalid, is truncated by `end`, or does not fit before `targetEnd`. The result passes
 * `checkRows`, except for its order. Returns the end of the output. Stores two u32 at `progress`: the end of the input that
 * was used, and the number of rows.
 */
export function unpackRows(
  table: GroupTable,
  from: usize,
  end: usize,
  target: usize,
  targetEnd: usize,
  fixedCount: u32,
  stringCount: u32,
  progress: usize,
): usize {
  const words = (table.accumulatorBytes >> 3) + fixedCount;
  let row = target;
  let done = from;
  let count: u32 = 0;
  while (done < end) {
    let at = done + 2;
    let keyLength = u32(load<u8>(done));
    let nullMask = u32(load<u8>(done, 1));
    if (keyLength == LONG_HEADER) {
      keyLength = load<u32>(done, 1);
      nullMask = load<u32>(done, 5);
      at += 7;
    }
    if (keyLength > 0xf0000000 || keyLength < fixedCount << 3 || u64(nullMask) >> u64(fixedCount + stringCount) != 0) break;
    const size = rowBytes(table, keyLength);
    if (targetEnd - row < size) break;
    const first = row + ROW_HEADER_BYTES;
    for (let word: u32 = 0; word < words && at <= end; word += 2) {
      const lengths = u32(load<u8>(at));
      store<u64>(first + (word << 3), partialWord(at + 1, lengths & 15));
      at += 1 + (lengths & 15);
      if (word + 1 < words) store<u64>(first + (word << 3), partialWord(at, lengths >> 4), 8);
      at += lengths >> 4;
    }
    const rest = keyLength - (fixedCount << 3);
    if (at > end || end - at < rest) break;
    copyPadded(first + (words << 3), at, rest);
    const key = rowKey(table, row);
    if (!isKeyLayout(key, keyLength, fixedCount, stringCount)) break;
    store<u64>(row, hashOf(key, keyLength, nullMask));
    store<u32>(row, keyLength, 8);
    store<u32>(row, nullMask, 12);
    row += size;
    done = at + rest;
    count++;
  }
  store<u32>(progress, u32(done));
  store<u32>(progress, count, 4);
  return row;
}
