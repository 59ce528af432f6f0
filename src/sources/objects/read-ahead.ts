/** Downloads the chunks that a scan thread will read next, within one object or across many. */

import type { Locator, ScanRange } from "../../ports/executor.js";
import type { RemoteObject } from "../model/object-url.js";
import { Download, readAheadBytes } from "./download.js";

/** Per thread. At 30 ms per request, this allows 1,000 small objects per second. */
const READ_AHEAD_CHUNKS = 32;
/**
 * Requests end at multiples of this size. A store commonly keeps an object in parts of 8 MiB, and may read a whole part
 * for any range within it. With 16 MiB, a thread could have only two requests in flight. A larger encoded object is
 * downloaded by its decoder.
 */
export const REQUEST_BYTES = 8 * 1024 * 1024;
/** A scan reads a little beyond both ends of a chunk, to find whole records. */
const MARGIN_BYTES = 16 * 1024;

export const objectOf = ({ path, object }: Locator): RemoteObject | undefined => object && { url: path, ...object };

/** Returns the next multiple of {@link REQUEST_BYTES} after `position`. */
export const alignedEnd = (position: number): number => (Math.floor(position / REQUEST_BYTES) + 1) * REQUEST_BYTES;

/** In the order of the scan. */
let expected: Download[] = [];

/** Declares that this thread reads `chunks[from]` now, and then those up to `to`. Releases all other downloads. */
export function expectChunks(chunks: readonly ScanRange[], from: number, to: number): void {
  if (expected.length === 0 && chunks[from]?.locator.object === undefined) return;
  const kept = new Set<Download>();
  const upcoming = chunks.slice(from, Math.min(to, from + READ_AHEAD_CHUNKS));
  let allowedBytes = readAheadBytes();
  for (const [index, chunk] of upcoming.entries()) {
    const object = objectOf(chunk.locator);
    if (object === undefined || chunk.end - chunk.start > REQUEST_BYTES) continue;
    const end = endOf(object, chunk);
    for (let position = Math.max(0, offsetOf(chunk) + chunk.start - MARGIN_BYTES); position < end; ) {
      let download = expectedAt(object, position);
      if (download === undefined) {
        if (allowedBytes <= 0) break;
        download = new Download(object, position, endOfRequest(object, position, upcoming.slice(index)));
        expected.push(download);
      }
      kept.add(download);
      position = download.end;
    }
    allowedBytes -= chunk.end - chunk.start;
  }
  for (const download of expected) if (!kept.has(download)) download.release();
  expected = [...kept];
}

const offsetOf = ({ locator }: ScanRange): number => locator.within?.start ?? 0;

const endOf = ({ size }: RemoteObject, chunk: ScanRange): number =>
  Math.min(size, offsetOf(chunk) + chunk.end + MARGIN_BYTES);

/** A request for the first chunk also covers adjacent ones, once the link has proved fast enough. */
function endOfRequest(object: RemoteObject, start: number, chunks: readonly ScanRange[]): number {
  let end = start;
  for (const [index, chunk] of chunks.entries()) {
    const previous = chunks[index - 1];
    const isAdjacent = previous?.fileIndex === chunk.fileIndex && previous.end === chunk.start;
    if (index > 0 && (!isAdjacent || readAheadBytes() < REQUEST_BYTES)) break;
    end = endOf(object, chunk);
  }
  // A margin does not get a request of its own.
  const aligned = alignedEnd(start + MARGIN_BYTES);
  return end <= aligned + MARGIN_BYTES ? end : aligned;
}

/** Returns the download of an expected chunk that has the byte at `position`. */
export const expectedAt = ({ url, version }: RemoteObject, position: number): Download | undefined =>
  expected.find(
    ({ object, start, end }) => start <= position && position < end && object.url === url && object.version === version,
  );
