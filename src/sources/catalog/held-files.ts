/**
 * Keeps the files of running jobs open. Threads read through the descriptor, so a job survives rotation. A file is
 * verified against the manifest when it is first opened, and again whenever its size or times change.
 */

import { closeSync } from "node:fs";
import type { Digest } from "../../base/ids.js";
import { orElse } from "../../base/or-else.js";
import type { ManifestFile } from "../../job/manifest.js";
import { foldDigests } from "../../job/vertex-key.js";
import type { Clock } from "../../ports/clock.js";
import type { OpenedFile, OpenOutcome } from "../../ports/source-catalog.js";
import { exactFstat, exactStat, identityOf } from "../files/file-identity.js";
import { canReopen, DELETED_IDLE_MS, isDeleted } from "../files/pinned-files.js";
import type { ExactStats } from "../model/file-state.js";
import { fileLocator } from "../reading/open-reader.js";
import type { DigestRequest } from "../table/slow-reads.js";

/** Stays below the usual limit of 1024 descriptors per process. */
const MAX_HELD_FILES = 512;
/** Room for further files that can no longer be opened by their path. */
const MAX_MOVED_FILES = 128;

/** A growing log has a different version for each job, and rotation gives it a different name. */
const MAX_VERSIONS = 10_000;

/** A descriptor without a lease is closed after this time, or sooner if its file is deleted. */
const IDLE_MS = 15 * 60_000;
/** After this time, it also makes room for another file. Until then, its job may need it for the next scan. */
const EVICTABLE_MS = 20_000;

interface HeldFile {
  readonly descriptor: number;
  /** Reference count. */
  versions: number;
}

interface HeldVersion {
  /** Device and inode. */
  readonly identity: string;
  readonly descriptor: number;
  verified: Pick<ExactStats, "size" | "mtimeMs" | "ctimeMs">;
  usedMs: number;
  /** The number of scans that may read it. */
  leases: number;
  readonly hasMoved: boolean;
}

/** Passes undefined if the file is shorter or unreadable. */
type DigestsOf = (source: string, range: DigestRequest, done: (digests: readonly Digest[] | undefined) => void) => void;

type Done = (outcome: OpenOutcome) => void;

export class HeldFiles {
  readonly #digestsOf: DigestsOf;
  /** By device and inode. */
  readonly #files = new Map<string, HeldFile>();
  /** Least recently used first. */
  readonly #versions = new Map<string, HeldVersion>();
  /** Callbacks that wait for a version to be verified. */
  readonly #verifying = new Map<string, Done[]>();
  readonly #clock: Pick<Clock, "nowMs">;
  #isClosed = false;

  constructor(digestsOf: DigestsOf, clock: Pick<Clock, "nowMs">) {
    this.#clock = clock;
    this.#digestsOf = digestsOf;
  }

