/** The index of an ASOF JOIN: the right rows, sorted by the join keys and then toward the closest match. */

import { SORTED_ROW_BYTES } from "../kernels/group-table.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { storeOrder } from "../partial/kernel-order.js";
import type { FinishPlan, JoinStep } from "../plan.js";
import type { PairSide } from "./row-pairs.js";

/** A side of the join, with the output columns of its query. */
type SortedSide = PairSide & Pick<FinishPlan, "columns">;

export class ClosestIndex {
  readonly #kernels: Kernels;
  readonly #left: PairSide;
  readonly #right: PairSide;
  readonly #leftOrder: Address;
  readonly #rightOrder: Address;
  readonly #isStrict: boolean;
  #entries: Region | undefined;

  constructor(
    kernels: Kernels,
    left: SortedSide,
    right: SortedSide,
    keyCount: number,
    { looksAhead, isStrict, tieCount }: NonNullable<JoinStep["closest"]>,
  ) {
    const orderOf = ({ input, columns }: SortedSide, count: number): Address => {
      const sortKeys = columns.slice(0, count).map(({ expression }, index) => ({
        expression,
        descending: looksAhead && index === keyCount,
        nullsFirst: false,
      }));
      return storeOrder(kernels, input.schema, sortKeys) ?? 0;
    };
    this.#kernels = kernels;
    this.#left = left;
    this.#right = right;
    this.#leftOrder = orderOf(left, keyCount + 1);
    this.#rightOrder = orderOf(right, keyCount + 1 + tieCount);
    this.#isStrict = isStrict;
  }

  /** Sorts the right rows that are in memory, and returns the address of their entries. */
  sort(): Address {
    const { call, memory } = this.#kernels;
    const { rows } = this.#right.input;
    this.#entries = memory.enlarge(this.#entries, rows.rowCount * SORTED_ROW_BYTES);
    const { address } = this.#entries;
    let top = address;
    for (const { start, end } of rows.blocks())
      top = call.rankInOrder(this.#rightOrder, rows.address, start, end, top) >>> 0;
    call.sortInOrder(this.#rightOrder, rows.address, address, rows.rowCount, top);
    return address;
  }

  /** Lists the next pairs for the left rows from the cursor up to `end`, and returns their count. */
  findPairs(cursor: Address, end: Address): number {
    const [left, right] = [this.#left, this.#right];
    const sides = [this.#leftOrder, this.#rightOrder, left.input.rows.address] as const;
    return this.#kernels.call.findClosestPairs(
      cursor,
      ...sides,
      Number(this.#isStrict),
      end,
      left.list,
      right.list,
      BATCH_ROWS,
    );
  }
}
