/**
 * Computes the value of one vertex on a thread. Ranges are scanned and partials are merged into it, and it is then
 * sealed as a partial or read in place. It owns its kernels' memory until another accumulator is created on the same
 * kernels.
 */

import { assert } from "../base/assert.js";
import { canonicalJson } from "../base/canonical-json.js";
import type { Digest } from "../base/ids.js";
import { droppedField } from "../job/dropped-values.js";
import { addCounters, NO_COUNTERS, type ScanCounters } from "../job/result.js";
import type { Accumulator, FoundGroups, PlanFamily } from "./accumulator.js";
import { Batch } from "./batches/batch.js";
import type { ByteReader } from "./byte-reader.js";
import type { RowFormat } from "./finish/row-layout.js";
import type { StreamedRows } from "./finish/streamed-rows.js";
import type { Kernels } from "./kernels/kernels.js";
import type { UnparsedLine } from "./operators/first-unparsed.js";
import type { FedRows } from "./operators/row-feeder.js";
import { ALL_GROUPS, type GroupBucket } from "./partial/group-bucket.js";
import type { GroupRowList, GroupRows } from "./partial/group-rows.js";
import { isPackedPartial, openEnds, openPartial, type PartialHead, verifyChecksum } from "./partial/partial-format.js";
import type { SpilledRuns } from "./partial/partial-spill.js";
import type { RowSchema } from "./partial/row-schema.js";
import { type RowSource, rangeOf, sourceOf } from "./partial/row-source.js";
import type { TableInput } from "./partial/row-window.js";
import { PendingPartial } from "./partial/seal-partial.js";
import { DerivedGroups } from "./pipeline/derived-groups.js";
import {
  type CompactedRows,
  DEFAULT_SLOT_SEED,
  PlanGroups,
  type RowBlock,
  type SpilledGroups,
  type TablePlace,
} from "./pipeline/plan-groups.js";
import { type ChooseGroups, mergeChosen, mergePacked, streamedTableOf } from "./pipeline/streamed-groups.js";
import { type FinishPlan, inputOrderLimit, type MapPlan, mapPlanDigest, type RowColumn } from "./plan.js";
import { RangeScanner, type VertexRange } from "./range-scanner.js";
import type { ScanEvents } from "./scan-events.js";
import { type MemoryBudget, sharedBudget } from "./spill-space.js";

export class VertexAccumulator implements Accumulator {
  readonly budgetBytes: number | undefined;
  readonly #plan: MapPlan;
  readonly #batch: Batch;
  readonly #scanner: RangeScanner;
  /** The main plan's groups, followed by those of the plans that share its scan. Identical plans share one entry. */
  readonly #groupings: readonly PlanGroups[];
  /** One entry for each plan that shares the scan. */
  readonly #also: readonly PlanGroups[];
  readonly #groups: PlanGroups;
  readonly #derived: DerivedGroups;
  /** All tables, indexed by the table numbers used in blocks, runs and partials. */
  readonly #places: readonly TablePlace[];
  #knownDigest: Digest | undefined;
  #counters: ScanCounters = NO_COUNTERS;
  #coverageBytes = 0;
  #firstUnparsed: UnparsedLine | undefined;

  /**
   * Takes over the memory of `kernels`, which invalidates earlier accumulators on them. `slotSeed` should be secret if
   * the keys are untrusted. Groups that exceed `budget` are spilled; without a budget, all stay in memory. Throws a
   * `PlanError` if the kernels do not support the plan.
   */
  constructor(kernels: Kernels, plan: MapPlan, slotSeed = DEFAULT_SLOT_SEED, budget?: MemoryBudget) {
    this.#plan = plan;
    kernels.memory.releaseAll();
    this.#batch = new Batch(kernels);
    const also = plan.also ?? [];
    const heldBytes = (): number => this.#groupings.reduce((sum, one) => sum + one.heldBytes, 0);
    this.budgetBytes = budget?.bytes;
    const share = budget && sharedBudget(budget, 1 + also.length, heldBytes);
    const groupsOf = (one: MapPlan): PlanGroups => new PlanGroups(this.#batch, one, slotSeed, share);
    this.#groups = groupsOf(plan);
    const written = also.map((one) => [canonicalJson(one), one] as const);
    const found = new Map([...new Map(written)].map(([text, one]) => [text, groupsOf(one)]));
    this.#groupings = [this.#groups, ...found.values()];
    this.#also = written.flatMap(([text]) => found.get(text) ?? []);
    this.#derived = new DerivedGroups(this.#batch, [...found.values()]);
    this.#scanner = new RangeScanner(this.#batch, this.#groupings, this.#derived, this);
    this.#places = this.#groupings.flatMap((grouping) => grouping.tables.map((_, table) => ({ grouping, table })));
  }

  /**
   * Computed lazily, because Node's hash functions take 3 ms to load and a thread that only scans does not need them.
   */
  get #planDigest(): Digest {
    this.#knownDigest ??= mapPlanDigest(this.#plan);
    return this.#knownDigest;
  }

