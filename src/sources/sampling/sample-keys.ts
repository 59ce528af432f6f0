/** Samples more of a JSON or logfmt file than format detection does, so that `SELECT *` rarely needs a second scan. */

import { crc32 } from "node:zlib";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { getOrCreate } from "../../base/get-or-create.js";
import {
  columnName,
  columnsInLines,
  keyedSpecOf,
  MAX_COLUMNS,
  mayChangeTypes,
  splitLines,
  withAllKeys,
  withColumns,
} from "../../engine/front/formats.js";
import { maskBytes } from "../../engine/front/masking.js";
import { type ReadAt, readInto, readRange } from "../files/read-at.js";
import type { InputFile, SampledFormat } from "../model/source.js";
import { isOneShot, withReader } from "../reading/open-reader.js";
import { SAMPLE_BYTES } from "../reading/sample.js";

/** Total number of bytes sampled for one query, divided evenly among its files. */
export const KEY_SAMPLE_BYTES = 4 * 1024 * 1024;
/** A file that exceeds its share is sampled in evenly spaced blocks of this size. */
const BLOCK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** Given the known keys, each returns a pattern for another key followed by its value. Strings inside values can match too. */
const NEW_KEY = {
  json: (known: string) => String.raw`"(?!(?:${known})")[^"\\\n]*"[ \t]*:`,
  logfmt: (known: string) => String.raw`(?:^|\s)(?!(?:${known})=)[^\s="]+=`,
} as const;

const patterns = new Cache<string, RegExp | undefined>({
  ...CACHES.keyPatterns,
  bytesOf: (_, format) => 1000 + 8 * format.length,
});

let blockBuffer: Buffer | undefined;

type KeySample = Pick<SampledFormat, "format" | "isFullySampled">;

/** The ranges that the previous sample of a file searched. While the file only grows, the next sample searches only new lines. */
export class SearchedLines {
  /** For each block, the lines that have added nothing to `format`. */
  readonly blocks = new Map<number, SearchedBlock>();
  whole: SearchedFile | undefined;
}

interface SearchedBlock {
  readonly format: string;
  readonly start: number;
  readonly end: number;
  /** Reveals an edit in place. Undefined if only the new lines were read. */
  readonly crc32: number | undefined;
}

/** A file that was read whole. `extended` is `format` plus the keys before offset `end`, which is a record boundary. */
interface SearchedFile {
  readonly format: string;
  readonly extended: string;
  readonly end: number;
  readonly crc32: number;
}

/** A plain file that has been sampled before. */
export interface KnownText {
  readonly lines: SearchedLines;
  /** Whether to trust that the searched lines have not been edited, instead of reading them again. */
  readonly isPresumed: boolean;
  readonly read: ReadAt;
}

/** Adds the keys found in about `maxBytes` of a JSON or logfmt file to its current `format`. Throws an InputError. */
export function sampleKeys(input: InputFile, format: string, maxBytes: number, known?: KnownText): KeySample {
  const { isFullySampled, size, encoding } = input;
  if (isFullySampled || isOneShot(input) || keyedSpecOf(format) === undefined) return { format, isFullySampled };
  // Another request would find little that the first sample did not.
  if (input.locator.object !== undefined && maxBytes <= SAMPLE_BYTES) return { format, isFullySampled };
  // A mask depends on the text around a line.
  const isPresumed = known?.isPresumed === true && input.mask === undefined;
  const sample = (read: ReadAt): KeySample =>
    readKeys(
      masking(read, input.mask),
      encoding === undefined ? size : undefined,
      format,
      maxBytes,
      known && { ...known, isPresumed },
    );
  return withoutRespellings(format, known === undefined ? withReader(input, sample) : sample(known.read));
}

/**
 * Drops the new keys that differ only in case from a key of `format`. Otherwise the name `Status` would mean `status` in a query
 * that has not sampled, and only itself in one that has. The scan of `SELECT *` still finds such a key.
 */
function withoutRespellings(format: string, sample: KeySample): KeySample {
  if (sample.format === format) return sample;
  const own = keyedSpecOf(format)?.columns ?? [];
  const names = new Set(own.map((column) => columnName(column).toLowerCase()));
  const added = keyedSpecOf(sample.format)?.columns.slice(own.length) ?? [];
  const kept = added.filter((column) => !names.has(columnName(column).toLowerCase()));
  return kept.length === added.length ? sample : { format: withColumns(format, kept), isFullySampled: false };
}

/** Each read is one block of the sample. */
function masking(read: ReadAt, mask: InputFile["mask"]): ReadAt {
  if (mask === undefined) return read;
  return (target, position) => maskBytes(readRange(read, position, target.length), mask).copy(target);
}

