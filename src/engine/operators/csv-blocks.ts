/**
 * Splits CSV files into 1 MiB blocks. Whether an offset is inside quotes depends on everything before it. So every
 * reader resynchronizes at each block boundary: it starts parsing 64 KiB earlier, and the first record that starts at
 * or after the boundary begins the block. Ranges are aligned to blocks, so the result depends only on the file and not
 * on how it is split.
 */

import type { ByteReader } from "../byte-reader.js";
import type { LineRange, LineSplitter, RowKind } from "../formats/steps/line-splitter.js";
import { splitTextAt } from "../formats/steps/line-splitter.js";
import type { Kernels } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import { readFully } from "./read-fully.js";

const BLOCK_BYTES = 1024 * 1024;
const READ_BEFORE = 64 * 1024;
/** Bytes to read past a boundary: enough for a multiline record that started before it, plus one more line. */
const READ_AFTER = 128 * 1024;

/** Yields the line range of each block. Its `scanSize` keeps records from extending into the next block. */
export function* csvBlocks(
  kernels: Kernels,
  splitter: LineSplitter,
  buffer: Region,
  reader: ByteReader,
  range: LineRange,
  kind: RowKind,
): Iterable<LineRange> {
  const rangeEnd = Math.min(range.end, range.scanSize);
  const boundaryAt = (offset: number): number | undefined => {
    if (offset === 0 || offset >= range.scanSize) return Math.min(offset, range.scanSize);
    return findBoundary(kernels, splitter, buffer, reader, offset, range.scanSize, kind);
  };
  let start = boundaryAt(range.start);
  for (let block = range.start; block < rangeEnd; ) {
    const next = Math.min((Math.floor(block / BLOCK_BYTES) + 1) * BLOCK_BYTES, rangeEnd);
    const end = boundaryAt(next);
    if (start !== undefined) yield { start, end: end ?? next, scanSize: end ?? range.scanSize };
    start = end;
    block = next;
  }
}

/**
 * Returns the offset of the first record in the block at `offset`, or undefined if the whole block is inside one line.
 */
function findBoundary(
  kernels: Kernels,
  splitter: LineSplitter,
  buffer: Region,
  reader: ByteReader,
  offset: number,
  scanSize: number,
  kind: RowKind,
): number | undefined {
  const from = Math.max(0, offset - READ_BEFORE - 1);
  const length = Math.min(scanSize, offset + READ_AFTER) - from;
  const textEnd = buffer.address + readFully(kernels, buffer.address, reader, from, length);
  const boundary = buffer.address + offset - from;
  const newline = from === 0 ? buffer.address - 1 : kernels.call.findNewline(buffer.address, textEnd) >>> 0;
  if (newline < boundary - 1) {
    const isLastText = from + length >= scanSize;
    splitter.begin();
    const text = { ...splitTextAt(newline + 1, textEnd), rangeStart: 0, rangeEnd: boundary, isLastText };
    splitter.split(text, kind, { onBatch: () => undefined });
    if (text.lineStart >= boundary) return from + text.lineStart - buffer.address;
  }
  return findLineStart(kernels, buffer, reader, offset, Math.min(offset + BLOCK_BYTES, scanSize));
}

/** Returns the first line start in [start, end), if any. */
function findLineStart(
  kernels: Kernels,
  buffer: Region,
  reader: ByteReader,
  start: number,
  end: number,
): number | undefined {
  const textEnd = buffer.address + readFully(kernels, buffer.address, reader, start - 1, end - start);
  const newline = kernels.call.findNewline(buffer.address, textEnd) >>> 0;
  return newline < textEnd ? start + newline - buffer.address : undefined;
}
