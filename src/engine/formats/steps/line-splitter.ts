/** Splits text in kernel memory into batches of rows: all lines, prefiltered lines or multiline records. */

import type { Address } from "../../kernels/kernel-exports.js";
import type { Kernels } from "../../kernels/kernels.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, LINE_BYTES, LINE_SPLIT } from "../../kernels/layout.js";
import type { RecordRule } from "../lines/record-rule.js";
import type { ElementRule, Format } from "../model/format.js";

/**
 * A half-open byte range of a file. Its lines and records may extend past `end`, up to `scanSize`. Both are Infinity if
 * the size is not known.
 */
export interface LineRange {
  readonly start: number;
  readonly end: number;
  readonly scanSize: number;
  /** For error messages. */
  readonly fileName?: string;
}

/** How text is split into rows. The default is one row per line. */
export interface RowKind {
  /** Maximum number of rows in a batch, if there is no `joiner`. Defaults to {@link BATCH_ROWS}. */
  readonly batchRows?: number | undefined;
  /** The prefilter's `NeedleSet` (assembly/needles.ts). Records that contain no needle are only counted. */
  readonly needle?: Address | undefined;
  readonly records?: RecordRule | undefined;
  readonly joiner?: RowJoiner | undefined;
  /** Whether the rows may need `LineReader.textBefore`. */
  readonly readsBack?: boolean | undefined;
  /** Called before a stream, which cannot be read again, discards text that precedes this line. */
  readonly beforeDiscard?: ((line: Address) => void) | undefined;
  /** Set for XML. It overrides the other rules. */
  readonly elements?: ElementRule | undefined;
  /** Set for CSV, whose values may contain line breaks. */
  readonly csv?: { readonly delimiter: number; readonly fewest: number; readonly columns: number } | undefined;
}

export const csvRuleOf = ({ required: [start] }: Format): RowKind["csv"] =>
  start?.kind === "csv"
    ? {
        delimiter: start.delimiter.charCodeAt(0),
        fewest: start.fewest ?? start.columns.length,
        columns: start.columns.length,
      }
    : undefined;

/** The position of a batch's lines within the range, as addresses. */
export interface SplitLines {
  readonly rangeStart: Address;
  readonly rangeEnd: Address;
  /** Start of the line after the last row. */
  readonly next: Address;
  readonly isLastText: boolean;
  /** Whether the batch is full. */
  readonly isFull: boolean;
}

export interface JoinedRows {
  /** Number of records, followed by their total lines and bytes. */
  readonly rows: number;
  readonly lines: number;
  readonly bytes: number;
  /** Whether the text of each starts with `{"`. */
  readonly areObjects: boolean;
  /** Where the next batch starts. Records that may be incomplete are carried over. */
  readonly cut: Address;
}

/** Joins wrapped lines into records. Needs up to `reachBytes` of context on both sides of a range. */
export interface RowJoiner {
  readonly reachBytes: number;
  /** How partial lines are recognized, as in assembly/join-texts.ts, or 0 if there are none. */
  readonly partKind: number;
  /** Whether a record can continue after a line that is not partial. */
  readonly joinsFullLines: boolean;
  /** Whether only partial lines continue a record, and their raw bytes show that they may be partial. */
  readonly hasVisibleJoins: boolean;
  /** Set if crashes do too, and the raw bytes of a structured record show that it is in none. See `CrashRule`. */
  readonly crashWindowBytes?: number | undefined;
  /** Replaces the first `rows` lines of the batch with their records, except those that cannot contain the `needle`. */
  join(rows: number, at: SplitLines, needle?: Address): JoinedRows;
}

export interface LineEvents {
  /**
   * Called when the batch holds `rows` lines. `textBytes` includes line endings and the `skipped` lines, which the
   * prefilter rejected or which continue a record. A line's file offset is `origin` plus its address.
   */
  onBatch(rows: number, textBytes: number, origin: number, skipped: number): void;
  /** Receives each line of the range once, in runs that start at the file offset `offset`. */
  readonly onText?: ((text: Uint8Array, offset: number) => void) | undefined;
  /** Called after each batch. Return true to stop reading. */
  isEnough?(): boolean;
  /** Reports how many bytes of the range have been read. */
  onProgress?(doneBytes: number): void;
}

/**
 * Buffered text and the progress of splitting it, as addresses in kernel memory. The splitter updates the first three
 * fields.
 */
