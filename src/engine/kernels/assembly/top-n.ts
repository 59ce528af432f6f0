/**
 * Kernels for top-N queries. Every row is unique, so rows are appended without a lookup. Rows that sort after the
 * order's current bound are dropped as early as possible.
 */

import { copyPadded } from "./bytes";
import { GroupTable, Probe, ROW_HEADER_BYTES, rowBytes, rowKey } from "./group-table";
import { compareInOrder, ONLY_RANKS, rankOf, rankValue, RowOrder, selectInOrder } from "./order-rows";
import { isNull, i64At, Vector } from "./vector";

/** Appends a row for each key at positions [from, end). Returns the position at which the arena filled up, or `end`. */
export function appendRows(table: GroupTable, probe: Probe, order: RowOrder, from: u32, end: u32): u32 {
  const hasBound = changetype<usize>(order) != 0 && order.bound != 0;
  for (let at = from; at < end; at++) {
    const key = load<u64>(probe.keys + (usize(at) << 3));
    const keyLength = u32(key >> 32);
    const size = rowBytes(table, keyLength);
    const row = table.arenaTop;
    if (table.arenaEnd - row < size) {
      table.neededBytes = size;
      return at;
    }
    store<u64>(row, load<u64>(probe.hashes + (usize(at) << 3)));
    store<u32>(row, keyLength, 8);
    store<u32>(row, load<u32>(probe.nullMasks + (usize(at) << 2)), 12);
    // `memory.fill` would call out of WebAssembly for each row.
    for (let offset: u32 = 0; offset < table.accumulatorBytes; offset += 8) store<u64>(row + offset, 0, ROW_HEADER_BYTES);
    copyPadded(rowKey(table, row), usize(u32(key)), keyLength);
    if (hasBound && compareInOrder(order, table, row, order.bound) > 0) continue;
    table.arenaTop = row + size;
    table.rowCount++;
  }
  return end;
}

/**
 * Clears `live` for rows whose first sort key comes after that of the bound, or after those of `limit` other rows in the
 * batch. The latter matters if each batch beats the bound, as for the newest rows of a log. `entries` is scratch space for
 * a sort entry per row.
 */
export function dropAfterBound(
  table: GroupTable,
  order: RowOrder,
  column: Vector,
  live: usize,
  rows: u32,
  limit: u32,
  entries: usize,
): void {
  const bound = order.bound == 0 ? u64.MAX_VALUE : rankOf(order, table, order.bound);
  let count: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    if (load<u8>(live + row) == 0) continue;
    const rank = rankValue(order, isNull(column, row) != 0, i64At(column, row));
    store<u8>(live + row, u8(rank <= bound));
    store<u64>(entries + (usize(count) << 4), rank);
    store<u32>(entries + (usize(count) << 4), row, 8);
    count += u32(rank <= bound);
  }
  if (limit == 0 || count <= limit) return;
  selectInOrder(changetype<RowOrder>(ONLY_RANKS), table, entries, count, limit);
  const worst = load<u64>(entries + (usize(limit - 1) << 4));
  for (let at = limit; at < count; at++) {
    const entry = entries + (usize(at) << 4);
    store<u8>(live + load<u32>(entry, 8), u8(load<u64>(entry) == worst));
  }
}

/**
 * Moves the rows in [from, end) that do not sort after the bound to the free part of the arena, which may be earlier in
 * the same block. Returns the row at which the arena filled up, or `end`.
 */
export function keepUpToBound(table: GroupTable, order: RowOrder, from: usize, end: usize): usize {
  const bound = order.bound;
  const worst = rankOf(order, table, bound);
  let row = from;
  while (row < end) {
    const size = rowBytes(table, load<u32>(row, 8));
    const rank = rankOf(order, table, row);
    if (rank < worst || (rank == worst && compareInOrder(order, table, row, bound) <= 0)) {
      if (table.arenaEnd - table.arenaTop < size) {
        table.neededBytes = size;
        return row;
      }
      memory.copy(table.arenaTop, row, size);
      table.arenaTop += size;
      table.rowCount++;
    }
    row += size;
  }
  return end;
}

/**
 * Inserts the rows in [from, end) into the slots of a previously append-only table. The slots must have enough
 * capacity.
 */
export function indexRows(table: GroupTable, from: usize, end: usize): void {
  const lastSlot = table.slotCount - 1;
  let row = from;
  while (row < end) {
    const tag = u32((load<u64>(row) * table.seed) >> 32);
    let index = tag >> table.slotShift;
    while (load<u64>(table.slots + (index << 3)) != 0) index = (index + 1) & lastSlot;
    store<u64>(table.slots + (index << 3), u64(row) | (u64(tag) << 32));
    row += rowBytes(table, load<u32>(row, 8));
  }
}
