/**
 * The interface of fixed-size aggregates: update with a batch, merge with other accumulators, and read the final value.
 * An all-zero accumulator is the identity, and its bytes do not depend on the order of updates and merges.
 */

import { assert } from "../../../base/assert.js";
import type { Value } from "../../../job/result.js";
import type { KernelExports, VectorAddress } from "../../kernels/kernel-exports.js";
import type { MergeKernel } from "../../kernels/kernel-types.js";
import type { ValueType } from "../../plan.js";

/** The selected rows of a batch, in the form that the update kernels take. */
interface GroupedRows {
  readonly groups: number;
  readonly selection: number;
  readonly count: number;
}

export interface Aggregate {
  readonly name: string;
  /** A multiple of 8. */
  readonly accumulatorBytes: number;
  /** The argument types that the kernels accept. */
  readonly argumentTypes: readonly ValueType[];
  /** `argument` is null for `count(*)`. `offset` is the accumulator's offset within a row. */
  update(kernels: KernelExports, rows: GroupedRows, argument: VectorAddress | null, offset: number): void;
  mergeKernel(kernels: KernelExports): MergeKernel;
  /** `type` is the argument's type, and `at` is the accumulator's address. */
  value(memory: DataView, at: number, type: ValueType): Value;
  /** Returns how the kernel `rankRows` reads the value, consistent with {@link number}, or undefined if it cannot. */
  rankKind(type: ValueType): number | undefined;
  /** Returns the value as a double, with NaN for NULL. */
  number(memory: DataView, at: number, type: ValueType): number;
}

export const EVERY_TYPE: readonly ValueType[] = ["i64", "f64", "bool", "string", "timestamp", "interval"];

/** Returns the `update` of an aggregate that has an argument, and one kernel for it. */
export const updateWith =
  (
    kernel: "sumValues" | "minValues" | "maxValues" | "updateFirstLocations" | "updateLastLocations",
  ): Aggregate["update"] =>
  (kernels, rows, argument, offset) => {
    assert(argument !== null, "the aggregate has an argument");
    kernels[kernel](rows.groups, rows.selection, rows.count, argument, offset);
  };
