/** Finds the lines of a followed file. As in a query, they end with carriage returns if its start has no newline. */

import { replaceCarriageReturns } from "../decoding/carriage-returns.js";
import { SAMPLE_BYTES } from "../reading/sample.js";
import type { FileText } from "./file-text.js";

export const NEWLINE = 0x0a;
export const CARRIAGE_RETURN = 0x0d;
export type LineEnd = typeof NEWLINE | typeof CARRIAGE_RETURN;

/** A longer line is read in pieces. */
export const MAX_LINE_BYTES = 1024 * 1024;
/** Most lines end within this distance, so it is searched first. */
const NEAR_BYTES = 1024;

/** Unless the writer `isIdle`, a carriage return at the very end may be the first half of CRLF. */
export function lineEndOf(text: Pick<FileText, "read">, isIdle: boolean): LineEnd {
  if (text.read(0, NEAR_BYTES).includes(NEWLINE)) return NEWLINE;
  const head = text.read(0, SAMPLE_BYTES);
  const hasCarriageReturn = (isIdle ? head : head.subarray(0, -1)).includes(CARRIAGE_RETURN);
  return hasCarriageReturn && !head.includes(NEWLINE) ? CARRIAGE_RETURN : NEWLINE;
}

/** Returns the bytes with newlines as line ends. Offsets do not change, and neither does `bytes`. */
export function withNewlines(bytes: Buffer, lineEnd: LineEnd): Buffer {
  if (lineEnd === NEWLINE) return bytes;
  const copy = Buffer.from(bytes);
  replaceCarriageReturns(copy);
  return copy;
}

/** Returns the part of a line that precedes `offset`. It is empty if it would have {@link MAX_LINE_BYTES} or more. */
export function lineBefore(text: FileText, offset: number, lineEnd: LineEnd): Buffer {
  for (const distance of [NEAR_BYTES, MAX_LINE_BYTES]) {
    const bytes = text.read(Math.max(0, offset - distance), Math.min(offset, distance));
    const start = bytes.lastIndexOf(lineEnd) + 1;
    if (start > 0 || offset < distance) return bytes.subarray(start);
  }
  return Buffer.alloc(0);
}
