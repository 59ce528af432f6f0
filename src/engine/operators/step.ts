/** Steps of a program: kernel calls for one batch. */

import type { Finding } from "../../job/findings.js";

/** A value in a batch that speaks for another type than its column was taken to have. */
export interface TypeMismatch {
  readonly field: string;
  readonly tokenClass: number;
  readonly row: number;
}

/** Lines and fields that did not parse or convert, or not as they were expected to. */
export interface ScanFailures {
  unparsed: number;
  malformedFields: number;
  /** Of the current batch. */
  readonly odd: TypeMismatch[];
  /** Of the batches before. */
  findings: readonly Finding[];
}

export const noFailures = (): ScanFailures => ({ unparsed: 0, malformedFields: 0, odd: [], findings: [] });

/** Computes columns for the first `rows` rows of the batch. */
export type Step = (rows: number, failures: ScanFailures) => void;

/** An operation of a field program as calls of its kernels. */
export interface OperationSteps {
  /** Runs the operation on all lines of the batch; returns how many failed at it. */
  take(rows: number): number;
  /** What is done once it is known which lines are rows. */
  readonly late: readonly Step[];
}
