/** The error of a scalar function that cannot produce a result. */

export type ScalarErrorCode = "overflow" | "too-long" | "malformed";

export class ScalarError extends Error {
  readonly code: ScalarErrorCode;

  constructor(code: ScalarErrorCode, message: string) {
    super(message);
    this.name = "ScalarError";
    this.code = code;
  }
}

/** Limit on a computed string, and on the strings that one call computes for a batch. It stops nested calls that double a string. */
const MAX_STRING_LENGTH = 64 * 2 ** 20;

/** Throws a {@link ScalarError} if a result of this length is too long. `name` is the function or operator. */
export function checkStringLength(name: string, length: number): void {
  if (length <= MAX_STRING_LENGTH) return;
  throw new ScalarError("too-long", `the result of ${name} is longer than ${MAX_STRING_LENGTH / 2 ** 20} MiB`);
}
