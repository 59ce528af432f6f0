/**
 * Builds a range's zone map, its minimum and maximum time, while a plan that reads the time is scanning it.
 *
 * A plan that does not read the time builds none, because parsing it just in case would slow down all such queries.
 */

import { type DroppedValues, mergeDropped } from "../../job/dropped-values.js";
import type { Batch, Column } from "../batches/batch.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { TimeSpan } from "../plan-time.js";

const INITIAL_MIN = 2n ** 63n - 1n;
const INITIAL_MAX = -(2n ** 63n);
const MAX_OFFSET = 8;

export class ZoneMapBuilder {
  readonly #batch: Batch;
  readonly #time: Column;
  readonly #bounds: Address;
  #isEnabled = false;
  /** False only if every row since {@link begin} has a time. */
  hasUndated = false;
  /** Number of malformed fields since {@link begin}. */
  malformedFields = 0;
  /** The values that the parser has dropped since {@link begin}. */
  dropped: readonly DroppedValues[] = [];

  constructor(batch: Batch, time: Column) {
    this.#batch = batch;
    this.#time = time;
    this.#bounds = batch.storeIntegers([INITIAL_MIN, INITIAL_MAX]);
  }

  /** Starts a new range. Times are tracked only if `isEnabled`. */
  begin(isEnabled: boolean): void {
    this.#isEnabled = isEnabled;
    const { view } = this.#batch.kernels.memory;
    view.setBigInt64(this.#bounds, INITIAL_MIN, true);
    view.setBigInt64(this.#bounds + MAX_OFFSET, INITIAL_MAX, true);
    this.hasUndated = false;
    this.malformedFields = 0;
    this.dropped = [];
  }

  /** Adds the failures of the parser. Those of a plan's functions do not belong in a zone map. */
  addFailures(malformedFields: number, dropped: readonly DroppedValues[]): void {
    this.malformedFields += malformedFields;
    this.dropped = mergeDropped(this.dropped, dropped);
  }

  /** Adds the first `rows` rows of the batch. Call it before any filter. */
  add(rows: number): void {
    if (!this.#isEnabled) return;
    const { kernels, live } = this.#batch;
    const undated = kernels.call.widenBounds(this.#time.vector, live, this.#bounds, rows);
    this.hasUndated ||= this.#time.isConstant === true || undated > 0;
  }

  /** Adds rows that were not read. `boundsOf` returns limits on their values in a column, which need not be tight. */
  addSkipped(boundsOf: (time: Column) => TimeSpan): void {
    const { view } = this.#batch.kernels.memory;
    this.hasUndated = true;
    const [known, { min, max }] = [this.times, boundsOf(this.#time)];
    if (known === null || min < known.min) view.setBigInt64(this.#bounds, min, true);
    if (known === null || max > known.max) view.setBigInt64(this.#bounds + MAX_OFFSET, max, true);
  }

  /** Null if no row had a time. */
  get times(): TimeSpan | null {
    const { view } = this.#batch.kernels.memory;
    const min = view.getBigInt64(this.#bounds, true);
    const max = view.getBigInt64(this.#bounds + MAX_OFFSET, true);
    return min > max ? null : { min, max };
  }
}
