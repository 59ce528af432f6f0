/**
 * Watches the idle files and directories of a busy source, so that a poll examines only the others. A watch ends at its first
 * event, because a busy log would cause one for every line. A path that cannot be watched is never quiet.
 */

import { type FSWatcher, watch } from "node:fs";
import { isLocalFileSystem } from "../files/directory-state.js";
import type { IsQuiet } from "../model/source.js";

/** Each takes one of the user's inotify watches. */
const MAX_WATCHES = 2048;
/** A path that has changed is watched again after this many sweeps. */
const BUSY_SWEEPS = 2;

interface WatchedPath {
  readonly version: string;
  watcher: FSWatcher | undefined;
  /** The number of sweeps until the next attempt to watch it. */
  busySweeps: number;
  isUsed: boolean;
}

export class QuietPaths {
  readonly #paths = new Map<string, WatchedPath>();
  #watches = 0;

  readonly isQuiet: IsQuiet = (path, version) => {
    let known = this.#paths.get(path);
    if (known?.version !== version) {
      if (known !== undefined) this.#unwatch(known);
      known = { version, watcher: undefined, busySweeps: 0, isUsed: true };
      this.#paths.set(path, known);
    }
    known.isUsed = true;
    if (known.watcher !== undefined) return true;
    if (known.busySweeps === 0) this.#watch(path, known);
    return false;
  };

  /** Forgets the paths that have not been used since the last sweep. Call it every few seconds. */
  sweep(): void {
    for (const [path, known] of this.#paths) {
      known.busySweeps = Math.max(0, known.busySweeps - 1);
      if (!known.isUsed) {
        this.#unwatch(known);
        this.#paths.delete(path);
      }
      known.isUsed = false;
    }
  }

  #watch(path: string, known: WatchedPath): void {
    known.busySweeps = BUSY_SWEEPS;
    if (this.#watches >= MAX_WATCHES || !isLocalFileSystem(path)) return;
    const onEvent = (): void => this.#unwatch(known);
    try {
      known.watcher = watch(path, { persistent: false }, onEvent).on("error", onEvent);
      this.#watches += 1;
    } catch {
      // The path is polled instead.
    }
  }

  #unwatch(known: WatchedPath): void {
    if (known.watcher === undefined) return;
    known.watcher.close();
    [known.watcher, known.busySweeps] = [undefined, BUSY_SWEEPS];
    this.#watches -= 1;
  }
}
