/** One table of a partial under construction, with its merger and sealer. */

import type { Batch } from "../batches/batch.js";
import { GroupTable } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { GroupBucket } from "./group-bucket.js";
import type { RankedRows } from "./group-rows.js";
import type { TableSize } from "./partial-format.js";
import { RowMerger } from "./row-merger.js";
import type { RowSchema } from "./row-schema.js";
import type { TableInput } from "./row-window.js";
import { Sealer } from "./seal.js";
import { SideRowGroups } from "./side-row-groups.js";
import { SortedMerge, type TakeRows } from "./sorted-merge.js";

/** Per row: a double, the row's address, and space for the address of a row within the bound. */
const RANK_BYTES = 16;

export class PartialTable {
  readonly schema: RowSchema;
  readonly groups: GroupTable;
  readonly merger: RowMerger;
  readonly sealer: Sealer;
  readonly kernels: Kernels;
  readonly #batch: Batch;
  #ranks: Region | undefined;

  /**
   * `slotSeed` and `hasSlots` are passed to the {@link GroupTable}. For a side table, `groupSchema` is the group
   * table's schema.
   */
  constructor(
    kernels: Kernels,
    schema: RowSchema,
    batch: Batch,
    slotSeed: bigint,
    { hasSlots = true, groupSchema }: { readonly hasSlots?: boolean; readonly groupSchema?: RowSchema } = {},
  ) {
    this.kernels = kernels;
    this.#batch = batch;
    this.schema = schema;
    this.groups = new GroupTable(kernels, schema.accumulatorBytes, slotSeed, hasSlots);
    const sideRows = groupSchema && new SideRowGroups(kernels, groupSchema, schema);
    this.merger = new RowMerger(kernels, this.groups, schema, batch, sideRows);
    this.sealer = new Sealer(kernels, this.groups, sideRows);
  }

  /** See {@link SortedMerge.run}. The table itself does not change. */
  mergeSorted(inputs: readonly TableInput[], share: GroupBucket, take: TakeRows): boolean {
    return new SortedMerge(this, this.#batch, inputs).run(share, take);
  }

  /** Ranks all rows by an accumulator that `rankRows` reads as `kind`. Works one block at a time for cache locality. */
  *rank(offset: number, kind: number): Iterable<RankedRows> {
    const { memory, call } = this.kernels;
    for (const { start, end } of this.groups.blocks()) {
      const maxRows = Math.ceil((end - start) / this.groups.rowBytes(0));
      this.#ranks = memory.enlarge(this.#ranks, maxRows * RANK_BYTES);
      const values = this.#ranks.address;
      const rows = values + maxRows * 8;
      const ahead = rows + maxRows * 4;
      yield {
        count: call.rankRows(this.groups.address, start, end, offset, kind, rows, values),
        rowsWithinBound: (from, to, { sign, missing }, worst) => {
          const found = call.rowsWithinBound(rows, values, from, to, sign, missing, worst, ahead);
          return new Uint32Array(memory.bytes.buffer, ahead, found);
        },
      };
    }
  }

  /** Yields the row addresses of a hash bucket, at most one batch at a time. Each list is valid until the next. */
  *lists(share: GroupBucket): Generator<{ readonly rows: Address; readonly count: number }, void> {
    const { probe, sources } = this.#batch;
    const { address } = this.groups;
    for (const { start, end } of this.groups.blocks()) {
      for (let from = start; from < end; from = this.groups.probedTo) {
        const { probeRows } = this.kernels.call;
        const count = probeRows(address, probe, sources, from, end, BATCH_ROWS, share.index, share.of);
        yield { rows: sources, count };
      }
    }
  }

  get size(): TableSize {
    const { rowCount, rowsBytes } = this.groups;
    return { schema: this.schema, rowCount, rowsBytes };
  }
}
