/**
 * Reads a byte range of an XML log in batches of records, which can start anywhere in a line. A record belongs to the range
 * that contains its first byte. formats/lines/xml-elements.ts defines the records.
 */

import { markBytes } from "../byte-order-mark.js";
import type { ByteReader } from "../byte-reader.js";
import {
  ANCHOR_CONTEXT_BYTES,
  ANCHOR_GAP_BYTES,
  type Anchor,
  FIRST_ANCHOR,
  linesInPiece,
  type XmlElements,
  xmlElementsOf,
} from "../formats/lines/xml-elements.js";
import type { ElementRule } from "../formats/model/format.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, LINE_BYTES, LOAD_SLACK_BYTES } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { LineEvents, LineRange } from "./line-splitter.js";
import { inputEnded, lineTooLong } from "./scan-error.js";

const READ_BYTES = 256 * 1024;
/** As for a line. */
const MAX_BLOCK_BYTES = 120 * 1024 * 1024;

/** A part of a file as Latin-1, which moves forward. */
class TextWindow {
  text = "";
  /** The file offset of `text`. */
  origin: number;
  isLast = false;
  readonly #reader: ByteReader;
  readonly #scanSize: number;

  constructor(reader: ByteReader, origin: number, scanSize: number) {
    this.#reader = reader;
    this.origin = origin;
    this.#scanSize = scanSize;
  }

  /** The offset in `text` before which anchors can be recognized. */
  get settled(): number {
    return this.isLast ? this.text.length : this.text.length - ANCHOR_CONTEXT_BYTES;
  }

