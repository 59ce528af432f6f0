/** How far a compressed file may expand before it is taken for one that was made to burst. */

import { type Encoding, stepsOf } from "../job/manifest.js";

/** Logs shrink to a tenth or a fiftieth, a line that is repeated for ever to a 300th; the limit of deflate is 1032. */
const MAX_RATIO = 500;
/** Below this nothing is refused. */
const MIN_REFUSED_BYTES = 64 * 1024 * 1024;

/** Others make a few bytes of a line that is repeated for ever: only what no log comes to is refused. */
const MAX_DENSE_RATIO = 50_000;
const MIN_REFUSED_DENSE_BYTES = 4 * 1024 ** 3;

export const TOO_COMPRESSED = `expands to more than ${MAX_RATIO} times its size, as no log does. If it is one, pipe it: zcat FILE | logmr query "…" -`;

export function isTooCompressed(encoding: Encoding, readBytes: number, madeBytes: number): boolean {
  return stepsOf(encoding).every((step) => step === "gzip")
    ? madeBytes > MIN_REFUSED_BYTES && madeBytes > MAX_RATIO * readBytes
    : madeBytes > MIN_REFUSED_DENSE_BYTES && madeBytes > MAX_DENSE_RATIO * readBytes;
}
