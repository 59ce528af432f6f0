/** Two samples of a text, which show cheaply that a file no longer has it. Equal samples do not prove that it does. */

import { crc32 } from "node:zlib";
import { crc32Of } from "../../base/crc32.js";
import type { Fingerprint } from "../../job/manifest-entry.js";
import { type ReadAt, readInto } from "./read-at.js";

export type { Fingerprint };

/** Checksums cover this many bytes at the start of the text, and as many before the offset. */
export const CHECKED_BYTES = 4096;

interface Text {
  read(position: number, length: number): Buffer;
}

/** Allocating a buffer costs more than filling it. */
const page = Buffer.allocUnsafeSlow(CHECKED_BYTES);

/** Reads the samples of a fingerprint. Each is valid until the next one is read. */
export const pagesOf = (read: ReadAt): Text => ({
  read: (position, length) => readInto(read, position, page.subarray(0, length)),
});

/** Returns the part of a text's first bytes that cannot change: after `offset`, a hole may still be filled. */
function finalHead(head: Buffer, offset: number): Buffer {
  const hole = head.indexOf(0, Math.max(offset, head.indexOf("\n") + 1 || head.length));
  return head.subarray(0, Math.min(CHECKED_BYTES, hole < 0 ? head.length : hole));
}

export const bytesBefore = (text: Text, offset: number): Buffer =>
  text.read(Math.max(0, offset - CHECKED_BYTES), Math.min(offset, CHECKED_BYTES));

export function fingerprintAt(text: Text, offset: number): Fingerprint {
  return { offset, ...headSampleOf(text.read(0, CHECKED_BYTES), offset), lastCrc32: crc32(bytesBefore(text, offset)) };
}

export const hasFingerprint = (text: Text, { offset, headBytes, headCrc32, lastCrc32 }: Fingerprint): boolean =>
  crc32(text.read(0, headBytes)) === headCrc32 && crc32(bytesBefore(text, offset)) === lastCrc32;

/** Whether a text that starts with `start` has the first sample. */
export const hasHead = (
  start: Uint8Array,
  { headBytes, headCrc32 }: Pick<Fingerprint, "headBytes" | "headCrc32">,
): boolean => start.length >= headBytes && crc32Of(start.subarray(0, headBytes)) === headCrc32;

/** Returns the first sample of a text. */
export function headSampleOf(start: Buffer, offset = 0): Pick<Fingerprint, "headBytes" | "headCrc32"> {
  const head = finalHead(start.subarray(0, CHECKED_BYTES), offset);
  return { headBytes: head.length, headCrc32: crc32(head) };
}

export interface CheckedRead {
  readonly bytes: Buffer;
  /** Returns the fingerprint after the first `count` of the bytes. */
  after(count: number): Fingerprint;
}

/** Reads after a fingerprint. Returns undefined if the file was just truncated: the same read includes the sampled bytes. */
export function readAfter(text: Text, known: Fingerprint, maxBytes: number): CheckedRead | undefined {
  const { offset, headBytes, headCrc32, lastCrc32 } = known;
  const before = Math.min(offset, CHECKED_BYTES);
  // The text may have grown between the caller's look at its size and the sampling of its head.
  const read = text.read(offset - before, Math.max(before + maxBytes, offset === before ? headBytes : 0));
  const all = read.subarray(0, before + maxBytes);
  if (all.length <= before || crc32(all.subarray(0, before)) !== lastCrc32) return undefined;
  if (offset === before && !hasHead(read, known)) return undefined;
  const after = (count: number): Fingerprint => {
    const end = before + count;
    const head = offset === before ? finalHead(all.subarray(0, CHECKED_BYTES), end) : undefined;
    return {
      offset: offset + count,
      headBytes: head?.length ?? headBytes,
      headCrc32: head === undefined ? headCrc32 : crc32(head),
      lastCrc32: crc32(all.subarray(Math.max(0, end - CHECKED_BYTES), end)),
    };
  };
  return { bytes: all.subarray(before), after };
}
