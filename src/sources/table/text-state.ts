/** What the file table knows about the text of a plain file. After an append, it needs only the new lines and two pages. */

import { isUtf8 } from "node:buffer";
import { crc32 } from "node:zlib";
import { isTablePath } from "../../base/rotated-names.js";
import { directiveOf, type ShortCensus, SlidingCensus } from "../../engine/front/formats.js";
import { CHECKED_BYTES, type Fingerprint, hasHead, headSampleOf } from "../files/fingerprint.js";
import { endOfLastLine, type ReadAt, readerAt, readInto, readRange } from "../files/read-at.js";
import type { ExactStats } from "../model/file-state.js";
import type { FileOrigin, Sample, SampledFormat } from "../model/source.js";
import { isPlainText } from "../reading/encodings.js";
import { formatOf, laterSamplesOf, SAMPLE_BYTES, sampleOf } from "../reading/sample.js";
import { isWithin, KEY_BYTES, type KnownFile, knownAfter } from "../sampling/known-formats.js";
import { SearchedLines } from "../sampling/sample-keys.js";
import { keepsZone } from "../zones/log-zone.js";
import { keepsShortFormat, shortCensusOf } from "./short-text.js";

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
  /** Absent until a long file has grown. */
  readonly census?: SlidingCensus;
  /** Absent until a short file has grown without a check of its sample. */
  readonly shortCensus?: ShortCensus | undefined;
  /** Whether the file has grown since its whole sample was read, so that an edit in place may have gone unnoticed. */
  readonly isPresumed: boolean;
}

export interface TextRequest {
  readonly path: string;
  /** The absolute path. */
  readonly location: string;
  readonly descriptor: number;
  readonly stats: Pick<ExactStats, "size" | "mtimeMs" | "birthtimeMs">;
  /** The value of `--format`. */
  readonly format: string | undefined;
  readonly excludesPartialLine: boolean;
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
  const hasGrown = before !== undefined && before.scanSize > SAMPLE_BYTES && size > before.size;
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
  const short = before && size > before.size && size <= SAMPLE_BYTES && grownShortText(request, before, text, sizes);
  if (short) return short;
  const page = hasGrown && scanSize >= before.scanSize ? text.range(0, CHECKED_BYTES) : undefined;
  let census: SlidingCensus | undefined;
  if (before && page && hasHead(page, before) && crc32(text.pageBefore(before.size)) === before.lastCrc32) {
    const isPresumed = !request.checksSample;
    census = (isPresumed && before.census) || new SlidingCensus(before.sampled.format);
    const hasSameHead = isPresumed || crc32(text.range(0, SAMPLE_BYTES)) === before.known.headCrc32;
    const edges = { bytes: page, end: text.pageBefore(scanSize), referenceMs: mtimeMs, origin };
    if (hasSameHead && hasSameFormat(before, census, text, edges, scanSize))
      return { ...before, ...sizes, census, isPresumed };
  }
  // Detection may keep parts of its sample.
  const head = Buffer.from(text.range(0, Math.min(size, SAMPLE_BYTES)));
  if (head[0] === 0 || !isPlainText(path, head, head.length === size, format)) return undefined;
  const sample = { ...sampleOf(text.read, scanSize, mtimeMs, head), origin, isTable: isTablePath(path) };
  // Each line of a very short file can change its format.
  const isComparable = before !== undefined && before.scanSize >= KEY_BYTES;
  const last = isComparable && before.sampled.isFullySampled === sample.isWhole ? before.known : undefined;
  const known = knownAfter(last, sample, () => formatOf(sample, format));
  const { sampled } = known;
  if (directiveOf(sampled.format) !== undefined) return undefined;
  return {
    ...sizes,
    sampled,
    known,
    isPresumed: false,
    ...(!sample.isWhole && { searched: (census && before?.searched) ?? new SearchedLines() }),
    prefix: head.toString("latin1", 0, PREFIX_BYTES),
    ...headSampleOf(head, size),
    ...(census && sampled.format === before?.sampled.format && { census }),
  };
}

/** Returns the state of a short file, if its new lines show that it keeps its format. Each time that it doubles, it is sampled anew. */
function grownShortText(
  request: TextRequest,
  before: TextState,
  text: Text,
  sizes: Pick<TextState, "size" | "scanSize" | "sealedSize" | "lastCrc32">,
): TextState | undefined {
  const [{ size, scanSize, sealedSize }, { known }] = [sizes, before];
  const hasWholeLines = before.scanSize === before.sealedSize && scanSize === sealedSize && scanSize >= before.scanSize;
  if (!hasWholeLines || known.headBytes < KEY_BYTES || scanSize >= 2 * known.headBytes || request.checksSample)
    return undefined;
  const page = text.range(0, Math.min(size, CHECKED_BYTES));
  if (!hasHead(page, before) || crc32(text.pageBefore(before.size)) !== before.lastCrc32) return undefined;
  const shortCensus = before.shortCensus ?? shortCensusOf(text.range(0, before.scanSize), known);
  const edges = {
    bytes: page,
    end: text.pageBefore(scanSize),
    referenceMs: request.stats.mtimeMs,
    origin: originOf(request),
  };
  const appended = text.range(before.scanSize, scanSize);
  const isSame = shortCensus && (appended.length === 0 || keepsShortFormat(known, shortCensus, appended, edges));
  return isSame ? { ...before, ...sizes, ...headSampleOf(page, size), shortCensus, isPresumed: true } : undefined;
}

/** Whether `knownAfter` would keep the format for the current sample. */
function hasSameFormat(
  { sampled, known: { bounds }, isPresumed: wasWithinBounds }: TextState,
  census: SlidingCensus,
  text: Text,
  edges: Sample,
  scanSize: number,
): boolean {
  const [middle, end] = laterSamplesOf(scanSize);
  if (bounds === undefined || middle === undefined || end === undefined) return false;
  if (!keepsZone(sampled, edges)) return false;
  const input = { read: text.range, parts: [middle, end], edges, isUtf8 } as const;
  if (wasWithinBounds && census.staysUniform(input)) return true;
  const counts = census.take(input);
  return counts !== undefined && isWithin(counts, bounds);
}
