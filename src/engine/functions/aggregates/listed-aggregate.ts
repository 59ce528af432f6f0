/**
 * The interface of variable-size aggregates. Their state is a set of rows in a side table, keyed by the group's key
 * plus one more key, with an optional fixed-size accumulator. Those rows are hashed, merged and sealed like groups, so
 * partials do not depend on order. The final value is computed from a group's side-table rows alone.
 */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import type { Aggregate } from "./aggregate.js";

export type SideTableName =
  | "values"
  | "counts"
  | "bins"
  | "registers"
  | "parts"
  | "moments"
  | "firsts"
  | "lasts"
  | "entries";

/** The layout of a side table. Aggregates with the same layout and argument share one table. */
export interface SideTableKind {
  readonly name: SideTableName;
  readonly accumulator: Aggregate | null;
  /** Returns the type of the extra key, given the argument's type. */
  keyType(argument: ValueType): ValueType;
}

/** Returns whether the side table records row positions. */
export const recordsPositions = ({ name }: SideTableKind): boolean =>
  name === "firsts" || name === "lasts" || name === "entries";

/** The side-table rows of one group, in ascending key order. String keys are in no particular order. */
export interface SideRows {
  readonly count: number;
  /** Returns the extra key at `index`. */
  key(index: number): Value;
  /** Compares two string keys by their bytes. */
  compareTexts(left: number, right: number): number;
  /** Returns the address in `memory` of the accumulator at `index`. */
  accumulator(index: number): number;
  /** Returns the entries of `list` as a JSON array in ascending order, or undefined if the kernels cannot write it. */
  listJson?(isQuoted: boolean): string | undefined;
  readonly memory: DataView;
}

export interface ListedAggregate {
  readonly name: string;
  readonly argumentTypes: readonly ValueType[];
  readonly tableKind: SideTableKind;
  /** The rule of `updateBestSideRows` for the one row that determines the value. Undefined if all rows matter. */
  readonly bestSideRow?: number;
  /** How the kernel `readSideValues` computes the value, if it can: one of `SIDE_VALUE`. */
  readonly sideValue?: number;
  /** Whether the value is never compared, so that caching it would only waste memory. */
  readonly isReadOnce?: true;
  /** Returns the 0-based ranks among `total` sorted values that determine the value. Undefined if other values matter too. */
  ranks?(total: number, parameters: readonly number[]): readonly number[];
  /** `type` is the argument's type, and `parameters` are the call's. */
  value(rows: SideRows, type: ValueType, parameters: readonly number[]): Value;
}

const ofArgument = (argument: ValueType): ValueType => argument;
const integer = (): ValueType => "i64";

/** One row per distinct value. */
export const valuesKind: SideTableKind = { name: "values", accumulator: null, keyType: ofArgument };

export const sideTableKind = (name: SideTableName, accumulator: Aggregate, ofValues = false): SideTableKind => ({
  name,
  accumulator,
  keyType: ofValues ? ofArgument : integer,
});
