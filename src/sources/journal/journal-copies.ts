/**
 * The copies of journals that a process keeps. The engine needs text that it can divide among threads and read again, and
 * journalctl is far slower than a scan. See docs/internals/decisions/0120-journal-copies.md.
 */

import { statfsSync } from "node:fs";
import { formatByteSize } from "../../base/byte-size.js";
import { type DerivedState, type ResetScope, registerDerived } from "../../base/derived-state.js";
import { diskSpaceOf } from "../../base/disk-space.js";
import { messageOf } from "../../base/message-of.js";
import { DAY_MS } from "../../base/time-units.js";
import type { Extent } from "../../job/extent.js";
import { InputError } from "../model/input-error.js";
import { type CopyStorage, JournalCopy, startOfDay } from "./journal-copy.js";
import { JOURNAL, type JournalSelection, journalName } from "./journal-name.js";
import { Spool } from "./spool.js";

/** A day that no query has used for this long is discarded. */
const IDLE_MS = 3_600_000;
/** The same for the files of an outdated copy, which only running jobs use. */
const OUTDATED_IDLE_MS = 300_000;
const SWEEP_EVERY_MS = 60_000;
/** Free space is checked after this many bytes. */
const CHECKED_BYTES = 4 * 1024 * 1024;
const MAX_COPIES = 64;
const MAX_ATTEMPTS = 3;

export interface CopiedEntries {
  /** By the start of their day, oldest first. Without entries, there is one empty file. */
  readonly spools: readonly (readonly [number, Spool])[];
  /** To be shown with the result. */
  readonly note: string | undefined;
}

export class JournalCopies implements DerivedState {
  readonly #directory: string;
  readonly #storage: CopyStorage;
  /** Least recently used first, with the number of reads in progress. */
  readonly #copies = new Map<JournalCopy, number>();
  /** All files by generation, including those of outdated copies. */
  readonly #spools = new Map<string, Spool>();
  readonly #timer = setInterval(() => this.#sweep(), SWEEP_EVERY_MS).unref();
  #empty: Spool | undefined;
  #uncheckedBytes = 0;
  #isClosed = false;

