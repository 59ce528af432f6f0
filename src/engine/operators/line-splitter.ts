/** Text in the kernels' memory as batches of rows: lines, those that hold a text, or records of several lines. */

import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, LINE_BYTES, LINE_SPLIT } from "../kernels/layout.js";

/** What a row is; a whole line if nothing is said. */
export interface RowKind {
  /** Text in a batch, about; {@link BATCH_TEXT_BYTES} if it is absent. */
  readonly batchTextBytes?: number | undefined;
  /** A `Needle` of assembly/sieve-lines.ts: lines that do not hold it are only counted. */
  readonly needle?: Address | undefined;
  readonly records?: RecordRule | undefined;
  readonly joiner?: RowJoiner | undefined;
  /** Records of CSV, whose values may have line breaks. */
  readonly csv?: { readonly delimiter: number; readonly columns: number } | undefined;
}

/** Lines of a batch, and where they lie in the range. Addresses. */
export interface SplitLines {
  readonly rangeStart: Address;
  readonly rangeEnd: Address;
  /** Where the line behind the last row begins. */
  readonly next: Address;
  readonly isLastText: boolean;
  /** Whether the batch has no room for more lines. */
  readonly isFull: boolean;
}

export interface JoinedRows {
  /** Records, with their lines and bytes. */
  readonly rows: number;
  readonly lines: number;
  readonly bytes: number;
  /** Where the next batch begins: before lines that may go on with a record of this one. */
  readonly cut: Address;
}

/** Joins lines to records by what is inside a wrapper; needs the lines before a range and behind it. */
export interface RowJoiner {
  readonly reachBytes: number;
  /** Puts the records of the first `rows` lines of the batch in their place. */
  join(rows: number, at: SplitLines): JoinedRows;
}

/** How lines become records of several lines. */
export interface RecordRule {
  /** The `RecordShapes` of assembly/join-records.ts, by which lines begin a record. */
  readonly shapes: Address;
  /** Lines that begin further behind the beginning of a record are no part of it. */
  readonly reachBytes: number;
}

export interface LineEvents {
  /**
   * `rows` lines lie at the lines of the batch; `textBytes` of text, with their line ends and with `skipped` lines that are no
   * rows of their own: a sieve left them out, or they go on with a record. A line at an address begins at byte `origin` +
   * address of the file.
   */
  onBatch(rows: number, textBytes: number, origin: number, skipped: number): void;
  /** Asked after each batch: true ends the reading there. */
  isEnough?(): boolean;
  /** Bytes of the range that were read. */
  onProgress?(doneBytes: number): void;
}

/** Text that was read, and how far it is split: what splits it moves the first three. Addresses in the kernels' memory. */
export interface SplitText {
  /** Where the first row begins that is not whole. */
  lineStart: Address;
  /** Up to here the last line that is not whole has no newline. */
  searchFrom: Address;
  /** Where that line begins, if it goes on with a record that is not whole either. */
  lastLine: Address;
  textEnd: Address;
  /** May be negative: text from before the range is read where a joiner needs it. */
  rangeStart: Address;
  rangeEnd: Address;
  isLastText: boolean;
  /** File offset of address 0. */
  origin: number;
}

const MAX_ADDRESS = 0xffff_ffff;
/** See assembly/join-texts.ts. */
const MAX_JOINED_LINE_BYTES = 1024 * 1024;
/** See assembly/split-csv.ts. */
const MAX_LOOKAHEAD_BYTES = 4 * 1024 * 1024;

export class LineSplitter {
  readonly #kernels: Kernels;
  readonly #lines: Address;
  readonly #records: Address;
  readonly #split: Address;

  /** `lines` and `records`: those of the batch. */
  constructor(kernels: Kernels, lines: Address, records: Address) {
    this.#kernels = kernels;
    this.#lines = lines;
    this.#records = records;
    this.#split = kernels.memory.allocate(LINE_SPLIT.sizeBytes).address;
  }

  /** To be called before the first text of a range. */
  begin(): void {
    this.#kernels.memory.view.setUint32(this.#split + LINE_SPLIT.lookaheadBudget, MAX_LOOKAHEAD_BYTES, true);
  }

