/**
 * Owns the descriptors of a node's queries, one for each file. Threads read through them, so a query survives rotation. A file
 * stays open while a scan leases it, and for a while after it was listed or read.
 */

import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import type { Clock } from "../../ports/clock.js";
import { canReopen, MAX_PINNED_FILES, pathOfOpen } from "../files/descriptor-path.js";
import { exactFstat, identityOf } from "../files/file-identity.js";

/**
 * The reasons to keep a file open. Each lasts for `idleMs`, but yields to another file after `evictableMs`. Together, they stay
 * below the usual limit of 1024 descriptors per process.
 */
const USES = {
  /** A query opens its files within moments. */
  listed: { maxFiles: MAX_PINNED_FILES, evictableMs: 0, idleMs: 60_000 },
  /** A job may need the file for its next scan. */
  read: { maxFiles: 512, evictableMs: 20_000, idleMs: 15 * 60_000 },
};
/** Room for further files that can no longer be opened by their path. */
const MAX_MOVED_FILES = 128;
/** A deleted file takes disk space until it is closed, so it stays open only for the next scan. */
const DELETED_IDLE_MS = 20_000;

type Use = keyof typeof USES;

export interface PooledFile {
  /** Device and inode. */
  readonly identity: string;
  readonly descriptor: number;
  /** The number of scans and checks that may read it. */
  leases: number;
}

export class DescriptorPool {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #files = new Map<string, PooledFile>();
  /** The time of each file's last use, oldest first. */
  readonly #usedMs = { listed: new Map<PooledFile, number>(), read: new Map<PooledFile, number>() };

  constructor(clock: Pick<Clock, "nowMs">) {
    this.#clock = clock;
  }

  /** The identities of the files that are open because they were listed. */
  get pinned(): ReadonlySet<string> {
    return new Set(Array.from(this.#usedMs.listed.keys(), ({ identity }) => identity));
  }

  get(identity: string | undefined): PooledFile | undefined {
    return identity === undefined ? undefined : this.#files.get(identity);
  }

  /** Takes ownership of a descriptor, and closes it if its file is already open. The caller must lease the file at once. */
  adopt(descriptor: number): PooledFile {
    const identity = identityOf(exactFstat(descriptor));
    const file = this.#files.get(identity) ?? { identity, descriptor, leases: 0 };
    if (file.descriptor !== descriptor) closeSync(descriptor);
    this.#files.set(identity, file);
    return file;
  }

  /** Opens the file of another thread's descriptor, unless that thread has exited and the number means another file now. */
  pin(identity: string, borrowed: number): void {
    const reopen = (): PooledFile | undefined =>
      identityOf(exactFstat(borrowed)) === identity
        ? this.adopt(openSync(pathOfOpen(borrowed, ""), constants.O_RDONLY | constants.O_NONBLOCK))
        : undefined;
    const file = this.#files.get(identity) ?? orElse(reopen, undefined);
    if (file?.identity === identity) this.keep(file, "listed");
    if (file !== undefined) this.#closeIfUnused(file);
  }

  /** Keeps a file open for a use. Returns false if there is no room. */
  keep(file: PooledFile, use: Use, hasMoved = false): boolean {
    if (this.touch(file, use)) return true;
    const { maxFiles, evictableMs } = USES[use];
    const kept = this.#usedMs[use];
    for (const [oldest, usedMs] of kept) {
      if (kept.size < maxFiles || this.#clock.nowMs() - usedMs < evictableMs) break;
      this.#drop(oldest, use);
    }
    const hasRoom = canReopen && kept.size < maxFiles + (hasMoved ? MAX_MOVED_FILES : 0);
    if (hasRoom) kept.set(file, this.#clock.nowMs());
    return hasRoom;
  }

  /** Keeps a file for longer if it is kept for this use, and returns whether it is. */
  touch(file: PooledFile | undefined, use: Use): boolean {
    if (file === undefined || !this.#usedMs[use].delete(file)) return false;
    this.#usedMs[use].set(file, this.#clock.nowMs());
    return true;
  }

  /** The descriptor stays open until the returned function is called. */
  lease(file: PooledFile): () => void {
    file.leases += 1;
    return () => {
      file.leases -= 1;
      this.#closeIfUnused(file);
    };
  }

  closeIdle(): void {
    for (const use of ["listed", "read"] as const) {
      for (const [file, usedMs] of this.#usedMs[use]) {
        const idleMs = this.#clock.nowMs() - usedMs;
        if (idleMs >= USES[use].idleMs || (idleMs >= DELETED_IDLE_MS && isDeleted(file))) this.#drop(file, use);
      }
    }
  }

  closeAll(): void {
    for (const { descriptor } of this.#files.values()) closeSync(descriptor);
    for (const files of [this.#files, this.#usedMs.listed, this.#usedMs.read]) files.clear();
  }

  /** A leased file keeps its place, so that the limits count it. */
  #drop(file: PooledFile, use: Use): void {
    if (file.leases === 0) this.#usedMs[use].delete(file);
    this.#closeIfUnused(file);
  }

  #closeIfUnused(file: PooledFile): void {
    const isUsed = file.leases > 0 || this.#usedMs.listed.has(file) || this.#usedMs.read.has(file);
    if (isUsed || this.#files.get(file.identity) !== file) return;
    this.#files.delete(file.identity);
    closeSync(file.descriptor);
  }
}

/** NFS reports a deleted file as a stale handle. */
const isDeleted = ({ descriptor }: PooledFile): boolean => orElse(() => fstatSync(descriptor).nlink === 0, true);
