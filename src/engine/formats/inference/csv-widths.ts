/**
 * Decides how many cells a row of CSV may have. A header names the leading cells: Event Viewer names five and writes six, and some
 * programs omit the empty cells at the end of a row.
 */

import { groupsOf } from "../../../base/group-by.js";
import type { RecordToken } from "../lines/tokens.js";

type Row = readonly RecordToken[];

export interface Widths {
  readonly fewest: number;
  readonly most: number;
}

/** A single row of another width is more likely damaged. */
const MIN_ROWS = 2;
/** Below this share, rows with fewer than half as many cells as the header are notes or totals. */
const MAX_SHARE_OF_NOTES = 0.1;
const EXAMINED_ROWS = 200;

const cellsAt = (rows: readonly Row[], column: number): readonly string[] =>
  rows.slice(0, EXAMINED_ROWS).flatMap((row) => row[column]?.text || []);

const areNumeric = (cells: readonly string[]): boolean => cells.every((text) => /^ *-?\d/.test(text));

const isDateOrTime = (text: string): boolean => /^ *\d+(?:[-/:]|[.]\d+[.])\w/.test(text);

/** Whether the cells have the same kind, number or date, as those of the usual rows. */
function areAlike(cells: readonly string[], usual: readonly string[]): boolean {
  const kinds = new Set(usual.map(isDateOrTime));
  return areNumeric(cells) && cells.every((text) => kinds.has(isDateOrTime(text)));
}

const hasSpacedCell = (row: Row): boolean => row.some(({ text }) => text.startsWith(" "));

const endWithDelimiter = (rows: readonly Row[], names: number): boolean =>
  rows.length > 0 && rows.every((row) => row.length === names + 1 && row.at(-1)?.kind === "nothing");

/** Whether rows of another width end with the words that only the last column of the usual rows has. */
function endLikeUsual(rows: readonly Row[], usual: readonly Row[]): boolean {
  const [last, usualLast] = [(rows[0]?.length ?? 0) - 1, (usual[0]?.length ?? 0) - 1];
  const words = new Set(cellsAt(usual, usualLast).filter((text) => !areNumeric([text])));
  const isWord = (text: string): boolean => words.has(text);
  const ends = cellsAt(rows, last);
  const elsewhere = [...cellsAt(usual, last), ...cellsAt(rows, usualLast)];
  return ends.filter(isWord).length * 2 > ends.length && !elsewhere.some(isWord);
}

/**
 * Whether rows have their numbers and dates in the columns in which the usual rows have them. An unquoted delimiter inside a value
 * shifts the later cells, and in a sentence a space follows it. A delimiter at the end of every row needs no such evidence.
 */
function areAligned(rows: readonly Row[], usual: readonly Row[], names: number): boolean {
  if (rows.some(hasSpacedCell) && !usual.some(hasSpacedCell)) return false;
  if (rows === usual && endWithDelimiter(rows, names)) return true;
  if (endLikeUsual(rows, usual)) return false;
  const named = Array.from({ length: Math.min(names, rows[0]?.length ?? 0) }, (_, column) => column);
  const numeric = named.filter((column) => cellsAt(usual, column).length > 0 && areNumeric(cellsAt(usual, column)));
  return numeric.length > 0 && numeric.every((column) => areAlike(cellsAt(rows, column), cellsAt(usual, column)));
}

/** `names` is the number of cells in the header, and `records` are the cells of the records below it. */
export function widthsOf(names: number, records: readonly Row[]): Widths {
  const groups = groupsOf(
    records.filter(({ length }) => length > 1),
    ({ length }) => length,
  ).sort((left, right) => right.length - left.length);
  const [usual = []] = groups;
  const areNotes = (rows: readonly Row[]): boolean =>
    (rows[0]?.length ?? 0) * 2 < names && rows.length < records.length * MAX_SHARE_OF_NOTES;
  const isCommon = (rows: readonly Row[]): boolean =>
    rows.length >= Math.min(MIN_ROWS, records.length) && !areNotes(rows);
  const others = names === 1 ? [] : groups.filter((rows) => isCommon(rows) && areAligned(rows, usual, names));
  const isTrailing = others.length === 1 && others[0] === usual && endWithDelimiter(usual, names);
  const widths = [isTrailing ? names + 1 : names, ...others.map(([row = []]) => row.length)];
  return { fewest: Math.min(...widths), most: Math.max(...widths) };
}
