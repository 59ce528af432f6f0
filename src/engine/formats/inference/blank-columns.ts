/**
 * A column whose sample has only placeholders, such as `""` or `-`, gets a numeric type. That must not make it numeric in the
 * files where it has text. Format strings cannot tell the two apart, so the file gets a doubt for each such column.
 */

import { boundedDoubt } from "../../../job/description-limits.js";

/** The doubts of every file are sent with each job. */
const MAX_COLUMNS = 32;

/** Whether every inference of the current detection has found the column blank. */
let observed: Map<string, boolean> | undefined;

export const blankDoubt = (column: string): string => boundedDoubt(`blank ${column}`);

export function noteColumn(name: string, isBlank: boolean): void {
  observed?.set(name, isBlank && observed.get(name) !== false);
}

/** Runs a synchronous inference, and returns its result with the doubts of the blank columns. */
export function findingBlanks<Result>(infer: () => Result): {
  readonly result: Result;
  readonly blanks: readonly string[];
} {
  const own = new Map<string, boolean>();
  observed = own;
  try {
    const result = infer();
    return {
      result,
      blanks: [...own].flatMap(([name, isBlank]) => (isBlank ? blankDoubt(name) : [])).slice(0, MAX_COLUMNS),
    };
  } finally {
    observed = undefined;
  }
}
