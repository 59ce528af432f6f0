/** Finds the cells of CSV records for a mask, by the rules of the parser. */

import { csvRecordLength, csvTokens, hasBlanks, MAX_CSV_RECORD_BYTES } from "../formats/lines/tokens.js";
import type { RecordOperation } from "../formats/model/format.js";
import type { ColumnCuts, ColumnTest } from "./column-cuts.js";

const QUOTE = 0x22;
const SPACE = 0x20;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const DECLARATION = /^(?:\xef\xbb\xbf)?"?sep=/i;
/** The format has placeholders for the masked values in its header. A title of this form has none. */
const PLAIN_TITLE = /^[\p{L}_ -]+$/u;
/** A date, a time of day or a Unix time. */
const TIME = /^(?:\d+[-/.]\w+[-/.]\d+(?:[ T:]|$)|\d+:\d\d:\d\d|1\d{9}[\d.]*$)/;
const TIME_TITLE = /time|date|^ts$/i;

type CsvOperation = Extract<RecordOperation, { kind: "csv" }>;

export class CsvCells {
  readonly #delimiter: number;
  readonly #fewest: number;
  /** The cells of a record without surplus ones. A column that the header does not name may only hold the rest of another value. */
  readonly #expected: number;
  readonly #skipsBlanks: boolean;
  /** The cells of the header, which stay as they are. */
  readonly #titles: readonly string[];
  readonly #tests: readonly (ColumnTest | undefined)[];
  readonly #hasTests: boolean;
  /** Whether each column has times, which stay readable in a short record. */
  readonly #areTimes: readonly boolean[];

  /** `masksTimes` says that a masked value may be a time, such as a date of birth. */
  constructor(operation: CsvOperation, tests: readonly (ColumnTest | undefined)[], masksTimes: boolean) {
    this.#delimiter = operation.delimiter.charCodeAt(0);
    this.#skipsBlanks = hasBlanks(operation);
    const titles = csvTokens(operation.header, operation.delimiter, this.#skipsBlanks) ?? [];
    this.#titles = titles.map(({ text }) => text);
    this.#tests = tests;
    this.#fewest = operation.fewest ?? tests.length;
    this.#expected = Math.max(this.#fewest, Math.min(titles.length, tests.length));
    this.#hasTests = tests.some((test) => test !== undefined);
    this.#areTimes = operation.columns.map(
      (column) => !masksTimes && (column?.conversion.type === "timestamp" || TIME_TITLE.test(column?.field ?? "")),
    );
  }

  /** Marks the record that starts at `start`, and returns the start of the next line after it. */
  cutRecord(log: Buffer, start: number, cuts: ColumnCuts, spansLines: boolean): number {
    // The start and the end of each cell, without its quotes.
    const bounds: number[] = [];
    const newline = log.indexOf(NEWLINE, start);
    let next = newline < 0 ? log.length : newline;
    let end = next - Number(next > start && log[next - 1] === RETURN);
    for (let at = start; ; at += 1) {
      while (this.#skipsBlanks && at > start && at < end && log[at] === SPACE) at += 1;
      let first = at;
      const isQuoted = at < end && log[at] === QUOTE;
      if (isQuoted) {
        cuts.cut(at);
        first += 1;
        for (at = first; ; at += 1) {
          if (at === end && spansLines && next === newline) {
            next = Math.max(next, start + this.#recordLength(log, start));
            if (next > newline) end = next - Number(log[next - 1] === RETURN);
          }
          if (at >= end || (log[at] === QUOTE && log[at + 1] !== QUOTE)) break;
          if (log[at] === QUOTE) cuts.skip(++at);
        }
        if (at < end) cuts.cut(at);
      }
      const close = at;
      while (at < end && log[at] !== this.#delimiter) at += 1;
      // Text after the closing quote makes the line unparsed, but `_raw` still shows it.
      bounds.push(first, isQuoted && at <= close + 1 ? close : at);
      if (at >= end) break;
      cuts.cut(at);
    }
    if (this.#hasTests && !DECLARATION.test(log.toString("latin1", start, start + 8)))
      this.#nameCells(log, bounds, cuts);
    return next + 1;
  }

  #recordLength(log: Buffer, start: number): number {
    const reach = log.subarray(start, start + MAX_CSV_RECORD_BYTES);
    return csvRecordLength(
      reach,
      this.#delimiter,
      this.#fewest,
      this.#tests.length,
      start + reach.length === log.length,
    );
  }

  /**
   * In a record with too many cells, a value may have unquoted delimiters, or be in any of the next cells. In one with too few, it
   * may be in any of the previous cells.
   */
  #nameCells(log: Buffer, bounds: readonly number[], cuts: ColumnCuts): void {
    const count = bounds.length / 2;
    const surplus = Math.max(0, count - this.#expected);
    // Even a valid record may lack other cells than its last ones. A line without a delimiter is a comment or a total.
    const missing = count > 1 ? Math.max(0, this.#expected - count) : 0;
    const textOf = (cell: number): string => log.toString("utf8", bounds[2 * cell] ?? 0, bounds[2 * cell + 1] ?? 0);
    for (const [column, test] of this.#tests.entries()) {
      if (test === undefined) continue;
      for (let cell = Math.max(0, column - missing); cell <= column + surplus; cell += 1) {
        const [start, end] = [bounds[2 * cell], bounds[2 * cell + 1]];
        if (start === undefined || end === undefined) continue;
        if (this.#isTitle(log.subarray(start, end), column) && this.#isHeader(log, bounds)) continue;
        // Without its time, a record would drop out of every time range.
        if (cell < column && this.#areTimes[cell] && TIME.test(textOf(cell))) continue;
        // The name of a value precedes its first cell.
        for (let first = Math.min(cell, column); first <= cell; first += 1)
          cuts.name({ start, end, test, previous: textOf(first - 1) });
      }
    }
  }

  /** One cell is not enough to recognize the header, because a password may be `password`. */
  #isHeader(log: Buffer, bounds: readonly number[]): boolean {
    return this.#titles.every((title, column) => {
      const [start = 0, end = 0] = bounds.slice(2 * column, 2 * column + 2);
      return !PLAIN_TITLE.test(title) || this.#isTitle(log.subarray(start, end), column);
    });
  }

  #isTitle(cell: Buffer, column: number): boolean {
    const title = this.#titles[column] ?? "";
    if (cell.length < title.length) return false;
    const text = cell.toString("utf8");
    return text === title || cell.toString("latin1") === title || text.replace(/^\ufeff"?|"$/g, "") === title;
  }
}
