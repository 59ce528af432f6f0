/** The steps of a program. Each makes the kernel calls for one batch. */

import type { DroppedValues } from "../../job/dropped-values.js";
import type { Finding } from "../../job/findings.js";

/** A value that contradicts the inferred type of its column. */
export interface TypeMismatch {
  readonly field: string;
  readonly tokenClass: number;
  readonly row: number;
}

/** Lines that did not parse, and fields that did not convert or did not fit their inferred type. */
export interface ScanFailures {
  unparsed: number;
  malformedFields: number;
  /** Type mismatches in the current batch. */
  readonly mismatches: TypeMismatch[];
  /** Type mismatches collected from earlier batches. */
  findings: readonly Finding[];
  dropped: readonly DroppedValues[];
}

export const noFailures = (): ScanFailures => ({
  unparsed: 0,
  malformedFields: 0,
  mismatches: [],
  findings: [],
  dropped: [],
});

/** Computes columns for the first `rows` rows of the batch. */
export type Step = (rows: number, failures: ScanFailures) => void;

/** A field program operation, compiled to kernel calls. */
export interface OperationSteps {
  /** Runs the operation on all lines of the batch, and returns the number that failed. */
  take(rows: number): number;
  /** Steps to run once it is known which lines parsed. */
  readonly late: readonly Step[];
}