/** `size` is undefined for an encoded file, which can only be read sequentially. */
function readKeys(
  read: ReadAt,
  size: number | undefined,
  format: string,
  maxBytes: number,
  earlier: Omit<KnownText, "read"> | undefined,
): KeySample {
  const { lines: searched, isPresumed = false } = earlier ?? {};
  const isSequential = size === undefined || size <= maxBytes;
  const extended = isPresumed && isSequential && searched && withAppendedKeys(read, size ?? 0, format, searched);
  if (extended) return { format: extended, isFullySampled: true };
  const blocks = isSequential ? 1 : Math.max(2, Math.floor(maxBytes / BLOCK_BYTES));
  const length = isSequential ? (size ?? Math.floor(maxBytes)) : BLOCK_BYTES;
  let sampled = format;
  for (let block = 0; block < blocks && (keyedSpecOf(sampled)?.columns.length ?? 0) <= MAX_COLUMNS; block += 1) {
    const start = isSequential ? 0 : Math.floor((block * (size - BLOCK_BYTES)) / (blocks - 1));
    // Detection has already found the keys of this block.
    if (!isSequential && start + length < SAMPLE_BYTES) continue;
    blockBuffer ??= Buffer.allocUnsafeSlow(2 * BLOCK_BYTES);
    const known = isSequential ? undefined : searched?.blocks.get(block);
    if (known?.format === sampled && known.start <= start && start < known.end && known.end <= start + length) {
      if (isPresumed) {
        const added = readInto(read, known.end, blockBuffer.subarray(0, start + length - known.end));
        const lines = added.subarray(0, added.lastIndexOf(NEWLINE) + 1);
        if (withKeysIn(lines, sampled) === sampled) {
          searched?.blocks.set(block, { format: sampled, start, end: known.end + lines.length, crc32: undefined });
          continue;
        }
      }
      const both = readInto(read, known.start, blockBuffer.subarray(0, start + length - known.start));
      const [knownBytes, end] = [known.end - known.start, both.lastIndexOf(NEWLINE) + 1];
      const isIntact = crc32(both.subarray(0, knownBytes)) === known.crc32;
      if (isIntact && withKeysIn(both.subarray(knownBytes, end), sampled) === sampled) {
        searched?.blocks.set(block, searchedBlock(sampled, start, both.subarray(start - known.start)));
        continue;
      }
    }
    const text = isSequential ? readRange(read, start, length) : readInto(read, start, blockBuffer.subarray(0, length));
    if (text.length === size || (size === undefined && text.length < length))
      return { format: withKeysOfFile(text, format, searched), isFullySampled: true };
    const lines = text.subarray(start === 0 ? 0 : text.indexOf(NEWLINE) + 1, text.lastIndexOf(NEWLINE) + 1);
    const before = sampled;
    sampled = withKeysIn(lines, before);
    if (sampled !== before || lines.length === 0) searched?.blocks.delete(block);
    else searched?.blocks.set(block, searchedBlock(sampled, start, text));
  }
  return { format: sampled, isFullySampled: false };
}

function searchedBlock(format: string, start: number, text: Buffer): SearchedBlock {
  const lines = text.subarray(0, text.lastIndexOf(NEWLINE) + 1);
  return { format, start, end: start + lines.length, crc32: crc32(lines) };
}

/** Like {@link withKeysOfFile}, without reading the lines that have been searched. Returns undefined if that needs all lines. */
function withAppendedKeys(read: ReadAt, size: number, format: string, searched: SearchedLines): string | undefined {
  const known = searched.whole;
  if (known?.format !== format || size < known.end) return undefined;
  const text = readRange(read, known.end, size - known.end);
  const lines = splitLines(text);
  const added = mayChangeTypes(format, known.extended, lines) ? undefined : withAllKeys(format, lines);
  if (added?.extended !== format) return undefined;
  if (!added.hasPartialLine && text.at(-1) === NEWLINE)
    searched.whole = { ...known, end: known.end + text.length, crc32: crc32(text, known.crc32) };
  return known.extended;
}

/** Searches only the new lines, unless they may have a key that `format` lacks. The type of such a key depends on all of its values. */
function withKeysOfFile(text: Uint8Array, format: string, searched: SearchedLines | undefined): string {
  const known = searched?.whole;
  const isAppendedTo = known?.format === format && crc32(text.subarray(0, known.end)) === known.crc32;
  const lines = isAppendedTo ? splitLines(text.subarray(known.end)) : [];
  const added = isAppendedTo && !mayChangeTypes(format, known.extended, lines) ? withAllKeys(format, lines) : undefined;
  const { extended, hasPartialLine } =
    known !== undefined && added?.extended === format
      ? { ...added, extended: known.extended }
      : withAllKeys(format, splitLines(text));
  if (searched !== undefined && !hasPartialLine && text.at(-1) === NEWLINE)
    searched.whole = { format, extended, end: text.length, crc32: crc32(text) };
  return extended;
}

function withKeysIn(lines: Uint8Array, format: string): string {
  const pattern = getOrCreate(patterns, format, newKeyPattern);
  const hasNewKey = (bytes: Uint8Array): boolean =>
    pattern?.test(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()) === true;
  // Few lines have a new key, and finding them is cheaper than parsing all lines.
  return hasNewKey(lines) ? withColumns(format, columnsInLines(format, splitLines(lines).filter(hasNewKey))) : format;
}

/** Matches text that appears to have a key the format lacks. */
function newKeyPattern(format: string): RegExp | undefined {
  const spec = keyedSpecOf(format);
  const known = new Set(spec?.columns.flatMap(({ path }) => path));
  return (
    spec &&
    new RegExp(NEW_KEY[spec.kind]([...known].map((key) => key.replace(/[^\w\u0080-\uffff]/g, "\\$&")).join("|")))
  );
}
