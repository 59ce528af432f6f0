/** Recognizes archive members that are not logs, such as images and the `._*` files that macOS adds. */

import { isKnown } from "../known-bytes.js";

const CHECKED_BYTES = 8 * 1024;

/** Whether a file contains NUL bytes and does not start with a known magic number. */
export const isBinary = (head: Uint8Array): boolean => !isKnown(head) && head.subarray(0, CHECKED_BYTES).includes(0);
