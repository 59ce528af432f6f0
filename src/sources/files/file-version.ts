/** Checks that a file has not changed since a query listed it. Appends are allowed, because the new lines are not read. */

import { crc32Of } from "../../base/crc32.js";
import { orElse } from "../../base/or-else.js";
import type { DiskVersion } from "../../job/manifest-entry.js";
import { withFile } from "../../runtime/with-file.js";
import type { ExactStats, FileVersion } from "../model/file-state.js";
import { asInputError, InputError } from "../model/input-error.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { exactFstat, exactStat, identityOf } from "./file-identity.js";
import { CHECKED_BYTES, hasFingerprint, hasHead, pagesOf } from "./fingerprint.js";
import { readerAt } from "./read-at.js";

type ChangeTimes = Pick<ExactStats, "ino" | "size" | "mtimeMs" | "ctimeMs">;

/** Stores the versions of many files in one array. As an object, each takes 150 bytes. */
export class FileVersions {
  readonly #numbers: Float64Array;
  /** The inode numbers that a double cannot hold, by index. */
  readonly #largeInodes = new Map<number, string>();

  constructor(count: number) {
    this.#numbers = new Float64Array(count * VERSION_SLOTS);
  }

  set(index: number, { inode, size, mtimeMs, changedMs = Number.NaN, headCrc32, headBytes }: FileVersion): void {
    const first = index * VERSION_SLOTS;
    if (typeof inode === "string") this.#largeInodes.set(index, inode);
    else this.#numbers[first] = inode;
    this.#numbers[first + 1] = size;
    this.#numbers[first + 2] = mtimeMs;
    this.#numbers[first + 3] = changedMs;
    this.#numbers[first + 4] = headCrc32;
    this.#numbers[first + 5] = headBytes;
  }

  get(index: number): FileVersion {
    const slot = (field: number): number => this.#numbers[index * VERSION_SLOTS + field] ?? 0;
    const changedMs = Number.isNaN(slot(3)) ? undefined : slot(3);
    const inode = this.#largeInodes.get(index) ?? slot(0);
    return { inode, size: slot(1), mtimeMs: slot(2), changedMs, headCrc32: slot(4), headBytes: slot(5) };
  }
}

const VERSION_SLOTS = 6;

/** `head` must hold the first {@link CHECKED_BYTES} of the file, or all of a shorter file. */
export function versionOf(file: ChangeTimes, head: Uint8Array): FileVersion {
  const first = head.subarray(0, CHECKED_BYTES);
  return versionWith(file, crc32Of(first), first.length);
}

/** Like {@link versionOf}, for a checksum that is already known. */
export function versionWith(file: ChangeTimes, headCrc32: number, headBytes: number): FileVersion {
  const { ino, size, mtimeMs, ctimeMs } = file;
  const changedMs = isBeingWritten(ctimeMs, Date.now()) ? undefined : ctimeMs;
  return { inode: ino, size, mtimeMs, changedMs, headCrc32, headBytes };
}

export type SizeAndTime = Pick<ExactStats, "size" | "mtimeMs">;

/** Whether the metadata of a file shows no change other than an append. */
export const isSameOrLonger = (now: SizeAndTime, before: SizeAndTime): boolean =>
  now.size === before.size ? now.mtimeMs === before.mtimeMs : now.size > before.size;

/** Whether an open file still has the listed text. It is read only if it has grown. Never throws. */
export function hasVersion(descriptor: number, version: DiskVersion): boolean {
  const { identity, offset: size, mtimeMs } = version;
  return orElse(() => {
    const now = exactFstat(descriptor);
    if (identityOf(now) !== identity || !isSameOrLonger(now, { size, mtimeMs })) return false;
    return now.size === size || hasFingerprint(pagesOf(readerAt(descriptor)), version);
  }, false);
}

/**
 * Throws an {@link InputError} for the first file of a local query that was replaced, removed, rewritten or truncated. Even a rename
 * is an error: threads open files by path, so some may have read a different file.
 */
export function refuseChanged(
  files: readonly { readonly path: string; readonly versionPath?: string; readonly version: FileVersion | undefined }[],
): void {
  const archives = new Set<string>();
  for (const { path: name, versionPath: path = name, version } of files) {
    if (archives.has(path)) continue;
    if (path !== name) archives.add(path);
    const change = version === undefined ? undefined : changeOf(path, version);
    if (change === undefined) continue;
    throw InputError.about("changed", path, `${change} while it was being read. Run the query again.`);
  }
}

function changeOf(path: string, before: FileVersion): string | undefined {
  if (isUntouched(path, before)) return undefined;
  try {
    return withFile(path, (descriptor) => {
      const now = exactFstat(descriptor);
      if (now.ino !== before.inode) return "was replaced by another file";
      if (now.size < before.size) return `was truncated from ${before.size} to ${now.size} bytes`;
      const head = pagesOf(readerAt(descriptor)).read(0, before.headBytes);
      return isSameOrLonger(now, before) && hasHead(head, before) ? undefined : "was rewritten";
    });
  } catch (error) {
    const reason = asInputError(error, path);
    if (reason instanceof InputError && reason.code === "missing") return "was removed or renamed";
    throw reason;
  }
}

/** Whether the metadata alone proves that the file is unchanged. */
function isUntouched(path: string, { inode, size, changedMs }: FileVersion): boolean {
  const now = orElse(() => exactStat(path), undefined);
  return now?.ino === inode && now.size === size && now.ctimeMs === changedMs;
}
