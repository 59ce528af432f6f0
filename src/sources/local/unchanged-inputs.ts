/**
 * Whether files are still what they were when a query began. A file that only grew is: its new lines were not asked about.
 * Threads open a file by its path, so one that was renamed or removed cannot be told from one that half of them missed.
 */

import { closeSync, fstatSync, openSync, readSync, type Stats, statSync } from "node:fs";
import { crc32 } from "node:zlib";
import { HEAD_BYTES } from "../file-heads.js";
import { asInputError, InputError } from "../input-error.js";
import { isBeingWritten } from "../quiet-time.js";

type ChangeTimes = Pick<Stats, "ino" | "size" | "mtimeMs" | "ctimeMs">;

/** What tells a file from a later one of the same path. */
export interface FileVersion {
  readonly inode: number;
  readonly size: number;
  readonly mtimeMs: number;
  /** When anything of it changed last; undefined where that was so recent that its next change may have the same time. */
  readonly changedMs: number | undefined;
  /** Of its first bytes, and how many they are. */
  readonly headCrc32: number;
  readonly headBytes: number;
}

/** Versions of many files in one array: as an object, each takes 150 bytes. */
export class FileVersions {
  readonly #numbers: Float64Array;

  constructor(count: number) {
    this.#numbers = new Float64Array(count * VERSION_SLOTS);
  }

  set(place: number, { inode, size, mtimeMs, changedMs = Number.NaN, headCrc32, headBytes }: FileVersion): void {
    const first = place * VERSION_SLOTS;
    this.#numbers[first] = inode;
    this.#numbers[first + 1] = size;
    this.#numbers[first + 2] = mtimeMs;
    this.#numbers[first + 3] = changedMs;
    this.#numbers[first + 4] = headCrc32;
    this.#numbers[first + 5] = headBytes;
  }

  get(place: number): FileVersion {
    const slot = (index: number): number => this.#numbers[place * VERSION_SLOTS + index] ?? 0;
    const changedMs = Number.isNaN(slot(3)) ? undefined : slot(3);
    return { inode: slot(0), size: slot(1), mtimeMs: slot(2), changedMs, headCrc32: slot(4), headBytes: slot(5) };
  }
}

const VERSION_SLOTS = 6;

/** The version of an open file, of which `head` is the beginning, as much as there is of {@link HEAD_BYTES} at least. */
export function versionOf(file: ChangeTimes, head: Uint8Array): FileVersion {
  const first = head.subarray(0, HEAD_BYTES);
  return versionWith(file, crc32(first), first.length);
}

/** The version of a file whose first bytes have a known sum. */
export function versionWith(file: ChangeTimes, headCrc32: number, headBytes: number): FileVersion {
  const { ino, size, mtimeMs, ctimeMs } = file;
  const changedMs = isBeingWritten(ctimeMs, Date.now()) ? undefined : ctimeMs;
  return { inode: ino, size, mtimeMs, changedMs, headCrc32, headBytes };
}

/** Throws an {@link InputError} for the first file that is another one now, is gone, was rewritten or cut. */
export function refuseChanged(
  files: readonly { readonly path: string; readonly versionPath?: string; readonly version: FileVersion | undefined }[],
): void {
  const archives = new Set<string>();
  for (const { path: name, versionPath: path = name, version } of files) {
    if (archives.has(path)) continue;
    if (path !== name) archives.add(path);
    const change = version === undefined ? undefined : changeOf(path, version);
    if (change === undefined) continue;
    throw new InputError("changed", path, `"${path}" ${change} while it was read. Run the query again.`);
  }
}

function changeOf(path: string, before: FileVersion): string | undefined {
  if (isUntouched(path, before)) return undefined;
  const now = currentVersion(path, before.headBytes);
  if (now === undefined) return "was removed or renamed";
  if (now.inode !== before.inode) return "was replaced by another file";
  if (now.size < before.size) return `was cut from ${before.size} to ${now.size} bytes`;
  const isSame = now.size > before.size || now.mtimeMs === before.mtimeMs;
  return isSame && now.headCrc32 === before.headCrc32 ? undefined : "was rewritten";
}

/** Whether it is certain without reading it. */
function isUntouched(path: string, { inode, size, changedMs }: FileVersion): boolean {
  try {
    const now = statSync(path);
    return now.ino === inode && now.size === size && now.ctimeMs === changedMs;
  } catch {
    return false;
  }
}

const room = new Uint8Array(HEAD_BYTES);

function currentVersion(path: string, headBytes: number): FileVersion | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    return versionOf(fstatSync(descriptor), room.subarray(0, readSync(descriptor, room, 0, headBytes, 0)));
  } catch (error) {
    const reason = asInputError(error, path);
    if (reason instanceof InputError && reason.code === "missing") return undefined;
    throw reason;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
