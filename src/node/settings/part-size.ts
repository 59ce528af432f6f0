/** Parses `--part-size`, the size of the hash buckets in which a large GROUP BY is merged. */

import { parseByteSize } from "../../base/byte-size.js";
import type { Protocol } from "../../cluster/protocol.js";

const KIB = 1024;
/** Smaller than a few groups, so nearly every query would use the maximum number of buckets. */
const MIN_BYTES = KIB;
/** A bucket and its inputs must fit in one node's memory. */
const MAX_BYTES = 1024 * 1024 * KIB;
/** Partials up to this fraction (1/64) of a bucket are sent inline. */
const INLINE_SHARE = 64;

/** The hint for a size that {@link parsePartSize} rejects. */
export const PART_SIZE_HINT = "expected a size from 1KiB to 1GiB, such as 16MiB";

export function parsePartSize(text: string): number | undefined {
  const bytes = parseByteSize(text);
  return bytes !== undefined && bytes >= MIN_BYTES && bytes <= MAX_BYTES ? Math.floor(bytes) : undefined;
}

/** Returns the protocol overrides for the setting, if it is set. */
export const partLimits = (partBytes: number | undefined): Partial<Protocol> =>
  partBytes === undefined ? {} : { partBytes, inlineBytes: Math.floor(partBytes / INLINE_SHARE) };
