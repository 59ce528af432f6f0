/** Implements {@link GroupRows} directly on a partial's tables. A row handle is the row's address. */

import type { Value } from "../../job/result.js";
import type { SortedBatches } from "../batches/row-batches.js";
import type { SideRows } from "../functions/aggregates/listed-aggregate.js";
import { unsignedNumber } from "../functions/aggregates/numbers.js";
import type { Kernels } from "../kernels/kernels.js";
import { ROW } from "../kernels/layout.js";
import type { SortKey } from "../plan.js";
import { ALL_GROUPS, type GroupBucket, isInBucket } from "./group-bucket.js";
import type {
  BatchColumns,
  GroupRow,
  GroupRowList,
  GroupRows,
  Partitioning,
  PartitionLimit,
  RankedRows,
} from "./group-rows.js";
import { KernelOrder, storeOrder } from "./kernel-order.js";
import { KeyReader } from "./key-reader.js";
import { ListedRows, listsOf } from "./listed-rows.js";
import type { PartialSchema, ResultPlace } from "./partial-schema.js";
import type { PartialTable } from "./partial-table.js";
import { PartitionBucket } from "./partition-bucket.js";
import type { SideIndex } from "./side-index.js";

export class TableRows extends KeyReader implements GroupRows {
  readonly #kernels: Kernels;
  readonly #schema: PartialSchema;
  readonly #groups: PartialTable;

  readonly #indexes: readonly SideIndex[];
  readonly #sides: readonly SideRowCursor[];
  /** Cached values of listed aggregates, by aggregate and row. */
  readonly #known: readonly Map<GroupRow, Value>[];
  /** Batches read each group once, after any sort. */
  #isCaching = true;
  readonly #share: GroupBucket;
  readonly #partitions: PartitionBucket | undefined;
  readonly #view: DataView;
  readonly #words: Uint32Array;

  /** `sides` must be in schema order. Rows outside the hash bucket are skipped, although `count` includes them. */
  constructor(
    kernels: Kernels,
    schema: PartialSchema,
    groups: PartialTable,
    sides: readonly SideIndex[],
    share = ALL_GROUPS,
  ) {
    // Build the indexes first, because that may grow the memory and invalidate views.
    for (const side of sides) side.build(share);
    const partitions = PartitionBucket.of(kernels, groups.schema, groups.groups, share);
    super(kernels, groups.schema);
    this.#kernels = kernels;
    this.#schema = schema;
    this.#groups = groups;
    this.#share = share;

    this.#known = schema.results.map(() => new Map());
    this.#partitions = partitions;
    this.#indexes = sides;
    this.#sides = sides.map((side) => new SideRowCursor(kernels, side));

    this.#view = kernels.memory.view;
    this.#words = new Uint32Array(kernels.memory.bytes.buffer);
  }

  get count(): number {
    return this.#groups.groups.rowCount;
  }

  hashOf(row: GroupRow): bigint {
    return this.#view.getBigUint64(row + ROW.hash, true);
  }

