/**
 * Repartitions a spilled side table by group hash, so that a range of groups can be loaded with its side-table rows.
 * Rows that are only counted are replaced with their count. Otherwise, a group with ten million distinct values would
 * need all of them in memory at once.
 */

import type { Batch } from "../batches/batch.js";
import { COUNT } from "../functions/aggregates/count.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES, ROW } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { GroupProbe } from "./group-probe.js";
import { PartialTable } from "./partial-table.js";
import { type RowSchema, rowSchema } from "./row-schema.js";
import { SideIndex } from "./side-index.js";
import { longestBlockBytes } from "./side-row-groups.js";
import type { RunWriter, SpilledTable } from "./spilled-table.js";

export interface RegroupContext {
  readonly kernels: Kernels;
  readonly writer: RunWriter;
  readonly groups: RowSchema;
}

/** Writes a side table's current rows, partitioned by group hash. */
export class SideRegrouper {
  readonly spilled: SpilledTable;
  readonly #context: RegroupContext;
  #key: Region | undefined;

  constructor(context: RegroupContext, spilled: SpilledTable) {
    this.#context = context;
    this.spilled = spilled;
  }

  write({ groups: table, schema }: PartialTable): void {
    const { kernels, writer, groups } = this.#context;
    const keyBytes = longestBlockBytes(table) + LOAD_SLACK_BYTES;
    if (this.#key === undefined || this.#key.sizeBytes < keyBytes) this.#key = kernels.memory.allocate(keyBytes);
    const key = this.#key.address;
    const { fixedKeys, stringKeys } = groups;
    const isText = schema.stringKeys > stringKeys ? 1 : 0;
    const runs = writer.write(table, (start, end, entries) =>
      kernels.call.listGroupHashes(table.address, start, end, fixedKeys, stringKeys, isText, key, entries),
    );
    this.spilled.add(runs);
  }
}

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
