/**
 * The archives that the inspector thread keeps open. Scanning threads read members through these descriptors, so an archive is
 * closed only when no span can still be waiting for a thread.
 */

import { closeSync, openSync } from "node:fs";
import { pathOfOpen } from "../files/descriptor-path.js";
import { exactFstat } from "../files/file-identity.js";
import { localArchive, type OpenArchive, openArchive } from "./open-archive.js";

/** As long as a job holds its other files: see `descriptor-pool.ts`. */
const IDLE_MS = 3_600_000;
const MAX_OPEN = 500;

export class OpenArchives {
  readonly #directory: string;
  /** By version, because an archive can be replaced while a job reads it. */
  readonly #archives = new Map<string, { readonly archive: Promise<OpenArchive>; readonly usedMs: number }>();

  /** Compressed archives are decompressed into `directory`. */
  constructor(directory: string) {
    this.#directory = directory;
  }

  get isEmpty(): boolean {
    return this.#archives.size === 0;
  }

  /** `path` appears in errors, and `location` is absolute. The caller keeps `descriptor`. Throws an InputError. */
  open(path: string, location: string, descriptor: number, wallMs: number): Promise<OpenArchive> {
    const { ino, size, mtimeMs, ctimeMs } = exactFstat(descriptor);
    return this.keep([location, ino, size, mtimeMs, ctimeMs].join("\0"), wallMs, async (directory) => {
      const own = openSync(pathOfOpen(descriptor, location), "r");
      let open: OpenArchive | undefined;
      try {
        open = await openArchive(localArchive(path, own, pathOfOpen(own, location)), directory);
        return open;
      } finally {
        if (open?.descriptor !== own) closeSync(own);
      }
    });
  }

  /** Returns the archive whose version is `key`, and calls `open` unless it is already open. */
  keep(key: string, wallMs: number, open: (directory: string) => Promise<OpenArchive>): Promise<OpenArchive> {
    this.#closeIdle(wallMs);
    const known = this.#archives.get(key);
    if (known === undefined && this.#archives.size >= MAX_OPEN)
      throw new Error(`more than ${MAX_OPEN} archives are open; extract some of them`);
    const archive = known?.archive ?? open(this.#directory);
    this.#archives.set(key, { archive, usedMs: wallMs });
    archive.catch(() => this.#archives.delete(key));
    return archive;
  }

  #closeIdle(wallMs: number): void {
    for (const [key, { archive, usedMs }] of this.#archives) {
      if (wallMs - usedMs < IDLE_MS) continue;
      this.#archives.delete(key);
      archive.then(({ descriptor }) => closeSync(descriptor));
    }
  }
}
