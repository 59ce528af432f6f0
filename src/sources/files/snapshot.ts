/** A snapshot records which file each path refers to. Comparing two snapshots shows whether rotation hid a file or listed it twice. */

import type { ExactStats, FileStat, Inode, Snapshot } from "../model/file-state.js";
import { exactLstat, exactStat, identityOf } from "./file-identity.js";

type FileTimes = Pick<FileStat, "birthtimeMs" | "mtimeMs">;

/** The times of files lag the clock by up to one tick of the kernel. */
const TICK_MS = 10;
const FIELDS_PER_FILE = 5;

/** `locate` maps a path to its location in the file system. */
export function snapshotOf(paths: readonly string[], locate = (path: string): string => path): Snapshot {
  const snapshot = new Map<string, FileStat | undefined>();
  const fields = new Float64Array(paths.length * FIELDS_PER_FILE);
  for (const [index, path] of paths.entries())
    snapshot.set(path, statOf(locate(path), fields, index * FIELDS_PER_FILE));
  return snapshot;
}

function statOf(path: string, fields: Float64Array, offset: number): FileStat | undefined {
  try {
    const entry = exactLstat(path);
    const isSymlink = entry.isSymbolicLink();
    return new CompactStat(isSymlink ? exactStat(path) : entry, isSymlink, fields, offset);
  } catch {
    return undefined;
  }
}

/** Stores its numbers in an array shared by the snapshot. As object fields they take twice the memory. */
class CompactStat implements FileStat {
  readonly ino: Inode;
  readonly isRegular: boolean;
  readonly isSymlink: boolean;
  readonly #fields: Float64Array;
  readonly #offset: number;

  constructor(stats: ExactStats, isSymlink: boolean, fields: Float64Array, offset: number) {
    this.ino = stats.ino;
    this.isRegular = stats.isFile();
    this.isSymlink = isSymlink;
    this.#fields = fields;
    this.#offset = offset;
    fields.set([stats.dev, stats.size, stats.mtimeMs, stats.ctimeMs, stats.birthtimeMs], offset);
  }

  get dev(): number {
    return this.#field(0);
  }

  get size(): number {
    return this.#field(1);
  }

  get mtimeMs(): number {
    return this.#field(2);
  }

  get ctimeMs(): number {
    return this.#field(3);
  }

  get birthtimeMs(): number {
    return this.#field(4);
  }

  #field(index: number): number {
    return this.#fields[this.#offset + index] ?? 0;
  }
}

/**
 * Whether the earlier snapshot, finished at `listedMs`, may have missed a file: a listed path was gone before its `stat`, or the
 * later snapshot has a file that already existed and that the earlier one lacks. That includes a copy made between reading the
 * directory and the `stat` of its truncated original. Missing a later file is harmless, because its lines are either new or
 * counted in the size of the file that it was made from.
 */
export function mayMissFiles(before: Snapshot, after: Snapshot, listedMs: number): boolean {
  for (const [path, stat] of before) if (stat === undefined && !after.has(path)) return true;
  const moved: FileStat[] = [];
  for (const [path, stat] of after) {
    if (stat !== undefined && !isSameInode(before.get(path), stat)) moved.push(stat);
  }
  if (moved.length === 0) return false;
  const seen = new Set([...before.values()].map((stat) => stat && identityOf(stat)));
  return moved.some((stat) => !seen.has(identityOf(stat)) && createdMsOf(stat) < listedMs);
}

const isSameInode = (one: FileStat | undefined, { dev, ino }: FileStat): boolean => one?.dev === dev && one.ino === ino;

/** Some file systems do not record a birth time. */
const createdMsOf = ({ birthtimeMs, mtimeMs }: FileTimes): number => (birthtimeMs > 0 ? birthtimeMs : mtimeMs);

/** Whether a file was certainly created before a Unix time. */
export const existedAt = (stat: FileTimes, timeMs: number): boolean => createdMsOf(stat) < timeMs - TICK_MS;
