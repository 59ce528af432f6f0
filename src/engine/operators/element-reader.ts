/**
 * Reads a byte range of an XML log in batches of records, which can start anywhere in a line. A record belongs to the range
 * that contains its first byte. formats/lines/xml-elements.ts defines the records, and assembly/split-elements.ts finds most of them.
 */

import { partitionPoint } from "../../base/binary-search.js";
import { getOrCreate } from "../../base/get-or-create.js";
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
import type { LineEvents, LineRange, LineSplitter, RowKind } from "../formats/steps/line-splitter.js";
import { lineTooLong } from "../formats/steps/scan-error.js";
import type { Address } from "../kernels/kernel-exports.js";
import type { Kernels } from "../kernels/kernels.js";
import { BATCH_ROWS, BATCH_TEXT_BYTES, LINE_BYTES } from "../kernels/layout.js";
import { TextWindow } from "./text-window.js";

const READ_BYTES = 960 * 1024;
/** Reads and batches are this many times larger while the prefilter drops most records, because each has a fixed cost. */
const SPARSE_SCALE = 3;
/** Holds two simple records, and the context of an anchor after them. */
const LOOKAHEAD_BYTES = 3 * ANCHOR_CONTEXT_BYTES;
/** As for a line. */
const MAX_BLOCK_BYTES = 120 * 1024 * 1024;

/** Where parsing continues. The offsets are those in the window. */
interface Cursor {
  readonly block: Anchor;
  /** See `XmlElements.nextAnchor`. */
  readonly lastListed: number;
}

/** One call of {@link ElementReader.read}. */
interface Scan {
  readonly range: LineRange;
  /** The end of the range, or of the file if that comes first. */
  readonly end: number;
  readonly events: LineEvents;
  readonly rule: ElementRule;
  readonly elements: XmlElements;
  readonly batchRows: number;
  readonly needle: Address | undefined;
}

export class ElementReader {
  readonly #kernels: Kernels;
  readonly #splitter: LineSplitter;
  readonly #lines: Address;
  readonly #records: Address;
  readonly #window: TextWindow;
  /** The stored names for the kernel. */
  readonly #names = new Map<string, Address>();
  /** The number of rows in the batch, and the address after their text. */
  #rows = 0;
  #textEnd: Address = 0;
  /** 1 or {@link SPARSE_SCALE}, depending on the previous batch. */
  #scale = 1;

  /** `lines` and `records` are the batch's buffers. */
  constructor(kernels: Kernels, splitter: LineSplitter, lines: Address, records: Address) {
    this.#kernels = kernels;
    this.#splitter = splitter;
    this.#lines = lines;
    this.#records = records;
    this.#window = new TextWindow(kernels.memory);
  }

