/**
 * The interface of window functions. They receive the rows of a partition in order, and return one value per row.
 * Streaming functions may receive a large partition in several runs.
 */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";

/** Half-open ranges of row indexes within a run. Both bounds only move forward. */
export interface Frames {
  readonly starts: ArrayLike<number>;
  readonly ends: ArrayLike<number>;
}

/** Consecutive rows of a partition. Peers, which tie in the order, are always in the same run. */
export interface Run {
  readonly length: number;
  /** The peers of each row. */
  readonly peers: Frames;
  /** The frame of each row. */
  readonly frames: Frames;
}

/** The value of an argument in each row. */
export type ArgumentValues = readonly Value[];

/** Computes a function for the runs of one partition, which are passed in order. */
export type PartitionValues = (run: Run, ...columns: readonly ArgumentValues[]) => readonly Value[];

export interface WindowFunction {
  readonly name: string;
  /** The minimum and maximum number of arguments. */
  readonly minArguments: number;
  readonly maxArguments: number;
  /** The indexes of the arguments that must be integers. */
  readonly integerArguments?: readonly number[];
  /** Whether the value depends on the frame. */
  readonly isFramed: boolean;
  /**
   * Whether it accepts several runs, provided that frames span from the partition's start to the current row or its
   * peers.
   */
  readonly takesRuns: boolean;
  resultType(argument: ValueType): ValueType;
  /** Starts a partition. */
  begin(): PartitionValues;
}

/** Computes one value for each row of a run. */
export const eachRow = (length: number, compute: (row: number) => Value): readonly Value[] =>
  Array.from({ length }, (_, row) => compute(row));
