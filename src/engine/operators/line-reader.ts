/**
 * Reads a byte range of a file into the kernels' memory and splits it into batches of lines, or of records of several lines.
 * Each belongs to the range in which its first byte lies, so that any split of a file gives it to exactly one range.
 */

import { MAX_MARK_BYTES, markBytes } from "../byte-order-mark.js";
import type { ByteReader } from "../byte-reader.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import { csvBlocks } from "./csv-blocks.js";
import { type LineEvents, type LineRange, LineSplitter, type RowKind, type SplitText } from "./line-splitter.js";
import { findRecordBefore } from "./record-before.js";
import { inputEnded, lineTooLong } from "./scan-error.js";

/** 256 and 512 KiB take the same time, and asynchronous reads gain nothing. */
const READ_BYTES = 1024 * 1024;
/** Read beyond the range's end at first, to find the end of its last line. */
const OVERLAP_BYTES = 4096;
/** A line of the cache. */
const READ_ALIGNMENT = 64;
/** A line must fit in the read buffer, which doubles as needed. This limit keeps the buffer at 128 MiB. */
const MAX_LINE_BYTES = 120 * 1024 * 1024;

export class LineReader {
  readonly #kernels: Kernels;
  readonly #splitter: LineSplitter;
  #text: Region;
  /** To look around in, where a range is not all that must be seen. */
  #room: Region | undefined;

  /** `lines` and `records`: those of the batch. */
  constructor(kernels: Kernels, lines: Address, records: Address) {
    this.#kernels = kernels;
    this.#splitter = new LineSplitter(kernels, lines, records);
    this.#text = kernels.memory.allocate(2 * READ_BYTES);
  }

  /** Throws what the reader throws, and a {@link ScanError} if it ends before the range's `scanSize`. */
  read(reader: ByteReader, range: LineRange, events: LineEvents, kind: RowKind = {}): void {
    // A stream is read from its first byte to its last, and so is never in doubt.
    if (kind.csv === undefined || !Number.isFinite(range.scanSize)) {
      this.#readLines(reader, range, events, kind);
      return;
    }
    this.#room ??= this.#kernels.memory.allocate(2 * READ_BYTES);
    for (const block of csvBlocks(this.#kernels, this.#splitter, this.#room, reader, range, kind)) {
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
    const recordBefore =
      records === undefined ? undefined : findRecordBefore(this.#kernels, this.#text, reader, range, records);
    // Lines that begin up to here go on with it; undefined once they are behind.
    let skipUntil = recordBefore === undefined ? undefined : recordBefore + (records?.reachBytes ?? 0);
    const start = Math.max(0, range.start - 2 * (kind.joiner?.reachBytes ?? 0));
    // The byte before tells whether a line begins at the first byte.
    let isInsideLine = start > 0;
    let position = isInsideLine ? start - 1 : 0;
    let filled = this.#makeRoom(0, 0, position);
    const text: SplitText = {
      lineStart: filled,
      searchFrom: filled,
      lastLine: 0,
      textEnd: filled,
      rangeStart: 0,
      rangeEnd: 0,
      isLastText: false,
      origin: 0,
    };
    let isMarkPossible = start === 0;
    let isLastText = false;
    while (!isLastText) {
      const wanted = wantedBytes(position, end, range.scanSize);
      const taken = this.#readText(reader, filled, position, wanted);
      filled += taken;
      position += taken;
      isLastText = taken === 0 || position >= range.scanSize;
      if (taken === 0 && position < range.scanSize && Number.isFinite(range.scanSize)) {
        throw inputEnded(position, range.scanSize);
      }
      if (isInsideLine) {
        const newline = this.#kernels.call.findNewline(text.searchFrom, filled) >>> 0;
        isInsideLine = newline === filled;
        beginAt(text, isInsideLine ? filled : newline + 1);
        // The whole range lies in a line that begins before it.
        if (isInsideLine && position >= end) isLastText = true;
      }
      if (isMarkPossible && (isLastText || filled - text.lineStart >= MAX_MARK_BYTES)) {
        isMarkPossible = false;
        const mark = markBytes(this.#kernels.memory.bytes.subarray(text.lineStart, filled));
        beginAt(text, text.lineStart + mark);
        // The first line belongs to the range that has its mark, however little more that has.
        if (mark > 0) end = Math.max(end, mark + 1);
      }
      if (!isInsideLine && !isMarkPossible) {
        text.origin = position - filled;
        text.textEnd = filled;
        text.rangeStart = range.start - text.origin;
        text.rangeEnd = end - text.origin;
        text.isLastText = isLastText;
        if (skipUntil !== undefined && records !== undefined) {
          if (this.#splitter.skip(text, skipUntil - text.origin, records.shapes)) skipUntil = undefined;
        }
        if (skipUntil === undefined) this.#splitter.split(text, kind, events);
        if (text.lineStart >= text.rangeEnd || events.isEnough?.() === true) isLastText = true;
      }
      events.onProgress?.(Math.max(0, Math.min(position, end) - range.start));
      if (filled - text.lineStart > MAX_LINE_BYTES) throw lineTooLong(range.fileName, MAX_LINE_BYTES);
      const moved = this.#makeRoom(text.lineStart, filled, position) - filled;
      filled += moved;
      text.lineStart += moved;
      text.searchFrom += moved;
      text.lastLine = Math.max(0, text.lastLine + moved);
    }
  }

  #readText(reader: ByteReader, at: Address, position: number, wanted: number): number {
    return wanted === 0 ? 0 : reader.read(this.#kernels.memory.bytes.subarray(at, at + wanted), position);
  }

  /**
   * Moves the text in [from, end) to where the bytes from `position` on can be read behind it; returns where they belong.
   * That place is as far from a multiple of the alignment as the position: copies out of the page cache to a place that was
   * up to 31 bytes further in its page than their source took two to seven times as long. A long line stays where it is as
   * long as there is room behind it: moved for each read, it would take time in the square of its length.
   */
  #makeRoom(from: Address, end: Address, position: number): Address {
    const kept = end - from;
    const { memory } = this.#kernels;
    const roomEnd = this.#text.address + this.#text.sizeBytes;
    if (kept > READ_BYTES && end + READ_BYTES + LOAD_SLACK_BYTES <= roomEnd) return end;
    if (kept + 2 * READ_ALIGNMENT + READ_BYTES + LOAD_SLACK_BYTES > this.#text.sizeBytes) {
      this.#text = memory.allocate(this.#text.sizeBytes * 2);
    }
    const aligned = Math.ceil((this.#text.address + kept) / READ_ALIGNMENT) * READ_ALIGNMENT;
    const place = aligned + (position % READ_ALIGNMENT);
    if (kept > 0) memory.bytes.copyWithin(place - kept, from, end);
    return place;
  }
}

/** Of the text before a place nothing is left to split. */
function beginAt(text: SplitText, start: Address): void {
  text.lineStart = start;
  text.searchFrom = start;
  text.lastLine = 0;
}

/** Bytes to read at `position`: up to the range's end with a little overlap, then on towards the end of the last line. */
function wantedBytes(position: number, end: number, scanSize: number): number {
  const ahead = position < end ? end - position + OVERLAP_BYTES : 16 * OVERLAP_BYTES;
  return Math.max(0, Math.min(READ_BYTES, ahead, scanSize - position));
}
