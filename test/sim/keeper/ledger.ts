/** The oracle: every record that was written, and what has happened to it. Records can have equal text, but are never the same. */

import type { Gap } from "../../../src/job/gaps.js";
import { Alarms, NOTES } from "./alarms.js";

export interface Entry {
  /** The directory of its log. */
  readonly team: string;
  readonly line: string;
  readonly wallMs: number;
  /**
   * - `safe`: a query must return it.
   * - `exposed`: a fault may have destroyed it, which a gap must then report.
   * - `unkept`: it has expired while a file had it. A query must return it for as long as a file does.
   * - `forgotten`: likewise, and the segments must never answer with it.
   * - `off`: likewise, because of its rule. They may have it from a temporary file, which a note must then name.
   * - `optional`: its archive is damaged, or it is in a temporary file.
   * - `erased`: it was edited, forgotten or has expired, and must not be returned.
   */
  fate: "safe" | "exposed" | "unkept" | "forgotten" | "off" | "optional" | "erased";
  /** `forget` has matched it, although a fault or its expiry has given it another fate. */
  wasForgotten?: boolean | undefined;
  /** When its file was removed. Undefined while a file has it. */
  removedMs?: number | undefined;
  /** Queries read a damaged archive from its segments. */
  isInDamagedFile?: boolean;
  /** Each run of its job writes the same text, so a keeper that is down can take its file for that of an earlier run. */
  readonly isRerun: boolean;
  /** It may be taken for another record, which a note with this text must then say. */
  hiddenBy?: string | undefined;
  /** It was restored to this path, and a fault may have destroyed the second timestamp of its log. A note must name a doubled file. */
  unwitnessedCopy?: string;
  /** The temporary files that have had it. */
  draftPaths?: readonly string[];
  /** It stands for a line of a temporary file, which has not replaced its log yet. */
  isDraft?: boolean;
}

export interface Answer {
  readonly rows: readonly { readonly path: string; readonly line: string }[];
  readonly gaps: readonly Gap[];
  readonly notes: readonly string[];
  /** The answer is from a stand-in. */
  readonly lacksFiles?: boolean;
  /** A node would list the files again, to find the lines that no segment has. */
  readonly isStale?: boolean;
}

interface Count {
  readonly team: string;
  readonly line: string;
  min: number;
  max: number;
  found: number;
}

/** Hashing long lines would dominate the simulation, so they are grouped by length and compared. */
class Counts {
  readonly all: Count[] = [];
  readonly #byLength = new Map<number, Count[]>();

  of(team: string, line: string): Count {
    const group = this.#byLength.get(line.length) ?? [];
    const known = group.find((count) => count.team === team && count.line === line);
    if (known !== undefined) return known;
    const count = { team, line, min: 0, max: 0, found: 0 };
    this.#byLength.set(line.length, group);
    group.push(count);
    this.all.push(count);
    return count;
  }
}

function isRequired(
  { team, wallMs, fate, removedMs, hiddenBy, isInDamagedFile, isRerun }: Entry,
  answer: Answer,
): boolean {
  if (hiddenBy !== undefined && answer.notes.some((note) => note.includes(`"${team}/`) && note.includes(hiddenBy)))
    return false;
  if (fate === "safe" || fate === "optional" || fate === "erased") return fate === "safe";
  const isInFile = removedMs === undefined && !answer.lacksFiles && !answer.isStale && !isInDamagedFile;
  if (isInFile && !(isRerun && fate === "exposed")) return true;
  const covers = ({ path, fromMs, toMs }: Gap): boolean =>
    (path?.startsWith(`${team}/`) ?? true) && fromMs <= wallMs && wallMs <= toMs;
  return fate === "exposed" && !answer.gaps.some(covers);
}

export class Ledger {
  readonly entries: Entry[] = [];
  readonly alarms = new Alarms();
  /** The directory whose rule is `off`. */
  offTeam: string | undefined;

  /** A fault may destroy the records that were written after this Unix time. */
  expose(sinceMs: number): void {
    for (const entry of this.entries) if (entry.fate === "safe" && entry.wallMs > sinceMs) entry.fate = "exposed";
  }

  /** The retention of a directory passes. A file that was removed after `committedMs` may have lines that are committed later. */
  expire(team: string, committedMs: number): void {
    for (const entry of this.entries.filter((one) => one.team === team && one.fate !== "erased")) {
      if ((entry.removedMs ?? committedMs) < committedMs) entry.fate = "erased";
      else if (entry.fate !== "optional" && entry.fate !== "off") entry.fate = "unkept";
    }
  }

  forget(lines: ReadonlySet<string>): void {
    for (const entry of this.entries.filter(({ line, fate }) => fate !== "erased" && lines.has(line))) {
      entry.wasForgotten = true;
      if (entry.removedMs !== undefined) entry.fate = "erased";
      else if (entry.fate === "safe") entry.fate = "forgotten";
      else if (entry.fate === "exposed") entry.fate = "unkept";
    }
  }

  /** `stored` has the text of all segments by the path under which each stream began, including hidden and superseded text. */
  checkStored(stored: ReadonlyMap<string, string>): string | undefined {
    for (const { fate, line, draftPaths = [] } of this.entries) {
      const path = fate === "forgotten" ? draftPaths.find((one) => stored.get(one)?.includes(`${line}\n`)) : undefined;
      if (path !== undefined) return `stored: a forgotten line is in the copy of ${path}: ${line.slice(0, 120)}`;
    }
    return undefined;
  }

  /** Call it when a query starts. The result returns what is wrong with the query's answer, if anything. */
  expect(team?: string): (answer: Answer) => string | undefined {
    const before = this.entries.map((entry) => ({ ...entry }));
    return (answer) => {
      const { rows, notes, lacksFiles } = answer;
      const counts = new Counts();
      for (const [index, entry] of this.entries.entries()) {
        const { fate, removedMs } = before[index] ?? entry;
        if (fate === "erased" || (team ?? entry.team) !== entry.team) continue;
        if (fate === "forgotten" && (lacksFiles || removedMs !== undefined)) continue;
        const isNamed = (path: string): boolean =>
          notes.some((note) => note.includes(NOTES.temporary) && (team !== undefined || note.includes(`"${path}"`)));
        if (fate === "off" && (lacksFiles || removedMs !== undefined) && !entry.draftPaths?.some(isNamed)) continue;
        const count = counts.of(entry.team, entry.line);
        const copy = entry.unwitnessedCopy;
        count.max += copy && notes.some((note) => note.startsWith(`"${copy}`) && note.includes(NOTES.copy)) ? 2 : 1;
        if (index < before.length && isRequired({ ...entry, removedMs: removedMs ?? entry.removedMs }, answer))
          count.min += 1;
      }
      for (const { path, line } of rows) counts.of(path.slice(0, path.indexOf("/")), line).found += 1;
      for (const { team, line, min, max, found } of counts.all) {
        if (found < min) return `lost: ${found} of ${min} of ${team}: ${line.slice(0, 120)}`;
        // Each file that awaits a comparison may add one copy of a line, or of its former version.
        const uncompared = notes.filter((note) => note.startsWith(`"${team}/`) && note.includes(NOTES.uncompared));
        if (found > max + uncompared.length * Math.max(1, max))
          return `doubled: ${found} instead of ${max} of ${team}: ${line.slice(0, 120)}`;
      }
      return undefined;
    };
  }
}
