/** What the file table knows about the text of a plain file. After an append, it needs only the new lines and two pages. */

import { crc32 } from "node:zlib";
import { isTablePath } from "../../base/rotated-names.js";
import { directiveOf } from "../../engine/front/formats.js";
import { CHECKED_BYTES, type Fingerprint, hasHead, headSampleOf } from "../files/fingerprint.js";
import { endOfLastLine, type ReadAt, readerAt, readInto, readRange } from "../files/read-at.js";
import type { ExactStats } from "../model/file-state.js";
import type { FileOrigin, SampledFormat } from "../model/source.js";
import { isPlainText } from "../reading/encodings.js";
import { formatOf, SAMPLE_BYTES, sampleOf } from "../reading/sample.js";
import { type KnownFile, keepsFormat, knownAfter, lastLinesOf } from "../sampling/known-formats.js";
import { SearchedLines } from "../sampling/sample-keys.js";
import type { FileRequest } from "./slow-reads.js";

/** The search for the last newline goes back this far. */
const MAX_LINE_BYTES = 1024 * 1024;
/** This much of the end is read at once. It covers the sample of the end, and the page before it. */
const MAX_TAIL_BYTES = 20 * 1024;
/** Enough to compare files with each other. See `growing-copies.ts`. */
const PREFIX_BYTES = 256;

export interface TextState extends Omit<Fingerprint, "offset"> {
  readonly size: number;
  readonly scanSize: number;
  readonly sealedSize: number;
  readonly sampled: SampledFormat;
  /** The first bytes, as Latin-1. */
  readonly prefix: string;
  readonly known: KnownFile;
  /** Absent for a short file. */
  readonly searched?: SearchedLines;
  /** Whether the file has grown since its whole sample was read, so that an edit in place may have gone unnoticed. */
  readonly isPresumed: boolean;
}

export interface TextRequest
  extends Pick<FileRequest, "path" | "location" | "descriptor" | "format" | "excludesPartialLine"> {
  readonly stats: Pick<ExactStats, "size" | "mtimeMs" | "birthtimeMs">;

  /** Whether to read the whole sample of a file that seems to have only grown. */
  readonly checksSample: boolean;
}

const originOf = ({ location, stats }: TextRequest): FileOrigin => ({
  location,
  times: { mtimeMs: stats.mtimeMs, createdMs: stats.birthtimeMs },
});

/** Allocating a buffer costs more than filling it. */
const scratch = Buffer.allocUnsafeSlow(3 * MAX_TAIL_BYTES + SAMPLE_BYTES);

/** Reads ranges of a file, which are valid until the next instance is created. Throws if the file has shrunk. */
class Text {
  readonly #read: ReadAt;
  readonly #tailStart: number;
  readonly #tail: Buffer;
  #usedBytes = 0;

  constructor(descriptor: number, tailStart: number, size: number) {
    this.#read = readerAt(descriptor);
    this.#tailStart = tailStart;
    this.#tail = this.#fromFile(tailStart, size);
  }

  readonly range = (start: number, end: number): Buffer =>
    start >= this.#tailStart
      ? this.#tail.subarray(start - this.#tailStart, end - this.#tailStart)
      : this.#fromFile(start, end);

  readonly read: ReadAt = (target, position) =>
    position >= this.#tailStart
      ? this.range(position, position + target.length).copy(target)
      : this.#read(target, position);

  /** Returns the last page of the first `size` bytes. */
  pageBefore(size: number): Buffer {
    return this.range(Math.max(0, size - CHECKED_BYTES), size);
  }

  #fromFile(start: number, end: number): Buffer {
    const free = scratch.subarray(this.#usedBytes, this.#usedBytes + end - start);
    const fits = free.length === end - start;
    if (fits) this.#usedBytes += free.length;
    const bytes = fits ? readInto(this.#read, start, free) : readRange(this.#read, start, end - start);
    if (bytes.length < end - start) throw new RangeError(`the file ends at ${start + bytes.length}`);
    return bytes;
  }
}

/**
 * Returns the state of a file, given an earlier state of the same inode. Returns undefined if describing the file could take long:
 * it must be decoded, or searched throughout. Throws a FormatError if `format` does not fit, and other errors if it cannot be read.
 */
export function textStateOf(request: TextRequest, before: TextState | undefined): TextState | undefined {
  const { path, descriptor, stats, format, excludesPartialLine } = request;
  const { size, mtimeMs } = stats;
  const origin = originOf(request);
  const tailStart = Math.max(
    0,
    size - MAX_TAIL_BYTES,
    size > (before?.size ?? size) ? (before?.size ?? 0) - CHECKED_BYTES : 0,
  );
  const text = new Text(descriptor, tailStart, size);
  const searchStart = Math.max(0, size - MAX_LINE_BYTES);
  const lineEnd = endOfLastLine((target, position) => text.read(target, searchStart + position), size - searchStart);
  if (lineEnd === 0 && searchStart > 0) return undefined;
  const sealedSize = searchStart + lineEnd;
  const scanSize = excludesPartialLine ? sealedSize : size;
  const sizes = { size, scanSize, sealedSize, lastCrc32: crc32(text.pageBefore(size)) };
  const isLonger = before !== undefined && size > before.size && scanSize >= before.scanSize;
  const page = isLonger ? text.range(0, Math.min(size, CHECKED_BYTES)) : undefined;
  const hasGrown = before && page && hasHead(page, before) && crc32(text.pageBefore(before.size)) === before.lastCrc32;
  if (hasGrown && !request.checksSample) {
    const appended = appendedLines(text, before, sizes);
    const edges = { bytes: page, end: text.pageBefore(scanSize), referenceMs: mtimeMs, origin };
    if (appended && keepsFormat(before.known, { textBytes: scanSize, appended, edges }))
      return { ...before, ...sizes, ...headSampleOf(page, size), isPresumed: true };
  }
  // Detection may keep parts of its sample.
  const head = Buffer.from(text.range(0, Math.min(size, SAMPLE_BYTES)));
  if (head[0] === 0 || !isPlainText(path, head, head.length === size, format)) return undefined;
  const sample = { ...sampleOf(text.read, scanSize, mtimeMs, head), origin, isTable: isTablePath(path) };
  const known = knownAfter(before?.known, sample, () => formatOf(sample, format));
  const { sampled } = known;
  if (directiveOf(sampled.format) !== undefined) return undefined;
  return {
    ...sizes,
    sampled,
    known,
    isPresumed: false,
    ...(!sample.isWhole && { searched: (hasGrown ? before.searched : undefined) ?? new SearchedLines() }),
    prefix: head.toString("latin1", 0, PREFIX_BYTES),
    ...headSampleOf(head, size),
  };
}

/** See `Growth.appended`. Returns undefined for a short file with a partial line, which detection would see. */
function appendedLines(
  text: Text,
  before: TextState,
  { scanSize, sealedSize }: Pick<TextState, "scanSize" | "sealedSize">,
): Uint8Array | undefined {
  if (scanSize > SAMPLE_BYTES) return lastLinesOf(text.pageBefore(scanSize), scanSize - before.scanSize);
  const hasWholeLines = before.scanSize === before.sealedSize && scanSize === sealedSize;
  return hasWholeLines ? text.range(before.scanSize, scanSize) : undefined;
}
