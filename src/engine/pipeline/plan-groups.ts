/**
 * The groups of one map plan during aggregation: its tables in a thread's memory, plus any spilled rows. Plans that
 * share a scan each have their own instance, in the same kernels.
 */

import { assert } from "../../base/assert.js";
import type { Batch } from "../batches/batch.js";
import type { ScanFailures } from "../batches/step.js";
import { CodeOperator } from "../code/code-operator.js";
import type { RowFormat } from "../finish/row-layout.js";
import { StreamedRows } from "../finish/streamed-rows.js";
import type { Kernels } from "../kernels/kernels.js";
import { type FedRows, RowFeeder } from "../operators/row-feeder.js";
import { RowLimit } from "../operators/row-limit.js";
import { finishedSchemaOf } from "../partial/finished-rows.js";
import { ALL_GROUPS, type GroupBucket } from "../partial/group-bucket.js";
import type { GroupRow, GroupRowList, GroupRows } from "../partial/group-rows.js";
import type { PartialHead } from "../partial/partial-format.js";
import { isOnlyCounted, type PartialSchema, partialSchemaOf, ranksOfSide } from "../partial/partial-schema.js";
import { PartialSpill, type SpilledRuns } from "../partial/partial-spill.js";
import { PartialTable } from "../partial/partial-table.js";
import { SideRowCounter } from "../partial/regrouped-side.js";
import type { TableInput } from "../partial/row-window.js";
import { type RangedTable, sealSelected } from "../partial/seal-partial.js";
import { SideIndex } from "../partial/side-index.js";
import { type Pruner, rulesOfSide, SideRowPruner } from "../partial/side-row-pruner.js";
import { SortedGroups } from "../partial/sorted-groups.js";
import { TableRows } from "../partial/table-rows.js";
import type { FinishPlan, MapPlan, RowColumn } from "../plan.js";
import type { MemoryBudget } from "../spill-space.js";

/** Whole rows of one of a plan's tables. */
export interface RowBlock {
  /** The table's index. The group table is 0. */
  readonly table: number;
  readonly rows: Uint8Array;
}

/** How many rows a block had, and how many of them remain. */
export interface CompactedRows {
  readonly rows: number;
  readonly kept: number;
}

/** Identifies a table of one plan. Tables are numbered consecutively across the plans that share a scan. */
export interface TablePlace {
  readonly grouping: PlanGroups;
  readonly table: number;
}

/** The groups of an accumulator that exceeded its memory budget. */
export interface SpilledGroups {
  /** Counts the groups by reading them from disk. Invalidates the current range. */
  count(): number;
  /** Yields the groups one hash range at a time. Each range is valid until the next. */
  ranges(): Iterable<GroupRows>;
  /** Storage for spilling the groups in sort order. */
  readonly sorted: SortedGroups;
}

/** Seed for slot placement; see GroupTable. Any odd number works if the keys are not adversarial. */
export const DEFAULT_SLOT_SEED = 0x9e37_79b9_7f4a_7c15n;

export class PlanGroups {
  readonly plan: MapPlan;
  readonly schema: PartialSchema;
  /** The schema's tables, starting with the group table. */
  readonly tables: readonly PartialTable[];
  readonly rowLimit: RowLimit | undefined;
  /** Set if the plan has user code. */
  readonly code: CodeOperator | undefined;
  readonly #kernels: Kernels;
  readonly #batch: Batch;
  readonly #groups: PartialTable;
  readonly #sides: readonly SideIndex[];
  /** Set for each side table that can be pruned. */
  readonly #pruners: readonly (Pruner | undefined)[];
  readonly #budget: MemoryBudget | undefined;
  readonly #spill: PartialSpill | undefined;
  /** Whether the tables hold copies of spilled rows, reloaded to compute a result. */
  #isReloaded = false;

