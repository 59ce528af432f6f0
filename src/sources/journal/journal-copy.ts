/** The entries of a journal from some time on, in temporary files. Updating it reads only the entries after its cursor. */

import { DAY_MS } from "../../base/time-units.js";
import { InputError } from "../model/input-error.js";
import type { JournalEntry } from "./export-parser.js";
import { type JournalFiles, listJournalFiles, wasOnlyAppended, wasVacuumed } from "./journal-files.js";
import { type JournalSelection, journalName } from "./journal-name.js";
import { readEntries } from "./journalctl.js";
import type { Spool } from "./spool.js";

/** Even if every byte must be escaped, the line stays within the engine's limit. */
export const MAX_ENTRY_BYTES = 16 * 1024 * 1024;

export const startOfDay = (timeMs: number): number => Math.floor(timeMs / DAY_MS) * DAY_MS;

/** Where a copy is stored. Both functions throw an {@link InputError} if there is no room. */
export interface CopyStorage {
  /** Whether each UTC day has its own file. An entry then has the same offset in every copy. */
  readonly splitsDays: boolean;
  newSpool(): Spool;
  append(spool: Spool, lines: string, timeMs: number): void;
}

export class JournalCopy {
  readonly selection: JournalSelection;
  /** By the start of their day, or 0 for the only one. */
  readonly spools = new Map<number, Spool>();
  /** What journalctl has reported, such as a damaged file. */
  readonly warnings = new Set<string>();
  /** The copy has the entries from `sinceMs` up to `untilMs`, in Unix milliseconds. */
  sinceMs: number;
  untilMs: number;
  /** If set, the copy has only the entries after this cursor. */
  readonly after: string | undefined;
  readonly #storage: CopyStorage;
  #cursor: string | undefined;
  /** The journal's files before the latest update. */
  #files: JournalFiles | undefined;
  #isOutdated = false;
  #updating: Promise<unknown> = Promise.resolve();

  constructor(selection: JournalSelection, sinceMs: number, storage: CopyStorage, after?: string) {
    this.after = after;
    this.#cursor = after;
    this.selection = selection;
    this.sinceMs = sinceMs;
    this.untilMs = sinceMs;
    this.#storage = storage;
  }

  /** Whether an update has ever succeeded. */
  get wasRead(): boolean {
    return this.#files !== undefined;
  }

  /**
   * Appends the entries before `untilMs`, after any update that is in progress. Returns false if appending cannot make the
   * copy equal to the journal, for example because entries were vacuumed. Throws an {@link InputError}. After either, the copy
   * cannot be used again.
   */
  update(untilMs: number): Promise<boolean> {
    const updated = this.#updating.then(() => this.#update(untilMs));
    this.#updating = updated.catch(() => undefined);
    return updated;
  }

  async #update(untilMs: number): Promise<boolean> {
    if (this.#isOutdated) return false;
    this.#isOutdated = true;
    const { selection, sinceMs } = this;
    const [earlier, files, startedMs] = [this.#files, listJournalFiles(selection), Date.now()];
    if (earlier !== undefined && (wasVacuumed(earlier, files, sinceMs) || !wasOnlyAppended(earlier, files)))
      return false;
    const onWarning = (warning: string): void => void this.warnings.add(warning);
    const options = { cursor: this.#cursor, sinceMs, untilMs, maxEntryBytes: MAX_ENTRY_BYTES, onWarning };
    for await (const entries of readEntries(selection, options)) this.#append(entries);
    if (files.size === 0 && this.#cursor === undefined) throw noJournal(selection);
    // journald frees the blocks of a file that it removes, so journalctl may have read only a part.
    if (wasVacuumed(files, listJournalFiles(selection), sinceMs)) return false;
    this.#files = files;
    this.untilMs = Math.max(this.untilMs, Math.min(untilMs, startedMs));
    this.#isOutdated = false;
    return true;
  }

  #append(entries: readonly JournalEntry[]): void {
    const dayOf = ({ timeMicros }: JournalEntry): number =>
      this.#storage.splitsDays ? startOfDay(timeMicros / 1000) : 0;
    for (const day of new Set(entries.map(dayOf))) {
      // After the clock was set back, an entry may belong to a day that this copy does not cover.
      if (this.#storage.splitsDays && day < this.sinceMs) continue;
      const ofDay = entries.filter((entry) => dayOf(entry) === day);
      const spool = this.spools.get(day) ?? this.#storage.newSpool();
      this.spools.set(day, spool);
      this.#storage.append(
        spool,
        ofDay.map(({ line }) => line).join(""),
        Math.floor((ofDay.at(-1)?.timeMicros ?? 0) / 1000),
      );
    }
    this.#cursor = entries.at(-1)?.cursor ?? this.#cursor;
  }
}

export function noJournal(selection: JournalSelection): InputError {
  const problem =
    selection.path === undefined
      ? "This machine has no journal files. In a container, mount the host's /var/log/journal, and name it with a slash, as in journal:/host/journal or journal:./copy."
      : `"${selection.path}" has no journal files. Name a directory with *.journal files, or one of those.`;
  return new InputError("no-match", journalName(selection), problem);
}
