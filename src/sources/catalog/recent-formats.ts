/**
 * Remembers the formats of the latest samples. The description of a file that has just been written or rotated cannot be cached,
 * and detection would otherwise be most of the cost of each job over it.
 */

import { BoundedMap } from "../../base/bounded-map.js";
import { digestOf } from "../../base/digest.js";
import type { SampledFormat } from "../model/source.js";
import { formatOf } from "../reading/sample.js";

const MAX_SAMPLES = 256;

/** Returns a function like {@link formatOf}, with a cache of its own. */
export function recentFormats(): typeof formatOf {
  const formats = new BoundedMap<string, SampledFormat>(MAX_SAMPLES);
  return (sample, ...options) => {
    const { bytes, middle = "", end = "", ...rest } = sample;
    const key = digestOf(JSON.stringify([rest, options, bytes.length, middle.length]), bytes, middle, end);
    const format = formats.get(key) ?? formatOf(sample, ...options);
    formats.set(key, format);
    return format;
  };
}
