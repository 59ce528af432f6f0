/**
 * Checks that files have not changed since a local query began. Appends are allowed, because the new lines are not
 * read. A rename or removal is an error: threads open files by path, so some may have read a different file.
 */

import { closeSync, openSync, readSync } from "node:fs";
import { crc32Of } from "../../base/crc32.js";
import type { ExactStats, FileVersion } from "../model/file-state.js";
import { asInputError, InputError } from "../model/input-error.js";
import { isBeingWritten } from "../model/quiet-time.js";
import { exactFstat, exactStat } from "./file-identity.js";

/** Enough to recognize a file that was truncated and has grown again, because its first timestamps differ. */
export const HEAD_BYTES = 4 * 1024;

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

/** `head` must hold the first {@link HEAD_BYTES} of the file, or all of a shorter file. */
export function versionOf(file: ChangeTimes, head: Uint8Array): FileVersion {
  const first = head.subarray(0, HEAD_BYTES);
  return versionWith(file, crc32Of(first), first.length);
}

/** Like {@link versionOf}, for a checksum that is already known. */
export function versionWith(file: ChangeTimes, headCrc32: number, headBytes: number): FileVersion {
  const { ino, size, mtimeMs, ctimeMs } = file;
  const changedMs = isBeingWritten(ctimeMs, Date.now()) ? undefined : ctimeMs;
  return { inode: ino, size, mtimeMs, changedMs, headCrc32, headBytes };
}

/** Throws an {@link InputError} for the first file that was replaced, removed, rewritten or truncated. */
export function refuseChanged(
  files: readonly { readonly path: string; readonly versionPath?: string; readonly version: FileVersion | undefined }[],
): void {
  const archives = new Set<string>();
  for (const { path: name, versionPath: path = name, version } of files) {
    if (archives.has(path)) continue;
    if (path !== name) archives.add(path);
    const change = version === undefined ? undefined : changeOf(path, version);
    if (change === undefined) continue;
    throw new InputError("changed", path, `"${path}" ${change} while it was being read. Run the query again.`);
  }
}

function changeOf(path: string, before: FileVersion): string | undefined {
  if (isUntouched(path, before)) return undefined;
  const now = currentVersion(path, before.headBytes);
  if (now === undefined) return "was removed or renamed";
  if (now.inode !== before.inode) return "was replaced by another file";
  if (now.size < before.size) return `was truncated from ${before.size} to ${now.size} bytes`;
  const isSame = now.size > before.size || now.mtimeMs === before.mtimeMs;
  return isSame && now.headCrc32 === before.headCrc32 ? undefined : "was rewritten";
}

/** Whether the metadata alone proves that the file is unchanged. */
function isUntouched(path: string, { inode, size, changedMs }: FileVersion): boolean {
  try {
    const now = exactStat(path);
    return now.ino === inode && now.size === size && now.ctimeMs === changedMs;
  } catch {
    return false;
  }
}

const headBuffer = new Uint8Array(HEAD_BYTES);

function currentVersion(path: string, headBytes: number): FileVersion | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    return versionOf(exactFstat(descriptor), headBuffer.subarray(0, readSync(descriptor, headBuffer, 0, headBytes, 0)));
  } catch (error) {
    const reason = asInputError(error, path);
    if (reason instanceof InputError && reason.code === "missing") return undefined;
    throw reason;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
