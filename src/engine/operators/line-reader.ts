/**
 * Reads a byte range of a file into kernel memory, and splits it into batches of lines or multiline records. Each
 * belongs to the range that contains its first byte, so any split of a file assigns it to exactly one range.
 */

import { assert } from "../../base/assert.js";
import { MAX_MARK_BYTES, markBytes } from "../byte-order-mark.js";
import type { ByteReader } from "../byte-reader.js";
import { CRASH_REACH_BYTES } from "../formats/lines/record-shapes.js";
import {
  type LineEvents,
  type LineRange,
  LineSplitter,
  type RowKind,
  type SplitText,
  splitTextAt,
} from "../formats/steps/line-splitter.js";
import { inputEnded, lineTooLong } from "../formats/steps/scan-error.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { ScannedText } from "./crash-times.js";
import { csvBlocks } from "./csv-blocks.js";
import { ElementReader } from "./element-reader.js";
import { findPrecedingRecord, findSplitStart } from "./preceding-record.js";
import { readBytes } from "./read-fully.js";

/** Reads of 256 or 512 KiB perform the same, and asynchronous reads gain nothing. */
const READ_BYTES = 1024 * 1024;
/** Extra bytes read past the end of the range, to find the end of its last line. */
const OVERLAP_BYTES = 4096;
/** The last read of a range may be a little longer, which saves a batch for its last line. */
const MAX_READ_BYTES = READ_BYTES + 2 * OVERLAP_BYTES;
/** More text than this stays in place while there is space after it. */
const MAX_MOVED_BYTES = 128 * 1024;
/** The cache line size. */
const READ_ALIGNMENT = 64;
/** A line must fit in the read buffer, which doubles as needed. This limit keeps the buffer at 128 MiB. */
const MAX_LINE_BYTES = 120 * 1024 * 1024;

export class LineReader implements ScannedText {
  readonly #kernels: Kernels;
  readonly #splitter: LineSplitter;
  readonly #elements: ElementReader;
  #text: Region;
  /** Scratch buffer for finding CSV block boundaries. */
  #scratch: Region | undefined;
  /** The range that is being read. */
  #current: { readonly reader: ByteReader; readonly text: SplitText; readonly isStream: boolean } | undefined;

  /** `lines` and `records` are the batch's buffers. */
  constructor(kernels: Kernels, lines: Address, records: Address) {
    this.#kernels = kernels;
    this.#splitter = new LineSplitter(kernels, lines, records);
    this.#elements = new ElementReader(kernels, this.#splitter, lines, records);
    this.#text = kernels.memory.allocate(2 * READ_BYTES);
  }

  /** False if no row of the current batch has a NUL byte in its first line. */
  get mayHaveNuls(): boolean {
    return this.#splitter.mayHaveNuls;
  }

  /** See `LineSplitter.areObjects`. */
  get areObjects(): boolean {
    return this.#splitter.areObjects;
  }

