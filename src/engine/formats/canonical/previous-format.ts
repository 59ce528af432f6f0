/**
 * Reads a format as the previous release does, for jobs without the feature `checkedSamples`. Both versions then compile the same
 * plan and compute the same partials. See model/previous-spec.ts for the format strings.
 */

import type { Format } from "../model/format.js";

/** Returns `format` as version 0.5 reads it. Callers add the canonical columns, unless the result already has them. */
export function previousFormat(format: Format): Format {
  return format;
}
