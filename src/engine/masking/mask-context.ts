/** Finds the text around a part of a log on which its masks depend, so that they are the same wherever the part starts and ends. */

import type { ByteRange } from "../../job/tree.js";
import { MAX_CSV_RECORD_BYTES } from "../formats/lines/tokens.js";
import { isContainerLog, MAX_PART_GAP_BYTES, splitRecordsIn } from "./hidden-texts.js";

/** Returns a range of a log, or less at its end. The bytes are valid until the next call. */
export type ReadRange = (start: number, end: number) => Buffer;

/** The context before a part. Only a private key needs the larger one, which it may also need after the part. */
const LEAD_BYTES = 8 * 1024;
export const KEY_LEAD_BYTES = 64 * 1024;
const TRAIL_BYTES = 1024;
/** The context is extended to whole lines, by at most this much. */
const MAX_LINE_BYTES = 1024 * 1024;
/** The same limit for a line that a container runtime has split. It allows for the headers of the parts. */
const MAX_SPLIT_BYTES = MAX_LINE_BYTES + 2 * MAX_PART_GAP_BYTES;
/** A printed table or an indented block is masked for at least this many bytes after its header. */
const MAX_BLOCK_BYTES = 1024 * 1024;
/** {@link contextOf} reads nothing that is further before a part. */
export const MAX_LEAD_BYTES = KEY_LEAD_BYTES + MAX_LINE_BYTES + MAX_BLOCK_BYTES + MAX_SPLIT_BYTES;
/** How far before a part it usually reads. */
export const USUAL_LEAD_BYTES = KEY_LEAD_BYTES + LEAD_BYTES;
const STEP_BYTES = 4096;
/** The start of a line shows whether a container runtime has written it. */
const HEADER_BYTES = 256;
const NEWLINE = 0x0a;
const QUOTE = 0x22;
/** The end of `PRIVATE KEY` is faster to find, because its first letter is rare. */
const KEY_NAME = "VATE KEY";

function lineStart(read: ReadRange, offset: number): number {
  const limit = Math.max(0, offset - MAX_LINE_BYTES);
  for (let end = offset; end > limit; end -= STEP_BYTES) {
    const start = Math.max(limit, end - STEP_BYTES);
    const newline = read(start, end).lastIndexOf(NEWLINE);
    if (newline >= 0) return start + newline + 1;
  }
  return limit;
}

/** Whether a line that starts with this byte may be inside a table or a block: it is empty, indented, a ruler, a row or a list item. */
const CONTINUES = new Set([...Buffer.from(" \t\r\n|+-"), Buffer.from("│")[0]]);

/**
 * If every line in [offset, end) continues a table or a block, moves `offset` back to the line that starts it. Such a header decides
 * which values are masked. `offset` is the start of a line.
 */
function blockStart(read: ReadRange, offset: number, end: number): number {
  const lead = read(offset, end);
  for (let line = 0; line < lead.length; line = lead.indexOf(NEWLINE, line) + 1 || lead.length)
    if (!CONTINUES.has(lead[line] ?? 0)) return offset;
  for (let reach = LEAD_BYTES; ; reach = Math.min(4 * reach, MAX_BLOCK_BYTES)) {
    const from = Math.max(0, offset - reach);
    const text = read(from, offset);
    // The missing part of a kept log reads as newlines, so a native search for each of them would be slow.
    const previous = (at: number): number =>
      text[at - 1] === NEWLINE ? at - 1 : text.lastIndexOf(NEWLINE, at - 1) + 1;
    for (let at = text.length - 1; at > 0; at = previous(at))
      if (text[at] !== NEWLINE && text[at - 1] === NEWLINE && !CONTINUES.has(text[at] ?? NEWLINE)) return from + at;
    if (from === 0) return 0;
    if (reach === MAX_BLOCK_BYTES) return offset;
  }
}

/** The result may be beyond the end of the log. */
function lineEnd(read: ReadRange, offset: number): number {
  for (let extra = STEP_BYTES; ; extra *= 4) {
    const text = read(offset, offset + extra);
    const newline = text.indexOf(NEWLINE);
    if (newline >= 0) return offset + newline + 1;
    if (text.length < extra || extra >= MAX_LINE_BYTES) return offset + text.length;
  }
}

/** Moves the start of a line back to the first part of every split line that continues there or later. */
function splitStart(read: ReadRange, offset: number): number {
  for (let reach = 2 * MAX_PART_GAP_BYTES; ; reach = Math.min(4 * reach, MAX_SPLIT_BYTES)) {
    const from = Math.max(0, offset - reach);
    const starts = splitRecordsIn(read(from, offset)).flatMap(({ start, isOpen }) => (isOpen ? start : []));
    const first = Math.min(offset - from, ...starts);
    // An earlier part may precede what was read.
    if (first > 1.5 * MAX_PART_GAP_BYTES || from === 0 || reach === MAX_SPLIT_BYTES) return from + first;
  }
}

/** Moves the end of a line forward to the last part of every split line that starts before it. */
function splitEnd(read: ReadRange, floor: number, offset: number): number {
  const from = Math.max(floor, offset - 2 * MAX_PART_GAP_BYTES);
  for (let reach = 0; ; reach = Math.min(4 * reach || MAX_PART_GAP_BYTES, MAX_SPLIT_BYTES)) {
    const text = read(from, offset + reach);
    const isAll = from + text.length < offset + reach || reach === MAX_SPLIT_BYTES;
    const lines = isAll ? text : text.subarray(0, text.lastIndexOf(NEWLINE) + 1);
    const records = splitRecordsIn(lines).filter(({ start }) => from + start < offset);
    if (isAll || !records.some(({ isOpen }) => isOpen))
      return Math.max(offset, ...records.map(({ end }) => from + end));
  }
}

/** `isCsv` adds the reach of a quoted value that has line breaks. The context may end beyond the log. */
export function contextOf(read: ReadRange, part: ByteRange, isCsv: boolean): ByteRange {
  const before = read(Math.max(0, part.start - KEY_LEAD_BYTES), part.start);
  const isFar = before.includes(KEY_NAME) || (isCsv && before.includes(QUOTE));
  let start = lineStart(read, Math.max(0, part.start - (isFar ? KEY_LEAD_BYTES : LEAD_BYTES)));
  if (start > 0) start = blockStart(read, start, part.start);
  const startsInContainer = isContainerLog(read(start, start + HEADER_BYTES));
  if (startsInContainer) start = splitStart(read, start);
  const text = read(start, part.end);
  const mayBeQuoted = isCsv && text.includes(QUOTE, -MAX_CSV_RECORD_BYTES);
  const lastLine = text.lastIndexOf(NEWLINE, -2) + 1;
  const isContainer = startsInContainer || isContainerLog(text.subarray(lastLine, lastLine + HEADER_BYTES));
  const textEnd = start + text.length;
  const keyBytes = read(textEnd, textEnd + KEY_LEAD_BYTES).indexOf(KEY_NAME);
  const end = lineEnd(read, textEnd + Math.max(keyBytes, mayBeQuoted ? MAX_CSV_RECORD_BYTES : TRAIL_BYTES));
  return { start, end: isContainer ? splitEnd(read, start, end) : end };
}