  /** Hands over all whole rows. */
  split(text: SplitText, kind: RowKind, events: LineEvents): void {
    if (kind.joiner !== undefined) {
      this.#splitJoined(text, kind.joiner, events);
      return;
    }
    this.#store(text, text.rangeEnd);
    const stop = Math.min(text.textEnd, text.rangeEnd);
    let { lineStart } = text;
    while (lineStart < stop) {
      const rows = this.#nextRows(kind);
      const next = this.#word(LINE_SPLIT.lineStart);
      if (next === lineStart) break;
      events.onBatch(rows, next - lineStart, text.origin, this.#word(LINE_SPLIT.skipped));
      lineStart = next;
      if (events.isEnough?.() === true) break;
    }
    this.#load(text);
    if (kind.needle !== undefined) text.searchFrom = text.textEnd;
  }

  #splitJoined(text: SplitText, joiner: RowJoiner, events: LineEvents): void {
    this.#store(text, text.rangeEnd + joiner.reachBytes);
    const { view } = this.#kernels.memory;
    let { lineStart } = text;
    while (lineStart < Math.min(text.textEnd, text.rangeEnd)) {
      const rows = this.#kernels.call.splitLines(this.#split, this.#lines, BATCH_ROWS, BATCH_TEXT_BYTES);
      const next = this.#word(LINE_SPLIT.lineStart);
      if (rows === 0) break;
      const isLineLong = text.textEnd - next > MAX_JOINED_LINE_BYTES;
      const joined = joiner.join(rows, {
        rangeStart: text.rangeStart,
        // Standard input and packed files have no end yet.
        rangeEnd: Math.min(text.rangeEnd, MAX_ADDRESS),
        next,
        isLastText:
          (text.isLastText && next === text.textEnd) || isLineLong || next >= text.rangeEnd + joiner.reachBytes,
        isFull: rows === BATCH_ROWS || next - lineStart >= BATCH_TEXT_BYTES,
      });
      view.setUint32(this.#split + LINE_SPLIT.lineStart, joined.cut, true);
      view.setUint32(this.#split + LINE_SPLIT.searchFrom, joined.cut, true);
      if (joined.cut === lineStart) break;
      events.onBatch(joined.rows, joined.bytes, text.origin, joined.lines - joined.rows);
      lineStart = joined.cut;
      if (events.isEnough?.() === true) break;
    }
    this.#load(text);
  }

  /**
   * Puts the next lines of a text that has all of its lines behind the first `before` rows of the batch, up to about `mostBytes`
   * of text. Lines without the `needle` are only counted.
   */
  append(
    text: SplitText,
    before: number,
    mostBytes: number,
    needle: RowKind["needle"],
  ): { readonly rows: number; readonly skipped: number } {
    this.#store(text, text.rangeEnd);
    const { call } = this.#kernels;
    const lines = this.#lines + before * LINE_BYTES;
    const mostRows = BATCH_ROWS - before;
    const rows =
      needle === undefined
        ? call.splitLines(this.#split, lines, mostRows, mostBytes)
        : call.prefilterLines(this.#split, lines, mostRows, mostBytes, needle);
    this.#load(text);
    return { rows, skipped: this.#word(LINE_SPLIT.skipped) };
  }

  /**
   * Steps over the lines that go on with a record from before the range, which reaches lines that begin at `until` at most.
   * Returns false while more text is needed to know.
   */
  skip(text: SplitText, until: Address, shapes: Address): boolean {
    this.#store(text, text.rangeEnd);
    const isDone = this.#kernels.call.skipRecord(this.#split, Math.min(until, MAX_ADDRESS), shapes) !== 0;
    this.#load(text);
    return isDone;
  }

  #store(text: SplitText, rangeEnd: Address): void {
    const { view } = this.#kernels.memory;
    view.setUint32(this.#split + LINE_SPLIT.lineStart, text.lineStart, true);
    view.setUint32(this.#split + LINE_SPLIT.searchFrom, text.searchFrom, true);
    view.setUint32(this.#split + LINE_SPLIT.lastLine, text.lastLine, true);
    view.setUint32(this.#split + LINE_SPLIT.textEnd, text.textEnd, true);
    view.setUint32(this.#split + LINE_SPLIT.rangeEnd, Math.min(rangeEnd, MAX_ADDRESS), true);
    view.setUint32(this.#split + LINE_SPLIT.isLastText, text.isLastText ? 1 : 0, true);
    view.setUint32(this.#split + LINE_SPLIT.skipped, 0, true);
  }

  #load(text: SplitText): void {
    text.lineStart = this.#word(LINE_SPLIT.lineStart);
    text.searchFrom = this.#word(LINE_SPLIT.searchFrom);
    text.lastLine = this.#word(LINE_SPLIT.lastLine);
  }

  #nextRows({ needle, records, csv, batchTextBytes = BATCH_TEXT_BYTES }: RowKind): number {
    const { call } = this.#kernels;
    if (needle !== undefined)
      return call.prefilterLines(this.#split, this.#lines, BATCH_ROWS, BATCH_TEXT_BYTES, needle);
    if (csv !== undefined) {
      const { delimiter, columns } = csv;
      return call.splitCsv(this.#split, this.#lines, this.#records, BATCH_ROWS, BATCH_TEXT_BYTES, delimiter, columns);
    }
    return records === undefined
      ? call.splitLines(this.#split, this.#lines, BATCH_ROWS, batchTextBytes)
      : call.splitRecords(this.#split, this.#lines, this.#records, BATCH_ROWS, BATCH_TEXT_BYTES, records.shapes);
  }

  #word(offset: number): number {
    return this.#kernels.memory.view.getUint32(this.#split + offset, true);
  }
}
