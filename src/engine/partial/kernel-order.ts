/** A row order that the kernels support. They can sort by it, select the top rows, and drop the rest. */

import type { GroupTable } from "../kernels/group-table.js";
import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { ORDER_FLAG, ORDER_KIND, RANK_KIND, ROW_ORDER, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { storeFields, storeWords } from "../kernels/store-words.js";
import type { SortKey } from "../plan.js";
import type { Partitioning } from "./group-rows.js";
import type { PartialSchema } from "./partial-schema.js";

/** Maps an accumulator's rank kind to its order kind. */
const ORDER_KINDS: ReadonlyMap<number | undefined, number> = new Map([
  [RANK_KIND.count, ORDER_KIND.count],
  [RANK_KIND.sum, ORDER_KIND.sum],
  [RANK_KIND.extreme, ORDER_KIND.extreme],
  [RANK_KIND.extremeDouble, ORDER_KIND.extreme],
]);

const ENTRY_ROW = 8;

/** Writes the sort entries of some of the rows in [from, end) to `entries`, and returns the address after the last. */
export type RankRows = (from: Address, end: Address, entries: Address) => Address;

export class KernelOrder {
  /** The `RowOrder` of assembly/order-rows.ts. */
  readonly address: Address;
  readonly #kernels: Kernels;
  #entries: Region | undefined;
  #bound: Region | undefined;

  private constructor(kernels: Kernels, address: Address) {
    this.#kernels = kernels;
    this.address = address;
  }

  /** Returns undefined if a sort key is neither a key nor an accumulator of the rows. */
  static of(kernels: Kernels, schema: PartialSchema, sortKeys: readonly SortKey[]): KernelOrder | undefined {
    const address = sortKeys.length === 0 ? undefined : storeOrder(kernels, schema, sortKeys);
    if (address === undefined) return undefined;
    return new KernelOrder(kernels, address);
  }

  /** Returns the first `wanted` rows of a table or hash bucket, in order. */
  first(table: GroupTable, wanted: number, share?: { keepRanked(from: Address, end: Address): Address }): Uint32Array {
    const { call } = this.#kernels;
    const rank: RankRows = (from, end, entries) => {
      const top = call.rankInOrder(this.address, table.address, from, end, entries) >>> 0;
      return share?.keepRanked(entries, top) ?? top;
    };
    if (wanted <= 0) return new Uint32Array();
    return this.#sortedRows(table, rank, (entries, found, scratch) => {
      const count = Math.min(wanted, found);
      if (count < found) call.selectInOrder(this.address, table.address, entries, found, count);
      call.sortInOrder(this.address, table.address, entries, count, scratch);
      return count;
    });
  }

  /** Returns the rows that `rank` selects, with their partitions in the order of the hashes that it computes. */
  byPartition(table: GroupTable, rank: RankRows, { keys, limit = 0 }: Partitioning): Uint32Array {
    const { call } = this.#kernels;
    return this.#sortedRows(table, rank, (entries, count, scratch) =>
      call.sortByPartition(this.address, table.address, entries, count, scratch, keys, Math.min(limit, count)),
    );
  }

  /**
   * `sort` returns the number of entries that remain. Frees the working memory before returning, because this runs once per
   * range when groups were spilled.
   */
  #sortedRows(
    table: GroupTable,
    rank: RankRows,
    sort: (entries: Address, count: number, scratch: Address) => number,
  ): Uint32Array {
    const { memory } = this.#kernels;
    const ranked = memory.enlarge(this.#entries, 2 * table.rowCount * SORT_ENTRY_BYTES);
    const entries = ranked.address;
    const scratch = table.blocks().reduce((top, { start, end }) => rank(start, end, top), entries);
    const count = sort(entries, (scratch - entries) / SORT_ENTRY_BYTES, scratch);
    const words = new Uint32Array(memory.bytes.buffer, entries, (count * SORT_ENTRY_BYTES) / 4);
    const rows = new Uint32Array(count);
    for (let at = 0; at < count; at += 1) rows[at] = words[(at * SORT_ENTRY_BYTES + ENTRY_ROW) / 4] ?? 0;
    memory.release(ranked);
    this.#entries = undefined;
    return rows;
  }

  /**
   * Keeps only the first `wanted` rows, and sets a bound for rejecting later rows. The table must have more than
   * `wanted` rows.
   */
  keepFirst(table: GroupTable, wanted: number): void {
    const { call, memory } = this.#kernels;
    this.#entries = memory.enlarge(this.#entries, table.rowCount * SORT_ENTRY_BYTES);
    const entries = this.#entries.address;
    let top = entries;
    for (const { start, end } of table.blocks())
      top = call.rankInOrder(this.address, table.address, start, end, top) >>> 0;
    call.selectInOrder(this.address, table.address, entries, table.rowCount, wanted);
    const last = memory.view.getUint32(entries + (wanted - 1) * SORT_ENTRY_BYTES + ENTRY_ROW, true);
    const lastBytes = table.bytesOfRow(last);
    this.#bound = memory.enlarge(this.#bound, lastBytes);
    memory.bytes.copyWithin(this.#bound.address, last, last + lastBytes);
    memory.view.setUint32(this.address + ROW_ORDER.bound, this.#bound.address, true);
    table.keepUpToBound(this.address);
  }

  /** Clears the bound, so that the order can be reused for other rows. */
  reset(): void {
    this.#kernels.memory.view.setUint32(this.address + ROW_ORDER.bound, 0, true);
  }

  /**
   * Marks as dead the batch rows that cannot be among the first `wanted`, judging by the first sort key alone. `column`
   * holds that key.
   */
  dropAfterBound(table: GroupTable, column: VectorAddress, live: Address, rows: number, wanted: number): void {
    const { call, memory } = this.#kernels;
    const hasBound = memory.view.getUint32(this.address + ROW_ORDER.bound, true) !== 0;
    if (!hasBound && wanted >= rows) return;
    this.#entries = memory.enlarge(this.#entries, rows * SORT_ENTRY_BYTES);
    call.dropAfterBound(table.address, this.address, column, live, rows, Math.min(wanted, rows), this.#entries.address);
  }
}

/**
 * Writes the `RowOrder` of assembly/order-rows.ts. Returns undefined if a sort key is neither a key nor an accumulator.
 */
export function storeOrder(
  kernels: Kernels,
  schema: Pick<PartialSchema, "groups" | "results">,
  sortKeys: readonly SortKey[],
): Address | undefined {
  const words: number[] = [];
  for (const { expression, descending, nullsFirst } of sortKeys) {
    const place = placeOf(schema, expression);
    if (place === undefined) return undefined;
    words.push(...place, (descending ? ORDER_FLAG.descending : 0) | (nullsFirst ? ORDER_FLAG.nullsFirst : 0));
  }
  const keys = storeWords(kernels, words, Math.max(1, words.length) * 4);
  const { fixedKeys, stringKeys } = schema.groups;
  return storeFields(kernels, ROW_ORDER, { keys, count: sortKeys.length, fixedKeys, stringKeys, bound: 0 });
}

/** Returns the kind, position and null-mask bit of the value that a sort key reads. */
function placeOf(
  { groups, results }: Pick<PartialSchema, "groups" | "results">,
  expression: SortKey["expression"],
): readonly number[] | undefined {
  if (expression.kind === "key") {
    const place = groups.keys[expression.index];
    if (place === undefined) return undefined;
    return [place.type === "string" ? ORDER_KIND.stringKey : ORDER_KIND.fixedKey, place.index, expression.index];
  }
  const result = expression.kind === "aggregate" ? results[expression.index] : undefined;
  if (result?.kind !== "accumulator") return undefined;
  const { aggregate, argumentType, offset } = result.place;
  const kind = ORDER_KINDS.get(aggregate.rankKind(argumentType));
  return kind === undefined ? undefined : [kind, offset, 0];
}
