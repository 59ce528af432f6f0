/**
 * Replaces the spilled side-table rows that are only counted with their count. Otherwise, a group with ten million distinct values
 * would need all of them in memory at once.
 */

import type { Batch } from "../batches/batch.js";
import { COUNT } from "../functions/aggregates/count.js";
import type { Kernels } from "../kernels/kernels.js";
import { ROW } from "../kernels/layout.js";
import { GroupProbe } from "./group-probe.js";
import { PartialTable } from "./partial-table.js";
import { rowSchema } from "./row-schema.js";
import { SideIndex } from "./side-index.js";

/** Counts the side-table rows of each group, in a table whose key is the group key plus an i64 0. */
export class SideRowCounter {
  readonly table: PartialTable;
  /** Finds a group's count. */
  readonly index: SideIndex;
  readonly #kernels: Kernels;
  readonly #probe: GroupProbe;

  constructor(kernels: Kernels, groups: PartialTable, batch: Batch, slotSeed: bigint) {
    const keyTypes = [...groups.schema.keys.map(({ type }) => type), "i64" as const];
    const schema = rowSchema(keyTypes, [{ aggregate: COUNT, argumentType: "i64" }]);
    this.table = new PartialTable(kernels, schema, batch, slotSeed);
    this.index = new SideIndex(kernels, groups, this.table, { isCounted: true, isOnlyCounted: false });
    this.#kernels = kernels;
    this.#probe = new GroupProbe(kernels, groups.schema, batch);
  }

  /**
   * Counts the rows currently in a side table. Each row must be passed only once. Calls `onCounted` after each batch.
   */
  count(side: PartialTable, onCounted: () => void): void {
    this.#probe.lookup(side, this.table.groups, (_row, count, found) => {
      this.#kernels.call.countRows(found, count, ROW.accumulators);
      onCounted();
    });
  }
}
