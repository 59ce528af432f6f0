/**
 * Keeps a partial's tables within a memory budget. When they exceed it, all rows are spilled and the tables are
 * emptied. The rows are later reloaded one hash range at a time, which merges equal keys.
 */

import { assert } from "../../base/assert.js";
import { formatByteSize } from "../../base/byte-size.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { type MemoryBudget, SpillError } from "../spill-space.js";
import type { RanksOf } from "./partial-schema.js";
import type { PartialTable } from "./partial-table.js";
import { QuantileLoader } from "./quantile-loader.js";
import type { SideRowCounter } from "./regrouped-side.js";
import type { RowSchema } from "./row-schema.js";
import type { RangedTable } from "./seal-partial.js";
import { longestBlockBytes } from "./side-row-groups.js";
import type { Pruner } from "./side-row-pruner.js";
import { type ListEntries, RunWriter, SPILL_PARTITIONS, type SpilledRun, SpilledTable } from "./spilled-table.js";

/** Per-row memory overhead after reloading: hash slots, rank and sort entry. */
const ROW_OVERHEAD_BYTES = 96;
/** Memory for one value of a listed aggregate, which is computed once per group and cached for comparisons. */
const LISTED_VALUE_BYTES = 160;

/** The runs of each table, in the form that is sent between threads. */
export type SpilledRuns = readonly (readonly SpilledRun[])[];

/** A half-open range of spill partitions that fit in memory together. */
interface PartRange {
  readonly from: number;
  readonly end: number;
}

export class PartialSpill {
  readonly #kernels: Kernels;
  readonly #tables: readonly StoredTable[];
  readonly #budget: MemoryBudget;
  readonly #writer: RunWriter;
  /** Scratch space for the key of a group. */
  #key: Region | undefined;
  /** The size at which the tables are spilled. */
  #bytes: number;

  /** `preferredBytes` lowers the budget, unless the spill space turns out to be unavailable. */
  constructor(kernels: Kernels, tables: readonly PartialTable[], budget: MemoryBudget, preferredBytes = budget.bytes) {
    this.#bytes = Math.min(budget.bytes, preferredBytes);
    this.#kernels = kernels;

    this.#budget = budget;
    this.#writer = new RunWriter(kernels, budget.space);
    this.#tables = tables.map((table) => this.#withoutRuns(table));
  }

  get isSpilled(): boolean {
    return this.#tables.some(({ spilled }) => spilled.runs.length > 0);
  }

