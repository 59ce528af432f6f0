/**
 * Keeps files open from when a job is planned until it opens them, in case rotation renames or removes them in between.
 */

import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { exactFstat, identityOf } from "./file-identity.js";

/** Together with `held-files.ts`, stays below the usual limit of 1024 descriptors per process. */
export const MAX_PINNED_FILES = 256;

/** A job opens its files within moments, and a deleted file takes disk space until it is closed. */
const IDLE_MS = 60_000;

/** A deleted file stays open this long, for the next scan of a job. */
export const DELETED_IDLE_MS = 20_000;

export function isDeleted(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).nlink === 0;
  } catch {
    // NFS reports a stale handle.
    return true;
  }
}

/** Whether a file can be reopened through its descriptor, even after it was renamed or deleted. */
export const canReopen = process.platform === "linux";

/** Returns the path by which other threads open a file: through its descriptor if possible, and otherwise by `location`. */
export const pathOfOpen = (descriptor: number, location: string): string =>
  canReopen ? `/proc/self/fd/${descriptor}` : location;

const reopen = (descriptor: number): number | undefined =>
  orElse(() => openSync(`/proc/self/fd/${descriptor}`, constants.O_RDONLY | constants.O_NONBLOCK), undefined);

interface PinnedFile {
  readonly descriptor: number;
  pinnedMs: number;
  /** The number of scans that may read it. */
  leases: number;
}

/** Files are keyed by `identityOf`. */
export class PinnedFiles {
  /** Oldest first. */
  readonly #files = new Map<string, PinnedFile>();

  get identities(): ReadonlySet<string> {
    return new Set(this.#files.keys());
  }

  /** Keeps a file open for longer, if it is open. */
  touch(identity: string, nowMs: number): void {
    const known = this.#files.get(identity);
    if (known === undefined) return;
    known.pinnedMs = nowMs;
    this.#files.delete(identity);
    this.#files.set(identity, known);
  }

  /** Opens the file of another thread's descriptor, unless that thread has exited and the number means another file now. */
  add(identity: string, borrowed: number, nowMs: number): void {
    const isSame = (descriptor: number): boolean =>
      orElse(() => identityOf(exactFstat(descriptor)) === identity, false);
    const descriptor = this.#files.has(identity) || !isSame(borrowed) ? undefined : reopen(borrowed);
    if (descriptor === undefined) return;
    if (isSame(descriptor)) this.#files.set(identity, { descriptor, leases: 0, pinnedMs: nowMs });
    else closeSync(descriptor);
    for (const [oldest, { leases }] of this.#files) {
      if (this.#files.size <= MAX_PINNED_FILES) return;
      if (leases === 0) this.#close(oldest);
    }
  }

  /** The descriptor stays open until the function that `lease` returns is called. */
  get(identity: string): { readonly descriptor: number; readonly lease: () => () => void } | undefined {
    const pinned = this.#files.get(identity);
    if (pinned === undefined) return undefined;
    const lease = (): (() => void) => {
      pinned.leases += 1;
      return () => {
        pinned.leases -= 1;
      };
    };
    return { descriptor: pinned.descriptor, lease };
  }

  /** Returns a new descriptor for the caller to close, or undefined if the file is not held. */
  open(identity: string): number | undefined {
    const pinned = this.#files.get(identity);
    return pinned && reopen(pinned.descriptor);
  }

  closeIdle(nowMs: number): void {
    for (const [identity, { pinnedMs, descriptor, leases }] of this.#files) {
      if (leases === 0 && nowMs - pinnedMs >= (isDeleted(descriptor) ? DELETED_IDLE_MS : IDLE_MS))
        this.#close(identity);
    }
  }

  closeAll(): void {
    for (const identity of [...this.#files.keys()]) this.#close(identity);
  }

  #close(identity: string): void {
    const pinned = this.#files.get(identity);
    if (pinned !== undefined) closeSync(pinned.descriptor);
    this.#files.delete(identity);
  }
}
