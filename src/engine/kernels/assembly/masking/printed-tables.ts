/**
 * Masks the columns of a table that a database client has printed, if their names are those of secrets. The search starts at the ruler:
 *
 *      id | api_key
 *     ----+---------
 *       7 | ********
 */

import { BAR, COLON, DASH, isWordByte, NEWLINE, PLUS, RETURN, SPACE, STAR } from "../ascii";
import { findByte } from "../bytes";
import { byteAt, splat } from "./characters";
import { depthAt, fill, textStart, URL_DEPTH } from "./decoded-text";
import { classOfKey, HARMLESS, INDIRECT, isUncertain, looksSecret, nameStart } from "./key-names";
import { classOfWord, LITERAL, MaskSettings } from "./settings";
import { blanksEnd, endsLineAt, lineEnd, nextLine, trimmedEnd } from "./text-lines";

/** PostgreSQL allows 1,664 columns in a result. */
export const MAX_COLUMNS: u32 = 2048;
/** The class of each column's name, or 0. */
export const CLASSES = memory.data(MAX_COLUMNS);
const MAX_INDENT_BYTES: usize = 64;

function isRuler(start: usize, end: usize): bool {
  let hasJoint = false, hasDash = false;
  for (let at = start; at < end; at++) {
    const byte = byteAt(at);
    if (byte == PLUS || byte == BAR) hasJoint = true;
    else if (byte == DASH) hasDash = true;
    else if (byte != COLON && byte > SPACE) return false;
  }
  return hasJoint && hasDash;
}

function countBars(start: usize, end: usize): u32 {
  let count: u32 = 0;
  for (let at = start; at < end; at++) count += u32(byteAt(at) == BAR);
  return count;
}

/** Returns the class of the name in a cell, or 0. */
export function classOfColumn(settings: MaskSettings, start: usize, end: usize): u32 {
  const nameEnd = trimmedEnd(start, end);
  const found = nameEnd > start && isWordByte(byteAt(nameEnd - 1)) ? classOfKey(settings, nameEnd) : 0;
  return found == HARMLESS || found == INDIRECT ? 0 : found;
}

/** Fills `CLASSES`, and returns whether any column is to be masked. */
function readHeader(settings: MaskSettings, start: usize, end: usize): bool {
  let classes: u32 = 0;
  for (let column: u32 = 0; start <= end; column++) {
    const bar = findByte(start, end, BAR);
    const kind = classOfColumn(settings, start, bar);
    store<u8>(CLASSES + column, kind);
    classes |= kind;
    start = bar + 1;
  }
  return classes != 0;
}

export function maskCell(settings: MaskSettings, kind: u32, start: usize, end: usize): void {
  start = blanksEnd(start);
  end = trimmedEnd(start, end);
  if (start >= end || classOfWord(settings, start, end) == LITERAL) return;
  if (!isUncertain(kind) || looksSecret(kind, start, end)) fill(start, end, STAR);
}

/** Any of the values may contain the `extra` bars that the header lacks, so a column can be that many cells further right. */
function maskRow(settings: MaskSettings, start: usize, end: usize, bars: u32, extra: u32): void {
  let kind: u32 = 0, lastCell: u32 = 0;
  for (let cell: u32 = 0; start <= end; cell++) {
    if (cell <= bars && load<u8>(CLASSES + cell) != 0) {
      if (kind == 0 || cell > lastCell || isUncertain(kind)) kind = load<u8>(CLASSES + cell);
      lastCell = cell + extra;
    }
    const bar = findByte(start, end, BAR);
    if (kind != 0 && cell <= lastCell) maskCell(settings, kind, start, bar);
    start = bar + 1;
  }
}

/** Returns the end of the table whose header precedes the ruler in [ruler, end). */
function maskTable(settings: MaskSettings, ruler: usize, end: usize, depth: u32): usize {
  const headerEnd = ruler - 1 - usize(byteAt(ruler - 2) == RETURN);
  let header = headerEnd;
  while (header > textStart && !endsLineAt(header - 1, depth)) header--;
  const bars = countBars(header, headerEnd);
  if (bars == 0 || bars >= MAX_COLUMNS || isRuler(header, headerEnd)) return end;
  const hasSecrets = readHeader(settings, header, headerEnd);
  let wasRuler = true;
  for (let row = nextLine(end, depth); row != 0; row = nextLine(end, depth)) {
    const rowEnd = lineEnd(row, depth);
    const isBorder = isRuler(row, rowEnd);
    const count = countBars(row, rowEnd);
    // The next record of the log may have bars too, but is not indented.
    const isRow = count == bars || (count > bars && (byteAt(row) == SPACE || byteAt(row) == BAR));
    if (isBorder ? wasRuler : !isRow) break;
    // A ruler without a border follows the header of another table, which was taken for a row.
    if (isBorder && byteAt(blanksEnd(row)) == DASH) break;
    if (!isBorder && hasSecrets) maskRow(settings, row, rowEnd, bars, count - bars);
    wasRuler = isBorder;
    end = rowEnd;
  }
  return end;
}

/** psql prints a single column without bars: an indented name, a ruler of dashes, and indented rows. Returns the end of those. */
function maskSingleColumn(settings: MaskSettings, ruler: usize, end: usize, depth: u32): usize {
  for (let at = ruler; at < end; at++) if (byteAt(at) != DASH) return end;
  const nameEnd = trimmedEnd(max(textStart, ruler - (end - ruler)), ruler - 1);
  const name = nameStart(nameEnd);
  let header = name;
  while (header > textStart && byteAt(header - 1) == SPACE) header--;
  if (name == nameEnd || header == name || !(header == textStart || endsLineAt(header - 1, depth))) return end;
  if (!readHeader(settings, name, nameEnd)) return end;
  for (let row = nextLine(end, depth); row != 0 && byteAt(row) == SPACE; row = nextLine(end, depth)) {
    end = lineEnd(row, depth);
    maskCell(settings, load<u8>(CLASSES), row, end);
  }
  return end;
}

/** Masks the tables whose rulers start in [from, to). Returns where the search continues. */
export function maskTables(settings: MaskSettings, from: usize, to: usize): usize {
  let at = from;
  const dash = splat(DASH);
  for (; at < to; at++) {
    const pairs = i8x16.bitmask(v128.and(i8x16.eq(v128.load(at), dash), i8x16.eq(v128.load(at, 1), dash)));
    at += pairs == 0 ? 15 : ctz(pairs);
    if (pairs == 0) continue;
    let start = at;
    while (at - start < MAX_INDENT_BYTES && isRulerStart(byteAt(start - 1))) start--;
    if (byteAt(start - 1) != NEWLINE || start <= textStart) continue;
    const depth = depthAt(start - 1);
    if (depth >= URL_DEPTH) continue;
    const end = lineEnd(at, depth);
    if (isRuler(start, end)) at = maskTable(settings, start, end, depth);
    else if (byteAt(start) == DASH) at = max(at, maskSingleColumn(settings, start, end, depth));
  }
  return at;
}

function isRulerStart(byte: u32): bool {
  return byte == SPACE || byte == PLUS || byte == BAR || byte == COLON;
}
