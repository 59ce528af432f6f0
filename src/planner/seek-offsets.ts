/** Decides how much of each file a seeking query skips. A compressed file is either read or skipped as a whole. */

import { TYPICAL_COMPRESSION_RATIO } from "../base/compression-ratio.js";
import { definedOnly } from "../base/defined-only.js";
import { rotationOf } from "../base/rotated-names.js";
import { maySkip } from "../base/skip-steps.js";
import type { Seek } from "../job/request.js";
import type { InputFile } from "../sources/model/source.js";
import { agreesWithMtime, isStale, MARGIN_BYTES, type SeekResult, seekTime } from "../sources/sampling/seek-time.js";

export interface SeekableFile extends SeekResult {
  /** Includes the holder, so that only the files of one machine are compared. */
  readonly path: string;
  /** Undefined for a stream, which is never skipped. */
  readonly size: number | undefined;
  readonly isEncoded: boolean;
  readonly mtimeMs: number;
  readonly isKept?: boolean;
}

/** Some tools preserve only the whole seconds of a modification time. */
const MTIME_PRECISION_MS = 1_000;
/** How much later than the first line of its successor the last line of a rotated file may be. */
const ROTATION_OVERLAP_MS = 10 * 60_000;
/** A search for the newest records begins with this many kept logs, because reading the end of each costs a whole frame. */
const NEWEST_KEPT_FILES = 16;

/** Returns the number of bytes to skip at the start of each file. */
export function seekOffsets(files: readonly SeekableFile[], seek: Seek): readonly number[] {
  const { sinceMs, bisects = false, newestBytes } = seek;
  const maySeek = maySkip("seeking");
  const isOld = ({ isEncoded, startMs, mtimeMs }: SeekableFile): boolean =>
    isEncoded && sinceMs !== undefined && isStale(mtimeMs, sinceMs) && agreesWithMtime(startMs, mtimeMs);
  const superseded = sinceMs !== undefined && bisects ? supersededArchives(files, sinceMs) : [];
  const old = new Set(maySeek ? [...files.filter(isOld), ...superseded] : []);
  const newest = newestBytes === undefined ? undefined : new Set(newestArchives(files, newestBytes));
  const kept = newestBytes === undefined ? [] : files.filter(({ isKept }) => isKept);
  const oldKept = new Set(kept.sort((left, right) => right.mtimeMs - left.mtimeMs).slice(NEWEST_KEPT_FILES));
  return files.map((file) => {
    const { size = 0, seekOffset = 0 } = file;
    if (oldKept.has(file)) return size;
    if (file.isEncoded) return old.has(file) || newest?.has(file) === false ? size : 0;
    return Math.max(maySeek ? seekOffset : 0, size - (newestBytes ?? size));
  });
}

/** Returns the archives that start before `sinceMs`, and also end before it if each ends where its successor starts. */
function supersededArchives(files: readonly SeekableFile[], sinceMs: number): readonly SeekableFile[] {
  /** For each log, the newest file that starts early enough. */
  const boundaries = new Map<string, { readonly age: number; readonly startMs: number }>();
  for (const { path, startMs } of files) {
    const { log, age } = rotationOf(path);
    if (startMs === undefined || startMs >= sinceMs - ROTATION_OVERLAP_MS) continue;
    if (age < (boundaries.get(log)?.age ?? Number.POSITIVE_INFINITY)) boundaries.set(log, { age, startMs });
  }
  return files.filter(({ path, isEncoded, startMs, mtimeMs }) => {
    if (!isEncoded || startMs === undefined || startMs >= sinceMs) return false;
    // A writer that did not reopen the log went on writing to the rotated file.
    if (mtimeMs + MTIME_PRECISION_MS > sinceMs) return false;
    const { log, age } = rotationOf(path);
    const successor = boundaries.get(log);
    return successor !== undefined && successor.age < age && successor.startMs > startMs;
  });
}

/** Returns the archives that start latest, up to `bytes` of text in total. Without any plain text, that is at least one. */
function newestArchives(files: readonly SeekableFile[], bytes: number): readonly SeekableFile[] {
  const archives = files.filter(({ isEncoded }) => isEncoded);
  archives.sort((left, right) => (right.startMs ?? 0) - (left.startMs ?? 0));
  const hasPlainText = files.some(({ isEncoded, size }) => !isEncoded && size !== 0);
  let total = 0;
  return archives.filter(({ size = 0 }, index) => {
    total += size * TYPICAL_COMPRESSION_RATIO;
    return total <= bytes || (index === 0 && !hasPlainText);
  });
}

/** Seeks in local files. Throws an InputError if one cannot be read. */
export function seekInputs(inputs: readonly InputFile[], seek: Seek | undefined): readonly number[] {
  if (seek === undefined) return [];
  const { sinceMs, bisects = false } = seek;
  const rotated = new Set(inputs.flatMap(({ path, encoding }) => (encoding === undefined ? [] : rotationOf(path).log)));
  const files = inputs.map((input): SeekableFile => {
    const { path, size, mtimeMs, startMs, encoding } = input;
    // A small file is read whole. Its start matters only for the archives of its log.
    const isNeeded = (size ?? 0) > MARGIN_BYTES || (bisects && rotated.has(rotationOf(path).log));
    const found = sinceMs !== undefined && isNeeded ? seekTime(input, sinceMs, bisects) : {};
    return { path, size, mtimeMs, isEncoded: encoding !== undefined, ...definedOnly({ startMs }), ...found };
  });
  return seekOffsets(files, seek);
}
