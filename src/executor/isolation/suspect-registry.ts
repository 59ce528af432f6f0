/**
 * Tracks chunks that are suspected or known to crash the process that scans them. A suspect always runs in its own
 * child process, and only crashes of that process count. After three crashes, the chunk is quarantined and skipped. A
 * node stores this list as JSON in its data directory, where the operator can read it or delete it to clear the
 * quarantine.
 *
 * A crash during normal work does not count, because the chunk may merely have been in progress during a `kill -9`.
 */

import { existsSync } from "node:fs";
import { BoundedMap } from "../../base/bounded-map.js";
import { orElse } from "../../base/or-else.js";
import type { Log } from "../../ports/log.js";
import { readPrivateText, writePrivateText } from "../../runtime/private-file.js";
import type { Piece } from "./piece.js";

/** Number of crashes in isolation after which a chunk is quarantined. */
const DEATHS_TO_QUARANTINE = 3;

/**
 * The oldest entries are evicted beyond this limit. So many suspects indicate a bug in the program rather than bad
 * input.
 */
const MAX_ENTRIES = 1_000;

interface Entry extends Piece {
  readonly deaths: number;
  /** The cause of the last crash in isolation. Empty if there has been none. */
  readonly cause: string;
  /** The program version that recorded the entry. Another version may not crash. */
  readonly version: string;
}

export type Verdict = "sound" | "suspect" | "quarantined";

export interface RegistryFile {
  readonly path: string;
  /** The current program version. */
  readonly version: string;
  readonly log: Pick<Log, "warn">;
}

export class SuspectRegistry {
  readonly #file: RegistryFile | undefined;
  readonly #entries = new BoundedMap<string, Entry>(MAX_ENTRIES);

  /**
   * Without a file, entries are kept only in memory. An unreadable file, or one from another version, is treated as
   * empty.
   */
  constructor(file?: RegistryFile) {
    this.#file = file;
    this.#load();
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0;
  }

  verdictOf(id: string): Verdict {
    if (this.#entries.get(id)?.deaths === DEATHS_TO_QUARANTINE) this.#forgetIfCleared();
    const entry = this.#entries.get(id);
    if (entry === undefined) return "sound";
    return entry.deaths >= DEATHS_TO_QUARANTINE ? "quarantined" : "suspect";
  }

  /** Records a crash while this chunk was being scanned alongside other work. */
  suspect(piece: Piece): void {
    if (this.#entries.has(piece.id)) return;
    this.#set({ ...piece, deaths: 0, cause: "", version: this.#file?.version ?? "" });
  }

  /** Records a crash while this chunk was being scanned in isolation. Returns the new verdict. */
  crashedInIsolation(piece: Piece, cause: string): Verdict {
    const deaths = (this.#entries.get(piece.id)?.deaths ?? 0) + 1;
    this.#set({ ...piece, deaths, cause, version: this.#file?.version ?? "" });
    const verdict = deaths < DEATHS_TO_QUARANTINE ? "suspect" : "quarantined";
    const { file, start, end } = piece;
    this.#file?.log.warn(
      { file, start, end, deaths, cause, verdict },
      "A process crashed while reading a chunk of a log",
    );
    return verdict;
  }

  /** Clears a suspect that was scanned successfully, since the crash had another cause. */
  survived(piece: Piece): void {
    if (this.#entries.delete(piece.id)) this.#save();
  }

  #set(entry: Entry): void {
    this.#entries.set(entry.id, entry);
    this.#save();
  }

  /** The operator deletes the file to have the chunks retried. */
  #forgetIfCleared(): void {
    if (this.#file !== undefined && !existsSync(this.#file.path)) this.#entries.clear();
  }

  #save(): void {
    if (this.#file === undefined) return;
    const entries = [...this.#entries.values()];
    try {
      writePrivateText(this.#file.path, `${JSON.stringify(entries, null, 2)}\n`);
    } catch {
      // If the disk is full, the entries are kept only in memory.
    }
  }

  #load(): void {
    const file = this.#file;
    const entries = file && orElse<unknown>(() => JSON.parse(readPrivateText(file.path)), undefined);
    if (!Array.isArray(entries)) return;
    for (const entry of entries as Partial<Entry>[]) {
      if (typeof entry?.id !== "string" || entry.version !== file?.version) continue;
      this.#entries.set(entry.id, entry as Entry);
    }
  }
}
