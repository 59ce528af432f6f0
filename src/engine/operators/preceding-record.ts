/** Finds a multiline record that extends into a range from before it. Its lines belong to the previous range. */

import { markBytes } from "../byte-order-mark.js";
import type { ByteReader } from "../byte-reader.js";
import type { CrashRule, RecordRule } from "../formats/lines/record-rule.js";
import { RECORD_START_BYTES } from "../formats/lines/record-shapes.js";
import type { Kernels } from "../kernels/kernels.js";
import type { Region } from "../kernels/linear-memory.js";
import { readFully } from "./read-fully.js";

/** Distances to search back before trying all of `reachBytes`, because most records are short. */
const LOOK_BACK_BYTES = [4096, 64 * 1024] as const;
/**
 * Bytes to read past the start of the range, to classify a line that starts just before it. Includes a line
 * ending.
 */
const LOOK_AHEAD = RECORD_START_BYTES + 2;

/**
 * Returns the offset of the last record that starts before the range and is close enough to extend into it, if any.
 * Reads into `buffer`, which must hold twice `reachBytes`.
 */
export function findPrecedingRecord(
  kernels: Kernels,
  buffer: Region,
  reader: ByteReader,
  range: { readonly start: number; readonly scanSize: number },
  { shapes, reachBytes }: RecordRule,
): number | undefined {
  if (range.start === 0) return undefined;
  for (const back of [...LOOK_BACK_BYTES.filter((bytes) => bytes < reachBytes), reachBytes]) {
    const from = Math.max(0, range.start - back);
    // The preceding byte shows whether a line starts at `from`.
    const readFrom = Math.max(0, from - 1);
    const length = Math.min(range.scanSize, range.start + LOOK_AHEAD) - readFrom;
    const textEnd = buffer.address + readFully(kernels, buffer.address, reader, readFrom, length);
    const mark = readFrom === 0 ? markBytes(kernels.memory.bytes.subarray(buffer.address, textEnd)) : 0;
    const firstLine =
      from === 0 ? buffer.address + mark : (kernels.call.findNewline(buffer.address, textEnd) >>> 0) + 1;
    const rangeStart = buffer.address + range.start - readFrom;
    const found =
      firstLine < rangeStart ? kernels.call.lastRecordStart(firstLine, rangeStart, textEnd, shapes) >>> 0 : 0;
    if (found !== 0) return readFrom + found - buffer.address;
    if (from === 0) return undefined;
  }
  return undefined;
}

/**
 * Returns an offset from which splitting yields the right records for a range, although crashes join lines. That is usually the start
 * of the previous record. Reads into `buffer`, like {@link findPrecedingRecord}.
 */
export function findSplitStart(
  kernels: Kernels,
  buffer: Region,
  reader: ByteReader,
  start: number,
  { shapes, reachBytes }: RecordRule,
  { isLinewise, contextBytes }: CrashRule,
): number {
  // Whether a crash starts a record depends on the record before it.
  const farthest = Math.max(0, start - contextBytes - (isLinewise ? 0 : 2 * reachBytes));
  for (const back of [...LOOK_BACK_BYTES.filter((bytes) => bytes < reachBytes), ...(isLinewise ? [] : [reachBytes])]) {
    if (back >= start) return 0;
    const textEnd = buffer.address + readFully(kernels, buffer.address, reader, start - back, back);
    const firstLine = (kernels.call.findNewline(buffer.address, textEnd) >>> 0) + 1;
    const found = firstLine < textEnd ? kernels.call.lastSureStart(firstLine, textEnd, shapes) >>> 0 : 0;
    if (found !== 0) return start - back + found - buffer.address;
  }
  return farthest;
}