  /** Verifies the file that is held for this version. Returns false, without calling `done`, if there is none. */
  reopen(file: ManifestFile, nowMs: number, done: Done): boolean {
    const version = versionOf(file);
    const waiting = this.#verifying.get(version);
    if (waiting !== undefined) {
      waiting.push(done);
      return true;
    }
    const held = this.#versions.get(version);
    if (held === undefined) return false;
    held.usedMs = nowMs;
    this.#versions.delete(version);
    this.#versions.set(version, held);
    const now = exactFstat(held.descriptor);
    const { size, mtimeMs, ctimeMs } = held.verified;
    if (now.size < file.size || (now.size === size && now.mtimeMs !== mtimeMs)) done("input-changed");
    else if (now.size === size && now.ctimeMs === ctimeMs) done(this.#opened(file, held));
    else {
      this.#verify(file, held.descriptor, done, (isSame) => {
        if (!isSame) return "input-changed";
        held.verified = now;
        return this.#opened(file, held);
      });
    }
    return true;
  }

  /** Takes ownership of a newly opened descriptor. Keeps it if it matches the manifest, and closes it otherwise. */
  hold(file: ManifestFile, descriptor: number, fallbackPath: string, nowMs: number, done: Done): void {
    const now = exactFstat(descriptor);
    if (now.size < file.size) {
      closeSync(descriptor);
      done("not-holder");
      return;
    }
    this.#verify(file, descriptor, done, (isSame) => {
      this.#makeRoom(nowMs);
      const hasMoved = !refersTo(fallbackPath, identityOf(now));
      const held = isSame ? this.#retain(identityOf(now), descriptor, hasMoved) : undefined;
      if (held?.descriptor !== descriptor) closeSync(descriptor);
      if (held === undefined) return isSame && !hasMoved ? openedAt(file, fallbackPath) : "input-changed";
      const version = { ...held, verified: now, usedMs: this.#clock.nowMs(), leases: 0, hasMoved };
      this.#versions.set(versionOf(file), version);
      return this.#opened(file, version);
    });
  }

  #opened(file: ManifestFile, held: HeldVersion): OpenedFile {
    const lease = (): (() => void) => {
      held.leases += 1;
      return () => {
        held.leases -= 1;
        held.usedMs = this.#clock.nowMs();
      };
    };
    return { ...openedAt(file, `/proc/self/fd/${held.descriptor}`), lease, ...(held.hasMoved && { hasMoved: true }) };
  }

  /**
   * Adds a reference to a file. All its versions share one descriptor. Returns undefined if no more files can be held.
   */
  #retain(
    identity: string,
    descriptor: number,
    hasMoved: boolean,
  ): Pick<HeldVersion, "identity" | "descriptor"> | undefined {
    if (!canReopen || this.#isClosed) return undefined;
    if (this.#versions.size >= MAX_VERSIONS) this.#evictOldest();
    const known = this.#files.get(identity);
    if (known === undefined && this.#files.size >= MAX_HELD_FILES + (hasMoved ? MAX_MOVED_FILES : 0)) return undefined;
    const file = known ?? { descriptor, versions: 0 };
    file.versions += 1;
    this.#files.set(identity, file);
    return { identity, descriptor: file.descriptor };
  }

  closeAll(): void {
    this.#isClosed = true;
    for (const { descriptor } of this.#files.values()) closeSync(descriptor);
    this.#files.clear();
    this.#versions.clear();
  }

  #makeRoom(nowMs: number): void {
    for (const [version, { usedMs, leases }] of this.#versions) {
      if (leases > 0 || this.#verifying.has(version)) continue;
      if (this.#files.size < MAX_HELD_FILES || nowMs - usedMs < EVICTABLE_MS) return;
      this.#release(version);
    }
  }

  /** Evicts the oldest version whose file stays open for another version. */
  #evictOldest(): void {
    for (const [version, { identity, leases }] of this.#versions) {
      if (leases === 0 && (this.#files.get(identity)?.versions ?? 0) > 1 && !this.#verifying.has(version)) {
        this.#release(version);
        return;
      }
    }
  }

  #release(version: string): void {
    const identity = this.#versions.get(version)?.identity ?? "";
    this.#versions.delete(version);
    const file = this.#files.get(identity);
    if (file === undefined) return;
    file.versions -= 1;
    if (file.versions > 0) return;
    closeSync(file.descriptor);
    this.#files.delete(identity);
  }

  /** Compares the sampled pages. Concurrent requests for the same version share the result. */
  #verify(file: ManifestFile, descriptor: number, done: Done, conclude: (isSame: boolean) => OpenOutcome): void {
    const version = versionOf(file);
    const waiting = [done];
    this.#verifying.set(version, waiting);
    this.#digestsOf(file.source, { descriptor, start: file.holeSize ?? 0, fileBytes: file.scanSize }, (digests) => {
      this.#verifying.delete(version);
      const outcome = conclude(digests !== undefined && isContentOf(file, digests));
      for (const notify of waiting) notify(outcome);
    });
  }

  /** A deleted file takes disk space until it is closed. */
  closeIdle(nowMs: number, findsDeleted = false): void {
    const deleted = new Set(
      findsDeleted ? [...this.#files.values()].map(({ descriptor }) => descriptor).filter(isDeleted) : [],
    );
    for (const [version, { usedMs, leases, descriptor }] of this.#versions) {
      const isIdle = leases === 0 && nowMs - usedMs >= (deleted.has(descriptor) ? DELETED_IDLE_MS : IDLE_MS);
      if (isIdle && !this.#verifying.has(version)) this.#release(version);
    }
  }
}

function refersTo(path: string, identity: string): boolean {
  return orElse(() => identityOf(exactStat(path)) === identity, false);
}

export const openedAt = ({ encoding, holeSize }: ManifestFile, path: string): OpenedFile => ({
  // The window has no end, so that every version of a growing file has the same locator.
  locator: fileLocator(path, holeSize === undefined ? undefined : { start: holeSize, end: Number.MAX_SAFE_INTEGER }),
  ...(encoding === undefined ? {} : { encoding }),
});

const versionOf = (file: ManifestFile): string =>
  `${file.source}\0${file.path}\0${file.size}\0${file.mtimeMs}\0${file.generation}\0${file.spanDigests.join("")}`;

/** Whether the sampled pages match the manifest. The number of its digests shows how far they were folded. */
export function isContentOf(file: ManifestFile, leaves: readonly Digest[]): boolean {
  let folded = leaves;
  while (folded.length > Math.max(1, file.spanDigests.length)) folded = foldDigests(folded, 1);
  return folded.length === file.spanDigests.length && folded.every((digest, at) => digest === file.spanDigests[at]);
}
