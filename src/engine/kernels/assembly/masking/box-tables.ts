/**
 * Masks the columns of a table that is drawn with box-drawing characters, if their names are those of secrets. In a table of two
 * columns, a row may also name a secret. The first line with a vertical bar is the header:
 *
 *     ┌──────┬──────────┐      ┌──────────┬──────────┐
 *     │ user │ password │      │ (index)  │ Values   │
 *     ├──────┼──────────┤      ├──────────┼──────────┤
 *     │ ann  │ ******** │      │ password │ ******** │
 *     └──────┴──────────┘      └──────────┴──────────┘
 */

import { DOT, NEWLINE, SPACE } from "../ascii";
import { byteAt, isNameByte, splat } from "./characters";
import { depthAt, textStart, URL_DEPTH } from "./decoded-text";
import { CLASSES, classOfColumn, MAX_COLUMNS, maskCell } from "./printed-tables";
import { MaskSettings } from "./settings";
import { blanksEnd, endsLineAt, lineEnd, nextLine, trimmedEnd } from "./text-lines";

/** In UTF-8, the characters from U+2500 to U+257F take three bytes, and start with this one. */
const LEAD_BYTE: u32 = 0xe2;
const CHARACTER_BYTES: usize = 3;
const NO_BOX: u32 = 0x80;
const MAX_HEADER_BYTES: usize = 16 * 1024;
const MAX_NAME_BYTES: usize = 64;
/** A row of two columns has a bar on each side, and one between them. */
const PAIR_BARS: u32 = 3;

/** Returns the distance of a box-drawing character from U+2500, or `NO_BOX`. */
function boxAt(at: usize): u32 {
  if (byteAt(at) != LEAD_BYTE || (byteAt(at + 1) & 0xfe) != 0x94) return NO_BOX;
  return ((byteAt(at + 1) & 1) << 6) | (byteAt(at + 2) & 0x3f);
}

/** Whether one of │ ┃ ┆ ┇ ┊ ┋ ╎ ╏ ║ is here. */
function isBar(at: usize): bool {
  const box = boxAt(at);
  const pair = box & ~1;
  return pair == 0x02 || pair == 0x06 || pair == 0x0a || pair == 0x4e || box == 0x51;
}

/** Whether this is one of └ ┕ ┖ ┗ ╘ ╙ ╚ ╰. */
function isBottomCorner(box: u32): bool {
  return (box >= 0x14 && box <= 0x17) || (box >= 0x58 && box <= 0x5a) || box == 0x70;
}

function cellEnd(at: usize, end: usize): usize {
  while (at < end && !isBar(at)) at++;
  return at;
}

function countBars(start: usize, end: usize): u32 {
  let count: u32 = 0;
  for (let at = start; at < end; at++) count += u32(isBar(at));
  return count;
}

/** Programs also draw boxes around prose and source code, so only a cell that looks like a name has a class. */
function classOfCell(settings: MaskSettings, start: usize, end: usize): u32 {
  start = blanksEnd(start);
  end = trimmedEnd(start, end);
  if (start >= end || end - start > MAX_NAME_BYTES) return 0;
  let spaces = 0;
  for (let at = start; at < end; at++) {
    if (byteAt(at) == SPACE) spaces++;
    else if (!isNameByte(byteAt(at)) && byteAt(at) != DOT) return 0;
  }
  return spaces > 2 ? 0 : classOfColumn(settings, start, end);
}

/** A value may contain the `extra` bars that the header lacks, so a column can be that many cells further right. */
function maskRow(settings: MaskSettings, start: usize, end: usize, bars: u32, extra: u32): void {
  let kind: u32 = 0, lastCell: u32 = 0, rowKind: u32 = 0;
  for (let cell: u32 = 0; start <= end; cell++) {
    const bar = cellEnd(start, end);
    if (cell <= bars && load<u8>(CLASSES + cell) != 0) {
      kind = load<u8>(CLASSES + cell);
      lastCell = cell + extra;
    }
    if (kind != 0 && cell <= lastCell) maskCell(settings, kind, start, bar);
    else if (rowKind != 0 && bar < end) maskCell(settings, rowKind, start, bar);
    else if (cell == 1 && bars == PAIR_BARS) rowKind = classOfCell(settings, start, bar);
    start = bar + CHARACTER_BYTES;
  }
}

/** Returns the end of the table whose header has a bar at `bar`. */
function maskTable(settings: MaskSettings, bar: usize): usize {
  let newline = bar;
  while (newline - bar < MAX_HEADER_BYTES && byteAt(newline) != NEWLINE) newline++;
  const depth = depthAt(newline);
  if (byteAt(newline) != NEWLINE || depth >= URL_DEPTH) return newline;
  let end = lineEnd(bar, depth);
  let start = bar;
  while (start > textStart && bar - start < MAX_HEADER_BYTES && !endsLineAt(start - 1, depth)) start--;
  const bars = countBars(start, end);
  if (bars >= MAX_COLUMNS) return end;
  for (let column: u32 = 0; column <= bars; column++) {
    const next = cellEnd(start, end);
    store<u8>(CLASSES + column, classOfCell(settings, start, next));
    start = next + CHARACTER_BYTES;
  }
  for (let row = nextLine(end, depth); row != 0; row = nextLine(end, depth)) {
    const rowEnd = lineEnd(row, depth);
    let first = row;
    while (first < rowEnd && boxAt(first) == NO_BOX) first++;
    if (first == rowEnd || isBottomCorner(boxAt(first))) break;
    const count = countBars(row, rowEnd);
    if (count >= bars) maskRow(settings, row, rowEnd, bars, count - bars);
    end = rowEnd;
  }
  return end;
}

/** Masks the tables whose headers have a bar in [from, to). Returns where the search continues. */
export function maskBoxTables(settings: MaskSettings, from: usize, to: usize): usize {
  let at = from;
  const lead = splat(LEAD_BYTE);
  for (; at < to; at++) {
    const found = i8x16.bitmask(i8x16.eq(v128.load(at), lead));
    at += found == 0 ? 15 : ctz(found);
    if (found != 0 && isBar(at)) at = maskTable(settings, at);
  }
  return at;
}
