/**
 * Drops side-table rows that can no longer affect the result. Applies to tables in which only one or two rows per group
 * matter: the minimum or maximum string, or the first or last value. The surviving rows depend only on the data, so a
 * partial is the same regardless of when or how often pruning ran.
 */

import type { Batch } from "../batches/batch.js";
import { GroupTable } from "../kernels/group-table.js";
import type { Kernels } from "../kernels/kernels.js";
import { SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { GroupProbe } from "./group-probe.js";
import type { PartialSchema } from "./partial-schema.js";
import { usersOfSide } from "./partial-schema.js";
import type { PartialTable } from "./partial-table.js";
import { longestBlockBytes } from "./side-row-groups.js";

/** {u64 row, u64 row} */
const BEST_BYTES = 16;
/** Minimum number of new rows between pruning passes. */
const SLACK_ROWS = 65_536;
/** Long values, such as stack traces, are pruned after this many new bytes. */
const SLACK_BYTES = 4 * 1024 * 1024;
const MIN_GATHER_BYTES = 512 * 1024;

/** Returns the rules that select which rows of a side table to keep. Returns an empty list if all rows are needed. */
export function rulesOfSide(schema: PartialSchema, side: number): readonly number[] {
  const rules = new Set(usersOfSide(schema, side).map(({ aggregate }) => aggregate.bestSideRow));
  const known = [...rules].filter((rule) => rule !== undefined);
  return known.length === rules.size && known.length <= 2 ? known.sort((left, right) => left - right) : [];
}

/** Shrinks a side table without changing the result. */
export type Pruner = Pick<SideRowPruner, "prune" | "pruneGrown" | "workingBytes" | "reset">;

export class SideRowPruner {
  readonly #kernels: Kernels;
  readonly #side: PartialTable;
  readonly #rules: readonly number[];
  readonly #best: GroupTable;
  readonly #probe: GroupProbe;
  #entries: Region | undefined;
  #gathered: Region | undefined;
  #nextRows = SLACK_ROWS;
  #nextBytes = SLACK_BYTES;

  /** `rules` has one or two entries. */
  constructor(
    kernels: Kernels,
    groups: PartialTable,
    side: PartialTable,
    rules: readonly number[],
    batch: Batch,
    slotSeed: bigint,
  ) {
    this.#kernels = kernels;
    this.#side = side;
    this.#rules = rules;
    this.#best = new GroupTable(kernels, BEST_BYTES, slotSeed);
    this.#probe = new GroupProbe(kernels, groups.schema, batch);
  }

  /** Call this after adding rows. Prunes when the row count or the size has doubled. */
  pruneGrown(): void {
    const { rowCount, arenaBytes } = this.#side.groups;
    if (rowCount < this.#nextRows && arenaBytes < this.#nextBytes) return;
    // If most rows survive, copying them takes more memory than dropping the rest frees.
    this.#pruneTo(rowCount / 2);
    this.#nextRows = 2 * this.#side.groups.rowCount + SLACK_ROWS;
    this.#nextBytes = 2 * this.#side.groups.arenaBytes + SLACK_BYTES;
  }

  /** Approximate upper bound on the memory that pruning needs in addition to the side table. */
  get workingBytes(): number {
    return this.#side.groups.heldBytes;
  }

  /** Call this after the side table has been emptied. */
  reset(): void {
    this.#nextRows = SLACK_ROWS;
    this.#nextBytes = SLACK_BYTES;
  }

  /** Drops every row that cannot affect the result. */
  prune(): void {
    this.#pruneTo(this.#side.groups.rowCount - 1);
  }

  /** Prunes only if the number of surviving rows is within the given maximum. */
  #pruneTo(maxRows: number): void {
    const { groups: table, schema } = this.#side;
    if (table.rowCount === 0) return;
    const { call } = this.#kernels;
    const [first = 0, second = 0] = this.#rules;
    const sideRowKey = schema.keys.length - 1;
    this.#best.reset();
    this.#probe.lookup(this.#side, this.#best, (row, count, found) => {
      call.updateBestSideRows(
        table.address,
        row,
        count,
        found,
        first,
        second,
        schema.fixedKeys,
        schema.stringKeys,
        sideRowKey,
      );
    });
    const kept = this.#listBest();
    if (kept <= maxRows) this.#keep(kept);
    this.#best.release();
  }

  /** Lists the rows to keep and returns their count. */
  #listBest(): number {
    const { call, memory } = this.#kernels;
    const sizeBytes = this.#best.rowCount * this.#rules.length * SORT_ENTRY_BYTES + 4;
    this.#entries = memory.enlarge(this.#entries, sizeBytes);
    let top = this.#entries.address;
    for (const { start, end } of this.#best.blocks()) {
      top = call.listBestSideRows(this.#best.address, start, end, top) >>> 0;
    }
    return (top - this.#entries.address) / SORT_ENTRY_BYTES;
  }

  #keep(count: number): void {
    const { groups: table, merger } = this.#side;
    const rows = this.#gather(count);
    table.reset();
    for (const part of rows) merger.mergeTrusted(part);
  }

  /** Returns copies of the listed rows. */
  #gather(count: number): readonly Uint8Array[] {
    const { call, memory } = this.#kernels;
    const { groups: table } = this.#side;
    const capacityBytes = Math.max(MIN_GATHER_BYTES, longestBlockBytes(table));
    if (this.#gathered === undefined || this.#gathered.sizeBytes < capacityBytes) {
      this.#gathered = memory.allocate(capacityBytes + 4);
    }
    const { address, sizeBytes } = this.#gathered;
    const written = address + sizeBytes - 4;
    const entries = this.#entries?.address ?? 0;
    const parts: Uint8Array[] = [];
    for (let from = 0; from < count; ) {
      from = call.gatherRows(table.address, entries, from, count, address, sizeBytes - 4, written) >>> 0;
      parts.push(memory.bytes.slice(address, address + memory.view.getUint32(written, true)));
    }
    return parts;
  }
}
