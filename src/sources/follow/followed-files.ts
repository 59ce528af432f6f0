/** The files of one follower. Limits how many are open, and records changes of their positions. */

import { type FilePosition, FollowedFile } from "./followed-file.js";
import { keepOpen } from "./open-files.js";

/** Changes to a list of positions. Applying them in order reproduces the follower's positions. */
export interface PositionChanges {
  readonly positions: readonly FilePosition[];
  /** IDs of the positions to delete. */
  readonly removed: readonly number[];
}

const MAX_OPEN_FILES = 128;

export class FollowedFiles implements Iterable<FollowedFile> {
  /** The value is the position that `takeChanges` last returned. */
  readonly #files = new Map<FollowedFile, FilePosition | undefined>();
  /** Least recently opened first. */
  readonly #open = new Set<FollowedFile>();
  #removed: number[] = [];
  #lastId = 0;

  constructor(positions: readonly FilePosition[]) {
    for (const position of positions) {
      this.#files.set(new FollowedFile(position), position);
      this.#lastId = Math.max(this.#lastId, position.id);
    }
  }

  [Symbol.iterator](): Iterator<FollowedFile> {
    return this.#files.keys();
  }

  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  add(file: FollowedFile): void {
    this.#files.set(file, undefined);
    this.keepOpen(file);
  }

  delete(file: FollowedFile): void {
    file.close();
    this.#files.delete(file);
    this.#open.delete(file);
    this.#removed.push(file.position.id);
  }

  /** Registers a file that has just been opened, and closes one that can be opened again if there are too many. */
  keepOpen(file: FollowedFile): void {
    this.#open.delete(file);
    if (file.position.isIgnored) file.close();
    else keepOpen(this.#open, file, MAX_OPEN_FILES);
  }

  takeChanges(): PositionChanges {
    const positions: FilePosition[] = [];
    for (const [file, taken] of this.#files) {
      if (file.position === taken) continue;
      positions.push(file.position);
      this.#files.set(file, file.position);
    }
    return { positions, removed: this.#removed.splice(0) };
  }
}