  /** Drops the first `dropped` bytes, and appends up to `length` more. */
  advance(dropped: number, length: number): void {
    const position = this.origin + this.text.length;
    const bytes = Buffer.allocUnsafe(Math.min(length, this.#scanSize - position));
    let filled = 0;
    for (let count = 1; count > 0 && filled < bytes.length; filled += count)
      count = this.#reader.read(bytes.subarray(filled), position + filled);
    if (filled < bytes.length && Number.isFinite(this.#scanSize)) throw inputEnded(position + filled, this.#scanSize);
    this.isLast = filled < length;
    this.text = this.text.slice(dropped) + bytes.toString("latin1", 0, filled);
    this.origin += dropped;
  }
}

/** Where parsing can begin. The offsets are those in `window.text`. */
interface Cursor {
  readonly window: TextWindow;
  readonly block: Anchor;
  /** See `XmlElements.nextAnchor`. */
  readonly lastListed: number;
}

/** Searches ever further back for an anchor whose block starts at or before the range. */
function cursorBefore(elements: XmlElements, reader: ByteReader, { start, scanSize }: LineRange): Cursor {
  for (let back = 2 * ANCHOR_CONTEXT_BYTES; ; back *= 4) {
    const window = new TextWindow(reader, Math.max(0, start - back), scanSize);
    const to = start - window.origin;
    window.advance(0, to + 2 * ANCHOR_CONTEXT_BYTES);
    if (window.origin === 0) {
      const mark = markBytes(Buffer.from(window.text.slice(0, 4), "latin1"));
      return { window, block: { ...FIRST_ANCHOR, start: mark }, lastListed: 0 };
    }
    const block =
      elements.listedAnchor(window.text, ANCHOR_CONTEXT_BYTES, to) ??
      elements.otherAnchor(window.text, ANCHOR_CONTEXT_BYTES + ANCHOR_GAP_BYTES, to);
    if (block !== undefined || back > MAX_BLOCK_BYTES)
      return { window, block: block ?? FIRST_ANCHOR, lastListed: block?.isListed ? block.tag : -Infinity };
  }
}

/** A record or markup. `start` and `end` are file offsets, and `next` is that of the next piece. */
interface Row {
  readonly start: number;
  readonly end: number;
  readonly next: number;
  readonly lines: number;
}

export class ElementReader {
  readonly #kernels: Kernels;
  readonly #lines: Address;
  readonly #records: Address;
  #text: Region | undefined;

  /** `lines` and `records` are the batch's buffers. */
  constructor(kernels: Kernels, lines: Address, records: Address) {
    this.#kernels = kernels;
    this.#lines = lines;
    this.#records = records;
  }

  /** Like `LineReader.read`. The line of a row is its whole record, and markup is an empty line, which formats ignore. */
  read(reader: ByteReader, range: LineRange, events: LineEvents, rule: ElementRule, batchRows = BATCH_ROWS): void {
    const end = Math.min(range.end, range.scanSize);
    if (range.start >= end) return;
    const elements = xmlElementsOf(rule);
    let { window, block, lastListed } = cursorBefore(elements, reader, range);
    const rows: Row[] = [];
    const flush = (): boolean => {
      this.#emit(window, rows.splice(0), events);
      return events.isEnough?.() === true;
    };
    let isEnough = false;
    /** Returns false if no more rows are wanted. */
    const add = (row: Row): boolean => {
      if (row.start >= range.start && row.start < end) rows.push(row);
      const isFull = rows.length === batchRows || row.next - (rows[0]?.start ?? row.next) >= BATCH_TEXT_BYTES;
      isEnough = isFull && flush();
      return !isEnough && row.next < end;
    };
    while (window.origin + block.start < end) {
      const { text, origin } = window;
      let { start } = block;
      block = elements.takeSimpleBlocks(text, block, window.settled, (recordEnd, next) => {
        const lines = linesInPiece(text.slice(start, recordEnd));
        const row = { start: origin + start, end: origin + recordEnd, next: origin + next, lines };
        start = next;
        return add(row);
      });
      if (isEnough) return;
      if (block.isListed) lastListed = block.tag;
      const next = elements.nextAnchor(window.text, block, lastListed, window.settled);
      if (next === undefined && !window.isLast) {
        if (flush()) return;
        const blockBytes = window.text.length - block.start;
        if (blockBytes > MAX_BLOCK_BYTES) throw lineTooLong(range.fileName, MAX_BLOCK_BYTES);
        const dropped = Math.max(0, block.start - ANCHOR_CONTEXT_BYTES);
        events.onProgress?.(Math.max(0, window.origin + block.start - range.start));
        window.advance(dropped, Math.max(READ_BYTES, blockBytes));
        block = { ...block, tag: block.tag - dropped, start: block.start - dropped };
        lastListed -= dropped;
        continue;
      }
      rowsOf(elements, text.slice(block.start, next?.start), origin + block.start).every(add);
      if (isEnough) return;
      if (next === undefined) break;
      block = next;
    }
    flush();
    events.onProgress?.(Math.min(end, window.origin + window.text.length) - range.start);
  }

  #emit({ text, origin: textOrigin }: TextWindow, rows: readonly Row[], events: LineEvents): void {
    const [first, last] = [rows[0], rows.at(-1)];
    if (first === undefined || last === undefined) return;
    const { memory } = this.#kernels;
    const textBytes = last.next - first.start;
    if (this.#text === undefined || this.#text.sizeBytes < textBytes + LOAD_SLACK_BYTES)
      this.#text = memory.allocate(2 * Math.max(textBytes, BATCH_TEXT_BYTES) + LOAD_SLACK_BYTES);
    const { address } = this.#text;
    Buffer.from(memory.bytes.buffer, address, textBytes).write(
      text.slice(first.start - textOrigin, last.next - textOrigin),
      "latin1",
    );
    const origin = first.start - address;
    let continued = 0;
    for (const [index, { start, end, lines }] of rows.entries()) {
      memory.view.setUint32(this.#lines + index * LINE_BYTES, start - origin, true);
      memory.view.setUint32(this.#lines + index * LINE_BYTES + 4, end - origin, true);
      memory.view.setUint32(this.#records + index * LINE_BYTES, end - origin, true);
      memory.view.setUint32(this.#records + index * LINE_BYTES + 4, lines, true);
      continued += lines - 1;
    }
    events.onText?.(memory.bytes.subarray(address, address + textBytes), first.start);
    events.onBatch(rows.length, textBytes, origin, continued);
  }
}

/** `offset` is that of the block in its file. */
function rowsOf(elements: XmlElements, block: string, offset: number): readonly Row[] {
  return elements.piecesOf(block).map(({ start, end, isMarkup }, index, pieces) => ({
    start: offset + start,
    end: offset + (isMarkup ? start : end),
    next: offset + (pieces[index + 1]?.start ?? block.length),
    lines: linesInPiece(block.slice(start, end)),
  }));
}
