/**
 * Parses the lines before the first CSV record: the header, and any preamble that spreadsheets add, such as a `sep=;`
 * line, titles and blank lines.
 */

import { mostCommon } from "../../../base/group-by.js";
import { csvTokens, type RecordToken } from "../lines/tokens.js";
import { latin1Of, unicodeOf } from "../model/latin1.js";

/** Number of leading lines to inspect. */
const FIRST_LINES = 20;
/** A legend before the header can have about this many lines, if the table has at least {@link MIN_WIDTH} columns. */
const LEGEND_LINES = 100;
const MIN_WIDTH = 4;
const DELIMITERS = [",", ";", "\t"];

export interface CsvHead {
  /** The header line, as a Latin-1 string. */
  readonly header: string;
  /** The lines before the header. */
  readonly above: readonly string[];
  /** One name per value of a record. An unnamed column has an empty string. */
  readonly names: readonly string[];
}

/** Returns the delimiter that a first line such as `sep=;` declares. */
const declaredDelimiter = (first: string | undefined): string | undefined =>
  /^"?sep=([^"A-Za-z0-9\u0080-\uffff])"?$/i.exec(first ?? "")?.[1];

/** Returns the candidate delimiters of a file. */
export function csvDelimiters(lines: readonly Uint8Array[]): readonly string[] {
  const declared = declaredDelimiter(lines[0] && latin1Of(lines[0]));
  return declared === undefined ? ["\t", ",", ";"] : [declared];
}

/** Like {@link csvDelimiters}, for a file that is known to be a table. */
export const tableDelimiters = (lines: readonly Uint8Array[]): readonly string[] =>
  csvDelimiters(lines).length === 1 ? csvDelimiters(lines) : [...csvDelimiters(lines), "|"];

/**
 * Chooses the delimiter when CSV was requested explicitly: the one for which the most rows have as many values as the
 * header. Returns a comma if there is only one column.
 */
export function csvDelimiter(lines: readonly Uint8Array[]): string {
  const first = lines.slice(0, FIRST_LINES).map(latin1Of);
  const declared = declaredDelimiter(first[0]);
  if (declared !== undefined) return declared;
  let [best, bestCount] = [",", -1];
  for (const delimiter of DELIMITERS) {
    const { names = [], above = [] } = csvHead(lines, delimiter) ?? {};
    const rows = lines.slice(above.length + 1, above.length + FIRST_LINES).map(latin1Of);
    const fitting = rows.filter((row) => csvTokens(row, delimiter)?.length === names.length).length;
    if (names.length > 1 && fitting > bestCount) [best, bestCount] = [delimiter, fitting];
  }
  return best;
}

/** Returns the most common number of values per line, ignoring lines with only one. */
function typicalWidth(lines: readonly string[], delimiter: string): number | undefined {
  const widths = lines.map((line) => (line.includes(delimiter) ? (csvTokens(line, delimiter)?.length ?? 0) : 0));
  const several = widths.filter((width) => width > 1);
  return mostCommon(several, (width) => width)[0];
}

/** Returns undefined if there is no header line, or if it cannot be tokenized. */
export function csvHead(lines: readonly Uint8Array[], delimiter: string): CsvHead | undefined {
  const legend = legendLength(lines, delimiter);
  const first = lines.slice(0, legend + FIRST_LINES).map(latin1Of);
  const start = Math.max(legend, declaredDelimiter(first[0]) === undefined ? 0 : 1);
  const width = typicalWidth(first.slice(start + 1), delimiter);
  let at = start;
  while (width !== undefined && at < first.length - 1 && isTitle(first[at] ?? "", delimiter, width)) at += 1;
  if (width === 2 && isTitleOfPairs(first.slice(at), delimiter)) at += 1;
  while (width === 2 && at < first.length - 1 && filledCells(first[at] ?? "", delimiter) === 0) at += 1;
  const header = first[at];
  const tokens = header === undefined ? undefined : csvTokens(header, delimiter);
  if (header === undefined || tokens === undefined) return undefined;
  const names = tokens.map(nameOf);
  return { header, above: first.slice(0, at), names: withoutTrailingName(names, first.slice(at + 1), delimiter) };
}

const nameOf = ({ kind, text }: RecordToken): string =>
  unicodeOf(kind === "escaped" ? text.replaceAll('""', '"') : text).trim();

/** Returns the header of one column, or undefined if there is none. Titles have several words, and an empty line follows them. */
export function singleColumnHead(lines: readonly Uint8Array[]): CsvHead | undefined {
  const first = lines.slice(0, FIRST_LINES).map(latin1Of);
  const gap = first.indexOf("");
  const hasTitles =
    gap > 0 && first.slice(0, gap).every((line) => line.includes(" ")) && first.slice(gap).filter(Boolean).length > gap;
  const start = hasTitles ? gap : Number(declaredDelimiter(first[0]) !== undefined);
  const at = lines.findIndex(({ length }, index) => index >= start && length > 0);
  const header = latin1Of(lines[at] ?? new Uint8Array());
  const names = csvTokens(header, "\t")?.map(nameOf);
  return at >= 0 && names?.length === 1 ? { header, above: lines.slice(0, at).map(latin1Of), names } : undefined;
}

const filledCells = (line: string, delimiter: string): number =>
  csvTokens(line, delimiter)?.filter(({ text }) => text.trim() !== "").length ?? 0;

/** Whether the first line is like `Report,` and the next nonempty one has two names, as opposed to values. */
function isTitleOfPairs([first = "", ...others]: readonly string[], delimiter: string): boolean {
  const next = others.find((line) => filledCells(line, delimiter) > 0) ?? "";
  const isPadded = filledCells(first, delimiter) === 1 && csvTokens(first, delimiter)?.[1]?.text === "";
  return isPadded && filledCells(next, delimiter) === 2 && !/[\d@]/.test(next);
}

/** Returns the length of a preamble that fills most of the first lines, or 0. One with many timestamps is a log. */
function legendLength(lines: readonly Uint8Array[], delimiter: string): number {
  const first = lines.slice(0, LEGEND_LINES + FIRST_LINES).filter((line) => line.length > 0);
  const width = typicalWidth(first.slice(-3).map(latin1Of), delimiter) ?? 0;
  if (width < MIN_WIDTH) return 0;
  const length = lines.slice(0, LEGEND_LINES + 1).findIndex((line) => !isTitle(latin1Of(line), delimiter, width));
  if (length < FIRST_LINES / 2) return 0;
  const timed = lines.slice(0, length).filter((line) => /\d:\d\d:\d\d/.test(latin1Of(line)));
  const table = lines.slice(length, length + FIRST_LINES).map(latin1Of);
  const rows = table.filter((line) => csvTokens(line, delimiter)?.length === width);
  return timed.length * 4 < length && rows.length > Math.max(2, table.length / 2) ? length : 0;
}

/** Whether a line has far fewer values than the records. Spreadsheets pad such a line with delimiters. */
function isTitle(line: string, delimiter: string, width: number): boolean {
  const tokens = csvTokens(line, delimiter) ?? [];
  if (tokens.length !== width) return tokens.length * 2 <= width;
  return width > 2 && filledCells(line, delimiter) * 2 <= width;
}

/** Removes the empty last name if only the header ends with a delimiter. */
const withoutTrailingName = (
  names: readonly string[],
  rows: readonly string[],
  delimiter: string,
): readonly string[] =>
  names.at(-1) === "" && typicalWidth(rows, delimiter) === names.length - 1 ? names.slice(0, -1) : names;
