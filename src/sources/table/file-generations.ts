/**
 * Distinguishes a file that was appended to from one that was replaced, truncated or rewritten. A file's generation is part of
 * its cache keys, so it must survive appends and restarts, and change on anything else (docs/internals/decisions/0002-sampled-pages.md).
 */

import { readSync, rmSync } from "node:fs";
import { type DerivedState, type ResetScope, registerDerived } from "../../base/derived-state.js";
import { digestOf } from "../../base/digest.js";
import { LEAF_BYTES } from "../../job/tree.js";
import { SAMPLE_PAGE_BYTES } from "../../job/vertex-key.js";
import { readPrivateText, writePrivateText } from "../../runtime/private-file.js";
import type { ExactStats } from "../model/file-state.js";

export const GENERATIONS_FILE = "generations.json";
/** For the shared sources of a node that keeps logs, which the inspector describes. */
export const SHARED_GENERATIONS_FILE = "shared-generations.json";
/** Maximum number of files tracked. The most recently modified ones are kept: they are the ones that grow. */
const MAX_FILES = 10_000;

type FileTimes = Pick<ExactStats, "ino" | "birthtimeMs" | "size" | "mtimeMs" | "ctimeMs">;

/** A file as it was last seen. This is the format of the entries in {@link GENERATIONS_FILE}. */
interface Observation extends FileTimes {
  /** Digest of the last page. Inserting or deleting bytes anywhere before it changes that page. */
  readonly tail: string;
  readonly generation: string;
}

export class FileGenerations implements DerivedState {
  readonly #statePath: string;
  /** By absolute path. */
  #files: Map<string, Observation>;
  #isDirty = false;

  constructor(statePath: string) {
    this.#statePath = statePath;
    this.#files = load(this.#statePath);
    registerDerived(this);
  }

  /** A file that has grown gets a new generation, so nothing that a running job still caches for the old one is used. */
  resetDerived(scope: ResetScope): void {
    if (scope === "memory") return;
    this.#files.clear();
    this.#discardSaved();
  }

  /** A file that has grown since its generation began gets a new one. */
  forget(path: string): void {
    this.#isDirty = this.#files.delete(path) || this.#isDirty;
  }

  /** Returns the generation of a file that has not changed since it was last seen. */
  unchanged(path: string, now: FileTimes): string | undefined {
    const before = this.#files.get(path);
    const isSame = before !== undefined && isSameInode(before, now) && now.size === before.size;
    return isSame && now.mtimeMs === before.mtimeMs && now.ctimeMs === before.ctimeMs ? before.generation : undefined;
  }

  /**
   * Returns the generation of an open file. A new generation is derived from the file's current metadata, so losing the state
   * can only cause cache misses, and none for files that have not changed.
   */
  generationOf(path: string, descriptor: number, now: FileTimes): string {
    const known = this.unchanged(path, now);
    if (known !== undefined) return known;
    const { ino, birthtimeMs, size, mtimeMs, ctimeMs } = now;
    const before = this.#files.get(path);
    const isSameFile = before !== undefined && isSameInode(before, now);
    const isAppended = isSameFile && size > before.size && tailOf(descriptor, before.size) === before.tail;
    const generation = isAppended ? before.generation : digestOf(`${ino} ${size} ${mtimeMs} ${ctimeMs}`);
    this.#files.set(path, { ino, birthtimeMs, size, mtimeMs, ctimeMs, tail: tailOf(descriptor, size), generation });
    // Only whole leaves outlive an append in the stored cache, so the saved page need only follow the last of them.
    const [was, is] = [leavesIn(before?.size ?? 0), leavesIn(size)];
    this.#isDirty ||= (isAppended ? is !== was : is + was > 0) || this.#files.size > 2 * MAX_FILES;
    return generation;
  }

  /** Call before a generation is used in a job: outdated state could mistake a rewrite for an append after a restart. */
  save(): void {
    if (!this.#isDirty) return;
    this.#isDirty = false;
    const newest = [...this.#files]
      .sort(
        ([, left], [, right]) =>
          Math.sign(leavesIn(right.size)) - Math.sign(leavesIn(left.size)) || right.mtimeMs - left.mtimeMs,
      )
      .slice(0, MAX_FILES);
    this.#files = new Map(newest);
    try {
      writePrivateText(this.#statePath, JSON.stringify(newest.filter(([, { size }]) => leavesIn(size) > 0)));
    } catch {
      this.#discardSaved();
    }
  }

  /** A full or failing disk must not stop queries. */
  #discardSaved(): void {
    try {
      rmSync(this.#statePath, { force: true });
    } catch {
      this.#isDirty = true;
    }
  }
}

/** Returns the number of leaves that are followed by more text. */
const leavesIn = (size: number): number => Math.max(0, Math.ceil(size / LEAF_BYTES) - 1);

function load(path: string): Map<string, Observation> {
  try {
    const entries = JSON.parse(readPrivateText(path)) as readonly (readonly [string, Observation])[];
    return new Map(entries.filter(([, { generation }]) => typeof generation === "string"));
  } catch {
    return new Map();
  }
}

/** Inode numbers are reused, so birth times are compared too, unless the platform reports the change time in their place. */
function isSameInode(before: Observation, now: FileTimes): boolean {
  const lacksBirthTime = before.birthtimeMs === before.ctimeMs && now.birthtimeMs === now.ctimeMs;
  return before.ino === now.ino && (lacksBirthTime || before.birthtimeMs === now.birthtimeMs);
}

const page = Buffer.allocUnsafeSlow(SAMPLE_PAGE_BYTES);

function tailOf(descriptor: number, size: number): string {
  const length = Math.min(SAMPLE_PAGE_BYTES, size);
  return digestOf(page.subarray(0, readSync(descriptor, page, 0, length, size - length)));
}
