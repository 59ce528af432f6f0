/**
 * Files that jobs read, held open so that rotation does not hurt: threads read the descriptor, whatever became of the
 * name. What is held is verified once, and again when the file's size or times change.
 */

import { closeSync, fstatSync, type Stats } from "node:fs";
import type { Digest } from "../../base/ids.js";
import type { ManifestFile } from "../../job/manifest.js";
import { foldDigests } from "../../job/vertex-key.js";
import type { OpenOutcome } from "../../ports/source-catalog.js";
import { identityOf } from "../file-identity.js";
import { fileLocator } from "../open-reader.js";
import type { FileInspector } from "./file-inspector.js";

/** Below the usual limit of 1024 descriptors a process. */
const MAX_HELD_FILES = 512;

/** A log that grows has another version for each job, and rotation gives each log another name. */
const MAX_VERSIONS = 10_000;

/**
 * A descriptor that no job asked for in this long is closed: longer than any span waits for its thread, since a number
 * that is closed too early could come to mean another file.
 */
const IDLE_MS = 3_600_000;

interface HeldFile {
  readonly descriptor: number;
  /** How many versions are held of it. */
  versions: number;
}

interface HeldVersion {
  /** Device and inode. */
  readonly identity: string;
  readonly descriptor: number;
  verified: Pick<Stats, "size" | "mtimeMs" | "ctimeMs">;
  usedMs: number;
}

type Done = (outcome: OpenOutcome) => void;

export class HeldFiles {
  readonly #inspector: Pick<FileInspector, "digests">;
  /** By device and inode. */
  readonly #files = new Map<string, HeldFile>();
  /** Those that were used last are at the end. */
  readonly #versions = new Map<string, HeldVersion>();
  /** Who waits for a version that is being verified. */
  readonly #verifying = new Map<string, Done[]>();
  #isClosed = false;

  constructor(inspector: Pick<FileInspector, "digests">) {
    this.#inspector = inspector;
  }

  /** Verifies a file that is held for this version of it; false when none is, and `done` is not called then. */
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
    const now = fstatSync(held.descriptor);
    const { size, mtimeMs, ctimeMs } = held.verified;
    if (now.size < file.size || (now.size === size && now.mtimeMs !== mtimeMs)) done("input-changed");
    else if (now.size === size && now.ctimeMs === ctimeMs) done(opened(file, held.descriptor));
    else {
      this.#verify(file, held.descriptor, done, (isSame) => {
        if (!isSame) return "input-changed";
        held.verified = now;
        return opened(file, held.descriptor);
      });
    }
    return true;
  }

  /** Verifies a descriptor that was just opened, and keeps it if it is the file; closes it otherwise. */
  hold(file: ManifestFile, descriptor: number, fallbackPath: string, nowMs: number, done: Done): void {
    const now = fstatSync(descriptor);
    if (now.size < file.size) {
      closeSync(descriptor);
      done("not-holder");
      return;
    }
    this.#verify(file, descriptor, done, (isSame) => {
      this.closeIdle(nowMs);
      const held = isSame ? this.#keep(identityOf(now), descriptor) : undefined;
      if (held?.descriptor !== descriptor) closeSync(descriptor);
      if (held === undefined) return isSame ? openedAt(file, fallbackPath) : "input-changed";
      this.#versions.set(versionOf(file), { ...held, verified: now, usedMs: nowMs });
      return opened(file, held.descriptor);
    });
  }

  /** Counts one more version of a file, which has one descriptor for all of them; undefined where no more can be held. */
  #keep(identity: string, descriptor: number): Pick<HeldVersion, "identity" | "descriptor"> | undefined {
    if (process.platform !== "linux" || this.#isClosed) return undefined;
    if (this.#versions.size >= MAX_VERSIONS) this.#forgetOldest();
    const known = this.#files.get(identity);
    if (known === undefined && this.#files.size >= MAX_HELD_FILES) return undefined;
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

  /** Of files that stay open for another version. */
  #forgetOldest(): void {
    for (const [version, { identity }] of this.#versions) {
      if ((this.#files.get(identity)?.versions ?? 0) > 1 && !this.#verifying.has(version)) {
        this.#forget(version);
        return;
      }
    }
  }

  #forget(version: string): void {
    const identity = this.#versions.get(version)?.identity ?? "";
    this.#versions.delete(version);
    const file = this.#files.get(identity);
    if (file === undefined) return;
    file.versions -= 1;
    if (file.versions > 0) return;
    closeSync(file.descriptor);
    this.#files.delete(identity);
  }

  /** Compares the sampled pages once for all who ask meanwhile. */
  #verify(file: ManifestFile, descriptor: number, done: Done, conclude: (isSame: boolean) => OpenOutcome): void {
    const version = versionOf(file);
    const waiting = [done];
    this.#verifying.set(version, waiting);
    this.#inspector.digests(descriptor, file.scanSize, (digests) => {
      this.#verifying.delete(version);
      const outcome = conclude(digests !== undefined && isContentOf(file, digests));
      for (const tell of waiting) tell(outcome);
    });
  }

  /** A deleted file that is held still takes its room on the disk. */
  closeIdle(nowMs: number): void {
    for (const [version, { usedMs }] of this.#versions) {
      if (nowMs - usedMs >= IDLE_MS && !this.#verifying.has(version)) this.#forget(version);
    }
  }
}

const openedAt = ({ encoding }: ManifestFile, path: string): OpenOutcome => ({
  locator: fileLocator(path),
  ...(encoding === undefined ? {} : { encoding }),
});

const opened = (file: ManifestFile, descriptor: number): OpenOutcome => openedAt(file, `/proc/self/fd/${descriptor}`);

const versionOf = (file: ManifestFile): string =>
  `${file.source}\0${file.path}\0${file.size}\0${file.mtimeMs}\0${file.generation}\0${file.spanDigests.join("")}`;

/** Whether the sampled pages are those of the manifest. How far its digests are folded shows in their number. */
export function isContentOf(file: ManifestFile, leaves: readonly Digest[]): boolean {
  let folded = leaves;
  while (folded.length > Math.max(1, file.spanDigests.length)) folded = foldDigests(folded, 1);
  return folded.length === file.spanDigests.length && folded.every((digest, at) => digest === file.spanDigests[at]);
}
