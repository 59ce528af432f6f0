/**
 * `first`, `last` and `any_value`: the value at the lowest or highest (time, file, offset). The best position is kept
 * for each distinct value. Files are ordered by a hash of their names, which only breaks ties in time.
 */

import type { Value } from "../../../job/result.js";
import { BEST_SIDE_ROW } from "../../kernels/layout.js";
import type { Aggregate } from "./aggregate.js";
import { EVERY_TYPE, updateWith } from "./aggregate.js";
import { type ListedAggregate, type SideRows, sideTableKind } from "./listed-aggregate.js";

const positionAggregate = (
  name: string,
  update: Aggregate["update"],
  mergeKernel: Aggregate["mergeKernel"],
): Aggregate => ({
  name,
  accumulatorBytes: 32,
  argumentTypes: EVERY_TYPE,
  update,
  mergeKernel,
  value: (memory, at) => memory.getBigInt64(at, true),
  rankKind: () => undefined,
  number: (memory, at) => Number(memory.getBigInt64(at, true)),
});

const FIRSTS = sideTableKind(
  "firsts",
  positionAggregate("first_place", updateWith("updateFirstLocations"), (kernels) => kernels.mergeFirstLocations),
  true,
);
const LASTS = sideTableKind(
  "lasts",
  positionAggregate("last_place", updateWith("updateLastLocations"), (kernels) => kernels.mergeLastLocations),
  true,
);

/** Returns a negative number if the position at `left` precedes the one at `right`. */
function comparePositions(memory: DataView, left: number, right: number): number {
  const times = memory.getBigInt64(left, true) - memory.getBigInt64(right, true);
  if (times !== 0n) return times < 0n ? -1 : 1;
  for (const offset of [8, 16]) {
    const order = memory.getBigUint64(left + offset, true) - memory.getBigUint64(right + offset, true);
    if (order !== 0n) return order < 0n ? -1 : 1;
  }
  return 0;
}

/** Returns the value at the lowest position if `sign` is 1, or at the highest if it is -1. */
function valueAt(rows: SideRows, sign: number, skipsNull: boolean): Value {
  let best = -1;
  for (let index = 0; index < rows.count; index += 1) {
    if (skipsNull && rows.key(index) === null) continue;
    const at = rows.accumulator(index);
    if (best < 0 || comparePositions(rows.memory, at, rows.accumulator(best)) * sign < 0) best = index;
  }
  return best < 0 ? null : rows.key(best);
}

/** The first value, even if it is NULL. */
export const FIRST: ListedAggregate = {
  name: "first",
  argumentTypes: EVERY_TYPE,
  tableKind: FIRSTS,
  bestSideRow: BEST_SIDE_ROW.firstLocation,
  value: (rows) => valueAt(rows, 1, false),
};

export const LAST: ListedAggregate = {
  name: "last",
  argumentTypes: EVERY_TYPE,
  tableKind: LASTS,
  bestSideRow: BEST_SIDE_ROW.lastLocation,
  value: (rows) => valueAt(rows, -1, false),
};

/** The first value that is not NULL. */
export const ANY_VALUE: ListedAggregate = {
  name: "any_value",
  argumentTypes: EVERY_TYPE,
  tableKind: FIRSTS,
  bestSideRow: BEST_SIDE_ROW.firstNonNullLocation,
  value: (rows) => valueAt(rows, 1, true),
};
