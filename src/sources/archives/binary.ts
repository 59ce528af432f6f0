/** Members of an archive that are no logs, such as images and the files that macOS puts beside others. */

import { isKnown } from "../known-bytes.js";

const LOOKED_AT_BYTES = 8 * 1024;

/** Whether a file has zeros, as no text has, and is of no kind that is told by its first bytes. */
export const isBinary = (head: Uint8Array): boolean => !isKnown(head) && head.subarray(0, LOOKED_AT_BYTES).includes(0);
