/** Samples more of a JSON or logfmt file than format detection does, so that `SELECT *` also shows rare keys. */

import { columnsInLines, keyedSpecOf, MAX_COLUMNS, splitLines, withColumns } from "../../engine/front/formats.js";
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

let blockBuffer: Buffer | undefined;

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
  const patterns = new Map<string, RegExp | undefined>();
  for (let block = 0; block < blocks && (keyedSpecOf(sampled)?.columns.length ?? 0) <= MAX_COLUMNS; block += 1) {
    const start = isSequential ? 0 : Math.floor((block * (size - BLOCK_BYTES)) / (blocks - 1));
    // Detection has already found the keys of this block.
    if (!isSequential && start + length < SAMPLE_BYTES) continue;
    blockBuffer ??= Buffer.allocUnsafeSlow(BLOCK_BYTES);
    const text = isSequential ? readRange(read, start, length) : readInto(read, start, blockBuffer);
    if (text.length === size || (size === undefined && text.length < length)) {
      return {
        format: withColumns(format, columnsInLines(format, splitLines(text), 2 * MAX_COLUMNS)),
        isFullySampled: true,
      };
    }
    const lines = text.subarray(start === 0 ? 0 : text.indexOf(NEWLINE) + 1, text.lastIndexOf(NEWLINE) + 1);
    if (!patterns.has(sampled)) patterns.set(sampled, newKeyPattern(sampled));
    const pattern = patterns.get(sampled);
    const hasNewKey = (bytes: Uint8Array): boolean =>
      pattern?.test(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()) === true;
    // Few lines have a new key, and finding them is cheaper than parsing all lines.
    if (hasNewKey(lines)) sampled = withColumns(sampled, columnsInLines(sampled, splitLines(lines).filter(hasNewKey)));
  }
  return { format: sampled, isFullySampled: false };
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
