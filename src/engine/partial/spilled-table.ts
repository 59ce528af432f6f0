/**
 * The spilled rows of one table. Each run is partitioned by the top bits of the row hash, so that any hash range can be
 * reloaded from all runs without reading the rest.
 */

import type { GroupTable } from "../kernels/group-table.js";
import type { Kernels } from "../kernels/kernels.js";
import { SORT_COUNTER_BYTES, SORT_ENTRY_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { SpillHandle, SpillSpace } from "../spill-space.js";
import type { RowMerger } from "./row-merger.js";
import type { TableInput } from "./row-window.js";

/** Partitions per run, which is the fan-out of one radix sort pass. */
export const SPILL_PARTITIONS = 2048;
const PART_SHIFT = 64 - 11;
/** Approximate number of rows sorted at once. The memory for this is not counted against the budget. */
const RUN_ROWS = 2 ** 18;
const GATHER_BYTES = 1024 * 1024;

/** Describes a run, in the form that is sent between threads. */
export interface SpilledRun {
  readonly handle: SpillHandle;
  /** Offset of the run in its spill space. */
  readonly position: number;
  readonly rowCount: number;
  /** The end offset of each partition, relative to the start of the run. */
  readonly partEnds: Float64Array;
}

/** Writes a {u64 order, u64 row} entry for each row in [start, end). Returns the address just past the last entry. */
export type ListEntries = (start: number, end: number, entries: number) => number;

/** Writes runs for any table. Its working memory is allocated on first use. */
export class RunWriter {
  readonly #kernels: Kernels;
  readonly #space: SpillSpace;
  #counters: Region | undefined;
  #entries: Region | undefined;
  #scratch: Region | undefined;
  #gathered: Region | undefined;
  #used = 0;

  constructor(kernels: Kernels, space: SpillSpace) {
    this.#kernels = kernels;
    this.#space = space;
  }

  /** Writes all rows of a table as runs, in the order given by `list`. The table is unchanged. Throws a SpillError. */
  write(table: GroupTable, list: ListEntries): readonly SpilledRun[] {
    const { memory } = this.#kernels;
    this.#counters ??= memory.allocate(SORT_COUNTER_BYTES + 4);
    this.#gathered ??= memory.allocate(GATHER_BYTES);
    const blocks = table.blocks();
    const minRowBytes = table.rowBytes(0);
    const runs: SpilledRun[] = [];
    for (let from = 0; from < blocks.length; ) {
      let end = from;
      let maxRows = 0;
      while (end < blocks.length && maxRows < RUN_ROWS) {
        const block = blocks[end];
        maxRows += block === undefined ? 0 : Math.ceil((block.end - block.start) / minRowBytes);
        end += 1;
      }
      const { entries } = this.#listing(maxRows);
      let top = entries.address;
      for (const block of blocks.slice(from, end)) top = list(block.start, block.end, top) >>> 0;
      runs.push(this.#writeRun(table, (top - entries.address) / SORT_ENTRY_BYTES));
      from = end;
    }
    return runs;
  }

  /** Allocates entry and scratch space for `rows` rows. */
  #listing(rows: number): { readonly entries: Region; readonly scratch: Region } {
    const sizeBytes = Math.max(rows, 1) * SORT_ENTRY_BYTES;
    const { memory } = this.#kernels;
    this.#entries = memory.enlarge(this.#entries, sizeBytes);
    this.#scratch = memory.enlarge(this.#scratch, sizeBytes);
    return { entries: this.#entries, scratch: this.#scratch };
  }

  #writeRun(table: GroupTable, rowCount: number): SpilledRun {
    const { call, memory } = this.#kernels;
    const { entries, scratch } = this.#listing(rowCount);
    const counters = this.#counters?.address ?? 0;
    // After this call, each counter holds the end index of its partition.
    call.scatterByDigit(entries.address, scratch.address, rowCount, PART_SHIFT, counters);
    const entryEnds = new Uint32Array(memory.bytes.slice(counters, counters + SPILL_PARTITIONS * 4).buffer);
    const partEnds = new Float64Array(SPILL_PARTITIONS);
    let position: number | undefined;
    let flushed = 0;
    const flush = (): void => {
      const { address } = this.#gatherRegion();
      const at = this.#space.append(memory.bytes.subarray(address, address + this.#used));
      position ??= at;
      flushed += this.#used;
      this.#used = 0;
    };
    this.#used = 0;
    let from = 0;
    for (const [part, end] of entryEnds.entries()) {
      while (from < end) {
        from = this.#gather(table, scratch.address, from, end);
        if (from < end) flush();
      }
      partEnds[part] = flushed + this.#used;
    }
    flush();
    return { handle: this.#space.handle, position: position ?? 0, rowCount, partEnds };
  }

  /**
   * Appends the rows of entries [from, end) to the gather buffer until it is full. Returns the index of the first entry
   * not copied.
   */
  #gather(table: GroupTable, entries: number, from: number, end: number): number {
    const { call, memory } = this.#kernels;
    const written = (this.#counters?.address ?? 0) + SORT_COUNTER_BYTES;
    const { address, sizeBytes } = this.#gatherRegion();
    const top = address + this.#used;
    const next = call.gatherRows(table.address, entries, from, end, top, sizeBytes - this.#used, written) >>> 0;
    if (next === from && this.#used === 0) {
      this.#gathered = memory.allocate(sizeBytes * 2);
      return this.#gather(table, entries, from, end);
    }
    this.#used += memory.view.getUint32(written, true);
    return next;
  }

  #gatherRegion(): Region {
    this.#gathered ??= this.#kernels.memory.allocate(GATHER_BYTES);
    return this.#gathered;
  }
}

/** All runs of a table, from any thread. */
export class SpilledTable {
  readonly #space: SpillSpace;
  readonly #runs: SpilledRun[] = [];

  /** `space` can be any spill space of this process. */
  constructor(space: SpillSpace) {
    this.#space = space;
  }

  get runs(): readonly SpilledRun[] {
    return this.#runs;
  }

  add(runs: readonly SpilledRun[]): void {
    this.#runs.push(...runs);
  }

  clear(): void {
    this.#runs.length = 0;
  }

  /** Returns the size of a partition across all runs. A key that occurs in several runs is counted in each. */
  sizeOf(part: number): { readonly bytes: number; readonly rows: number } {
    let bytes = 0;
    let rows = 0;
    for (const run of this.#runs) {
      const partBytes = endOf(run, part) - endOf(run, part - 1);
      bytes += partBytes;
      if (partBytes > 0) rows += (partBytes / endOf(run, SPILL_PARTITIONS - 1)) * run.rowCount;
    }
    return { bytes, rows };
  }

  /** Merges the rows of partitions [from, end) into a table. */
  mergePartitions(from: number, end: number, merger: RowMerger): void {
    for (const input of this.inputsOf(from, end)) merger.mergeFrom(input);
  }

  /** Returns the rows of partitions [from, end) in each run. */
  inputsOf(from: number, end: number): readonly TableInput[] {
    return this.#runs.map((run) => {
      const start = endOf(run, from - 1);
      const length = endOf(run, end - 1) - start;
      return {
        rows: {
          length,
          copyTo: (target, offset) => this.#space.read(run.handle, target, run.position + start + offset),
        },
      };
    });
  }
}

const endOf = ({ partEnds }: SpilledRun, part: number): number => (part < 0 ? 0 : (partEnds[part] ?? 0));
