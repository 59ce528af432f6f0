/** The state of a file when it was listed. */

import type { Stats } from "node:fs";

/** An inode number. From 2^53 on it is a decimal string, which unlike a bigint can be stored as JSON. */
export type Inode = number | string;

/** `Stats` whose inode number is not rounded. */
export type ExactStats = Omit<Stats, "ino"> & { readonly ino: Inode };

/** Distinguishes a file from a later file with the same path. */
export interface FileVersion {
  readonly inode: Inode;
  readonly size: number;
  readonly mtimeMs: number;
  /** The ctime. Undefined if it was so recent that the next change could have the same timestamp. */
  readonly changedMs: number | undefined;
  /** The CRC-32 of the first `headBytes` bytes. */
  readonly headCrc32: number;
  readonly headBytes: number;
}

/** The part of `Stats` that is kept per file. */
export interface FileStat extends Pick<ExactStats, "dev" | "ino" | "size" | "mtimeMs" | "ctimeMs" | "birthtimeMs"> {
  readonly isRegular: boolean;
  /** Whether the path is a symlink. The other fields describe its target. */
  readonly isSymlink: boolean;
}

/** By path. The value is undefined for a file that is missing or inaccessible, or whose source has no such metadata. */
export type Snapshot = ReadonlyMap<string, FileStat | undefined>;
