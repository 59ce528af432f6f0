/** Turns the elements of lists into rows. A list is a valid JSON array. */

import { endOfValue, nextItem } from "./json-syntax";
import { boolAt, copyNulls, i64At, isNull, setBool, setI64, setNull, setSpan, spanAddress, spanLength, Vector } from "./vector";

@unmanaged
export class ElementCursor {
  /** The next row to read. */
  row: u32;
  /** The next element of that row, or 0 to start at its first. */
  at: usize;
  /** The number of its elements so far. */
  ordinal: u32;
}

/**
 * Lists up to `capacity` elements of the live rows, from the cursor on: the row of each in `parents`, its JSON, and its 1-based
 * position. With `keepsEmpty`, a row without elements yields NULLs. Returns the count, which is 0 only at the end.
 */
export function listElements(cursor: ElementCursor, lists: Vector, live: usize, rows: u32, keepsEmpty: u32, parents: usize, elements: Vector, ordinals: Vector, capacity: u32): u32 {
  let count: u32 = 0;
  let row = cursor.row;
  let at = cursor.at;
  let ordinal = cursor.ordinal;
  for (; row < rows && count < capacity; row += u32(at == 0)) {
    if (load<u8>(live + row) == 0) continue;
    const list = u64(i64At(lists, row));
    const end = spanAddress(list) + spanLength(list);
    if (at == 0) {
      at = isNull(lists, row) != 0 ? 0 : nextItem(spanAddress(list), end);
      ordinal = 0;
      if (at == 0 && keepsEmpty == 0) continue;
    }
    const after = at == 0 ? 0 : endOfValue(at, end);
    store<u32>(parents + (count << 2), row);
    setSpan(elements, count, at, after, u32(at == 0));
    setI64(ordinals, count, ++ordinal);
    setNull(ordinals, count++, u32(at == 0));
    if (at != 0) at = nextItem(after, end);
  }
  cursor.row = row;
  cursor.at = at;
  cursor.ordinal = ordinal;
  return count;
}

/** Gives each element the value that `column` has in its row. */
export function repeatForElements(column: Vector, parents: usize, out: Vector, count: u32): void {
  for (let index: u32 = 0; index < count; index++) {
    const row = load<u32>(parents + (index << 2));
    if (out.stride == 1) setBool(out, index, boolAt(column, row));
    else setI64(out, index, i64At(column, row));
    setNull(out, index, isNull(column, row));
  }
}

/** Sets `out` to true in the rows that have an element for which `matches` is true. */
export function markParents(matches: Vector, parents: usize, out: Vector, count: u32): void {
  for (let index: u32 = 0; index < count; index++) {
    if (isNull(matches, index) == 0 && boolAt(matches, index) != 0) setBool(out, load<u32>(parents + (index << 2)), 1);
  }
}

/** Sets `out` to false, or to NULL where the list is NULL. */
export function clearParents(lists: Vector, out: Vector, rows: u32): void {
  memory.fill(out.values, 0, rows);
  copyNulls(lists, out, rows);
}

/** Returns the length of the longest string in a live row. */
export function longestString(text: Vector, live: usize, rows: u32): u32 {
  let longest: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) != 0 && isNull(text, row) == 0) longest = max(longest, spanLength(u64(i64At(text, row))));
  }
  return longest;
}
