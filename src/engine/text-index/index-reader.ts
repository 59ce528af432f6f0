/** Searches a substring index. It has false positives but no false negatives, and an unusable index rules out nothing. */

import type { IndexNeedles } from "../../job/needles.js";
import type { ByteRange } from "../../job/tree.js";
import { gramBits } from "./grams.js";
import { INCOMPLETE, type ReadRange, StoredIndex, UNJOINED } from "./index-format.js";

export interface IndexMatches {
  /** The size of the indexed text. */
  readonly textBytes: number;
  /** Returns false if no record that lies entirely within a range of the text can match. The default is all of it. */
  mayMatch(range?: ByteRange): boolean;
}

/** The bits of each needle, by clause. One query searches many indexes. */
const bitsOfNeedles = new WeakMap<IndexNeedles, readonly (readonly (readonly number[])[])[]>();

/** Reads the header, the list of columns and a few rows. Returns undefined if the index is unreadable, damaged or of another version. */
export function searchIndex(read: ReadRange, needles: IndexNeedles): IndexMatches | undefined {
  const clauses = bitsOfNeedles.get(needles) ?? needles.clauses.map((clause) => clause.map(gramBits));
  bitsOfNeedles.set(needles, clauses);
  try {
    const index = new StoredIndex(read);
    const { columns } = index;
    const unknown = INCOMPLETE | (needles.joinsLines ? UNJOINED : 0);
    // The needles of different clauses may be in different lines of a record, and so in different columns.
    const rangesByClause = clauses.map((clause) => {
      const found = columnsWithAny(index, clause);
      return columns.flatMap(({ end, flags }, column) =>
        found.has(column) || (flags & unknown) !== 0 ? { start: columns[column - 1]?.end ?? 0, end } : [],
      );
    });
    const textBytes = columns.at(-1)?.end ?? 0;
    return {
      textBytes,
      mayMatch: ({ start, end } = { start: 0, end: textBytes }) =>
        rangesByClause.every((ranges) => ranges.some((range) => range.start < end && start < range.end)),
    };
  } catch {
    return undefined;
  }
}

function columnsWithAny(index: StoredIndex, needles: readonly (readonly number[])[]): ReadonlySet<number> {
  const found = new Set<number>();
  const all = [...index.columns.keys()];
  for (const bits of needles) {
    let candidates: readonly number[] = all;
    for (const bit of bits) if (candidates.length > 0) candidates = index.columnsWith(bit, candidates);
    for (const column of candidates) found.add(column);
    if (found.size === all.length) break;
  }
  return found;
}

/** Reads a whole index, and returns the size of its text. Returns undefined if {@link searchIndex} could fail on it. */
export function verifyIndex(read: ReadRange): number | undefined {
  try {
    const index = new StoredIndex(read);
    index.verify();
    return index.columns.at(-1)?.end ?? 0;
  } catch {
    return undefined;
  }
}
