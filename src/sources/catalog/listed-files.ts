/**
 * Files as they were when a job was planned, held open until the job opens them: rotation may rename or remove them
 * meanwhile.
 */

import { closeSync, openSync } from "node:fs";

/** Below the usual limit of 1024 descriptors a process, with those of `held-files.ts`. */
export const MAX_LISTED_FILES = 256;

/** A job opens its files within moments; a file that was deleted takes its room on the disk until then. */
const IDLE_MS = 60_000;

/** Whether a file can be opened again through its descriptor, whatever became of its name. */
export const canReopen = process.platform === "linux";

interface ListedFile {
  readonly descriptor: number;
  listedMs: number;
}

/** Files are named by device and inode; see `identityOf`. */
export class ListedFiles {
  /** The ones listed last are at the end. */
  readonly #files = new Map<string, ListedFile>();

  /** Takes over a descriptor, and closes it in time. */
  take(identity: string, descriptor: number, nowMs: number): void {
    this.#close(identity);
    this.#files.set(identity, { descriptor, listedMs: nowMs });
    const oldest = this.#files.keys().next();
    if (this.#files.size > MAX_LISTED_FILES && oldest.done !== true) this.#close(oldest.value);
  }

  /** Another descriptor of the file, for the caller to close; undefined if it is not held. */
  open(identity: string): number | undefined {
    const listed = this.#files.get(identity);
    if (listed === undefined) return undefined;
    try {
      return openSync(`/proc/self/fd/${listed.descriptor}`, "r");
    } catch {
      return undefined;
    }
  }

  closeIdle(nowMs: number): void {
    for (const [identity, { listedMs }] of this.#files) {
      if (nowMs - listedMs >= IDLE_MS) this.#close(identity);
    }
  }

  closeAll(): void {
    for (const identity of [...this.#files.keys()]) this.#close(identity);
  }

  #close(identity: string): void {
    const listed = this.#files.get(identity);
    if (listed !== undefined) closeSync(listed.descriptor);
    this.#files.delete(identity);
  }
}