  *blocks(): Iterable<Uint8Array> {
    for (const { start, end } of this.#groups.groups.blocks()) yield this.#kernels.memory.bytes.subarray(start, end);
  }

  forEachRow(visit: (row: GroupRow) => void): void {
    const words = this.#words;
    const fixedBytes = this.#groups.groups.rowBytes(0);
    for (const { start, end } of this.#groups.groups.blocks()) {
      let row = start;
      while (row < end) {
        if (this.#isShared(row)) visit(row);
        const keyLength = words[(row + ROW.keyLength) >>> 2] ?? 0;
        row += fixedBytes + (((keyLength + 7) >>> 3) << 3);
      }
    }
  }

  aggregateValue(row: GroupRow, aggregate: number): Value {
    const result = this.#result(aggregate);
    if (result.kind === "listed") return this.#listedValue(row, result, aggregate);
    const { place } = result;
    return place.aggregate.value(this.#view, row + place.offset, place.argumentType);
  }

  rankByAggregate(aggregate: number): Iterable<RankedRows> | undefined {
    const result = this.#result(aggregate);
    if (result.kind === "listed") return undefined;
    const { place } = result;
    const kind = place.aggregate.rankKind(place.argumentType);
    if (kind === undefined) return undefined;
    const parts = this.#groups.rank(place.offset, kind);
    return this.#share === ALL_GROUPS ? parts : this.#sharedOf(parts);
  }

  firstInOrder(sortKeys: readonly SortKey[], wanted: number, partitioning?: Partitioning): GroupRowList | undefined {
    if (this.#share !== ALL_GROUPS && this.#partitions === undefined) return undefined;
    const { groups, schema } = this.#groups;
    const order = KernelOrder.of(this.#kernels, this.#schema, sortKeys);
    const partition = sortKeys.slice(0, partitioning?.keys ?? 0);
    // Numbers sort as quickly as their hashes.
    const isHashed = partition.some(
      ({ expression }) => expression.type === "string" || partitioning?.limit !== undefined,
    );
    if (partitioning === undefined || !isHashed || partition.some(({ expression }) => expression.kind !== "key"))
      return order?.first(groups, wanted, this.#partitions);
    const bucket = this.#partitions ?? PartitionBucket.of(this.#kernels, schema, groups, { ...ALL_GROUPS, partition });
    return bucket && order?.byPartition(groups, bucket.rankByHash, partitioning);
  }

  leadingRows(rows: GroupRowList, { partition, peers, limit }: PartitionLimit): GroupRowList | undefined {
    const { call, memory } = this.#kernels;
    const partitionOrder = storeOrder(this.#kernels, this.#schema, partition);
    const peerOrder = peers === undefined ? 0 : storeOrder(this.#kernels, this.#schema, peers);
    if (partitionOrder === undefined || peerOrder === undefined) return undefined;
    const list = memory.enlarge(undefined, rows.length * 4);
    const addresses = new Uint32Array(memory.bytes.buffer, list.address, rows.length);
    addresses.set(rows);
    const [table, maxRows] = [this.#groups.groups.address, Math.max(0, Math.min(limit, rows.length))];
    const count = call.keepLeadingRows(partitionOrder, peerOrder, table, list.address, rows.length, maxRows);
    memory.release(list);
    return addresses.slice(0, count);
  }

  batches(rows: GroupRowList | undefined, columns: BatchColumns): SortedBatches {
    this.#isCaching = false;
    const [kernels, { groups }] = [this.#kernels, this.#groups];
    const lists = rows === undefined ? this.#groups.lists(this.#share) : listsOf(kernels, groups, rows);
    return new ListedRows(kernels, this.#schema, groups, rows === undefined ? this.#indexes : [], columns, lists);
  }

  /** Filters by hash bucket after applying the bound, because few rows are within the bound. */
  *#sharedOf(parts: Iterable<RankedRows>): Iterable<RankedRows> {
    const isShared = (row: GroupRow): boolean => this.#isShared(row);
    for (const { count, rowsWithinBound } of parts) {
      yield { count, rowsWithinBound: (...range) => [...rowsWithinBound(...range)].filter(isShared) };
    }
  }

  #isShared(row: GroupRow): boolean {
    if (this.#partitions !== undefined) return this.#partitions.holds(row);
    return this.#share === ALL_GROUPS || isInBucket(this.#share, this.#words[(row + ROW.hashHigh) >>> 2] ?? 0);
  }

  aggregateNumber(row: GroupRow, aggregate: number): number {
    const result = this.#result(aggregate);
    if (result.kind === "accumulator") {
      const { place } = result;
      return place.aggregate.number(this.#view, row + place.offset, place.argumentType);
    }
    const value = this.#listedValue(row, result, aggregate);
    return value === null || typeof value === "string" ? Number.NaN : Number(value);
  }

  /** Cached per group, because sorting reads the value repeatedly. */
  #listedValue(row: GroupRow, result: Extract<ResultPlace, { readonly kind: "listed" }>, aggregate: number): Value {
    const known = this.#known[aggregate]?.get(row);
    if (known !== undefined) return known;
    const sideRows = this.#sides[result.side];
    if (sideRows === undefined) throw new RangeError(`the partial has no side table ${result.side}`);
    sideRows.moveTo(row);
    const value = result.aggregate.value(sideRows, result.type, result.parameters);
    if (this.#isCaching && result.aggregate.isReadOnce !== true) this.#known[aggregate]?.set(row, value);
    return value;
  }

  #result(aggregate: number): ResultPlace {
    const result = this.#schema.results[aggregate];
    if (result === undefined) throw new RangeError(`the plan has no aggregate ${aggregate}`);
    return result;
  }
}

/** A cursor over the side-table rows of one group at a time. */
class SideRowCursor implements SideRows {
  readonly memory: DataView;
  readonly #index: SideIndex;
  readonly #keys: KeyReader;
  readonly #sideRowKey: number;
  #start = 0;
  #end = 0;

  constructor(kernels: Kernels, index: SideIndex) {
    const { schema } = index.side;
    this.memory = kernels.memory.view;
    this.#index = index;
    this.#keys = new KeyReader(kernels, schema);
    this.#sideRowKey = schema.keys.length - 1;
  }

  moveTo(group: GroupRow): void {
    const { start, end } = this.#index.sideRowsOf(group);
    this.#start = start;
    this.#end = end;
  }

  get count(): number {
    if (!this.#index.use.isCounted) return this.#end - this.#start;
    let count = 0;
    for (let index = this.#start; index < this.#end; index += 1) {
      count += unsignedNumber(this.memory, this.#index.rowAt(index) + ROW.accumulators);
    }
    return count;
  }

  key(index: number): Value {
    return this.#keys.keyValue(this.#index.rowAt(this.#start + index), this.#sideRowKey);
  }

  compareTexts(left: number, right: number): number {
    const [first, second] = [this.#index.rowAt(this.#start + left), this.#index.rowAt(this.#start + right)];
    return this.#keys.compareTexts(first, second, this.#sideRowKey);
  }

  listJson(isQuoted: boolean): string | undefined {
    return this.#index.listJson({ start: this.#start, end: this.#end }, isQuoted);
  }

  accumulator(index: number): number {
    return this.#index.rowAt(this.#start + index) + ROW.accumulators;
  }
}
