/** What a node remembers of a file, so that it can recognize the text elsewhere, or say which times vanished with it. */

import { closeSync, fstatSync } from "node:fs";
import { basename } from "node:path";
import { resolveFormat } from "../../engine/front/formats.js";
import type { GapTimes } from "../../job/gaps.js";
import { hasHead, headSampleOf } from "../files/fingerprint.js";
import { diskBytesOf, endOfHole } from "../files/leading-hole.js";
import { readerAt, readRange } from "../files/read-at.js";
import { headOf, sampleText } from "../reading/encodings.js";
import { stepOf } from "../reading/known-bytes.js";
import { edgeTimeOf } from "../sampling/seek-time.js";
import { withLogZone } from "../zones/log-zone.js";

/** How much of the start and of the end is searched for a timestamp. */
const EDGE_BYTES = 16 * 1024;
/** A file without timestamps is a log only if its name says so. Otherwise every PID file would leave gaps. */
const LOG_NAME = /log|[.](?:out|err)\b/i;

/** The times are those of the first and last record. Without timestamps, they are those of the file. */
export interface SeenFile extends GapTimes {
  readonly path: string;
  /** Device, inode and birth time. */
  readonly identity: string;
  /** -1 if the file has not been read yet. */
  readonly size: number;
  readonly mtimeMs: number;
  /** Absent unless the file is a log with text. */
  readonly head?: Head | undefined;
  readonly isEncoded?: boolean;
  readonly isTimed?: boolean;
}

/** The checksum of the first bytes of a text, after decompression. */
export interface Head {
  readonly bytes: number;
  readonly crc32: number;
}

/** The two ends of a file's text. */
export interface TextEdges {
  readonly start: Uint8Array;
  /** Absent for an encoded file, whose end is expensive to reach. */
  readonly end: { readonly offset: number; readonly bytes: Uint8Array } | undefined;
  readonly isWhole: boolean;
}

export const startsWith = ({ start }: TextEdges, head: Head): boolean =>
  hasHead(start, { headBytes: head.bytes, headCrc32: head.crc32 });

/** Closes the descriptor. Returns undefined for a tar archive. Throws if the file is not text, or cannot be decoded. */
export async function readEdges(path: string, descriptor: number): Promise<TextEdges | undefined> {
  try {
    const stats = fstatSync(descriptor);
    const hasHole = readRange(readerAt(descriptor), 0, 1)[0] === 0;
    const holeBytes = hasHole ? endOfHole(readerAt(descriptor), stats.size, diskBytesOf(stats)) : 0;
    const file = { path, read: readerAt(descriptor, holeBytes), size: stats.size - holeBytes };
    const head = readRange(file.read, 0, Math.min(file.size, EDGE_BYTES));
    const { encoding, bytes, isArchive, isWhole } = await sampleText(file, stepOf(path, head) ? headOf(file) : head);
    if (isArchive) return undefined;
    const offset = Math.max(0, file.size - EDGE_BYTES);
    const end =
      encoding === undefined ? { offset, bytes: readRange(file.read, offset, file.size - offset) } : undefined;
    return {
      start: Uint8Array.from(bytes.subarray(0, EDGE_BYTES)),
      end,
      isWhole: isWhole && bytes.length <= EDGE_BYTES,
    };
  } finally {
    closeSync(descriptor);
  }
}

/** `location` is the absolute path of the file. `requested` has the time zone of the source. */
export function formatOfEdges(
  { start, end, isWhole }: TextEdges,
  { location, mtimeMs, createdMs }: { readonly location: string; readonly mtimeMs: number; readonly createdMs: number },
  requested: string | undefined,
): string {
  const origin = { location, times: { mtimeMs, createdMs } };
  const detected = resolveFormat(requested, { bytes: start, isWhole, referenceMs: mtimeMs }).format;
  return withLogZone(detected, { bytes: start, isWhole, origin, ...(end && { end: end.bytes }) }).format;
}

/** Completes a listed file, whose times are still those of the file system, with what its text shows. */
export function withText(listed: SeenFile, { start, end, isWhole }: TextEdges, format: string): SeenFile {
  const firstMs = edgeTimeOf(format, start, 0, "first");
  if (start.length === 0 || (firstMs === undefined && !LOG_NAME.test(basename(listed.path)))) return listed;
  const last = end ?? (isWhole ? { offset: 0, bytes: start } : undefined);
  const lastMs = (last && edgeTimeOf(format, last.bytes, last.offset, "last")) ?? listed.toMs;
  const { headBytes, headCrc32 } = headSampleOf(Buffer.from(start));
  return {
    ...listed,
    head: { bytes: headBytes, crc32: headCrc32 },
    fromMs: Math.min(firstMs ?? listed.fromMs, lastMs),
    toMs: Math.max(firstMs ?? lastMs, lastMs),
    isEncoded: end === undefined,
    isTimed: firstMs !== undefined,
  };
}
