/** Reference implementation of the kernel that splits CSV, where quoted values may contain line breaks. */

import type { LogRecord } from "../lines/lines.js";

export const MAX_RECORD_BYTES = 64 * 1024;
const MAX_LOOKAHEAD_BYTES = 4 * 1024 * 1024;
const QUOTE = 0x22;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;

/**
 * Joins lines into CSV records. The lines must be ordered views into one buffer. A line that starts no valid record
 * stays alone.
 */
export function joinCsvLines(lines: readonly Uint8Array[], delimiter: string, columns: number): readonly LogRecord[] {
  const records: LogRecord[] = [];
  // Unwrapped lines do not share a buffer.
  if (lines.some(({ buffer }) => buffer !== lines[0]?.buffer)) {
    return lines.map((line) => ({ first: line, text: line, lines: 1 }));
  }
  const textEnd = endOf(lines.at(-1));
  let lookaheadBudget = MAX_LOOKAHEAD_BYTES;
  let after = 0;
  for (const line of lines) {
    const last = records.at(-1);
    if (last !== undefined && line.byteOffset < after) {
      records[records.length - 1] = { ...last, lines: last.lines + 1 };
      continue;
    }
    lookaheadBudget = Math.min(lookaheadBudget + line.length * 4, MAX_LOOKAHEAD_BYTES);
    let text = line;
    if (lookaheadBudget >= MAX_RECORD_BYTES && hasOddQuotes(line)) {
      const limit = Math.min(line.byteOffset + MAX_RECORD_BYTES, textEnd);
      const reach = new Uint8Array(line.buffer, line.byteOffset, limit - line.byteOffset);
      const length = recordLength(reach, delimiter.charCodeAt(0), columns, limit === textEnd);
      if (length === undefined) {
        lookaheadBudget -= reach.length;
      } else {
        after = line.byteOffset + length + 1;
        text = reach.subarray(0, reach[length - 1] === CARRIAGE_RETURN ? length - 1 : length);
      }
    }
    records.push({ first: text, text, lines: 1 });
  }
  return records;
}

/** Returns the end offset of a line, excluding any carriage return. */
const endOf = (line: Uint8Array | undefined): number => (line === undefined ? 0 : line.byteOffset + line.length);

const hasOddQuotes = (line: Uint8Array): boolean =>
  line.includes(QUOTE) && line.reduce((count, byte) => count + (byte === QUOTE ? 1 : 0), 0) % 2 === 1;

/** Returns the length of the first record without its newline, or undefined if it has the wrong number of columns. */
export function recordLength(
  text: Uint8Array,
  delimiter: number,
  columns: number,
  isWhole: boolean,
): number | undefined {
  let at = 0;
  for (let column = 0; column < columns; column += 1) {
    if (column > 0) {
      if (text[at] !== delimiter) return undefined;
      at += 1;
    }
    if (text[at] === QUOTE) {
      at += 1;
      while (at < text.length && (text[at] !== QUOTE || text[at + 1] === QUOTE)) at += text[at] === QUOTE ? 2 : 1;
      if (at >= text.length) return undefined;
      at += 1;
    } else {
      while (at < text.length && text[at] !== delimiter && text[at] !== NEWLINE) at += 1;
    }
  }
  if (text[at] === CARRIAGE_RETURN) at += 1;
  if (at >= text.length) return isWhole ? text.length : undefined;
  return text[at] === NEWLINE ? at : undefined;
}
