/** Finds the keys that have several rows in the side table of a job with user code. */

import type { Batch } from "../batches/batch.js";
import { unsignedNumber } from "../functions/aggregates/numbers.js";
import { GroupTable } from "../kernels/group-table.js";
import type { Kernels } from "../kernels/kernels.js";
import { ROW } from "../kernels/layout.js";
import { GroupProbe } from "../partial/group-probe.js";
import { KeyReader } from "../partial/key-reader.js";
import type { PartialTable } from "../partial/partial-table.js";

/** The accumulator of a key: the number of its latest row, padded to 8 bytes. */
const LATEST_BYTES = 8;

export interface SplitRows {
  /** A copy of the rows whose key has no other row. */
  readonly singles: Uint8Array;
  /** `key, count, value, count, value…` for each other key. Valid until the side table changes. */
  readonly lines: Iterable<string>;
}

export class RepeatedKeys {
  readonly #kernels: Kernels;
  readonly #side: PartialTable;
  readonly #keys: GroupTable;
  readonly #probe: GroupProbe;

  constructor(batch: Batch, groups: PartialTable, side: PartialTable, slotSeed: bigint) {
    this.#kernels = batch.kernels;
    this.#side = side;
    this.#keys = new GroupTable(batch.kernels, LATEST_BYTES, slotSeed);
    this.#probe = new GroupProbe(batch.kernels, groups.schema, batch);
  }

  /** Returns undefined if no key is repeated. */
  split(): SplitRows | undefined {
    const { memory } = this.#kernels;
    const table = this.#side.groups;
    // Rows are numbered from 1. The rows of a key form a linked list, which ends with 0.
    const addresses = new Uint32Array(table.rowCount + 1);
    const next = new Uint32Array(table.rowCount + 1);
    const isFollower = new Uint8Array(table.rowCount + 1);
    let number = 0;
    this.#probe.lookup(this.#side, this.#keys, (first, count, found) => {
      const { view } = memory;
      for (let index = 0, row = first; index < count; index += 1, row += table.bytesOfRow(row)) {
        const latestAt = view.getUint32(found + 4 * index, true) + ROW.accumulators;
        const latest = view.getUint32(latestAt, true);
        number += 1;
        addresses[number] = row;
        next[latest] = number;
        isFollower[number] = Number(latest !== 0);
        view.setUint32(latestAt, number, true);
      }
    });
    const hasRepeats = this.#keys.rowCount < table.rowCount;
    this.#keys.release();
    if (!hasRepeats) return undefined;
    const singles = new Uint8Array(table.rowsBytes);
    const heads: number[] = [];
    let end = 0;
    for (const [index, row] of addresses.entries()) {
      if (index === 0 || isFollower[index] === 1) continue;
      if (next[index] !== 0) heads.push(index);
      else {
        singles.set(memory.bytes.subarray(row, row + table.bytesOfRow(row)), end);
        end += table.bytesOfRow(row);
      }
    }
    return { singles: singles.subarray(0, end), lines: this.#lines(heads, addresses, next) };
  }

  *#lines(heads: readonly number[], addresses: Uint32Array, next: Uint32Array): Iterable<string> {
    const reader = new KeyReader(this.#kernels, this.#side.schema);
    for (const head of heads) {
      let line = String(reader.keyValue(addresses[head] ?? 0, 0));
      for (let index = head; index !== 0; index = next[index] ?? 0) {
        const row = addresses[index] ?? 0;
        line += `\t${unsignedNumber(this.#kernels.memory.view, row + ROW.accumulators)}\t${reader.keyValue(row, 1)}`;
      }
      yield line;
    }
  }
}
