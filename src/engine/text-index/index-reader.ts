/** Searches a substring index. It has false positives but no false negatives, and an unusable index rules out nothing. */

import { getOrCreate } from "../../base/get-or-create.js";
import type { IndexNeedles } from "../../job/needles.js";
import type { ByteRange } from "../../job/tree.js";
import { formatByName } from "../formats/definitions/formats.js";
import { gramBits } from "./grams.js";
import { INCOMPLETE, type Reading, StoredIndex, UNJOINED } from "./index-format.js";

/** Returns the bytes of the stored index from `start`, or fewer at its end. It may throw. */
export type ReadRange = (start: number, length: number) => Uint8Array;

export interface IndexMatches {
  /** The size of the indexed text. */
  readonly textBytes: number;
  /** Returns a bit for each clause whose needles are in none of the lines that overlap a range of the text. */
  absentClauses(range: ByteRange): number;
  /** Returns false if no record that lies entirely within a range of the text can match. The default is all of it. */
  mayMatch(range?: ByteRange): boolean;
}

/** Further clauses are ignored, so that a set of clauses fits in an integer. */
const MAX_CLAUSES = 30;
/** The rows of a needle are read this many at a time, until no column is left. */
const ROWS_PER_ROUND = 4;

type ClauseBits = readonly (readonly (readonly number[])[])[];

/** One query searches many indexes. */
const knownBits = new WeakMap<IndexNeedles["clauses"], ClauseBits>();

/** Returns the bits of each needle, by clause. */
export const bitsOfClauses = ({ clauses }: IndexNeedles): ClauseBits =>
  getOrCreate(knownBits, clauses, () => clauses.slice(0, MAX_CLAUSES).map((clause) => clause.map(gramBits)));

/** Narrows the needles of a scan to one of its formats. Throws a FormatError. */
export function needlesFor(needles: IndexNeedles, format: string): IndexNeedles {
  const { joins, startShapes, elements, required } = formatByName(format);
  const isSingleLine = (joins ?? startShapes ?? elements) === undefined && required[0]?.kind !== "csv";
  return { ...needles, joinsLines: needles.joinsLines && joins?.part !== undefined, isSingleLine };
}

/** Reads the header, the list of columns and a few rows. Returns undefined if the index is unreadable, damaged or of another version. */
export const searchIndex = (read: ReadRange, needles: IndexNeedles): IndexMatches | undefined =>
  run(search(needles), read);

/** Like {@link searchIndex}, with concurrent reads. */
export async function searchIndexAsync(
  read: (start: number, length: number) => Promise<Uint8Array>,
  needles: IndexNeedles,
): Promise<IndexMatches | undefined> {
  try {
    const reading = search(needles);
    let step = reading.next([]);
    while (step.done !== true)
      step = reading.next(await Promise.all(step.value.map(({ start, end }) => read(start, end - start))));
    return step.value;
  } catch {
    return undefined;
  }
}

/** Reads a whole index, and returns the size of its text. Returns undefined if {@link searchIndex} could fail on it. */
export const verifyIndex = (read: ReadRange): number | undefined => run(verify(), read);

function run<Result>(reading: Reading<Result>, read: ReadRange): Result | undefined {
  try {
    let step = reading.next([]);
    while (step.done !== true) step = reading.next(step.value.map(({ start, end }) => read(start, end - start)));
    return step.value;
  } catch {
    return undefined;
  }
}

function* verify(): Reading<number> {
  const index = yield* StoredIndex.open();
  yield* index.loadAll();
  return index.columns.at(-1)?.end ?? 0;
}

function* search(needles: IndexNeedles): Reading<IndexMatches> {
  const clauses = bitsOfClauses(needles);
  const index = yield* StoredIndex.open();
  const { columns } = index;
  const all: readonly number[] = [...columns.keys()];
  const searches = clauses.map((clause) => clause.map((bits) => ({ bits, candidates: all })));
  for (let first = 0, open = searches.flat(); open.length > 0; first += ROWS_PER_ROUND) {
    const end = first + ROWS_PER_ROUND;
    yield* index.loadRows(open.flatMap(({ bits }) => bits.slice(first, end)));
    for (const one of open)
      for (const bit of one.bits.slice(first, end)) one.candidates = index.columnsWith(bit, one.candidates);
    open = open.filter(({ bits, candidates }) => bits.length > end && candidates.length > 0);
  }
  const unknown = INCOMPLETE | (needles.joinsLines ? UNJOINED : 0);
  // The needles of different clauses may be in different lines of a record, and so in different columns.
  const rangesByClause = searches.map((clause) => {
    const found = new Set(clause.flatMap(({ candidates }) => candidates));
    return columns.flatMap(({ end, flags }, column) =>
      found.has(column) || (flags & unknown) !== 0 ? { start: columns[column - 1]?.end ?? 0, end } : [],
    );
  });
  const textBytes = columns.at(-1)?.end ?? 0;
  const absentClauses = ({ start, end }: ByteRange): number =>
    rangesByClause.reduce(
      (absent, ranges, clause) =>
        ranges.some((range) => range.start < end && start < range.end) ? absent : absent | (1 << clause),
      0,
    );
  return { textBytes, absentClauses, mayMatch: (range = { start: 0, end: textBytes }) => absentClauses(range) === 0 };
}