  /** Throws a `PlanError` if the kernels do not support the plan. */
  constructor(batch: Batch, plan: MapPlan, slotSeed: bigint, total: MemoryBudget | undefined) {
    const { kernels } = batch;
    // The process for user code gets the other half.
    const budget = plan.code === undefined ? total : total && { ...total, bytes: Math.floor(total.bytes / 2) };
    this.#kernels = kernels;
    this.#batch = batch;
    this.plan = plan;
    this.schema = partialSchemaOf(plan);
    const { groups: groupSchema } = this.schema;
    const groups = new PartialTable(kernels, groupSchema, batch, slotSeed, { hasSlots: plan.rows === undefined });
    const sides = this.schema.sides.map(({ schema }) => {
      return new PartialTable(kernels, schema, batch, slotSeed, { groupSchema });
    });
    this.#groups = groups;
    this.tables = [groups, ...sides];
    this.#sides = sides.map((side, index) => {
      const isUnordered = this.schema.sides[index]?.tableKind.name === "registers";
      const use = { isCounted: false, isOnlyCounted: isOnlyCounted(this.schema, index), isUnordered };
      return new SideIndex(kernels, groups, side, use);
    });
    const [values] = sides;
    const settings = plan.code && { code: plan.code, memoryBytes: budget?.bytes ?? 0, slotSeed };
    this.code = settings && values && new CodeOperator(batch, [groups, values], settings, () => this.#spillIfFull());
    this.#pruners = sides.map((side, index) => {
      if (this.code !== undefined) return this.code;
      const rules = rulesOfSide(this.schema, index);
      return rules.length === 0 ? undefined : new SideRowPruner(kernels, groups, side, rules, batch, slotSeed);
    });
    this.rowLimit =
      plan.rows === undefined ? undefined : new RowLimit(kernels, this.schema, groups, plan.rows, budget !== undefined);
    this.#budget = budget;
    const preferredBytes = plan.rows?.limit === null ? budget?.listedBytes : undefined;
    this.#spill = budget && new PartialSpill(kernels, this.tables, budget, preferredBytes);
  }

  get count(): number {
    return this.#groups.groups.rowCount;
  }

  /** Memory in use, in bytes. */
  get heldBytes(): number {
    return this.tables.reduce((sum, { groups }) => sum + groups.heldBytes, 0);
  }

  /** See `VertexAccumulator.isDivisible`. */
  get isDivisible(): boolean {
    const { keys, rows } = this.plan;
    return keys.length > 0 && (rows === undefined || rows.limit === null) && this.code === undefined;
  }

  /** See `VertexAccumulator.feed`. */
  feed(columns: readonly RowColumn[], rows: FedRows): ScanFailures {
    const onBatch = (): void => this.keepBounded();
    const feeder = new RowFeeder(this.#batch, this.tables, this.schema, this.plan, columns, onBatch);
    return "advance" in rows ? feeder.feedBatches(rows, onBatch) : feeder.feed(rows, onBatch);
  }

  /** Call this before merging rows from sealed partials. */
  enableSlots(): void {
    this.#groups.groups.enableSlots();
  }

  /** See `VertexAccumulator.rowBlocks`. */
  *rowBlocks(): Iterable<RowBlock> {
    this.prune();
    for (const [table, { groups }] of this.tables.entries()) {
      for (const { start, end } of groups.blocks()) {
        yield { table, rows: this.#kernels.memory.bytes.subarray(start, end) };
      }
    }
  }

  /** Drops the rows and side-table rows that cannot affect the result. */
  prune(): void {
    this.rowLimit?.apply();
    for (const pruner of this.#pruners) pruner?.prune();
  }

  /** While a hash bucket is merged, other threads read these tables, so no row may move. */
  merge({ table, rows }: RowBlock, share = ALL_GROUPS): number {
    const target = this.tables[table];
    if (share === ALL_GROUPS) return target?.merger.mergeTrusted(rows, () => this.keepBounded()) ?? 0;
    // Each entry of a list has the position of its input row, which only one thread has scanned.
    if (this.schema.sides[table - 1]?.tableKind.name === "entries") target?.groups.stopIndexing();
    return target?.merger.mergeTrusted(rows, undefined, share) ?? 0;
  }

  /** See `MergeAccumulator.compactRows`. */
  compact({ table, rows }: RowBlock, share: GroupBucket): CompactedRows | undefined {
    let kept = 0;
    // The block may have grown since it was listed.
    const count = this.tables[table]?.groups.removeBlock(rows.byteOffset, (all) => {
      kept = this.merge({ table, rows: all }, share);
    });
    return count === undefined ? undefined : { rows: count, kept };
  }

  /** Merges a table's rows directly from storage. */
  mergeFrom(table: number, rows: TableInput, share: GroupBucket): void {
    this.tables[table]?.merger.mergeFrom(rows, () => this.keepBounded(), share);
  }

  /** See `VertexAccumulator.rowWriter`. */
  rowWriter(finish: FinishPlan, format: RowFormat): StreamedRows {
    return new StreamedRows(this.#kernels, this.#groups, () => this.rows(), finish, format);
  }

  /** Copies the chosen groups, given their handles from the latest call to {@link rows}. Returns a block for each table. */
  copyRows(chosen: GroupRowList): readonly RowBlock[] {
    const selected = this.#withSideRows(chosen);
    return this.tables.map(({ sealer }, table) => {
      const rows = new Uint8Array(sealer.bytesOf(selected[table] ?? []));
      sealer.writeSelected(selected[table] ?? [], rows);
      return { table, rows };
    });
  }

  /** See `VertexAccumulator.spilledRuns`. */
  spilledRuns(): SpilledRuns | undefined {
    if (this.#spill?.isSpilled !== true) return undefined;
    if (this.#isReloaded) for (const { groups } of this.tables) groups.reset();
    this.#isReloaded = false;
    this.#spill.spill();
    return this.#spill.runs;
  }

  /** Adopts the runs that another accumulator of the same plan spilled. */
  absorbRuns(runs: SpilledRuns): void {
    assert(this.#spill !== undefined, "if one thread spills, all threads have a memory budget");
    this.#spill.adopt(runs);
  }

  /** Returns the tables in the form needed for sealing, whether they are in memory or spilled. */
  rangedTables(): readonly RangedTable[] {
    this.rowLimit?.apply();
    const spill = this.#spill;
    if (spill === undefined || this.spilledRuns() === undefined) {
      this.prune();
      return this.tables.map((table) => ({ size: table.size, ranges: () => [table] }));
    }
    this.rowLimit?.checkSpillable();
    return this.tables.map((_, index) => spill.rangedTable(index, this.schema.groups, this.#pruners[index - 1]));
  }

  /** Seals a partial of only the chosen groups, given their handles from the latest call to {@link rows}. */
  sealRows(head: PartialHead, chosen: GroupRowList): Uint8Array {
    return sealSelected(head, this.tables, this.#withSideRows(chosen));
  }

  /** Returns the rows of the chosen groups in each table. */
  #withSideRows(chosen: GroupRowList): readonly (readonly GroupRow[])[] {
    const groups = [...chosen];
    return [groups, ...this.#sides.map((side) => groups.flatMap((group) => side.addressesOf(group)))];
  }

  /** See `VertexAccumulator.rows`. */
  rows(share = ALL_GROUPS): GroupRows {
    this.rowLimit?.apply();
    return new TableRows(this.#kernels, this.schema, this.#groups, this.#sides, share);
  }

  /** Returns the groups range by range if they were spilled, or undefined otherwise. */
  spilledGroups(): SpilledGroups | undefined {
    const [spill, budget] = [this.#spill, this.#budget];
    if (budget === undefined || spill === undefined || this.spilledRuns() === undefined) return undefined;
    this.#isReloaded = true;
    const counters = this.#sideRowCounters();
    const sides = this.#sides.map((side, index) => counters[index]?.index ?? side);
    const rows = (): GroupRows => new TableRows(this.#kernels, this.schema, this.#groups, sides);
    const pruners = this.code === undefined ? this.#pruners : [];
    const ranks = this.schema.sides.map((_, side) => ranksOfSide(this.schema, side));
    const finished = finishedSchemaOf(this.plan, this.schema);
    const { groups } = this.schema;
    return {
      count: () => spill.rangedTable(0, groups).size.rowCount,
      *ranges() {
        for (const _range of spill.ranges(groups, finished.listed.length, counters, pruners, ranks)) yield rows();
      },
      sorted: new SortedGroups(this.#kernels, budget.space, finished, this.#groups.groups),
    };
  }

  /** Drops the groups without clearing the spill space, which other plans may be using. */
  empty(): void {
    for (const { groups } of this.tables) groups.reset();
    this.#spill?.forget();
    this.#isReloaded = false;
  }

  reset(): void {
    this.empty();
    if (this.plan.rows !== undefined) this.#groups.groups.disableSlots();
    for (const { groups } of this.tables.slice(1)) groups.enableSlots();
    this.rowLimit?.reset();
    for (const pruner of this.#pruners) pruner?.reset();
    this.#spill?.reset();
  }

  /** Call this after adding rows. Spills if the budget is exceeded. Throws a SpillError. */
  keepBounded(): void {
    this.rowLimit?.keepBounded();
    for (const pruner of this.#pruners) pruner?.pruneGrown();
    this.#spillIfFull();
  }

  #spillIfFull(): void {
    if (this.#spill === undefined) return;
    const pruning = this.#pruners.map((pruner) => pruner?.workingBytes ?? 0);
    this.#spill.keepBounded(Math.max(0, ...pruning));
  }

  /** Creates a counter for each side table whose rows are only counted. */
  #sideRowCounters(): readonly (SideRowCounter | undefined)[] {
    return this.schema.sides.map((_, side) =>
      isOnlyCounted(this.schema, side)
        ? new SideRowCounter(this.#kernels, this.#groups, this.#batch, DEFAULT_SLOT_SEED)
        : undefined,
    );
  }
}
