/** Validates the rows of an untrusted partial before any other code relies on their lengths. */

import { hashKey } from "./hash";
import { compareRows } from "./sort-rows";
import { GroupTable, ROW_HEADER_BYTES, rowBytes, rowKey } from "./group-table";

/**
 * Validates the rows in [from, end): lengths, composite key layout, padding, hashes and, with `isOrdered`, strictly
 * ascending order. Returns the address of the first row that is invalid or truncated by `end`. The caller distinguishes
 * the two cases by the number of bytes left.
 */
export function checkRows(
  table: GroupTable,
  isOrdered: u32,
  from: usize,
  end: usize,
  fixedCount: u32,
  stringCount: u32,
): usize {
  let row = from;
  let previous: usize = 0;
  const validNulls = fixedCount + stringCount >= 32 ? ~(<u32>0) : (<u32>1 << (fixedCount + stringCount)) - 1;
  while (end - row >= ROW_HEADER_BYTES) {
    const keyLength = load<u32>(row, 8);
    const nullMask = load<u32>(row, 12);
    if (keyLength > 0xf0000000) return row;
    const size = rowBytes(table, keyLength);
    if (end - row < size) return row;
    const key = rowKey(table, row);
    if ((nullMask & ~validNulls) != 0 || !isKeyLayout(key, keyLength, fixedCount, stringCount)) return row;
    for (let at = key + keyLength; at < row + size; at++) if (load<u8>(at) != 0) return row;
    if (hashKey(key, keyLength, nullMask) != load<u64>(row)) return row;
    if (isOrdered != 0 && previous != 0 && compareRows(table, previous, row) >= 0) return row;
    previous = row;
    row += size;
  }
  return row;
}

export function isKeyLayout(key: usize, keyLength: u32, fixedCount: u32, stringCount: u32): bool {
  if (stringCount == 0) return keyLength == fixedCount * 8;
  let minLength: u64 = u64(fixedCount) * 8 + u64(stringCount - 1) * 4;
  if (minLength > u64(keyLength)) return false;
  for (let index: u32 = 0; index + 1 < stringCount; index++) {
    minLength += load<u32>(key + fixedCount * 8 + (index << 2));
  }
  return minLength <= u64(keyLength);
}
