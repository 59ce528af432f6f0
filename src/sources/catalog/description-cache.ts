/** Caches the descriptions of unchanged files, so that a job over idle files is planned without reading them. */

import type { FileDescription } from "../../ports/source-catalog.js";
import type { ExactStats } from "../model/file-state.js";
import { knownFormats, newKnownFiles } from "../sampling/known-formats.js";

/** The metadata that changes when a file does. */
type Fingerprint = Pick<ExactStats, "size" | "mtimeMs" | "ctimeMs" | "ino">;

/**
 * Minimum age of a file that is cached. File times are coarse, and an unterminated last line counts only after this
 * delay.
 */
const MIN_AGE_MS = 10_000;

/** The memory that a digest takes. */
const DIGEST_BYTES = 60;
/** Maximum number of cached digests. That covers 1 TiB of logs. */
const MAX_DIGESTS = 1024 ** 2;
/** About 4 GiB of logs, or 400 short files. */
const SMALL_DIGESTS = 4096;
/** The fixed cost of an entry, in digests. */
const ENTRY_DIGESTS = 8;

interface Entry {
  readonly stats: Fingerprint;
  readonly description: FileDescription;
}

export class DescriptionCache {
  readonly knownFiles = newKnownFiles();
  /** Detects the format of a file whose description is not cached. */
  readonly formatOf = knownFormats(undefined, this.knownFiles);
  /** Least recently used first. */
  readonly #entries = new Map<string, Entry>();
  #digests = 0;

  /** Whether describing all files again would take only a moment, given their formats. */
  get isSmall(): boolean {
    return this.#digests <= SMALL_DIGESTS;
  }

  get(key: string, now: Fingerprint): FileDescription | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    const { size, mtimeMs, ctimeMs, ino } = entry.stats;
    if (now.size !== size || now.mtimeMs !== mtimeMs || now.ctimeMs !== ctimeMs || now.ino !== ino) {
      this.#evict(key);
      return undefined;
    }
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    return entry.description;
  }

  /** `stats` must be from before the file was read. */
  set(key: string, stats: Fingerprint, description: FileDescription, wallMs: number): void {
    const entry = { stats, description };
    const isOldEnough = wallMs - Math.max(stats.mtimeMs, stats.ctimeMs) >= MIN_AGE_MS;
    if (!isOldEnough || description.size !== stats.size || costOf(key, entry) > MAX_DIGESTS) return;
    this.#evict(key);
    this.#entries.set(key, entry);
    this.#digests += costOf(key, entry);
    for (const oldest of this.#entries.keys()) {
      if (this.#digests <= MAX_DIGESTS) return;
      this.#evict(oldest);
    }
  }

  #evict(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#digests -= costOf(key, entry);
  }
}

const costOf = (key: string, { description: { leafDigests, format } }: Entry): number =>
  leafDigests.length + ENTRY_DIGESTS + Math.floor((key.length + format.length) / DIGEST_BYTES);
