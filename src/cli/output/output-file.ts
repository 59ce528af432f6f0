/** `-o FILE`. The file is replaced atomically, so readers never see partial output. */

import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
} from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "../../base/message-of.js";
import { orElse } from "../../base/or-else.js";
import { type CommandError, usageError } from "../../client/exit-codes.js";
import { removingAfterward } from "../../runtime/remove-on-exit.js";

const FILE_MODE = 0o644;
const OWNER_BITS = 0o700;
const GROUP_BITS = 0o070;

export const isParquetName = (path: string | undefined): boolean => /\.parquet$/i.test(path ?? "");

/** Throws a {@link CommandError} if `path` cannot be written, so that the command fails before it does any work. */
export function checkOutputFile(path: string): void {
  try {
    const existing = statOf(path);
    if (existing?.isDirectory()) throw new Error("it is a directory");
    accessSync(existing === undefined || existing.isFile() ? dirname(realPathOf(path)) : path, constants.W_OK);
  } catch (error) {
    throw cannotWrite(path, error);
  }
}

const parentsOf = (path: string): string[] =>
  dirname(path) === path ? [] : [dirname(path), ...parentsOf(dirname(path))];

/** Throws a {@link CommandError} if `path` is one of the input files, which the output would overwrite. */
export function checkNotRead(path: string, inputs: readonly string[]): void {
  const existing = statOf(path);
  if (existing === undefined || existing.isDirectory()) return;
  const target = realpathSync(path);
  // Comparing inode numbers first avoids resolving thousands of paths.
  const isTarget = (file: string): boolean => statOf(file)?.ino === existing.ino && realpathSync(file) === target;
  // The path of an archive's member continues that of the archive.
  const archives = inputs.flatMap((file) => (statOf(file) === undefined ? parentsOf(file) : []));
  if ([...inputs, ...new Set(archives)].some(isTarget)) throw cannotWrite(path, "it is one of the input files");
}

/**
 * Writes the chunks that `render` returns; `isDevice` is true for a character device, which may be a terminal. Throws a
 * {@link CommandError} if writing fails, and leaves the previous file in place.
 */
export async function writeOutputFile(
  path: string,
  render: (isDevice: boolean) => Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>,
): Promise<void> {
  const { writeFile } = await import("node:fs/promises");
  try {
    const existing = statOf(path);
    // A device or pipe is written to directly: replacing it with a file would break its other users.
    if (existing !== undefined && !existing.isFile())
      return await writeFile(path, render(existing.isCharacterDevice()));
    const target = realPathOf(path);
    const temporary = `${target}.${process.pid}.new`;
    await removingAfterward(temporary, async () => {
      // A file that a crash has left would keep its mode.
      rmSync(temporary, { force: true });
      const mode = existing === undefined ? FILE_MODE : existing.mode & OWNER_BITS;
      await writeFile(temporary, render(false), { mode, flag: "wx", flush: true });
      if (existing !== undefined) copyPermissions(existing, temporary);
      renameSync(temporary, target);
    });
  } catch (error) {
    throw error instanceof Error && "syscall" in error ? cannotWrite(path, error) : error;
  }
}

/** Gives a file the owner, group and mode of the one that it replaces, as far as this user and the file system can. */
function copyPermissions({ uid, gid, mode }: Stats, path: string): void {
  orElse(() => chownSync(path, -1, gid), undefined);
  // Another group must not get the rights of the original one.
  const bits = statSync(path).gid === gid ? 0o777 : 0o777 & ~GROUP_BITS;
  orElse(() => chmodSync(path, mode & bits), undefined);
  orElse(() => chownSync(path, uid, -1), undefined);
}

function cannotWrite(path: string, cause: unknown): CommandError {
  const reason = messageOf(cause);
  return usageError(`cannot write ${JSON.stringify(path)}: ${reason}; choose another -o`, cause);
}

/** A member of an archive has a path below a file, which fails with ENOTDIR. */
const statOf = (path: string): Stats | undefined => orElse(() => statSync(path), undefined);

/** Resolves symbolic links, so that the target is replaced rather than the link. */
const realPathOf = (path: string): string => (statOf(path) === undefined ? path : realpathSync(path));
