/**
 * Splits a scan into chunks. A chunk is the unit of scheduling, and the unit that becomes a suspect when a thread dies.
 */

import type { FilePart } from "../engine/front/bytes.js";
import { SMALL_FILE_BYTES } from "../engine/front/partials.js";
import type { ScanRange } from "../ports/executor.js";
import { isStream } from "../sources/reading/open-reader.js";
import type { ParquetMemory } from "../sources/reading/parquet-reader.js";

/** The fields of a range that determine how it is split and distributed. */
export type ScanSource = Pick<ScanRange, "locator" | "encoding" | "start" | "end" | "fileName">;

/** One unit of work for a thread: part of a file, or a series of small files. */
export interface Chunk extends ScanRange {
  /** Whole files of the same format that follow this one in the manifest. */
  readonly following?: FollowingFiles;
  /** Set for a part of Parquet. The limits decide whether the file can be divided, so all parts have the same ones. */
  readonly part?: FilePart & ParquetMemory;
}

/** Uses parallel arrays to keep the object count low, because thousands of files are sent to each thread. */
interface FollowingFiles {
  readonly paths: readonly string[];
  readonly sizes: readonly number[];
  /** See {@link ScanRange.fileIndex}. */
  readonly indexes: readonly number[];
  /** See {@link ScanRange.grewAtMs}. */
  readonly grewAtMs: readonly (number | undefined)[];
}

/**
 * Maximum size of a multi-file chunk. Small enough that threads finish together, and large enough to fill a multi-query
 * batch.
 */
const JOINED_BYTES = 1024 * 1024;

/**
 * Small enough that threads finish together and that skipping a quarantined chunk loses little data. Large enough that
 * handling the line at each boundary has negligible cost.
 */
const CHUNK_BYTES = 4 * 1024 * 1024;

/** Splits ranges into chunks, preserving their order. Streams are not split, and empty ranges are dropped. */
export function chunksOf<Source extends ScanSource>(ranges: readonly Source[]): readonly Source[] {
  const chunks: Source[] = [];
  for (const range of ranges) {
    const bytes = range.end - range.start;
    if (bytes > 0 && (isStream(range) || bytes <= CHUNK_BYTES)) {
      chunks.push(range);
      continue;
    }
    // The chunks of a kept log are aligned with its blocks of stored columns.
    const shift = bytes > 0 && range.locator.frames !== undefined ? range.start % CHUNK_BYTES : 0;
    for (let start = range.start - shift; start < range.end; start += CHUNK_BYTES) {
      chunks.push({ ...range, start: Math.max(start, range.start), end: Math.min(start + CHUNK_BYTES, range.end) });
    }
  }
  return chunks;
}

/** The parts of a file share its range of positions, which leaves 256 GiB of text for each. */
const MAX_PARTS = 64;

/** Returns the number of threads that can share a stream. */
export const partCountOf = ({ encoding, locator, start, end }: ScanSource): number =>
  encoding === "parquet" && locator.kind === "file"
    ? Math.max(1, Math.min(MAX_PARTS, Math.floor((end - start) / CHUNK_BYTES)))
    : 1;

/** Divides a large Parquet file by row groups. The byte ranges of the parts only order and weigh them. */
export function partsOf(range: ScanRange, memory: ParquetMemory): readonly Chunk[] {
  const count = partCountOf(range);
  if (count === 1) return [range];
  const startOf = (index: number): number => Math.floor((index * range.end) / count);
  return Array.from({ length: count }, (_, index) => ({
    ...range,
    start: startOf(index),
    end: startOf(index + 1),
    part: { index, count, ...memory },
  }));
}

/**
 * Reverses the chunks of each file. A top-N query for the newest rows then finds them first, and discards all others
 * without copying their columns.
 */
export function fromTheEnd(chunks: readonly Chunk[]): readonly Chunk[] {
  return chunks.toSorted((left, right) => left.fileIndex - right.fileIndex || right.start - left.start);
}

/** Combines consecutive small files into chunks. */
export function joinFiles(ranges: readonly ScanRange[]): readonly Chunk[] {
  const chunks: Chunk[] = [];
  let first: ScanRange | undefined;
  let following: ScanRange[] = [];
  let bytes = 0;
  const end = (): void => {
    if (first !== undefined)
      chunks.push(following.length === 0 ? first : { ...first, following: followingFiles(following) });
    [first, following, bytes] = [undefined, [], 0];
  };
  for (const range of ranges) {
    const isNext =
      first !== undefined &&
      isSmallFile(range) &&
      isSmallFile(first) &&
      range.locator.kind === first.locator.kind &&
      range.format === first.format &&
      range.nodeName === first.nodeName &&
      range.pod === first.pod &&
      bytes + range.end <= JOINED_BYTES;
    if (isNext) following.push(range);
    else {
      end();
      first = range;
    }
    bytes += range.end;
  }
  end();
  return chunks;
}

const followingFiles = (ranges: readonly ScanRange[]): FollowingFiles => ({
  paths: ranges.map(({ locator }) => locator.path),
  sizes: ranges.map(({ end }) => end),
  indexes: ranges.map(({ fileIndex }) => fileIndex),
  grewAtMs: ranges.map(({ grewAtMs }) => grewAtMs),
});

/** Whether the range covers an entire small, standalone file. */
const isSmallFile = (range: ScanRange): boolean =>
  range.start === 0 &&
  range.end === range.scanSize &&
  range.end <= SMALL_FILE_BYTES &&
  range.locator.path === range.fileName &&
  range.locator.within === undefined &&
  range.locator.object === undefined &&
  !isStream(range);

/** Returns the ranges in a chunk, in order. */
export function rangesOf({ following, ...first }: Chunk): readonly ScanRange[] {
  if (following === undefined) return [first];
  const others = following.paths.map((path, index) => {
    const size = following.sizes[index] ?? 0;
    const place = { locator: { ...first.locator, path }, fileName: path, fileIndex: following.indexes[index] ?? 0 };
    return { ...first, ...place, end: size, scanSize: size, grewAtMs: following.grewAtMs[index] };
  });
  return [first, ...others];
}

/** Returns the size of a chunk, in bytes. */
export const bytesOf = ({ start, end, following }: Chunk): number =>
  following === undefined ? end - start : following.sizes.reduce((sum, size) => sum + size, end);
