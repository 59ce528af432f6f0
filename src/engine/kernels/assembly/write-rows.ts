/** Writes the rows of a column batch as lines of text. Each value follows the label of its column. */

import { copyRun } from "./bytes";
import { spanAddress, spanLength } from "./vector";
import { writeCsv, writeJson, writeMarkdown, writePrintable, writeVerbatim } from "./write-strings";
import { BOOL, TEXT, writeFixed, writeWord } from "./write-values";

/** The values of `TextTarget.style`. Any other writes strings as they are. */
const JSON_STYLE: u32 = 0;
const CSV_STYLE: u32 = 1;
const MARKDOWN_STYLE: u32 = 2;
const TABLE_STYLE: u32 = 3;

/** Maximum output size of a value other than a string, including the bytes that a wide store overwrites. */
const SHORT_BYTES: u64 = 64;
/** Maximum output size of one input byte, as in `\u0001`. */
const MAX_ESCAPED: u64 = 6;
const SPACE: u8 = 0x20;

/** @shared TEXT_COLUMN */
@unmanaged
export class TextColumn {
  values: usize;
  nulls: usize;
  type: u32;
  label: usize;
  labelLength: u32;
  /** In a table: the width to which a value is padded, on its left if the width is negative. 0 for any width. */
  width: i32;
  /** In a table: the width of the widest value so far. */
  widest: u32;
}

/** @shared TEXT_TARGET */
@unmanaged
export class TextTarget {
  style: u32;
  /** One `TextColumn` more than `columnCount`. The label of the last one ends each row. */
  columns: usize;
  columnCount: u32;
  /** The address to which the spans of strings are relative. */
  texts: usize;
  /** Address after the output written so far. */
  top: usize;
  end: usize;
}

/** Writes the rows in [from, end). Returns the first one that may not fit, or that has a value which the host must format. */
export function writeRows(target: TextTarget, from: u32, end: u32): u32 {
  for (let row = from; row < end; row++) {
    const top = writeRow(target, row);
    if (top == 0) return row;
    target.top = top;
  }
  return end;
}

function writeRow(target: TextTarget, row: u32): usize {
  const style = target.style;
  let top = target.top;
  for (let index: u32 = 0; index <= target.columnCount; index++) {
    const column = changetype<TextColumn>(target.columns + index * offsetof<TextColumn>());
    const isEnd = index == target.columnCount;
    const isNull = isEnd || load<u8>(column.nulls + row) != 0;
    const value = isNull ? 0 : column.type == BOOL ? i64(load<u8>(column.values + row)) : load<i64>(column.values + (row << 3));
    const textBytes = column.type == TEXT ? u64(spanLength(value)) * MAX_ESCAPED : 0;
    if (u64(top) + column.labelLength + abs(column.width) + textBytes + SHORT_BYTES > u64(target.end)) return 0;
    // CSV readers skip an empty line.
    if (isEnd && style == CSV_STYLE && top == target.top) top = writeWord(top, 0x2222, 2);
    while (isEnd && style == TABLE_STYLE && top > target.top && load<u8>(top - 1) == SPACE) top--;
    copyRun(top, column.label, column.labelLength);
    const start = top + column.labelLength;
    if (isEnd) return start;
    if (isNull) top = writeNull(start, style);
    else if (column.type == TEXT) top = writeString(start, target.texts + spanAddress(value), spanLength(value), style);
    else top = writeFixed(start, value, column.type, style == JSON_STYLE);
    if (top != 0 && style == TABLE_STYLE) top = pad(column, start, u32(top - start));
    if (top == 0) return 0;
  }
  return top;
}

@inline
function writeNull(top: usize, style: u32): usize {
  if (style == CSV_STYLE || style == MARKDOWN_STYLE) return top;
  return writeWord(top, style == TABLE_STYLE ? 0x4c4c554e : 0x6c6c756e, 4);
}

@inline
function writeString(top: usize, text: usize, length: u32, style: u32): usize {
  if (style == JSON_STYLE) return writeJson(top, text, length);
  if (style == CSV_STYLE) return writeCsv(top, text, length);
  if (style == MARKDOWN_STYLE) return writeMarkdown(top, text, length);
  return style == TABLE_STYLE ? writePrintable(top, text, length) : writeVerbatim(top, text, length);
}

/** Returns 0 if the value must be truncated. */
function pad(column: TextColumn, start: usize, length: u32): usize {
  column.widest = max(column.widest, length);
  const width = u32(abs(column.width));
  if (width == 0) return start + length;
  if (length > width) return 0;
  if (column.width < 0) memory.copy(start + width - length, start, length);
  memory.fill(column.width < 0 ? start : start + length, SPACE, width - length);
  return start + width;
}
