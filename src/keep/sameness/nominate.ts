/** Selects the streams that a text is compared with. Samples only nominate; `comparison.ts` proves. */

import { basename } from "node:path";
import { crc32 } from "node:zlib";
import { unrotatedPath } from "../../base/rotated-names.js";
import { NEWLINE } from "../../sources/follow/line-ends.js";
import type { Stream } from "../segments/segment-format.js";
import { lookupKey } from "../segments/stream-pack.js";

const MAX_HASHED_BYTES = 256;

/** Returns `Stream.startHash`, or undefined if the first line is incomplete. */
export function startHashOf(head: Buffer): number | undefined {
  const bytes = head.subarray(0, MAX_HASHED_BYTES).indexOf("\n") + 1 || MAX_HASHED_BYTES;
  return bytes > head.length ? undefined : crc32(head.subarray(0, bytes)) & 0xffff;
}

/** Returns the keys of the packed streams that {@link startsLike} must test. A file with half a line is compared again later. */
export function startKeys(head: Buffer, path: string): readonly number[] {
  const hash = startHashOf(head);
  return [hash === undefined ? lookupKey("log", unrotatedPath(path)) : lookupKey("startHash", hash)];
}

/** Returns a test of whether a stream may start like the file with this path and these first bytes. */
export function startsLike(head: Buffer, path: string): (stream: Stream) => boolean {
  const hash = startHashOf(head);
  const log = unrotatedPath(path);
  const checksums = new Map<number, number>();
  return ({ startHash, fingerprint, forgotten, withdrawn, log: own }) => {
    if (withdrawn !== undefined) return false;
    if (startHash !== undefined && hash !== undefined) return startHash === hash;
    if (fingerprint === undefined)
      return forgotten !== undefined && (head[forgotten.first.end - 1] ?? NEWLINE) === NEWLINE;
    const { headBytes, headCrc32 } = fingerprint;
    if (!checksums.has(headBytes)) checksums.set(headBytes, crc32(head.subarray(0, headBytes)));
    return (
      checksums.get(headBytes) === headCrc32 ||
      (headBytes > head.length ? basename(path).startsWith(basename(own)) : own === log)
    );
  };
}
