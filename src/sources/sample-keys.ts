/** Samples more of a JSON or logfmt file than format detection does, so that `SELECT *` also shows rare keys. */

import type { ByteReader } from "../engine/byte-reader.js";
import { splitLines } from "../engine/formats/interpreter/lines.js";
import { MAX_COLUMNS } from "../engine/formats/records/infer-records.js";
import { columnsInLines, keyedSpecOf, withColumns } from "../engine/formats/records/record-keys.js";

/** Total number of bytes sampled for one query, divided evenly among its files. */
export const KEY_SAMPLE_BYTES = 4 * 1024 * 1024;
/** A file that exceeds its share is sampled in evenly spaced blocks of this size. */
const BLOCK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Matches a key followed by its value. Strings inside values can match too. */
const KEY_PATTERNS = { json: /"([^"\\]*)"\s*:/g, logfmt: /(?:^|\s)([^\s="]+)=/g } as const;

export interface KeySample {
  readonly format: string;
  /** Whether the sample covered the whole file. */
  readonly isWhole: boolean;
}

/**
 * Adds the keys found in about `maxBytes` of a file to its format. `size` is undefined for an encoded file, which can only be
 * read sequentially. Throws what the reader throws.
 */
export function sampleKeys(
  reader: Pick<ByteReader, "read">,
  size: number | undefined,
  format: string,
  maxBytes: number,
): KeySample {
  const isSequential = size === undefined || size <= maxBytes;
  const blocks = isSequential ? 1 : Math.max(2, Math.floor(maxBytes / BLOCK_BYTES));
  const buffer = Buffer.allocUnsafe(isSequential ? (size ?? Math.floor(maxBytes)) : BLOCK_BYTES);
  let sampled = format;
  for (let block = 0; block < blocks && (keyedSpecOf(sampled)?.columns.length ?? 0) <= MAX_COLUMNS; block += 1) {
    const start = isSequential ? 0 : Math.floor((block * (size - BLOCK_BYTES)) / (blocks - 1));
    const text = buffer.subarray(0, fill(buffer, reader, start));
    if (text.length === size || (size === undefined && text.length < buffer.length)) {
      return { format: withColumns(format, columnsInLines(format, splitLines(text), 2 * MAX_COLUMNS)), isWhole: true };
    }
    const lines = splitLines(text.subarray(start === 0 ? 0 : text.indexOf(NEWLINE) + 1, text.lastIndexOf(NEWLINE) + 1));
    sampled = withColumns(sampled, columnsInLines(sampled, linesWithNewKeys(sampled, lines)));
  }
  return { format: sampled, isWhole: false };
}

/** Reads until the buffer is full or the text ends. Returns the number of bytes read. */
function fill(target: Uint8Array, reader: Pick<ByteReader, "read">, start: number): number {
  let filled = 0;
  for (let count = -1; count !== 0 && filled < target.length; filled += count) {
    count = reader.read(target.subarray(filled), start + filled);
  }
  return filled;
}

/** Selects the lines that appear to have a key the format lacks. Few do, and this is cheaper than parsing them all. */
function linesWithNewKeys(format: string, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  const spec = keyedSpecOf(format);
  if (spec === undefined) return [];
  const known = new Set(spec.columns.flatMap(({ path }) => path));
  return lines.filter((line) => {
    const text = Buffer.from(line.buffer, line.byteOffset, line.length).toString();
    for (const [, key = ""] of text.matchAll(KEY_PATTERNS[spec.kind])) if (!known.has(key)) return true;
    return false;
  });
}
