/** The search of an ASOF JOIN. Both `RowOrder`s list the join keys, and then the value that the inequality compares. */

import { compareBytes } from "./bytes";
import { GroupTable, rowBytes, rowKey } from "./group-table";
import { JoinCursor } from "./hash-join";
import { DESCENDING, hasNullKey, KEY_BYTES, RowOrder, STRING_KEY, stringOf } from "./order-rows";
import { spanAddress, spanLength } from "./vector";

/** Compares a left row with a right row by their first `count` keys, none of which is NULL. */
function compareSides(leftKeys: RowOrder, rightKeys: RowOrder, table: GroupTable, left: usize, right: usize, count: u32): i32 {
  for (let offset: usize = 0; offset < count * KEY_BYTES; offset += KEY_BYTES) {
    const leftIndex = load<u32>(leftKeys.keys + offset, 4);
    const rightIndex = load<u32>(rightKeys.keys + offset, 4);
    let order: i32;
    if (load<u32>(leftKeys.keys + offset) == STRING_KEY) {
      const first = stringOf(leftKeys, table, left, leftIndex);
      const second = stringOf(rightKeys, table, right, rightIndex);
      order = compareBytes(spanAddress(first), spanLength(first), spanAddress(second), spanLength(second));
    } else {
      const first = load<i64>(rowKey(table, left) + (leftIndex << 3));
      const second = load<i64>(rowKey(table, right) + (rightIndex << 3));
      order = i32(first > second) - i32(first < second);
    }
    if (order != 0) return (load<u32>(leftKeys.keys + offset, 12) & DESCENDING) != 0 ? -order : order;
  }
  return 0;
}

/**
 * Like `findJoinPairs`, but pairs each left row with the last right row that has its join keys and does not sort after it.
 * With `isStrict`, that row must sort before it. The cursor's slots are the sorted entries of the right rows.
 */
export function findClosestPairs(
  cursor: JoinCursor,
  leftKeys: RowOrder,
  rightKeys: RowOrder,
  table: GroupTable,
  isStrict: u32,
  end: usize,
  probed: usize,
  found: usize,
  capacity: u32,
): u32 {
  let count: u32 = 0;
  let row = cursor.row;
  for (; row < end && count < capacity; row += rowBytes(table, load<u32>(row, 8))) {
    if (hasNullKey(leftKeys, row)) continue;
    let closest: usize = 0;
    for (let low: u32 = 0, high = cursor.slotCount; low < high; ) {
      const middle = (low + high) >> 1;
      const candidate = load<u32>(cursor.slots + (middle << 4), 8);
      if (compareSides(leftKeys, rightKeys, table, row, candidate, leftKeys.count) < i32(isStrict)) {
        high = middle;
      } else {
        closest = candidate;
        low = middle + 1;
      }
    }
    if (closest == 0 || compareSides(leftKeys, rightKeys, table, row, closest, leftKeys.count - 1) != 0) continue;
    store<u32>(probed + (count << 2), row);
    store<u32>(found + (count << 2), closest);
    count++;
  }
  cursor.row = row;
  return count;
}
