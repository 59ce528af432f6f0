/** How a scan is cut into chunks: what a thread takes at a time, and what is lost and suspected when it dies. */

import { SMALL_FILE_BYTES } from "../engine/operators/small-files.js";
import type { ScanRange } from "../ports/executor.js";
import { isStream } from "../sources/open-reader.js";

/** What of a range decides how it is cut and shared. */
export type ScanSource = Pick<ScanRange, "locator" | "encoding" | "start" | "end" | "fileName">;

/** What a thread takes at a time: a piece of a file, or a small file with others behind it. */
export interface Chunk extends ScanRange {
  /** Whole files of the same format, which follow it in the manifest. */
  readonly behind?: FilesBehind;
}

/** In few objects: thousands of files are sent to each thread. */
interface FilesBehind {
  readonly paths: readonly string[];
  readonly sizes: readonly number[];
  /** As {@link ScanRange.fileIndex}. */
  readonly indexes: readonly number[];
}

/** Few enough files that threads finish together, and as much text as a batch of several queries takes. */
const JOINED_BYTES = 1024 * 1024;

/**
 * Small enough that threads finish together and that little is left out with a chunk that nobody survives; large enough
 * that the line cut at each border costs nothing.
 */
const CHUNK_BYTES = 4 * 1024 * 1024;

/** Cuts ranges, in order; streams stay whole. */
export function chunksOf<Source extends ScanSource>(ranges: readonly Source[]): readonly Source[] {
  const chunks: Source[] = [];
  for (const range of ranges) {
    const bytes = range.end - range.start;
    if (isStream(range) || (bytes > 0 && bytes <= CHUNK_BYTES)) {
      chunks.push(range);
      continue;
    }
    for (let { start } = range; start < range.end; start += CHUNK_BYTES) {
      chunks.push({ ...range, start, end: Math.min(start + CHUNK_BYTES, range.end) });
    }
  }
  return chunks;
}

/** Puts small files that are next to each other into chunks. */
export function joinFiles(ranges: readonly ScanRange[]): readonly Chunk[] {
  const chunks: Chunk[] = [];
  let first: ScanRange | undefined;
  let behind: ScanRange[] = [];
  let bytes = 0;
  const end = (): void => {
    if (first !== undefined) chunks.push(behind.length === 0 ? first : { ...first, behind: filesBehind(behind) });
    [first, behind, bytes] = [undefined, [], 0];
  };
  for (const range of ranges) {
    const isNext =
      first !== undefined &&
      isSmallFile(range) &&
      isSmallFile(first) &&
      range.locator.kind === first.locator.kind &&
      range.format === first.format &&
      range.nodeName === first.nodeName &&
      bytes + range.end <= JOINED_BYTES;
    if (isNext) behind.push(range);
    else {
      end();
      first = range;
    }
    bytes += range.end;
  }
  end();
  return chunks;
}

const filesBehind = (ranges: readonly ScanRange[]): FilesBehind => ({
  paths: ranges.map(({ locator }) => locator.path),
  sizes: ranges.map(({ end }) => end),
  indexes: ranges.map(({ fileIndex }) => fileIndex),
});

/** Whether it is a whole file of its own, and small. */
const isSmallFile = (range: ScanRange): boolean =>
  range.start === 0 &&
  range.end === range.scanSize &&
  range.end <= SMALL_FILE_BYTES &&
  range.locator.path === range.fileName &&
  range.locator.within === undefined &&
  !isStream(range);

/** The ranges that a chunk stands for, in order. */
export function rangesOf({ behind, ...first }: Chunk): readonly ScanRange[] {
  if (behind === undefined) return [first];
  const others = behind.paths.map((path, index) => {
    const size = behind.sizes[index] ?? 0;
    const place = { locator: { ...first.locator, path }, fileName: path, fileIndex: behind.indexes[index] ?? 0 };
    return { ...first, ...place, end: size, scanSize: size };
  });
  return [first, ...others];
}

/** Bytes of a chunk. */
export const bytesOf = ({ start, end, behind }: Chunk): number =>
  behind === undefined ? end - start : behind.sizes.reduce((sum, size) => sum + size, end);
