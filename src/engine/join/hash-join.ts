/**
 * A Grace hash join. Each side has half of the memory, and spills in partitions by the hash of its join keys. The smaller
 * side is indexed, one range of partitions at a time if both have spilled. The other side is streamed past that index.
 * An ASOF JOIN always indexes its right side.
 */

import { assert } from "../../base/assert.js";
import { formatByteSize } from "../../base/byte-size.js";
import { getOrCreate } from "../../base/get-or-create.js";
import { Batch, type Column } from "../batches/batch.js";
import type { RowBatches } from "../batches/row-batches.js";
import { noFailures, type Step } from "../batches/step.js";
import { SORTED_ROW_BYTES } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, VECTOR } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { ExpressionCompiler } from "../operators/expressions.js";
import { SPILL_PARTITIONS } from "../partial/spilled-table.js";
import { type JoinStep, lastStageOf, type QueryPlan, type RowColumn } from "../plan.js";
import { type MemoryBudget, SpillError } from "../spill-space.js";
import { ClosestIndex } from "./closest-index.js";
import { JoinInput, type PartitionRange } from "./join-input.js";
import { type PairColumn, type PairSide, RowPairs } from "./row-pairs.js";

type RowQuery = Pick<QueryPlan, "map" | "finish">;

interface Side extends PairSide {
  /** Whether its rows without a match are part of the result or, in a SEMI JOIN, those with a match. */
  readonly isPreserved: boolean;
}

/** The `JoinCursor` of assembly/hash-join.ts. */
const CURSOR = { row: 0, candidate: 4, slots: 8, slotCount: 12, sizeBytes: 20 } as const;

export class HashJoin {
  readonly left: Side;
  readonly right: Side;
  readonly #batch: Batch;
  readonly #filter: JoinStep["filter"];
  readonly #sideBytes: number;
  readonly #columns: readonly PairColumn[];
  readonly #cursor: Address;
  #slots: Region | undefined;
  /** Set for an ASOF JOIN. */
  readonly #closest: ClosestIndex | undefined;
  /** The rest of ON, with the columns that it reads by their indexes. */
  readonly #condition: Column;
  readonly #conditionSteps: readonly Step[];
  readonly #conditionColumns = new Map<number, Column>();