  /** Propagates the reader's errors. Throws a {@link ScanError} if the input ends before the range's `scanSize`. */
  read(reader: ByteReader, range: LineRange, events: LineEvents, kind: RowKind = {}): void {
    if (kind.elements !== undefined) {
      this.#splitter.begin();
      this.#elements.read(reader, range, events, kind.elements, kind);
      return;
    }
    // A stream is read sequentially from its start, so its quoting is never ambiguous.
    if (kind.csv === undefined || !Number.isFinite(range.scanSize)) {
      this.#readLines(reader, range, events, kind);
      return;
    }
    this.#scratch ??= this.#kernels.memory.allocate(2 * READ_BYTES);
    for (const block of csvBlocks(this.#kernels, this.#splitter, this.#scratch, reader, range, kind)) {
      const onProgress = (doneBytes: number) =>
        events.onProgress?.(Math.min(block.start + doneBytes, range.end) - range.start);
      this.#readLines(reader, { ...range, ...block }, { ...events, onProgress }, kind);
      if (events.isEnough?.() === true) return;
    }
  }

  #readLines(reader: ByteReader, range: LineRange, events: LineEvents, kind: RowKind): void {
    this.#splitter.begin();
    let end = Math.min(range.end, range.scanSize);
    if (range.start >= end) return;
    const { records } = kind;
    const precedingRecord =
      records === undefined || records.crashes !== undefined
        ? undefined
        : findPrecedingRecord(this.#kernels, this.#text, reader, range, records);
    // Lines that start at or before this offset may continue that record. Undefined once they have been skipped.
    let skipUntil = precedingRecord === undefined ? undefined : precedingRecord + (records?.reachBytes ?? 0);
    const start = this.#startOf(reader, range, kind);
    let rangeStart = range.start;
    // The preceding byte shows whether a line starts at `start`.
    let isInsideLine = start > 0;
    let position = isInsideLine ? start - 1 : 0;
    let filled = this.#compact(0, 0, position);
    const text = { ...splitTextAt(filled, filled), rangeStart: 0, rangeEnd: 0, isLastText: false };
    this.#current = { reader, text, isStream: !Number.isFinite(range.scanSize) };
    let isMarkPossible = start === 0;
    let isLastText = false;
    while (!isLastText) {
      const length = nextReadSize(position, end, range.scanSize);
      const bytesRead = this.#readText(reader, filled, position, length);
      filled += bytesRead;
      position += bytesRead;
      isLastText = bytesRead === 0 || position >= range.scanSize;
      if (bytesRead === 0 && position < range.scanSize && Number.isFinite(range.scanSize)) {
        throw inputEnded(position, range.scanSize);
      }
      if (isInsideLine) {
        const newline = this.#kernels.call.findNewline(text.searchFrom, filled) >>> 0;
        isInsideLine = newline === filled;
        beginAt(text, isInsideLine ? filled : newline + 1);
        // The whole range is inside a line that starts before it.
        if (isInsideLine && position >= end) isLastText = true;
      }
      if (isMarkPossible && (isLastText || filled - text.lineStart >= MAX_MARK_BYTES)) {
        isMarkPossible = false;
        const mark = markBytes(this.#kernels.memory.bytes.subarray(text.lineStart, filled));
        beginAt(text, text.lineStart + mark);
        // The first line belongs to the range that contains the byte order mark, even if that range ends within the
        // mark.
        if (mark > 0) end = Math.max(end, mark + 1);
        if (mark > 0 && rangeStart > 0) rangeStart = Math.max(rangeStart, mark + 1);
      }
      if (!isInsideLine && !isMarkPossible) {
        text.origin = position - filled;
        text.textEnd = filled;
        text.rangeStart = rangeStart - text.origin;
        text.rangeEnd = end - text.origin;
        text.isLastText = isLastText;
        const { lineStart } = text;
        if (skipUntil !== undefined && records !== undefined) {
          if (this.#splitter.skip(text, skipUntil - text.origin, records.shapes)) skipUntil = undefined;
        }
        if (skipUntil === undefined) this.#splitter.split(text, kind, events);
        if (events.onText !== undefined) this.#reportText(text, lineStart, events.onText);
        if (text.lineStart >= text.rangeEnd || events.isEnough?.() === true) isLastText = true;
      }
      events.onProgress?.(Math.max(0, Math.min(position, end) - range.start));
      if (filled - text.lineStart > MAX_LINE_BYTES) throw lineTooLong(range.fileName, MAX_LINE_BYTES);
      if (this.#current.isStream && !isLastText) kind.beforeDiscard?.(text.lineStart);
      text.textStart = Math.max(text.textStart, text.lineStart - this.#contextBytesOf(text, kind));
      const moved = this.#compact(text.textStart, filled, position) - filled;
      filled += moved;
      text.textStart += moved;
      text.lineStart += moved;
      text.searchFrom += moved;
      text.lastLine = Math.max(0, text.lastLine + moved);
    }
  }

  /** Returns the offset from which the text determines the records of a range. */
  #startOf(reader: ByteReader, { start }: LineRange, { records, joiner }: RowKind): number {
    if (records?.crashes === undefined) return Math.max(0, start - 2 * (joiner?.reachBytes ?? 0));
    return findSplitStart(this.#kernels, this.#text, reader, start, records, records.crashes);
  }

  /** Returns how much of the text that has been split must stay in the buffer. */
  #contextBytesOf({ textStart, lineStart, textEnd }: SplitText, { records, readsBack }: RowKind): number {
    const history = readsBack === true && this.#current?.isStream === true ? CRASH_REACH_BYTES + 1 : 0;
    if (records?.crashes === undefined || textStart === lineStart) return history;
    const { call } = this.#kernels;
    call.beginCrashes(textStart, textEnd, records.shapes);
    return Math.max(history, call.isCrashBoundary(lineStart, textEnd) === 0 ? records.crashes.contextBytes : 0);
  }

  /**
   * Returns up to `length` bytes of the file before a line of the current batch, for a `RowKind` with `readsBack`. They are valid
   * until the kernels run.
   */
  textBefore(line: Address, length: number): Uint8Array {
    assert(this.#current !== undefined, "a range is being read");
    const { reader, text, isStream } = this.#current;
    const start = Math.max(line - length, -text.origin);
    if (start >= text.textStart || isStream)
      return this.#kernels.memory.bytes.subarray(Math.max(start, text.textStart), line);
    return readBytes(reader, text.origin + start, line - start);
  }

  get source(): object | undefined {
    return this.#current?.reader;
  }

  offsetOf(address: Address): number {
    return address + (this.#current?.text.origin ?? 0);
  }

  isAtEnd(address: Address): boolean {
    const text = this.#current?.text;
    return text?.isLastText === true && this.#kernels.memory.bytes.subarray(address, text.textEnd).every(isSpace);
  }

  /** Reports the lines of the range that were split since the address `from`. */
  #reportText(
    { lineStart, rangeStart, rangeEnd, origin }: SplitText,
    from: Address,
    onText: NonNullable<LineEvents["onText"]>,
  ): void {
    const { call, memory } = this.#kernels;
    const nextLine = (at: number): Address =>
      at <= from
        ? from
        : at >= lineStart
          ? lineStart
          : Math.min(lineStart, (call.findNewline(at - 1, lineStart) >>> 0) + 1);
    const [start, end] = [nextLine(rangeStart), nextLine(rangeEnd)];
    if (start < end) onText(memory.bytes.subarray(start, end), origin + start);
  }

  #readText(reader: ByteReader, at: Address, position: number, length: number): number {
    return length === 0 ? 0 : reader.read(this.#kernels.memory.bytes.subarray(at, at + length), position);
  }

  /**
   * Moves the unprocessed text in [from, end) so that the bytes at file offset `position` can be read after it, and
   * returns their address.
   *
   * That address is congruent to `position` modulo the alignment. Copies from the page cache were two to seven times
   * slower when the target was up to 31 bytes further into its page than the source. A long line stays in place while
   * there is space after it, because moving it on every read would take quadratic time.
   */
  #compact(from: Address, end: Address, position: number): Address {
    const kept = end - from;
    const { memory } = this.#kernels;
    const bufferEnd = this.#text.address + this.#text.sizeBytes;
    if (kept > MAX_MOVED_BYTES && end + MAX_READ_BYTES + LOAD_SLACK_BYTES <= bufferEnd) return end;
    if (kept + 2 * READ_ALIGNMENT + MAX_READ_BYTES + LOAD_SLACK_BYTES > this.#text.sizeBytes) {
      this.#text = memory.allocate(this.#text.sizeBytes * 2);
    }
    const aligned = Math.ceil((this.#text.address + kept) / READ_ALIGNMENT) * READ_ALIGNMENT;
    const target = aligned + (position % READ_ALIGNMENT);
    if (kept > 0) memory.bytes.copyWithin(target - kept, from, end);
    return target;
  }
}

const isSpace = (byte: number): boolean => byte <= 0x20;

/** Marks all text before `start` as processed. */
function beginAt(text: SplitText, start: Address): void {
  text.textStart = start;
  text.lineStart = start;
  text.searchFrom = start;
  text.lastLine = 0;
}

/**
 * Returns the size of the next read: up to the end of the range plus a small overlap, and then onward to finish the
 * last line.
 */
function nextReadSize(position: number, end: number, scanSize: number): number {
  const ahead = position < end ? end - position + OVERLAP_BYTES : 16 * OVERLAP_BYTES;
  return Math.max(0, Math.min(ahead > MAX_READ_BYTES ? READ_BYTES : ahead, scanSize - position));
}
