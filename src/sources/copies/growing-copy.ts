/**
 * Logs that are being copied, as `copytruncate` of logrotate does before it empties the old file: until then their lines are
 * there twice.
 */

/** One attempt of discovery. */
export interface Attempt {
  /** Time since the first attempt began. */
  readonly elapsedMs: number;
  /** Whether the timeout has expired, so that no attempt follows. */
  readonly isLast: boolean;
}

/** A plain file as it is now. */
export interface CopiedFile {
  /** Whatever the caller calls it. */
  readonly name: string;
  readonly size: number;
  readonly mtimeMs: number;
  readonly birthtimeMs: number;
  /** Bytes from a position on; fewer at the end. */
  readonly read: (position: number, bytes: number) => Uint8Array;
}

/** Names of two files. */
export interface GrowingCopy {
  readonly copy: string;
  readonly original: string;
}

/** A file that was left alone for this long is no copy that somebody still makes. */
const RESTED_MS = 1_000;
/** Who copies a log to cut it does so at once. */
const CUT_WITHIN_MS = 1_000;
/** Two files of one program are made at the same moment, as the clock of a file system tells it. */
const SAME_MOMENT_MS = 20;
const PAGE_BYTES = 4 * 1024;
/** Logs hardly ever have the same first lines: these tell a time. */
const BEGINNING_BYTES = 256;
/** What a program writes at once: a log that is mirrored line by line is behind by no more. */
const BEHIND_BYTES = 64 * 1024;
/** Pairs that are remembered. */
const MAX_MIRRORS = 10_000;

/** Whether a file was written so lately that it may be a copy which somebody still makes. */
export const mayBeGrowing = ({ size, mtimeMs }: Pick<CopiedFile, "size" | "mtimeMs">, wallMs: number): boolean =>
  size > 0 && wallMs - mtimeMs < RESTED_MS;

/** Over the looks at one set of files. */
export class GrowingCopies {
  /** Pairs of files that somebody keeps the same: both count. */
  readonly #mirrors: Set<string>;
  /** When a copy was first seen to have all of its original. */
  readonly #wholeSinceMs = new Map<string, number>();

  /** `mirrors`: what was learned of pairs, for the next set of looks. */
  constructor(mirrors: Set<string> = new Set()) {
    this.#mirrors = mirrors;
  }

  /**
   * A file that is younger than another one, was written just now, and has its first bytes, as samples tell; undefined if there is
   * none. While there is one, look again.
   */
  find(files: readonly CopiedFile[], wallMs: number, { elapsedMs, isLast }: Attempt): GrowingCopy | undefined {
    if (!files.some((file) => mayBeGrowing(file, wallMs))) return undefined;
    const sorted = byBeginning(files);
    let first = 0;
    for (const [place, { file: copy, text }] of sorted.entries()) {
      if (sorted[first]?.text !== text) first = place;
      if (!mayBeGrowing(copy, wallMs)) continue;
      for (let at = first; ; at += 1) {
        const other = sorted[at];
        if (other?.text.startsWith(text) !== true) break;
        const original = other.file;
        const pair = `${copy.name}\0${original.name}`;
        if (original === copy || !isCopyOf(copy, original) || this.#mirrors.has(pair)) continue;
        const isWhole = original.size - copy.size <= BEHIND_BYTES;
        const sinceMs = this.#wholeSinceMs.get(pair) ?? elapsedMs;
        if (isWhole) this.#wholeSinceMs.set(pair, sinceMs);
        if (!isWhole || (!isLast && elapsedMs - sinceMs < CUT_WITHIN_MS)) {
          return { copy: copy.name, original: original.name };
        }
        if (this.#mirrors.size >= MAX_MIRRORS) this.#mirrors.clear();
        this.#mirrors.add(pair);
      }
    }
    return undefined;
  }
}

/** Files with their first bytes, in the order of these: those that go on as another one begins stand behind it. */
const byBeginning = (files: readonly CopiedFile[]): readonly { readonly file: CopiedFile; readonly text: string }[] =>
  files
    .map((file) => ({ file, text: Buffer.from(file.read(0, BEGINNING_BYTES)).toString("latin1") }))
    .sort((left, right) => (left.text < right.text ? -1 : left.text > right.text ? 1 : 0));

function isCopyOf(copy: CopiedFile, original: CopiedFile): boolean {
  if (original.size < copy.size) return false;
  if (copy.birthtimeMs > 0 && copy.birthtimeMs - original.birthtimeMs < SAME_MOMENT_MS) return false;
  const bytes = Math.min(PAGE_BYTES, copy.size);
  const hasSame = (position: number): boolean =>
    Buffer.from(copy.read(position, bytes)).equals(original.read(position, bytes));
  return hasSame(0) && hasSame(copy.size - bytes);
}