  /**
   * Call this after adding rows. `workingBytes` is the memory needed in addition to the tables. Throws a SpillError.
   */
  keepBounded(workingBytes: number): void {
    let heldBytes = workingBytes;
    for (const { table } of this.#tables) heldBytes += table.groups.heldBytes;
    if (heldBytes <= this.#bytes || this.#budget.canExceed?.() === true) return;
    try {
      this.spill();
    } catch (error) {
      // A failure discards what was spilled before.
      if (!(error instanceof SpillError) || this.isSpilled || heldBytes > this.#budget.bytes) throw error;
      this.#bytes = this.#budget.bytes;
    }
  }

  /** Spills all rows. */
  spill(): void {
    for (const stored of this.#tables) this.#spillTable(stored);
  }

  /** All runs, including those adopted from other threads. */
  get runs(): SpilledRuns {
    return this.#tables.map(({ spilled }) => spilled.runs);
  }

  adopt(runs: SpilledRuns): void {
    for (const [index, ofTable] of runs.entries()) this.#tables[index]?.spilled.add(ofTable);
  }

  /** Discards the runs without freeing their disk space. */
  forget(): void {
    for (const { spilled } of this.#tables) spilled.clear();
  }

  reset(): void {
    this.forget();
    this.#budget.space.clear();
  }

  /**
   * Prepares a spilled table for sealing, without the side-table rows that `pruner` drops. Merges all ranges once to find the size
   * of the table, because the header of a partial precedes its rows.
   */
  rangedTable(index: number, groupSchema: RowSchema, pruner?: Pruner): RangedTable {
    const whole = this.#tables[index];
    assert(whole !== undefined, `the partial has a table ${index}`);
    const kept = pruner === undefined ? whole : this.#prune(whole, groupSchema, pruner);
    const stored = index === 0 || groupSchema.keys.length === 0 ? kept : this.#inOrder(kept);
    const size = { schema: whole.table.schema, rowCount: 0, rowsBytes: 0 };
    for (const { groups } of this.#load(stored)) {
      size.rowCount += groups.rowCount;
      size.rowsBytes += groups.rowsBytes;
    }
    return { size, ranges: () => this.#load(stored) };
  }

  /** Loads one range after another into the table, and releases the table's memory at the end. */
  *#load(stored: StoredTable, capacityBytes = this.#bytes): Iterable<PartialTable> {
    try {
      for (const range of rangesOf([stored], capacityBytes)) {
        reload(stored, range);
        yield stored.table;
      }
    } finally {
      stored.table.groups.release();
    }
  }

  /** Repartitions the rows by their canonical order in a partial. */
  #inOrder(side: StoredTable): StoredTable {
    const ordered = this.#withoutRuns(side.table);
    for (const { groups, sealer } of this.#load(side)) ordered.spilled.add(this.#writer.write(groups, sealer.lister()));
    return ordered;
  }

  /** Regroups the rows first, because pruning needs all side-table rows of a group in memory together. */
  #prune(side: StoredTable, groupSchema: RowSchema, pruner: Pruner): StoredTable {
    const regrouped = this.#regroup(side, groupSchema);
    const pruned = this.#withoutRuns(side.table);
    for (const _range of this.#load(regrouped)) {
      pruner.prune();
      this.#spillTable(pruned);
    }
    return pruned;
  }

  /**
   * Reloads the groups with their side-table rows, one hash range at a time. The spilled data is kept. Each group has
   * `listedCount` values of listed aggregates. If a side table has a counter, the counter's table is loaded instead.
   * `pruners` shrink the side tables first. `ranks` are set for the side tables that only quantiles read. Throws a SpillError
   * if the rows of one group in any other side table do not fit in memory.
   */
  *ranges(
    groupSchema: RowSchema,
    listedCount: number,
    counters: readonly (SideRowCounter | undefined)[],
    pruners: readonly (Pruner | undefined)[],
    ranks: readonly (RanksOf | undefined)[],
  ): Iterable<void> {
    const [groups, ...sides] = this.#tables;
    if (groups === undefined) return;

    const regrouped = sides.map((side, index) => this.#regroup(side, groupSchema, counters[index], pruners[index]));
    const bytes = this.#bytes;
    refuseLargeParts(
      regrouped.filter((_, index) => ranks[index] === undefined),
      bytes,
    );
    const loaders = regrouped.map(({ table }, index) => ranks[index] && new QuantileLoader(table, ranks[index]));
    for (const range of rangesOf([groups, ...regrouped], bytes, listedCount * LISTED_VALUE_BYTES)) {
      // Release all tables first, so that each can reuse memory that the others no longer need.
      for (const { table } of [groups, ...regrouped]) table.groups.release();
      reload(groups, range);
      for (const [index, side] of regrouped.entries()) {
        const loader = loaders[index];
        if (loader === undefined) reload(side, range);
        else reloadQuantiles(side, range, loader, bytes / regrouped.length);
      }
      yield;
    }
  }

  /** Repartitions a side table's rows, or their counts, by group hash. */
  #regroup(side: StoredTable, groupSchema: RowSchema, counter?: SideRowCounter, pruner?: Pruner): StoredTable {
    if (counter === undefined) {
      const regrouped = this.#withoutRuns(side.table);
      for (const _range of this.#load(side)) {
        // The best row of a group is also the best in its own range, so each range can be pruned separately.
        pruner?.prune();
        this.#writeByGroup(regrouped, groupSchema);
      }
      return regrouped;
    }
    const counts = this.#withoutRuns(counter.table);
    const halfBytes = this.#bytes / 2;
    for (const range of this.#load(side, halfBytes)) {
      counter.count(range, () => {
        if (counter.table.groups.heldBytes > halfBytes) this.#spillTable(counts);
      });
    }
    if (counts.spilled.runs.length > 0) {
      this.#spillTable(counts);
      return this.#regroup(counts, groupSchema);
    }
    this.#writeByGroup(counts, groupSchema);
    counter.table.groups.release();
    return counts;
  }

  /** Writes a side table's current rows, partitioned by group hash, so that a range of groups can be loaded with them. */
  #writeByGroup({ table: { groups, schema }, spilled }: StoredTable, { fixedKeys, stringKeys }: RowSchema): void {
    const { call, memory } = this.#kernels;
    this.#key = memory.enlarge(this.#key, longestBlockBytes(groups) + LOAD_SLACK_BYTES);
    const groupKeys = [fixedKeys, stringKeys, Number(schema.stringKeys > stringKeys), this.#key.address] as const;
    const list: ListEntries = (start, end, entries) =>
      call.listGroupHashes(groups.address, start, end, ...groupKeys, entries);
    spilled.add(this.#writer.write(groups, list));
  }

  #spillTable({ table: { groups }, spilled }: StoredTable): void {
    const { call } = this.#kernels;
    spilled.add(
      this.#writer.write(groups, (start, end, entries) => call.listRows(groups.address, start, end, entries)),
    );
    groups.release();
  }

  #withoutRuns(table: PartialTable): StoredTable {
    return { table, spilled: new SpilledTable(this.#budget.space) };
  }
}

/** A table and its spilled rows. */
interface StoredTable {
  readonly table: PartialTable;
  readonly spilled: SpilledTable;
}

function reload({ table, spilled }: StoredTable, { from, end }: PartRange): void {
  table.groups.reset();
  spilled.mergePartitions(from, end, table.merger);
}

/** Like {@link reload}, but passes each partition that would take more than `maxBytes` to `loader`. */
function reloadQuantiles(side: StoredTable, range: PartRange, loader: QuantileLoader, maxBytes: number): void {
  const { table, spilled } = side;
  table.groups.reset();
  let { from } = range;
  for (let part = from; part < range.end; part += 1) {
    if (heldBytesOf(side, part) <= maxBytes) continue;
    spilled.mergePartitions(from, part, table.merger);
    loader.load(spilled.inputsOf(part, part + 1));
    from = part + 1;
  }
  spilled.mergePartitions(from, range.end, table.merger);
}

const heldBytesOf = ({ spilled }: StoredTable, part: number, extraRowBytes = 0): number => {
  const { bytes, rows } = spilled.sizeOf(part);
  return bytes + rows * (ROW_OVERHEAD_BYTES + extraRowBytes);
};

/**
 * Combines spill partitions into ranges that take about `capacityBytes` in memory. A single partition may exceed that.
 * Each row of the first table takes an additional `extraRowBytes`.
 */
function rangesOf(tables: readonly StoredTable[], capacityBytes: number, extraRowBytes = 0): readonly PartRange[] {
  const ranges: PartRange[] = [];
  let from = 0;
  let heldBytes = 0;
  for (let part = 0; part < SPILL_PARTITIONS; part += 1) {
    const addedBytes = tables.reduce(
      (sum, table, index) => sum + heldBytesOf(table, part, index === 0 ? extraRowBytes : 0),
      0,
    );
    if (heldBytes > 0 && heldBytes + addedBytes > capacityBytes) {
      ranges.push({ from, end: part });
      from = part;
      heldBytes = 0;
    }
    heldBytes += addedBytes;
  }
  if (heldBytes > 0) ranges.push({ from, end: SPILL_PARTITIONS });
  return ranges;
}

/** Hashing spreads the groups evenly, but cannot split the side-table rows of one group. */
function refuseLargeParts(sides: readonly StoredTable[], capacityBytes: number): void {
  for (const side of sides) {
    for (let part = 0; part < SPILL_PARTITIONS; part += 1) {
      const neededBytes = heldBytesOf(side, part);
      if (neededBytes <= capacityBytes) continue;
      throw new SpillError(
        "memory",
        `An aggregate needs ${formatByteSize(neededBytes)} for the values of one group, but a thread has only ${formatByteSize(capacityBytes)}: raise --memory, lower --threads, or GROUP BY the value`,
      );
    }
  }
}