  get counters(): ScanCounters {
    const { findings } = this.#counters;
    if (findings === undefined || inputOrderLimit(this.#plan) === undefined) return this.#counters;
    return { ...this.#counters, findings: this.#groups.rowLimit?.findingsWithinLimit(findings) ?? findings };
  }

  get coverageBytes(): number {
    return this.#coverageBytes;
  }

  get firstUnparsed(): UnparsedLine | undefined {
    return this.#firstUnparsed;
  }

  get groupCount(): number {
    return this.#groupings.reduce((sum, { count }) => sum + count, 0);
  }

  foundBy(plans: readonly number[]): readonly FoundGroups[] {
    const { counters } = this;
    const groupings = plans.flatMap((plan) => this.#also[plan] ?? []);
    this.#derived.fill(groupings);
    return groupings.map((grouping) => ({
      counters,
      rows: (share) => grouping.rows(share),
      spilledGroups: () => grouping.spilledGroups(),
    }));
  }

  get families(): readonly PlanFamily[] {
    const bases = this.#also.map((grouping) => this.#derived.baseOf(grouping));
    return [...new Set(bases)].map((base) => ({
      plans: bases.flatMap((one, plan) => (one === base ? [plan] : [])),
      tables: this.#places.flatMap(({ grouping }, table) => (grouping === base ? [table] : [])),
    }));
  }

  get isDivisible(): boolean {
    return this.#groupings.length === 1 && this.#groups.isDivisible;
  }

  scan(reader: ByteReader, range: VertexRange, events: ScanEvents = {}): number {
    this.#derived.invalidate();
    return this.#scanner.scan(reader, range, events);
  }

  keysReadIn(range: VertexRange): readonly string[] | undefined {
    return this.#scanner.keysReadIn(range);
  }

  scanFiles<File extends VertexRange>(
    files: readonly File[],
    open: (file: File) => ByteReader,
    events: ScanEvents = {},
  ): number {
    this.#derived.invalidate();
    return this.#scanner.scanFiles(files, open, events);
  }

  endScan(): void {
    this.#groups.code?.endScan();
  }

  feed(columns: readonly RowColumn[], rows: FedRows): number {
    const { malformedFields, dropped } = this.#groups.feed(columns, rows);
    this.addCounters({ ...NO_COUNTERS, ...droppedField(dropped) });
    return malformedFields;
  }

  absorb(partial: Uint8Array, share = ALL_GROUPS): void {
    if (isPackedPartial(partial)) {
      this.validate(sourceOf(partial));
      this.absorbFrom(sourceOf(partial), [share]);
      return;
    }
    const opened = openPartial(partial, this.#planDigest, this.#schemas);
    for (const [table, { rows, rowCount }] of opened.tables.entries()) this.#checkRows(table, sourceOf(rows), rowCount);
    for (const grouping of this.#groupings) grouping.enableSlots();
    for (const [table, { rows }] of opened.tables.entries()) this.#merge({ table, rows }, share);
    if (share.index === 0) this.addCounters(opened.counters, opened.coverageBytes);
  }

  validate(partial: RowSource): void {
    const { tables, isPacked } = openEnds(partial, this.#planDigest, this.#schemas);
    verifyChecksum(partial);
    if (isPacked) return;
    for (const [table, place] of tables.entries()) this.#checkRows(table, rangeOf(partial, place), place.rowCount);
  }

  #checkRows(index: number, rows: RowSource, rowCount: number): void {
    const { grouping, table } = this.#placeOf(index);
    grouping.tables[table]?.merger.check(rows, rowCount);
  }

  absorbFrom(partial: RowSource, shares: readonly GroupBucket[] = [ALL_GROUPS]): void {
    this.#derived.invalidate();
    const opened = openEnds(partial, this.#planDigest, this.#schemas);
    for (const grouping of this.#groupings) grouping.enableSlots();
    for (const [index, whole] of opened.tables.entries()) {
      const { grouping, table } = this.#placeOf(index);
      // Skip before calling `rowsOf`, because the source verifies that every requested range is read.
      if (this.#derived.has(grouping)) continue;
      const packedRows = opened.isPacked ? whole.rowCount : undefined;
      for (const share of shares)
        grouping.mergeFrom(
          table,
          { rows: rangeOf(partial, partial.rowsOf?.(index, share) ?? whole), packedRows },
          share,
        );
    }
    if (shares.some(({ index }) => index === 0)) this.addCounters(opened.counters, opened.coverageBytes);
  }

  get isStreamable(): boolean {
    return streamedTableOf(this.#groups) !== undefined;
  }

  streamChosen(partials: readonly RowSource[], share: GroupBucket, choose: ChooseGroups): boolean {
    const table = streamedTableOf(this.#groups);
    return table !== undefined && mergeChosen(this.#groups, table, this.#beginStream(partials, share), share, choose);
  }

  streamPacked(partials: readonly RowSource[], share: GroupBucket, maxBytes: number): Uint8Array | undefined {
    const table = streamedTableOf(this.#groups);
    if (table === undefined) return undefined;
    const inputs = this.#beginStream(partials, share);
    return mergePacked(this.#head, table, inputs, share, maxBytes);
  }

  /** Adds the counters of the partials, and returns their rows around a bucket. */
  #beginStream(partials: readonly RowSource[], share: GroupBucket): readonly TableInput[] {
    return partials.flatMap((partial) => {
      const { tables, isPacked, counters, coverageBytes } = openEnds(partial, this.#planDigest, this.#schemas);
      if (share.index === 0) this.addCounters(counters, coverageBytes);
      return tables.map((whole) => ({
        rows: rangeOf(partial, partial.rowsOf?.(0, share) ?? whole),
        packedRows: isPacked ? whole.rowCount : undefined,
      }));
    });
  }

  *rowBlocks(): Iterable<RowBlock> {
    let before = 0;
    for (const grouping of this.#groupings) {
      const blocks = this.#derived.has(grouping) ? [] : grouping.rowBlocks();
      for (const { table, rows } of blocks) yield { table: before + table, rows };
      before += grouping.tables.length;
    }
  }

  absorbRows(block: RowBlock, share = ALL_GROUPS): number {
    assert(
      block.rows.buffer !== this.#batch.kernels.memory.memory.buffer,
      "an accumulator does not absorb its own rows",
    );
    const { grouping, table } = this.#placeOf(block.table);
    grouping.tables[table]?.groups.raiseLoadLimit();
    return this.#merge(block, share);
  }

  compactRows(block: RowBlock, share: GroupBucket): CompactedRows | undefined {
    const { grouping, table } = this.#placeOf(block.table);
    return grouping.compact({ table, rows: block.rows }, share);
  }

  rowWriter(finish: FinishPlan, format: RowFormat): StreamedRows {
    return this.#groups.rowWriter(finish, format);
  }

  copyRows(chosen: GroupRowList): readonly RowBlock[] {
    return this.#groups.copyRows(chosen);
  }

  spilledRuns(): SpilledRuns | undefined {
    const runs = this.#groupings.map((grouping) => (this.#derived.has(grouping) ? undefined : grouping.spilledRuns()));
    if (runs.every((ofOne) => ofOne === undefined)) return undefined;
    return this.#groupings.flatMap(({ tables }, index) => runs[index] ?? tables.map(() => []));
  }

  absorbRuns(runs: SpilledRuns): void {
    this.#derived.invalidate();
    let before = 0;
    for (const grouping of this.#groupings) {
      const end = before + grouping.tables.length;
      grouping.absorbRuns(runs.slice(before, end));
      before = end;
    }
  }

  addCounters(counters: ScanCounters, coverageBytes = counters.bytes): void {
    this.#counters = addCounters(this.#counters, counters);
    this.#coverageBytes += coverageBytes;
  }

  noteUnparsed(found: UnparsedLine | undefined): void {
    if (found === undefined) return;
    if (this.#firstUnparsed === undefined || found.position < this.#firstUnparsed.position) this.#firstUnparsed = found;
  }

  seal(): Uint8Array {
    return this.beginSeal().toBytes();
  }

  beginSeal(): PendingPartial {
    this.#derived.fill(this.#also);
    const tables = this.#groupings.flatMap((grouping) => grouping.rangedTables());
    // The counters may depend on the rows that are left, so the head is read last.
    return new PendingPartial(this.#batch.kernels, this.#head, tables);
  }

  get #schemas(): readonly RowSchema[] {
    return this.#groupings.flatMap(({ schema }) => schema.tables);
  }

  sealRows(chosen: GroupRowList): Uint8Array {
    return this.#groups.sealRows(this.#head, chosen);
  }

  get #head(): PartialHead {
    const contents = { counters: this.counters, coverageBytes: this.#coverageBytes };
    return { planDigest: this.#planDigest, contents };
  }

  rows(share = ALL_GROUPS): GroupRows {
    return this.#groups.rows(share);
  }

  spilledGroups(): SpilledGroups | undefined {
    return this.#groups.spilledGroups();
  }

  reset(): void {
    this.#derived.invalidate();
    for (const grouping of this.#groupings) grouping.reset();
    this.#counters = NO_COUNTERS;
    this.#coverageBytes = 0;
    this.#firstUnparsed = undefined;
    this.#scanner.reset();
  }

  #merge(block: RowBlock, share = ALL_GROUPS): number {
    const { grouping, table } = this.#placeOf(block.table);
    this.#derived.invalidate();
    if (this.#derived.has(grouping)) return 0;
    return grouping.merge({ table, rows: block.rows }, share);
  }

  #placeOf(table: number): TablePlace {
    const place = this.#places[table];
    assert(place !== undefined, `the plans have a table ${table}`);
    return place;
  }
}
