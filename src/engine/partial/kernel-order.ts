/** An order of a table's rows that the kernels know: they sort the rows, find the first ones, and drop what comes behind. */

import type { GroupTable } from "../kernels/group-table.js";
import type { Address, VectorAddress } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { ORDER_FLAG, ORDER_KIND, RANK_KIND, ROW_ORDER, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { SortKey } from "../plan.js";
import type { GroupRow } from "./group-rows.js";
import type { PartialSchema } from "./partial-schema.js";

/** Of the accumulators that ranks are read from. */
const ORDER_KINDS: ReadonlyMap<number | undefined, number> = new Map([
  [RANK_KIND.count, ORDER_KIND.count],
  [RANK_KIND.sum, ORDER_KIND.sum],
  [RANK_KIND.extreme, ORDER_KIND.extreme],
  [RANK_KIND.extremeDouble, ORDER_KIND.extreme],
]);

const ENTRY_ROW = 8;

export class KernelOrder {
  readonly #kernels: Kernels;
  readonly #address: Address;
  #entries: Region | undefined;
  #bound: Region | undefined;

  private constructor(kernels: Kernels, address: Address) {
    this.#kernels = kernels;
    this.#address = address;
  }

  /** Undefined where a sort key is neither a key nor an accumulator of the rows. */
  static of(kernels: Kernels, schema: PartialSchema, sortKeys: readonly SortKey[]): KernelOrder | undefined {
    const address = sortKeys.length === 0 ? undefined : storeOrder(kernels, schema, sortKeys);
    if (address === undefined) return undefined;
    return new KernelOrder(kernels, address);
  }

  /**
   * The first `wanted` rows of a table, or of a share of it, in order. Takes no memory for longer: a spilled answer asks this of each
   * range.
   */
  first(
    table: GroupTable,
    wanted: number,
    share?: { keepRanked(from: Address, end: Address): Address },
  ): readonly GroupRow[] {
    if (Math.min(wanted, table.rowCount) <= 0) return [];
    const { call, memory } = this.#kernels;
    const ranked = this.#rank(table);
    const { address: entries, sizeBytes } = ranked;
    const end = entries + table.rowCount * SORT_ENTRY_BYTES;
    const found = ((share?.keepRanked(entries, end) ?? end) - entries) / SORT_ENTRY_BYTES;
    const count = Math.min(wanted, found);
    if (count < found) call.selectInOrder(this.#address, table.address, entries, found, count);
    call.sortInOrder(this.#address, table.address, entries, count, entries + sizeBytes / 2);
    const words = new Uint32Array(memory.bytes.buffer, entries, (count * SORT_ENTRY_BYTES) / 4);
    const rows: GroupRow[] = [];
    for (let word = ENTRY_ROW / 4; word < words.length; word += SORT_ENTRY_BYTES / 4) rows.push(words[word] ?? 0);
    memory.release(ranked);
    this.#entries = undefined;
    return rows;
  }

  /** Drops all but the first `wanted` rows of a table, of which there are more, and from now on those that come behind them. */
  keepFirst(table: GroupTable, wanted: number): void {
    const { call, memory } = this.#kernels;
    const { address: entries } = this.#rank(table);
    call.selectInOrder(this.#address, table.address, entries, table.rowCount, wanted);
    const last = memory.view.getUint32(entries + (wanted - 1) * SORT_ENTRY_BYTES + ENTRY_ROW, true);
    const lastBytes = table.bytesOfRow(last);
    this.#bound = memory.enlarge(this.#bound, lastBytes);
    memory.bytes.copyWithin(this.#bound.address, last, last + lastBytes);
    memory.view.setUint32(this.#address + ROW_ORDER.bound, this.#bound.address, true);
    table.keepUpToBound(this.#address);
  }

  /** Forgets what was dropped, for rows of something else. */
  reset(): void {
    this.#kernels.memory.view.setUint32(this.#address + ROW_ORDER.bound, 0, true);
  }

  /** Takes those rows of a batch for dead of which the first sort key alone, a key in `column`, says that they come too late. */
  dropAfterBound(table: GroupTable, column: VectorAddress, live: Address, rows: number): void {
    const { call, memory } = this.#kernels;
    const hasBound = memory.view.getUint32(this.#address + ROW_ORDER.bound, true) !== 0;
    if (hasBound) call.dropAfterBound(table.address, this.#address, column, live, rows);
  }

  /** The `RowOrder` of assembly/order-rows.ts. */
  get address(): Address {
    return this.#address;
  }

  /** Entries of all rows, with as much room behind them. */
  #rank(table: GroupTable): Region {
    const { call, memory } = this.#kernels;
    this.#entries = memory.enlarge(this.#entries, 2 * table.rowCount * SORT_ENTRY_BYTES);
    let end = this.#entries.address;
    for (const block of table.blocks()) {
      end = call.rankInOrder(this.#address, table.address, block.start, block.end, end) >>> 0;
    }
    return this.#entries;
  }
}

/** Writes the `RowOrder` of assembly/order-rows.ts; undefined where a sort key is neither a key nor an accumulator of the rows. */
export function storeOrder(
  { memory }: Kernels,
  schema: Pick<PartialSchema, "groups" | "results">,
  sortKeys: readonly SortKey[],
): Address | undefined {
  const words: number[] = [];
  for (const { expression, descending, nullsFirst } of sortKeys) {
    const place = placeOf(schema, expression);
    if (place === undefined) return undefined;
    words.push(...place, (descending ? ORDER_FLAG.descending : 0) | (nullsFirst ? ORDER_FLAG.nullsFirst : 0));
  }
  const { address } = memory.allocate(ROW_ORDER.sizeBytes);
  const keys = memory.allocate(Math.max(1, words.length) * 4).address;
  const { view } = memory;
  for (const [index, word] of words.entries()) view.setUint32(keys + index * 4, word, true);
  view.setUint32(address + ROW_ORDER.keys, keys, true);
  view.setUint32(address + ROW_ORDER.count, sortKeys.length, true);
  view.setUint32(address + ROW_ORDER.fixedKeys, schema.groups.fixedKeys, true);
  view.setUint32(address + ROW_ORDER.stringKeys, schema.groups.stringKeys, true);
  view.setUint32(address + ROW_ORDER.bound, 0, true);
  return address;
}

/** Kind, place and number in the null mask of what a sort key reads in a row. */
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
