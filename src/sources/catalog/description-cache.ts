/** Caches the descriptions of unchanged files, so that a job over idle files is planned without reading them. */

import type { Stats } from "node:fs";
import type { FileDescription } from "../../ports/source-catalog.js";

/** The metadata that changes when a file does. */
type Fingerprint = Pick<Stats, "size" | "mtimeMs" | "ctimeMs" | "ino">;

/**
 * Minimum age of a file that is cached. File times are coarse, and an unterminated last line counts only after this
 * delay.
 */
const MIN_AGE_MS = 10_000;

/** Maximum number of cached digests, at about 60 bytes each. That covers 1 TiB of logs. */
const MAX_DIGESTS = 1024 ** 2;
/** The fixed cost of an entry, in digests. */
const ENTRY_DIGESTS = 8;

interface Entry {
  readonly stats: Fingerprint;
  readonly description: FileDescription;
}

export class DescriptionCache {
  /** Least recently used first. */
  readonly #entries = new Map<string, Entry>();
  #digests = 0;

  get(path: string, now: Fingerprint): FileDescription | undefined {
    const entry = this.#entries.get(path);
    if (entry === undefined) return undefined;
    const { size, mtimeMs, ctimeMs, ino } = entry.stats;
    if (now.size !== size || now.mtimeMs !== mtimeMs || now.ctimeMs !== ctimeMs || now.ino !== ino) {
      this.#evict(path);
      return undefined;
    }
    this.#entries.delete(path);
    this.#entries.set(path, entry);
    return entry.description;
  }

  /** `stats` must be from before the file was read. */
  set(path: string, stats: Fingerprint, description: FileDescription, wallMs: number): void {
    const entry = { stats, description };
    const isOldEnough = wallMs - Math.max(stats.mtimeMs, stats.ctimeMs) >= MIN_AGE_MS;
    if (!isOldEnough || description.size !== stats.size || costOf(entry) > MAX_DIGESTS) return;
    this.#evict(path);
    this.#entries.set(path, entry);
    this.#digests += costOf(entry);
    for (const oldest of this.#entries.keys()) {
      if (this.#digests <= MAX_DIGESTS) return;
      this.#evict(oldest);
    }
  }

  #evict(path: string): void {
    const entry = this.#entries.get(path);
    if (entry === undefined) return;
    this.#entries.delete(path);
    this.#digests -= costOf(entry);
  }
}

const costOf = ({ description }: Entry): number => description.leafDigests.length + ENTRY_DIGESTS;
