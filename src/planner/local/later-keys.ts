/** Finds columns of JSON and logfmt that a file's first lines do not show, such as `"stack"` of the few lines with errors. */

import type { ByteReader } from "../../engine/byte-reader.js";
import { splitLines } from "../../engine/formats/interpreter/lines.js";
import {
  hasColumn,
  hasKeysInLines,
  linesWithOtherKeys,
  textsOfKey,
  withColumnsOf,
} from "../../engine/formats/records/later-columns.js";
import { type InputFile, openedInput } from "../../sources/local/inputs.js";
import { openReader } from "../../sources/open-reader.js";
import { STDIN } from "../../sources/stdin-reader.js";

const BLOCK_BYTES = 1024 * 1024;
const NEWLINE = 0x0a;
/** Of a key that other objects within the lines have too, such as `id`. */
const MAX_LINES = 10_000;

/** `SELECT *` looks at so much of all files together: all of small ones, and pieces of large ones. */
export const LOOKED_THROUGH_BYTES = 4 * 1024 * 1024;
const PIECE_BYTES = 64 * 1024;

/** The format with a column of that name, if a line of the file has it. */
export function formatWithColumn(input: InputFile, format: string, name: string): string {
  return throughFile(input, format, (reader) => {
    let found = format;
    let count = 0;
    for (const line of linesWith(reader, textsOfKey(format, name))) {
      const lines = linesWithOtherKeys(found, [line]);
      if (lines.length === 0) continue;
      found = withColumnsOf(found, lines);
      count += 1;
      if (hasColumn(found, name)) return found;
      if (count === MAX_LINES) break;
    }
    return format;
  });
}

/** The format with the columns of lines from all over the file, of so many bytes. */
export function formatWithColumns(input: InputFile, format: string, mostBytes: number): string {
  return throughFile(input, format, (reader) => {
    const { size = 0, encoding } = input;
    // Encoded text can be read in order only, and is longer than its file.
    const isOnePiece = size <= mostBytes || encoding !== undefined;
    const pieceBytes = isOnePiece ? Math.floor(mostBytes) : PIECE_BYTES;
    const count = isOnePiece ? 1 : Math.max(2, Math.floor(mostBytes / pieceBytes));
    const room = Buffer.allocUnsafe(pieceBytes);
    let found = format;
    for (let piece = 0; piece < count; piece += 1) {
      const start = piece === 0 ? 0 : Math.floor((piece * (size - pieceBytes)) / (count - 1));
      const text = room.subarray(0, fill(room, reader, start));
      const from = start === 0 ? 0 : text.indexOf(NEWLINE) + 1;
      const lines = linesWithOtherKeys(found, splitLines(text.subarray(from, text.lastIndexOf(NEWLINE) + 1)));
      if (lines.length > 0) found = withColumnsOf(found, lines);
    }
    return found;
  });
}

/** Reads until a buffer is full or the text ends; returns how much there is. */
function fill(target: Uint8Array, reader: ByteReader, start: number): number {
  let filled = 0;
  for (let count = -1; count !== 0 && filled < target.length; filled += count) {
    count = reader.read(target.subarray(filled), start + filled);
  }
  return filled;
}

/** Standard input can be read once only, and keeps the columns that its first lines have. */
function throughFile(input: InputFile, format: string, find: (reader: ByteReader) => string): string {
  if (!hasKeysInLines(format) || input.isSampleWhole || input.path === STDIN) return format;
  const { path, size = 0 } = input;
  const reader = openReader({ ...openedInput(input), scanSize: size, fileName: path });
  try {
    return find(reader);
  } finally {
    reader.close();
  }
}

/** Lines that have one of these texts, good until the next one is asked for. Of a line that is longer than a block, there is a part. */
function* linesWith(reader: ByteReader, texts: readonly string[]): Iterable<Uint8Array> {
  const room = Buffer.allocUnsafe(2 * BLOCK_BYTES);
  let filled = 0;
  for (let position = 0; ; ) {
    const count = reader.read(room.subarray(filled, filled + BLOCK_BYTES), position);
    position += count;
    filled += count;
    const lastNewline = room.subarray(0, filled).lastIndexOf(NEWLINE);
    const end = count === 0 || (lastNewline < 0 && filled >= BLOCK_BYTES) ? filled : lastNewline + 1;
    const lines = room.subarray(0, end);
    for (const text of texts) {
      for (let at = lines.indexOf(text); at >= 0; ) {
        const next = lines.indexOf(NEWLINE, at);
        const lineEnd = next < 0 ? end : next;
        yield lines.subarray(at === 0 ? 0 : lines.lastIndexOf(NEWLINE, at) + 1, lineEnd);
        at = lines.indexOf(text, lineEnd);
      }
    }
    if (count === 0) return;
    room.copy(room, 0, end, filled);
    filled -= end;
  }
}