export interface SplitText {
  /** Start of the first incomplete row. */
  lineStart: Address;
  /** The incomplete last line has no newline before this address. */
  searchFrom: Address;
  /** Start of that line, if it continues an incomplete record. */
  lastLine: Address;
  /** Start of the text that is still buffered. */
  textStart: Address;
  textEnd: Address;
  /** May be negative if the start of the range is no longer in the buffer. */
  rangeStart: Address;
  rangeEnd: Address;
  isLastText: boolean;
  /** File offset of address 0. */
  origin: number;
}

const MAX_ADDRESS = 0xffff_ffff;
/** Keep in sync with assembly/join-texts.ts. */
const MAX_JOINED_LINE_BYTES = 1024 * 1024;
/** How much is joined from a candidate of the prefilter on. If its record is longer, a full batch follows. */
const CANDIDATE_BYTES = 16 * 1024;
/** In place of a `NeedleSet`. */
const ONLY_PARTIAL_LINES: Address = 0;
/** Keep in sync with assembly/split-csv.ts. */
const MAX_LOOKAHEAD_BYTES = 4 * 1024 * 1024;

/** `{"` as a little-endian word. */
const OBJECT_START = 0x227b;

export class LineSplitter {
  /** True only if the text of every row of the current batch starts with `{"`. */
  areObjects = false;
  readonly #kernels: Kernels;
  readonly #lines: Address;
  readonly #records: Address;
  readonly #split: Address;

  /** `lines` and `records` are the batch's buffers. */
  constructor(kernels: Kernels, lines: Address, records: Address) {
    this.#kernels = kernels;
    this.#lines = lines;
    this.#records = records;
    this.#split = kernels.memory.allocate(LINE_SPLIT.sizeBytes).address;
  }

  /** Call this at the start of each range. */
  begin(): void {
    this.areObjects = false;
    this.#kernels.memory.view.setUint32(this.#split + LINE_SPLIT.lookaheadBudget, MAX_LOOKAHEAD_BYTES, true);
    this.#kernels.memory.view.setUint32(this.#split + LINE_SPLIT.mayHaveNuls, 0, true);
  }

  /** False if no row since {@link begin} has a NUL byte in its first line. */
  get mayHaveNuls(): boolean {
    return this.#word(LINE_SPLIT.mayHaveNuls) !== 0;
  }