  /** Like `LineReader.read`. The line of a row is its whole record, and markup is an empty line, which formats ignore. */
  read(reader: ByteReader, range: LineRange, events: LineEvents, rule: ElementRule, kind: RowKind): void {
    const end = Math.min(range.end, range.scanSize);
    if (range.start >= end) return;
    const { batchRows = BATCH_ROWS, needle } = kind;
    const [window, elements] = [this.#window, xmlElementsOf(rule)];
    const scan: Scan = { range, end, events, rule, elements, batchRows, needle };
    let { block, lastListed } = this.#cursorBefore(reader, scan);
    this.#rows = 0;
    this.#scale = 1;
    while (window.origin + block.start < end) {
      const simple = this.#takeSimpleRecords(scan, block);
      const isFull = simple.isFull && (this.#rows > 0 || simple.block !== block);
      block = simple.block;
      if (block.isListed) lastListed = block.tag;
      if (isFull && this.#flush(scan)) return;
      if (isFull || window.origin + block.start >= end) continue;
      const blockBytes = window.length - block.start;
      const settled = window.isLast ? window.length : window.length - ANCHOR_CONTEXT_BYTES;
      const mayBeWhole = window.isLast || blockBytes >= LOOKAHEAD_BYTES;
      const next = mayBeWhole ? elements.nextAnchor(window.text, block, lastListed, settled) : undefined;
      if (next !== undefined || window.isLast) {
        if (!this.#takeBlock(scan, block.start, next?.start ?? window.length)) return;
        if (next === undefined) break;
        block = next;
        continue;
      }
      if (this.#flush(scan)) return;
      if (blockBytes > MAX_BLOCK_BYTES) throw lineTooLong(range.fileName, MAX_BLOCK_BYTES);
      events.onProgress?.(Math.max(0, window.origin + block.start - range.start));
      const dropped = Math.max(0, block.start - ANCHOR_CONTEXT_BYTES);
      const missing = Math.max(0, end - window.origin - window.length) + LOOKAHEAD_BYTES;
      window.advance(
        reader,
        range.scanSize,
        dropped,
        Math.max(Math.min(READ_BYTES * this.#scale, missing), blockBytes),
      );
      block = { ...block, tag: block.tag - dropped, start: block.start - dropped };
      lastListed -= dropped;
    }
    this.#flush(scan);
    events.onProgress?.(Math.min(end, window.origin + window.length) - range.start);
  }

  /** Searches ever further back for an anchor whose block starts at or before the range. */
  #cursorBefore(reader: ByteReader, { range: { start, scanSize }, elements }: Scan): Cursor {
    const window = this.#window;
    for (let back = 2 * ANCHOR_CONTEXT_BYTES; ; back *= 4) {
      window.seek(Math.max(0, start - back));
      const to = start - window.origin;
      window.advance(reader, scanSize, 0, to + 2 * ANCHOR_CONTEXT_BYTES);
      if (window.origin === 0) {
        const mark = markBytes(Buffer.from(window.slice(0, Math.min(4, window.length)), "latin1"));
        return { block: { ...FIRST_ANCHOR, start: mark }, lastListed: 0 };
      }
      const block =
        elements.listedAnchor(window.text, ANCHOR_CONTEXT_BYTES, to) ??
        elements.otherAnchor(window.text, ANCHOR_CONTEXT_BYTES + ANCHOR_GAP_BYTES, to);
      if (block !== undefined || back > MAX_BLOCK_BYTES)
        return { block: block ?? FIRST_ANCHOR, lastListed: block?.isListed ? block.tag : -Infinity };
    }
  }

  /**
   * Adds the simple records from `block` on to the batch, up to the last one that has a time. That record is an anchor, and is returned.
   * `isFull` is set if the batch had no room for more.
   */
  #takeSimpleRecords(scan: Scan, block: Anchor): { readonly block: Anchor; readonly isFull: boolean } {
    const { range, end, rule, elements, batchRows } = scan;
    const { address, length, origin } = this.#window;
    const [before, room] = [this.#rows, batchRows - this.#rows];
    const found = this.#kernels.call.splitElements(
      address + block.start,
      address + Math.min(length, end - origin + LOOKAHEAD_BYTES, block.start + BATCH_TEXT_BYTES * this.#scale),
      this.#storedName(rule.element ?? rule.times[0] ?? ""),
      rule.element?.length ?? 0,
      this.#lines + before * LINE_BYTES,
      this.#records + before * LINE_BYTES,
      room,
    );
    const offsetOf = (row: number, word = 0): number => this.#word(this.#lines, before + row, word) - address;
    const textOf = (row: number): string => this.#window.slice(offsetOf(row), offsetOf(row, 1));
    let last = found - 1;
    while (last > 0 && !elements.hasTime(textOf(last))) last -= 1;
    if (last <= 0) return { block, isFull: found === room };
    const anchor = { start: offsetOf(last), tag: offsetOf(last) + textOf(last).indexOf("<"), isListed: true };
    const rowAt = (offset: number): number => partitionPoint(last, (row) => origin + offsetOf(row) < offset);
    const [first, after] = [rowAt(range.start), rowAt(end)];
    if (first < after) this.#textEnd = address + offsetOf(after);
    for (const list of first === 0 ? [] : [this.#lines, this.#records]) {
      const start = list + before * LINE_BYTES;
      this.#kernels.memory.bytes.copyWithin(start, start + first * LINE_BYTES, start + after * LINE_BYTES);
    }
    this.#rows += after - first;
    return { block: anchor, isFull: found === room || this.#isTextFull };
  }

  /** Adds the pieces of any block. Returns false if no more rows are wanted. */
  #takeBlock(scan: Scan, from: number, to: number): boolean {
    const { address, origin, text } = this.#window;
    const block = text.slice(from, to);
    const pieces = scan.elements.piecesOf(block);
    for (const [index, { start, end, isMarkup }] of pieces.entries()) {
      if (origin + from + start < scan.range.start) continue;
      if (origin + from + start >= scan.end) break;
      const { view } = this.#kernels.memory;
      const [line, record] = [this.#lines + this.#rows * LINE_BYTES, this.#records + this.#rows * LINE_BYTES];
      view.setUint32(line, address + from + start, true);
      for (const word of [line + 4, record]) view.setUint32(word, address + from + (isMarkup ? start : end), true);
      view.setUint32(record + 4, linesInPiece(block.slice(start, end)), true);
      this.#rows += 1;
      this.#textEnd = address + from + (pieces[index + 1]?.start ?? block.length);
      if ((this.#rows === scan.batchRows || this.#isTextFull) && this.#flush(scan)) return false;
    }
    return true;
  }

  /** Emits the batch. Returns true if no more rows are wanted. */
  #flush({ events, needle }: Scan): boolean {
    const [rows, textBytes] = [this.#rows, this.#textBytes];
    if (rows > 0) {
      const { call, memory } = this.#kernels;
      const [start, origin] = [this.#textEnd - textBytes, this.#window.origin - this.#window.address];
      const lines = call.countRecordLines(this.#records, rows);
      const kept = needle === undefined ? rows : this.#splitter.prefilter(rows, this.#textEnd, needle);
      this.#rows = 0;
      this.#scale = kept * SPARSE_SCALE < rows ? SPARSE_SCALE : 1;
      events.onText?.(memory.bytes.subarray(start, this.#textEnd), origin + start);
      events.onBatch(kept, textBytes, origin, lines - kept);
    }
    return events.isEnough?.() === true;
  }

  get #isTextFull(): boolean {
    return this.#textBytes >= BATCH_TEXT_BYTES * this.#scale;
  }

  get #textBytes(): number {
    return this.#rows === 0 ? 0 : this.#textEnd - this.#word(this.#lines, 0, 0);
  }

  #word(list: Address, row: number, word: number): number {
    return this.#kernels.memory.view.getUint32(list + row * LINE_BYTES + word * 4, true);
  }

  #storedName(name: string): Address {
    return getOrCreate(this.#names, name, () => {
      const { memory } = this.#kernels;
      const { address } = memory.allocate(name.length + 1);
      memory.texts.write(`${name}\0`, address, name.length + 1, "latin1");
      return address;
    });
  }
}
