/** `IN` lists. Long lists use a hash table. Short lists have no slots, and are scanned linearly. */

import { equalSpans } from "./bytes";
import { hashOf } from "./hash";
import { i64At, isNull, setBool, setNull, spanAddress, spanLength, Vector } from "./vector";

const MULTIPLIER: u64 = 0x9e3779b97f4a7c15;

@unmanaged
export class ValueList {
  /** i64 values or string spans. */
  entries: usize;
  count: u32;
  /** Each slot holds an entry index plus 1, or 0 if empty. The slot count is 0 or a power of two. */
  slots: usize;
  slotCount: u32;
  hasNull: u32;
}

@inline
function integerSlot(list: ValueList, value: i64): u32 {
  const product = u64(value) * MULTIPLIER;
  return u32(product >> 32) & (list.slotCount - 1);
}

@inline
function stringSlot(list: ValueList, span: u64): u32 {
  return u32(hashOf(spanAddress(span), spanLength(span), 0) >> 32) & (list.slotCount - 1);
}

/** Inserts all entries into the slots, which must be empty. */
export function indexList(list: ValueList, areStrings: bool): void {
  for (let index: u32 = 0; index < list.count; index++) {
    const entry = load<i64>(list.entries + (usize(index) << 3));
    let slot = areStrings ? stringSlot(list, u64(entry)) : integerSlot(list, entry);
    while (load<u32>(list.slots + (usize(slot) << 2)) != 0) slot = (slot + 1) & (list.slotCount - 1);
    store<u32>(list.slots + (usize(slot) << 2), index + 1);
  }
}

/** If the list contains NULL, a value that is not found yields NULL instead of false. */
@inline
function setFound(column: Vector, list: ValueList, out: Vector, row: u32, found: u32): void {
  setBool(out, row, found);
  setNull(out, row, isNull(column, row) | (list.hasNull & (1 - found)));
}

export function integersIn(column: Vector, list: ValueList, out: Vector, rows: u32): void {
  const entries = list.entries;
  const slots = list.slots;
  const count = list.count;
  const lastSlot = list.slotCount - 1;
  for (let row: u32 = 0; row < rows; row++) {
    const value = i64At(column, row);
    let found: u32 = 0;
    if (list.slotCount == 0) {
      for (let at: u32 = 0; at < count; at++) found |= u32(load<i64>(entries + (usize(at) << 3)) == value);
    } else {
      let slot = integerSlot(list, value);
      let entry = load<u32>(slots + (usize(slot) << 2));
      while (entry != 0 && load<i64>(entries + (usize(entry - 1) << 3)) != value) {
        slot = (slot + 1) & lastSlot;
        entry = load<u32>(slots + (usize(slot) << 2));
      }
      found = u32(entry != 0);
    }
    setFound(column, list, out, row, found);
  }
}

export function stringsIn(column: Vector, list: ValueList, out: Vector, rows: u32): void {
  const entries = list.entries;
  const lastSlot = list.slotCount - 1;
  for (let row: u32 = 0; row < rows; row++) {
    let found: u32 = 0;
    if (isNull(column, row) == 0) {
      const value = u64(i64At(column, row));
      if (list.slotCount == 0) {
        for (let at: u32 = 0; at < list.count && found == 0; at++) {
          found = u32(equalSpans(load<u64>(entries + (usize(at) << 3)), value));
        }
      } else {
        let slot = stringSlot(list, value);
        let entry = load<u32>(list.slots + (usize(slot) << 2));
        while (entry != 0 && !equalSpans(load<u64>(entries + (usize(entry - 1) << 3)), value)) {
          slot = (slot + 1) & lastSlot;
          entry = load<u32>(list.slots + (usize(slot) << 2));
        }
        found = u32(entry != 0);
      }
    }
    setFound(column, list, out, row, found);
  }
}
