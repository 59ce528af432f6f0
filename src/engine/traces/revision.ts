/** Selects the rules of the previous release, for jobs without the feature `revisedFormats`. The next release deletes this file. */

let isPrevious = false;

export const isRevised = (): boolean => !isPrevious;

/** Calls `read`, which must be synchronous, with the previous rules. */
export function asPreviousRelease<Result>(read: () => Result): Result {
  isPrevious = true;
  try {
    return read();
  } finally {
    isPrevious = false;
  }
}