  /** A process that serves many queries splits days. Otherwise, a copy is one file that starts exactly where it must. */
  constructor(directory: string, splitsDays: boolean) {
    this.#directory = directory;
    this.#storage = {
      splitsDays,
      newSpool: () => this.#newSpool(),
      append: (spool, lines, timeMs) => {
        this.#reserve(lines.length);
        this.#writing(() => spool.append(lines, timeMs));
      },
    };
    registerDerived(this);
  }

  /** The files stay for running jobs, until the sweep discards them. */
  resetDerived(scope: ResetScope): void {
    if (scope === "all") this.#copies.clear();
  }

  /** Returns files that have at least the current entries in the extent that are `after` a cursor. Throws an {@link InputError}. */
  async read(
    selection: JournalSelection,
    { sinceMs = 0, untilMs = Infinity }: Extent = {},
    after?: string,
  ): Promise<CopiedEntries> {
    const { splitsDays } = this.#storage;
    const startMs = splitsDays ? startOfDay(sinceMs) : sinceMs;
    const name = journalName(selection);
    if (!splitsDays) this.#forgetBefore(name, startMs);
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
      const copy = this.#copyFrom(selection, startMs, after);
      if (!(await this.#update(copy, untilMs))) continue;
      const spools = [...copy.spools].filter(([day]) => !splitsDays || (day >= startMs && day < untilMs));
      for (const [, spool] of spools) spool.usedMs = performance.now();
      const isUnknown = spools.length === 0 && selection.units.length > 0;
      const notes = [
        ...copy.warnings,
        ...(isUnknown ? [`"${name}" has no entries; check the unit and the time range.`] : []),
      ];
      this.#empty ??= this.#newSpool();
      return {
        spools: spools.length > 0 ? spools.sort(([left], [right]) => left - right) : [[startMs, this.#empty]],
        note: notes.join(" ") || undefined,
      };
    }
    const problem = `Entries of "${name}" were vacuumed each time it was read. Pass --since to omit the oldest ones.`;
    throw new InputError("changed", name, problem);
  }

  /** Returns a file that {@link read} has returned, unless it has been discarded. */
  find(generation: string): Spool | undefined {
    const spool = this.#spools.get(generation);
    if (spool !== undefined) spool.usedMs = performance.now();
    return spool;
  }

  /** Discards all files. Reads in progress fail. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const spool of this.#spools.values()) this.#discard(spool);
  }

  /**
   * Forgets the copies of a journal that cover more time before `startMs` than after it, so that the sweep discards their files.
   * A single file cannot be trimmed, and this way a moving time range reads each entry about twice.
   */
  #forgetBefore(name: string, startMs: number): void {
    for (const [copy, reads] of this.#copies) {
      const isMostlyOlder = startMs - copy.sinceMs > copy.untilMs - startMs;
      if (reads === 0 && isMostlyOlder && journalName(copy.selection) === name) this.#copies.delete(copy);
    }
  }

  /** Returns the smallest copy that has the entries at `startMs` or continues with them, or else a new one. */
  #copyFrom(selection: JournalSelection, startMs: number, after: string | undefined): JournalCopy {
    const name = journalName(selection);
    const [known] = [...this.#copies.keys()]
      .filter((copy) => journalName(copy.selection) === name && copy.sinceMs <= startMs && startMs <= copy.untilMs)
      .filter((copy) => copy.after === after)
      .sort((left, right) => right.sinceMs - left.sinceMs);
    if (known !== undefined) return known;
    if (this.#copies.size >= MAX_COPIES) {
      const [oldest] = [...this.#copies].find(([, reads]) => reads === 0) ?? [];
      if (oldest === undefined)
        throw new InputError("unreadable", name, `${MAX_COPIES} journal queries are already running. Try again later.`);
      this.#copies.delete(oldest);
    }
    return new JournalCopy(selection, startMs, this.#storage, after);
  }

  /** Returns false, and forgets the copy, if it is outdated. */
  async #update(copy: JournalCopy, untilMs: number): Promise<boolean> {
    const reads = this.#copies.get(copy) ?? 0;
    this.#copies.delete(copy);
    this.#copies.set(copy, reads + 1);
    let isCurrent = false;
    try {
      isCurrent = await copy.update(untilMs);
      return isCurrent;
    } finally {
      const count = this.#copies.get(copy);
      if (isCurrent && count !== undefined) this.#copies.set(copy, count - 1);
      else this.#copies.delete(copy);
      // No job has the files of a failed first read, and they may be what filled the disk.
      if (!isCurrent && !copy.wasRead) for (const spool of copy.spools.values()) this.#discard(spool);
    }
  }

  #newSpool(): Spool {
    const spool = this.#writing(() => new Spool(this.#directory));
    this.#spools.set(spool.generation, spool);
    return spool;
  }

  /** The copies may take half of the space that would be free without them. */
  #reserve(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes < CHECKED_BYTES) return;
    this.#uncheckedBytes = 0;
    if (this.#hasRoom()) return;
    this.#sweep(OUTDATED_IDLE_MS);
    if (!this.#hasRoom()) throw this.#noRoom(`${formatByteSize(this.#usedBytes)} is half of the available space`);
  }

  #hasRoom(): boolean {
    return this.#usedBytes < diskSpaceOf(statfsSync(this.#directory)).freeBytes;
  }

  get #usedBytes(): number {
    return [...this.#spools.values()].reduce((sum, { size }) => sum + size, 0);
  }

  #writing<Result>(write: () => Result): Result {
    if (this.#isClosed) throw new InputError("changed", JOURNAL, "The journal is no longer served.");
    try {
      return write();
    } catch (error) {
      throw this.#noRoom(messageOf(error));
    }
  }

  #noRoom(reason: string): InputError {
    const advice = "Pass --since, name a unit, or free some space there.";
    return new InputError(
      "unreadable",
      JOURNAL,
      `The journal cannot be copied to ${this.#directory}: ${reason}. ${advice}`,
    );
  }

  /** Drops the oldest days of each copy while they are idle, and discards the idle files that are not in any copy. */
  #sweep(idleMs = IDLE_MS): void {
    const isIdle = ({ usedMs }: Spool, forMs: number): boolean => performance.now() - usedMs >= forMs;
    for (const [copy, reads] of this.#storage.splitsDays ? this.#copies : []) {
      for (const day of reads > 0 ? [] : [...copy.spools.keys()].sort((left, right) => left - right)) {
        const spool = copy.spools.get(day);
        if (spool === undefined || !isIdle(spool, idleMs)) break;
        copy.spools.delete(day);
        copy.sinceMs = day + DAY_MS;
      }
      if (copy.sinceMs > copy.untilMs) this.#copies.delete(copy);
    }
    const kept = new Set([this.#empty, ...[...this.#copies.keys()].flatMap(({ spools }) => [...spools.values()])]);
    for (const spool of this.#spools.values())
      if (!kept.has(spool) && isIdle(spool, OUTDATED_IDLE_MS)) this.#discard(spool);
  }

  #discard(spool: Spool): void {
    if (this.#spools.delete(spool.generation)) spool.discard();
  }
}
