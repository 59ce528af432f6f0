/**
 * Recognizes a file that was listed moments ago, unless it has changed by more than an append. A mark is the generation of a
 * description with the detail `sizes`. Nothing is stored for it, and it does not leave its node.
 */

import { crc32 } from "node:zlib";
import type { ManifestFile } from "../../job/manifest.js";
import type { ExactStats } from "../model/file-state.js";
import { exactFstat, identityOf } from "./file-identity.js";
import { readerAt, readInto } from "./read-at.js";

const PREFIX = "listed:";
/** A file that was truncated and has grown again differs in this many bytes before its former end. */
export const MARK_BYTES = 4096;
/** Allocating a buffer costs more than filling it. */
const page = Buffer.allocUnsafeSlow(MARK_BYTES);

export interface FileMark extends Pick<ExactStats, "size" | "mtimeMs"> {
  readonly identity: string;
  /** The checksum of the last {@link MARK_BYTES}. */
  readonly endCrc32: number;
  /** Whether the description is of one of the file's members. */
  readonly isArchive: boolean;
}

export const formatMark = ({ identity, size, mtimeMs, endCrc32, isArchive }: FileMark): string =>
  PREFIX + [identity, size, mtimeMs, endCrc32, isArchive].join(":");

export const isMark = (generation: string | undefined): generation is string => generation?.startsWith(PREFIX) === true;

/** Returns undefined for the file of a job. */
export function markOf({ generation }: Pick<ManifestFile, "generation">): FileMark | undefined {
  if (!isMark(generation)) return undefined;
  const [identity = "", size, mtimeMs, endCrc32, isArchive] = generation.slice(PREFIX.length).split(":");
  return {
    identity,
    size: Number(size),
    mtimeMs: Number(mtimeMs),
    endCrc32: Number(endCrc32),
    isArchive: isArchive === "true",
  };
}

/** Returns `FileMark.endCrc32` for the first `size` bytes of an open file. */
export const endCrc32Of = (descriptor: number, size: number): number =>
  crc32(readInto(readerAt(descriptor), Math.max(0, size - MARK_BYTES), page.subarray(0, Math.min(size, MARK_BYTES))));

/** Whether an open file is the marked one. It is read only if it has grown. Never throws. */
export function hasMark(descriptor: number, { identity, size, mtimeMs, endCrc32 }: FileMark): boolean {
  try {
    const now = exactFstat(descriptor);
    if (identityOf(now) !== identity || now.size < size) return false;
    return now.size === size ? now.mtimeMs === mtimeMs : endCrc32Of(descriptor, size) === endCrc32;
  } catch {
    return false;
  }
}
