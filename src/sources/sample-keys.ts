/** Samples more of a JSON or logfmt file than format detection does, so that `SELECT *` also shows rare keys. */

import { columnsInLines, keyedSpecOf, MAX_COLUMNS, splitLines, withColumns } from "../engine/front/formats.js";
import { type ReadAt, readRange } from "./files/read-at.js";
import { isOneShot, withReader } from "./open-reader.js";
import { SAMPLE_BYTES } from "./sample.js";
import type { InputFile, SampledFormat } from "./source.js";

/** Total number of bytes sampled for one query, divided evenly among its files. */
export const KEY_SAMPLE_BYTES = 4 * 1024 * 1024;
/** A file that exceeds its share is sampled in evenly spaced blocks of this size. */
const BLOCK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Matches a key followed by its value. Strings inside values can match too. */
const KEY_PATTERNS = { json: /"([^"\\]*)"\s*:/g, logfmt: /(?:^|\s)([^\s="]+)=/g } as const;

type KeySample = Pick<SampledFormat, "format" | "isFullySampled">;

/** Adds the keys found in about `maxBytes` of a JSON or logfmt file to its current `format`. Throws an InputError. */
export function sampleKeys(input: InputFile, format: string, maxBytes: number): KeySample {
  const { isFullySampled, size, encoding } = input;
  if (isFullySampled || isOneShot(input) || keyedSpecOf(format) === undefined) return { format, isFullySampled };
  // Another request would find little that the first sample did not.
  if (input.locator.object !== undefined && maxBytes <= SAMPLE_BYTES) return { format, isFullySampled };
  return withReader(input, (read) => readKeys(read, encoding === undefined ? size : undefined, format, maxBytes));
}

/** `size` is undefined for an encoded file, which can only be read sequentially. */
function readKeys(read: ReadAt, size: number | undefined, format: string, maxBytes: number): KeySample {
  const isSequential = size === undefined || size <= maxBytes;
  const blocks = isSequential ? 1 : Math.max(2, Math.floor(maxBytes / BLOCK_BYTES));
  const length = isSequential ? (size ?? Math.floor(maxBytes)) : BLOCK_BYTES;
  let sampled = format;
  for (let block = 0; block < blocks && (keyedSpecOf(sampled)?.columns.length ?? 0) <= MAX_COLUMNS; block += 1) {
    const start = isSequential ? 0 : Math.floor((block * (size - BLOCK_BYTES)) / (blocks - 1));
    const text = readRange(read, start, length);
    if (text.length === size || (size === undefined && text.length < length)) {
      return {
        format: withColumns(format, columnsInLines(format, splitLines(text), 2 * MAX_COLUMNS)),
        isFullySampled: true,
      };
    }
    const lines = splitLines(text.subarray(start === 0 ? 0 : text.indexOf(NEWLINE) + 1, text.lastIndexOf(NEWLINE) + 1));
    sampled = withColumns(sampled, columnsInLines(sampled, linesWithNewKeys(sampled, lines)));
  }
  return { format: sampled, isFullySampled: false };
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