  /** Takes over the memory of `kernels`. `columns` are those of `left`, followed by those of the join's right side. */
  constructor(kernels: Kernels, budget: MemoryBudget, left: RowQuery, join: JoinStep, columns: readonly RowColumn[]) {
    kernels.memory.releaseAll();
    const batch = new Batch(kernels);
    this.#batch = batch;
    this.#filter = join.filter;
    this.#sideBytes = Math.floor(budget.bytes / 2);
    const right = lastStageOf(join.right);
    const sideOf = (query: RowQuery, name: "left" | "right"): Side => ({
      input: new JoinInput(batch, { ...budget, bytes: this.#sideBytes }, query, join.keyCount),
      list: batch.newList(),
      isPreserved: join.keeps === name || join.keeps === "both" || (name === "left" && join.filter !== undefined),
    });
    this.left = sideOf(left, "left");
    this.right = sideOf(right, "right");
    this.#columns = [...columnsOf(this.left, left), ...columnsOf(this.right, right)];
    this.#cursor = kernels.memory.allocate(CURSOR.sizeBytes).address;
    const sides = [
      { ...this.left, columns: left.finish.columns },
      { ...this.right, columns: right.finish.columns },
    ] as const;
    this.#closest = join.closest && new ClosestIndex(kernels, ...sides, join.keyCount, join.closest);
    const compiler = new ExpressionCompiler(batch, {
      column: (name, type) => {
        const index = columns.findIndex((column) => column.name === name);
        return getOrCreate(this.#conditionColumns, index, () => batch.newColumn(type));
      },
    });
    this.#condition = compiler.compile(join.condition);
    this.#conditionSteps = compiler.takeSteps();
  }

  /**
   * Returns the joined rows, in no particular order, once both inputs are filled. Reading them may throw a SpillError.
   * `onStep` is called for each batch of pairs, even if none of them matches, and may throw to abort the join.
   */
  rows(onStep: () => void): RowBatches {
    const pairs = this.#pairs();
    const next = (): IteratorResult<number> => {
      onStep();
      return pairs.next();
    };
    return new RowPairs(this.#batch.kernels, this.#columns, { next });
  }

  /** Fills both lists with one batch of pairs at a time, and yields its size. */
  *#pairs(): Generator<number> {
    const keepMatches = this.#matchFilter();
    for (const { range, indexed } of this.#ranges()) {
      const probed = indexed === this.left ? this.right : this.left;
      indexed.input.load(range);
      this.#index(indexed.input);
      for (const _run of probed.input.loadRuns(range)) {
        for (const count of this.#equalKeys(probed, indexed)) {
          const kept = keepMatches(count);
          yield this.#filter === undefined ? kept : 0;
        }
        if (probed.isPreserved) yield* this.#preserved(probed, indexed);
      }
      if (indexed.isPreserved) yield* this.#preserved(indexed, probed);
    }
  }

  /** Divides the partitions into ranges in which one side fits in memory, and names that side. */
  *#ranges(): Iterable<{ readonly range: PartitionRange; readonly indexed: Side }> {
    const { left, right } = this;
    const isAsOf = this.#closest !== undefined;
    const [whole] = (isAsOf ? [right] : [right, left])
      .filter(({ input }) => !input.isSpilled)
      .sort((one, other) => one.input.rows.rowCount - other.input.rows.rowCount);
    if (whole !== undefined) {
      yield { range: [0, SPILL_PARTITIONS], indexed: whole };
      return;
    }
    if (isAsOf) left.input.spillAll();
    let [from, leftBytes, rightBytes] = [0, 0, 0];
    for (let partition = 0; partition < SPILL_PARTITIONS; partition += 1) {
      // The left side of an ASOF JOIN is never indexed.
      const leftAdded = isAsOf ? Number.POSITIVE_INFINITY : left.input.bytesOf(partition);
      const rightAdded = right.input.bytesOf(partition, isAsOf ? SORTED_ROW_BYTES : undefined);
      const smaller = Math.min(leftAdded, rightAdded);
      if (smaller > this.#sideBytes) throw isAsOf ? tooManyCandidates(smaller) : tooSkewed(smaller);
      if (Math.min(leftBytes + leftAdded, rightBytes + rightAdded) > this.#sideBytes) {
        yield { range: [from, partition], indexed: leftBytes < rightBytes ? left : right };
        [from, leftBytes, rightBytes] = [partition, 0, 0];
      }
      leftBytes += leftAdded;
      rightBytes += rightAdded;
    }
    yield { range: [from, SPILL_PARTITIONS], indexed: leftBytes < rightBytes ? left : right };
  }

  #index({ rows }: JoinInput): void {
    const { call, memory } = this.#batch.kernels;
    if (this.#closest !== undefined) {
      this.#setSlots(this.#closest.sort(), rows.rowCount);
      return;
    }
    const slotCount = 2 * rows.rowCount + 1;
    this.#slots = memory.enlarge(this.#slots, slotCount * 4);
    const { address } = this.#slots;
    memory.bytes.fill(0, address, address + slotCount * 4);
    this.#setSlots(address, slotCount);
    for (const { start, end } of rows.blocks()) call.indexJoinRows(this.#cursor, rows.address, start, end);
  }

  #setSlots(address: Address, count: number): void {
    const { view } = this.#batch.kernels.memory;
    view.setUint32(this.#cursor + CURSOR.slots, address, true);
    view.setUint32(this.#cursor + CURSOR.slotCount, count, true);
  }

  *#equalKeys({ input, list }: Side, indexed: Side): Iterable<number> {
    const { call } = this.#batch.kernels;
    const [cursor, table, closest] = [this.#cursor, input.rows.address, this.#closest];
    for (const { start, end } of input.rows.blocks()) {
      if (closest !== undefined) {
        yield* this.#listAll(start, end, () => closest.findPairs(cursor, end));
        continue;
      }
      call.prefetchJoinRows(cursor, table, start, end);
      yield* this.#listAll(start, end, () =>
        call.findJoinPairs(cursor, input.keys, indexed.input.keys, table, end, list, indexed.list, BATCH_ROWS),
      );
    }
  }

  *#preserved({ input: { rows }, list }: Side, other: Side): Iterable<number> {
    const { call, memory } = this.#batch.kernels;
    const isMatched = Number(this.#filter === "semi");
    memory.bytes.fill(0, other.list, other.list + BATCH_ROWS * 4);
    for (const { start, end } of rows.blocks()) {
      yield* this.#listAll(start, end, () =>
        call.listJoinRows(this.#cursor, rows.address, isMatched, end, list, BATCH_ROWS),
      );
    }
  }

  /** Calls `list` until it has moved the cursor from `start` to `end`, and yields its results. */
  *#listAll(start: Address, end: Address, list: () => number): Iterable<number> {
    const { memory } = this.#batch.kernels;
    memory.view.setUint32(this.#cursor + CURSOR.row, start, true);
    memory.view.setUint32(this.#cursor + CURSOR.candidate, 0, true);
    while (memory.view.getUint32(this.#cursor + CURSOR.row, true) < end) yield list();
  }

  /** Returns a function that removes the listed pairs that fail the condition, and returns how many remain. */
  #matchFilter(): (count: number) => number {
    const { kernels, live } = this.#batch;
    const { call, memory } = kernels;
    const lists = [this.left.list, this.right.list] as const;
    let listed = 0;
    const pairs = new RowPairs(kernels, this.#columns, { next: () => ({ value: listed }) });
    const indexes = [...this.#conditionColumns.keys()];
    return (count) => {
      listed = count;
      let kept = 0;
      // Long strings divide the pairs into several batches.
      for (let from = 0; from < count; ) {
        const { rows } = pairs.advance(indexes, BATCH_TEXT_BYTES);
        for (const [index, { vector }] of this.#conditionColumns) {
          const { values, nulls } = pairs.column(index, pairs.texts.byteOffset);
          memory.write(values, memory.view.getUint32(vector + VECTOR.values, true));
          memory.write(nulls, memory.view.getUint32(vector + VECTOR.nulls, true));
        }
        memory.bytes.fill(1, live, live + rows);
        for (const step of this.#conditionSteps) step(rows, noFailures());
        kept = call.keepJoinPairs(this.#condition.vector, ...lists, from, rows, kept);
        from += rows;
      }
      return kept;
    };
  }
}

const columnsOf = (side: PairSide, { finish }: RowQuery): readonly PairColumn[] =>
  finish.columns.map(({ expression }) => {
    assert(expression.kind === "key", "the side of a join outputs its keys");
    return { ...side, key: expression.index };
  });

const tooSkewed = (bytes: number): SpillError =>
  new SpillError(
    "memory",
    `Both sides of a JOIN have ${formatByteSize(Math.ceil(bytes))} of rows for the same keys: join on a more selective key, filter the sides, or raise --memory`,
  );

const tooManyCandidates = (bytes: number): SpillError =>
  new SpillError(
    "memory",
    `The right side of an ASOF JOIN has ${formatByteSize(Math.ceil(bytes))} of rows for the same keys: add an equality to ON, filter that side, or raise --memory`,
  );
