/**
 * Detects logs that are being copied. With `copytruncate`, logrotate copies a log and then truncates it. In between,
 * its lines exist twice.
 */

import { compare } from "../../base/compare.js";

/** One attempt of discovery. */
export interface Attempt {
  /** Time since the first attempt began. */
  readonly elapsedMs: number;
  /** Whether the timeout has expired, so that no attempt follows. */
  readonly isLast: boolean;
}

/** An uncompressed file. */
export interface CopiedFile {
  /** Any unique name. */
  readonly name: string;
  readonly size: number;
  readonly mtimeMs: number;
  readonly birthtimeMs: number;
  /** Returns fewer bytes at the end of the file. */
  readonly read: (position: number, bytes: number) => Uint8Array;
}

/** The names of the two files. */
export interface GrowingCopy {
  readonly copy: string;
  readonly original: string;
}

/** A file that has not been modified for this long is not a copy in progress. */
const IDLE_MS = 1_000;
/** Truncation follows a completed copy within this time. */
const TRUNCATE_WITHIN_MS = 1_000;
/** Files created this close together come from one program, so neither is a copy. File system clocks are coarse. */
export const CLOCK_TOLERANCE_MS = 20;
const PAGE_BYTES = 4 * 1024;
/** Different logs almost never share this many first bytes, which include a timestamp. */
const PREFIX_BYTES = 256;
/** Maximum lag of a file that mirrors another, in bytes. That is one buffered write. */
const MAX_LAG_BYTES = 64 * 1024;
/** Maximum number of mirror pairs that are remembered. */
const MAX_MIRRORS = 10_000;

/** Whether a file was modified so recently that it may be a copy in progress. */
export const mayBeGrowing = ({ size, mtimeMs }: Pick<CopiedFile, "size" | "mtimeMs">, wallMs: number): boolean =>
  size > 0 && wallMs - mtimeMs < IDLE_MS;

/** Tracks copies across the attempts of one discovery. */
export class GrowingCopies {
  /** Pairs of files that are deliberately kept identical. Both are counted. */
  readonly #mirrors: Set<string>;
  /** When each copy was first seen to be complete. */
  readonly #wholeSinceMs = new Map<string, number>();

  /** `mirrors` is updated in place, so that later discoveries need not wait for the same pairs. */
  constructor(mirrors: Set<string> = new Set()) {
    this.#mirrors = mirrors;
  }

  /**
   * Finds a recently modified file that is newer than another and, judging by samples, a prefix of it. The caller
   * should retry while there is one.
   */
  find(files: readonly CopiedFile[], wallMs: number, { elapsedMs, isLast }: Attempt): GrowingCopy | undefined {
    if (!files.some((file) => mayBeGrowing(file, wallMs))) return undefined;
    const sorted = sortByPrefix(files);
    let first = 0;
    for (const [index, { file: copy, text }] of sorted.entries()) {
      if (sorted[first]?.text !== text) first = index;
      if (!mayBeGrowing(copy, wallMs)) continue;
      for (let at = first; ; at += 1) {
        const other = sorted[at];
        if (other?.text.startsWith(text) !== true) break;
        const original = other.file;
        const pair = `${copy.name}\0${original.name}`;
        if (original === copy || !isCopyOf(copy, original) || this.#mirrors.has(pair)) continue;
        const isWhole = original.size - copy.size <= MAX_LAG_BYTES;
        const sinceMs = this.#wholeSinceMs.get(pair) ?? elapsedMs;
        if (isWhole) this.#wholeSinceMs.set(pair, sinceMs);
        if (!isWhole || (!isLast && elapsedMs - sinceMs < TRUNCATE_WITHIN_MS)) {
          return { copy: copy.name, original: original.name };
        }
        if (this.#mirrors.size >= MAX_MIRRORS) this.#mirrors.clear();
        this.#mirrors.add(pair);
      }
    }
    return undefined;
  }
}

/** Sorts files by their first bytes, so that a prefix precedes the files that extend it. */
const sortByPrefix = (files: readonly CopiedFile[]): readonly { readonly file: CopiedFile; readonly text: string }[] =>
  files
    .map((file) => ({ file, text: Buffer.from(file.read(0, PREFIX_BYTES)).toString("latin1") }))
    .sort((left, right) => compare(left.text, right.text));

function isCopyOf(copy: CopiedFile, original: CopiedFile): boolean {
  if (original.size < copy.size) return false;
  if (copy.birthtimeMs > 0 && copy.birthtimeMs - original.birthtimeMs < CLOCK_TOLERANCE_MS) return false;
  const bytes = Math.min(PAGE_BYTES, copy.size);
  const isEqualAt = (position: number): boolean =>
    Buffer.from(copy.read(position, bytes)).equals(original.read(position, bytes));
  return isEqualAt(0) && isEqualAt(copy.size - bytes);
}