  /** Emits all complete rows. */
  split(text: SplitText, kind: RowKind, events: LineEvents): void {
    if (kind.joiner !== undefined) {
      this.#splitJoined(text, kind.joiner, kind.needle, events);
      return;
    }
    if (kind.records?.crashes !== undefined) {
      this.#splitAmongCrashes(text, kind, kind.records, events);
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
    if (kind.needle !== undefined && (kind.records ?? kind.csv) === undefined) text.searchFrom = text.textEnd;
  }

  /** The text may start before the range, with records that belong to another one. */
  #splitAmongCrashes(text: SplitText, kind: RowKind, rule: RecordRule, events: LineEvents): void {
    const { call } = this.#kernels;
    const { textStart, textEnd, searchFrom, isLastText } = text;
    call.beginCrashes(textStart, textEnd, rule.shapes);
    const end = isLastText ? textEnd : Math.max(searchFrom, call.endOfSettledLines(textEnd) >>> 0);
    const hasNewLines = isLastText || call.findNewline(searchFrom, end) >>> 0 < end;
    while (hasNewLines && text.lineStart < Math.min(end, text.rangeEnd)) {
      const { lineStart } = text;
      const isBefore = lineStart < text.rangeStart;
      const settled = { ...text, textEnd: end, searchFrom: lineStart, lastLine: 0 };
      let rows = rule.crashes?.isLinewise && !isBefore ? this.#linesWithoutCrashes(settled, kind, textEnd) : undefined;
      this.areObjects = rows !== undefined && this.#word(LINE_SPLIT.commonStart) === OBJECT_START;
      if (rows === undefined) {
        call.resumeCrashes(textStart, textEnd, rule.shapes);
        this.#store(settled, isBefore ? text.rangeStart : text.rangeEnd);
        rows = this.#nextRows(kind);
      }
      text.lineStart = this.#word(LINE_SPLIT.lineStart);
      if (text.lineStart === lineStart) break;
      if (isBefore) continue;
      events.onBatch(rows, text.lineStart - lineStart, text.origin, this.#word(LINE_SPLIT.skipped));
      if (events.isEnough?.() === true) break;
    }
    text.searchFrom = Math.max(end, text.lineStart);
  }

  /** The fast path for a batch. Returns undefined if a crash affects it. `bufferEnd` is the end of the text after `text`. */
  #linesWithoutCrashes(text: SplitText, kind: RowKind, bufferEnd: Address): number | undefined {
    const { call } = this.#kernels;
    const { lineStart, textEnd } = text;
    const lineOf = (address: Address): Address => call.startOfLine(lineStart, Math.max(lineStart, address)) >>> 0;
    // The line after a batch must be complete, to show that it continues no crash.
    const limit = Math.min(text.rangeEnd, text.isLastText ? textEnd : lineOf(lineOf(textEnd) - 1));
    this.#store(text, limit);
    if (limit <= lineStart) return 0;
    const { view } = this.#kernels.memory;
    if (kind.needle === undefined)
      view.setUint32(this.#split + LINE_SPLIT.commonStart, view.getUint16(lineStart, true), true);
    const rows = this.#nextRows({ ...kind, records: undefined });
    call.resumeCrashes(text.textStart, bufferEnd, kind.records?.shapes ?? 0);
    const areAll = Number(kind.needle === undefined);
    if (call.mayHaveCrashes(this.#split, this.#lines, rows, areAll, bufferEnd) !== 0) return undefined;
    call.recordsOfLines(this.#lines, this.#records, rows);
    return rows;
  }

  #splitJoined(text: SplitText, joiner: RowJoiner, needle: Address | undefined, events: LineEvents): void {
    this.#store(text, text.rangeEnd + joiner.reachBytes);
    const { view } = this.#kernels.memory;
    let { lineStart } = text;
    while (lineStart < Math.min(text.textEnd, text.rangeEnd)) {
      // A record that starts before the range matters only if it can continue in it.
      const sought = joiner.hasVisibleJoins && lineStart < text.rangeStart ? ONLY_PARTIAL_LINES : needle;
      const batchBytes = sought === undefined ? BATCH_TEXT_BYTES : this.#skipWrapped(text, joiner, sought, events);
      if (batchBytes === 0) break;
      lineStart = this.#word(LINE_SPLIT.lineStart);
      const rows = this.#kernels.call.splitLines(this.#split, this.#lines, BATCH_ROWS, batchBytes);
      const next = this.#word(LINE_SPLIT.lineStart);
      if (rows === 0) break;
      const isLineLong = batchBytes === BATCH_TEXT_BYTES && text.textEnd - next > MAX_JOINED_LINE_BYTES;
      const joined = joiner.join(
        rows,
        {
          rangeStart: text.rangeStart,
          // The end of standard input or a compressed file is not known yet.
          rangeEnd: Math.min(text.rangeEnd, MAX_ADDRESS),
          next,
          isLastText:
            (text.isLastText && next === text.textEnd) || isLineLong || next >= text.rangeEnd + joiner.reachBytes,
          isFull: rows === BATCH_ROWS || next - lineStart >= BATCH_TEXT_BYTES,
        },
        needle,
      );
      view.setUint32(this.#split + LINE_SPLIT.lineStart, joined.cut, true);
      view.setUint32(this.#split + LINE_SPLIT.searchFrom, joined.cut, true);
      if (joined.cut === lineStart && batchBytes === BATCH_TEXT_BYTES) break;
      this.areObjects = joined.areObjects;
      events.onBatch(joined.rows, joined.bytes, text.origin, joined.lines - joined.rows);
      lineStart = joined.cut;
      if (events.isEnough?.() === true) break;
    }
    this.#load(text);
  }

  /**
   * Skips the lines that cannot be in a record with a needle. Returns how many bytes to join next, or 0 if more text is needed.
   * The lines around both ends of the range are always joined, because a line counts toward the range of its record.
   */
  #skipWrapped(text: SplitText, joiner: RowJoiner, needle: Address, events: LineEvents): number {
    const { call } = this.#kernels;
    const { rangeStart, rangeEnd, textEnd, isLastText } = text;
    const from = this.#word(LINE_SPLIT.lineStart);
    const edge = from < rangeStart ? rangeStart : rangeEnd;
    const stop = call.findWrappedCandidate(from, Math.min(edge, textEnd), needle, joiner.partKind) >>> 0;
    const isDone = isLastText && stop === textEnd;
    const target = isDone || !joiner.joinsFullLines ? stop : this.#startOfContext(text, joiner, from, stop);
    const skipped = target > from ? call.skipLinesBefore(this.#split, target) : 0;
    if (skipped === 0) return BATCH_TEXT_BYTES;
    const start = this.#word(LINE_SPLIT.lineStart);
    if (from >= rangeStart) events.onBatch(0, start - from, text.origin, skipped);
    const needsText = !isLastText && call.findNewline(stop, textEnd) >>> 0 === textEnd;
    return isDone || needsText ? 0 : Math.min(BATCH_TEXT_BYTES, stop - start + CANDIDATE_BYTES);
  }

  /** Returns where joining must start, so that the record of the line at `stop` is complete. */
  #startOfContext({ textEnd }: SplitText, joiner: RowJoiner, from: Address, stop: Address): Address {
    const { reachBytes, crashWindowBytes } = joiner;
    if (crashWindowBytes === undefined) return stop - reachBytes;
    const [start, end] = [Math.max(from, stop - reachBytes), Math.min(textEnd, stop + 2 * crashWindowBytes)];
    return Math.min(stop, (this.#kernels.call.findUnstructuredLine(from, start, end) >>> 0) - crashWindowBytes);
  }

  /**
   * Appends lines from a complete text after the first `before` rows of the batch, up to about `maxBytes` of text.
   * Lines without the `needle` are only counted.
   */
  append(
    text: SplitText,
    before: number,
    maxBytes: number,
    { needle, records, batchRows = BATCH_ROWS }: RowKind,
  ): { readonly rows: number; readonly skipped: number } {
    this.#store(text, text.rangeEnd);
    const { call } = this.#kernels;
    const lines = this.#lines + before * LINE_BYTES;
    const maxRows = batchRows - before;
    const rows =
      needle === undefined
        ? call.splitLines(this.#split, lines, maxRows, maxBytes)
        : call.prefilterLines(this.#split, lines, maxRows, maxBytes, needle);
    if (records !== undefined) call.recordsOfLines(lines, this.#records + before * LINE_BYTES, rows);
    this.#load(text);
    return { rows, skipped: this.#word(LINE_SPLIT.skipped) };
  }

  /**
   * Skips the continuation lines of a record that started before the range. Only lines that start at or before `until`
   * can belong to it. Returns false if more text is needed.
   */
  skip(text: SplitText, until: Address, shapes: Address): boolean {
    this.#store(text, text.rangeEnd);
    const isDone = this.#kernels.call.skipRecord(this.#split, Math.min(until, MAX_ADDRESS), shapes) !== 0;
    this.#load(text);
    return isDone;
  }

  /** Removes the records without the `needle` from a batch whose text ends at `textEnd`. Returns the number that remain. */
  prefilter(rows: number, textEnd: Address, needle: Address): number {
    this.#kernels.memory.view.setUint32(this.#split + LINE_SPLIT.lineStart, textEnd, true);
    return this.#kernels.call.prefilterRecords(this.#split, this.#lines, this.#records, rows, needle);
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
    view.setUint32(this.#split + LINE_SPLIT.commonStart, 0, true);
  }

  #load(text: SplitText): void {
    text.lineStart = this.#word(LINE_SPLIT.lineStart);
    text.searchFrom = this.#word(LINE_SPLIT.searchFrom);
    text.lastLine = this.#word(LINE_SPLIT.lastLine);
  }

  #nextRows({ needle, records, csv, batchRows = BATCH_ROWS }: RowKind): number {
    const { call } = this.#kernels;
    const buffers = [this.#split, this.#lines, this.#records] as const;
    let rows: number;
    if (csv !== undefined)
      rows = call.splitCsv(...buffers, batchRows, BATCH_TEXT_BYTES, csv.delimiter, csv.fewest, csv.columns);
    else if (records !== undefined) rows = call.splitRecords(...buffers, batchRows, BATCH_TEXT_BYTES, records.shapes);
    else if (needle === undefined) return call.splitLines(this.#split, this.#lines, batchRows, BATCH_TEXT_BYTES);
    else return call.prefilterLines(this.#split, this.#lines, batchRows, BATCH_TEXT_BYTES, needle);
    return needle === undefined ? rows : call.prefilterRecords(...buffers, rows, needle);
  }

  #word(offset: number): number {
    return this.#kernels.memory.view.getUint32(this.#split + offset, true);
  }
}

/** Returns the state of a whole text that has not been split yet. */
export const splitTextAt = (start: Address, end: Address): SplitText => ({
  lineStart: start,
  searchFrom: start,
  lastLine: 0,
  textStart: start,
  textEnd: end,
  rangeStart: start,
  rangeEnd: end,
  isLastText: true,
  origin: 0,
});
