/** Downloads the chunks that a scan thread will read next, within one object or across many. */

import type { Locator, ScanRange } from "../../ports/executor.js";
import { Download, readAheadBytes } from "./download.js";
import type { RemoteObject } from "./object-url.js";

/** Per thread. At 30 ms per request, this allows 1,000 small objects per second. */
const READ_AHEAD_REQUESTS = 32;
/** The size of a range request. A larger encoded object is downloaded by its decoder. */
export const REQUEST_BYTES = 4 * 1024 * 1024;
/** A scan reads a little beyond both ends of a chunk, to find whole records. */
const MARGIN_BYTES = 16 * 1024;

export const objectOf = ({ path, object }: Locator): RemoteObject | undefined => object && { url: path, ...object };

/** In the order of the scan. */
let expected = new Map<ScanRange, Download>();
let previous: ScanRange | undefined;

/** Declares that this thread reads `chunks[from]` now, and then those up to `to`. Releases all others but the previous chunk. */
export function expectChunks(chunks: readonly ScanRange[], from: number, to: number): void {
  if (expected.size === 0 && chunks[from]?.locator.object === undefined) return;
  const before = expected;
  expected = new Map();
  // A long record may start in the previous chunk.
  const previousDownload = previous && from < to ? before.get(previous) : undefined;
  if (previous !== undefined && previousDownload !== undefined) expected.set(previous, previousDownload);
  previous = chunks[from];
  let allowedBytes = readAheadBytes();
  for (const chunk of chunks.slice(from, Math.min(to, from + READ_AHEAD_REQUESTS))) {
    const object = objectOf(chunk.locator);
    if (object === undefined || chunk.end - chunk.start > REQUEST_BYTES) continue;
    if (allowedBytes <= 0 && !before.has(chunk)) continue;
    const offset = chunk.locator.within?.start ?? 0;
    const start = Math.max(0, offset + chunk.start - MARGIN_BYTES);
    const end = Math.min(object.size, offset + chunk.end + MARGIN_BYTES);
    expected.set(chunk, before.get(chunk) ?? new Download(object, start, end));
    allowedBytes -= end - start;
  }
  for (const [chunk, download] of before) if (!expected.has(chunk)) download.release();
}

/** Returns the download of an expected chunk that has the byte at `position`. */
export function expectedAt({ url, version }: RemoteObject, position: number): Download | undefined {
  for (const [{ locator }, download] of expected) {
    const isSameObject = locator.path === url && locator.object?.version === version;
    if (isSameObject && download.start <= position && position < download.end) return download;
  }
  return undefined;
}
