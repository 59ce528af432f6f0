/** The oracle: every record that was written, and what has happened to it. Records can have equal text, but are never the same. */

import type { Gap } from "../../../src/job/gaps.js";

export interface Entry {
  /** The directory of its log. */
  readonly team: string;
  readonly line: string;
  readonly wallMs: number;
  /**
   * - `safe`: a query must return it.
   * - `exposed`: a fault may have destroyed it, which a gap must then report.
   * - `optional`: it may have expired, or was forgotten while a file had it.
   * - `erased`: it was edited or forgotten, and must not be returned.
   */
  fate: "safe" | "exposed" | "optional" | "erased";
  /** Its file was deleted, and the next run may look like an edit, which a note must then say. */
  mayLookEdited?: boolean;
  /** It was restored to this path, and a fault may have destroyed the second timestamp of its log. A note must name a doubled file. */
  unwitnessedCopy?: string;
}

export interface Answer {
  readonly rows: readonly { readonly path: string; readonly line: string }[];
  readonly gaps: readonly Gap[];
  readonly notes: readonly string[];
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

export class Ledger {
  readonly entries: Entry[] = [];

  /** Call it when a query starts. The result returns what is wrong with the query's answer, if anything. */
  expect(team?: string): (answer: Answer) => string | undefined {
    const fates = this.entries.map(({ fate }) => fate);
    return ({ rows, gaps, notes }) => {
      const counts = new Counts();
      for (const [index, entry] of this.entries.entries()) {
        if (fates[index] === "erased" || (team ?? entry.team) !== entry.team) continue;
        const covers = ({ path, fromMs, toMs }: Gap): boolean =>
          (path?.startsWith(`${entry.team}/`) ?? true) && fromMs <= entry.wallMs && entry.wallMs <= toMs;
        const count = counts.of(entry.team, entry.line);
        const copy = entry.unwitnessedCopy;
        count.max +=
          copy && notes.some((note) => note.startsWith(`"${copy}`) && note.includes("has the same lines as")) ? 2 : 1;
        if (entry.mayLookEdited && notes.some((note) => note.includes(`"${entry.team}/app.log" was replaced`)))
          continue;
        if (index < fates.length && (entry.fate === "safe" || (entry.fate === "exposed" && !gaps.some(covers))))
          count.min += 1;
      }
      for (const { path, line } of rows) counts.of(path.slice(0, path.indexOf("/")), line).found += 1;
      for (const { team, line, min, max, found } of counts.all) {
        if (found < min) return `lost: ${found} of ${min} of ${team}: ${line.slice(0, 120)}`;
        if (found > max) return `doubled: ${found} instead of ${max} of ${team}: ${line.slice(0, 120)}`;
      }
      return undefined;
    };
  }
}
