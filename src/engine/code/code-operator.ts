/**
 * Connects a plan's tables to user code. During a scan, it sends the selected rows to `map` and adds the pairs that come back.
 * After scans and merges, it has `reduce` replace the values of each key with one.
 */

import type { Batch, Column } from "../batches/batch.js";
import { RowFeeder } from "../operators/row-feeder.js";
import { partialSchemaOf } from "../partial/partial-schema.js";
import type { PartialTable } from "../partial/partial-table.js";
import type { CodePlan, MapPlan, RowColumn } from "../plan.js";
import { PAIR_COLUMNS, PAIR_COUNTS, PAIRS_BY_KEY } from "./code-plan.js";
import { CodeProcess } from "./code-process.js";
import { REQUEST } from "./code-protocol.js";
import { LineBatches } from "./line-batches.js";
import { exchangeLines } from "./reduce-lines.js";
import { RepeatedKeys } from "./repeated-keys.js";
import { RowPacker } from "./row-packer.js";

const MIB = 2 ** 20;
/** A larger combiner saves little, and its lookups miss the CPU's caches. */
const MAX_COMBINER_BYTES = 64 * MIB;
/** The number of requests queued for the process, so that it rarely waits for the scan. */
const MAX_PENDING = 2;
/** Minimum growth of the side table between two passes of `reduce`. */
const SLACK_BYTES = 8 * MIB;

export class CodeOperator {
  readonly #code: CodePlan;
  readonly #memoryBytes: number;
  readonly #columns: readonly RowColumn[];
  readonly #side: PartialTable;
  readonly #packer: RowPacker;
  readonly #repeated: RepeatedKeys;
  readonly #pairs: RowFeeder;
  readonly #sideRows: RowFeeder;
  readonly #onAdded: () => void;
  /** The process of the current scan, whose combiner holds pairs that are not in the tables yet. */
  #scanning: CodeProcess | undefined;
  #nextBytes = SLACK_BYTES;

  /** `memoryBytes` is the share of the process. `onAdded` is called after pairs have been added, and may spill the tables. */
  constructor(
    batch: Batch,
    [groups, side]: readonly [PartialTable, PartialTable],
    {
      code,
      memoryBytes,
      slotSeed,
    }: { readonly code: CodePlan; readonly memoryBytes: number; readonly slotSeed: bigint },
    onAdded: () => void,
  ) {
    const feederOf = (tables: readonly PartialTable[], plan: MapPlan): RowFeeder =>
      new RowFeeder(batch, tables, partialSchemaOf(plan), plan, PAIR_COLUMNS);
    this.#code = code;
    this.#memoryBytes = memoryBytes;
    this.#columns = code.columns.map(({ name, expression: { type } }) => ({ name, type }));
    this.#side = side;
    this.#packer = new RowPacker(batch);
    this.#repeated = new RepeatedKeys(batch, groups, side, slotSeed);
    this.#pairs = feederOf([groups, side], PAIRS_BY_KEY);
    this.#sideRows = feederOf([side], PAIR_COUNTS);
    this.#onAdded = onAdded;
  }

  /** Queues the first `rows` of the batch's selection for `map`. `columns` starts with their positions. */
  addRows(file: string, rows: number, columns: readonly Column[]): void {
    this.#scanning ??= CodeProcess.acquire(this.#code, this.#memoryBytes);
    const combinerBytes = Math.min(MAX_COMBINER_BYTES, this.#memoryBytes / 4 || MAX_COMBINER_BYTES);
    this.#packer.add({ file, rows, columns: this.#columns, combinerBytes }, columns);
  }

  /** Adds the pairs of all rows to the tables. Throws a `CodeError`. */
  endScan(): void {
    const child = this.#scanning;
    child?.send(REQUEST.map, this.#packer.take(), this.#addPairs);
    child?.send(REQUEST.flush, [], this.#addPairs);
    child?.release();
    this.#scanning = undefined;
  }

  readonly #addPairs = (lines: Buffer): void => {
    this.#pairs.feedBatches(new LineBatches([lines], PAIR_COLUMNS.length), this.#onAdded);
  };

  /** Call this between batches. Sends the queued rows, and reduces when the side table has doubled. Throws a `CodeError`. */
  pruneGrown(): void {
    if (this.#packer.isFull) {
      this.#scanning?.send(REQUEST.map, this.#packer.take(), this.#addPairs);
      this.#scanning?.wait(MAX_PENDING);
    }
    if (this.#side.groups.arenaBytes < this.#nextBytes) return;
    this.prune();
    this.#nextBytes = 2 * this.#side.groups.arenaBytes + SLACK_BYTES;
  }

  /** Approximate upper bound on the memory that {@link prune} needs in addition to the side table. */
  get workingBytes(): number {
    return this.#side.groups.heldBytes;
  }

  /** Leaves one row per key in the side table. Throws a `CodeError`. */
  prune(): void {
    this.#scanning?.wait();
    const split = this.#repeated.split();
    if (split === undefined) return;
    const child = this.#scanning ?? CodeProcess.acquire(this.#code, this.#memoryBytes);
    const reduced = [...exchangeLines(child, REQUEST.combine, split.lines)];
    if (child !== this.#scanning) child.release();
    this.#side.groups.reset();
    this.#side.merger.mergeTrusted(split.singles);
    this.#sideRows.feedBatches(new LineBatches(reduced, PAIR_COLUMNS.length), () => undefined);
  }

  /** Call this after the tables have been emptied. Abandons an unfinished scan. */
  reset(): void {
    this.#scanning = undefined;
    this.#packer.take();
    this.#nextBytes = SLACK_BYTES;
  }
}
