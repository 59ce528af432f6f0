/**
 * Downloads a small segment as a whole, and shares it between the streams of a scan. A segment has one frame of each log, and a
 * request for each frame would cost more than all its bytes.
 */

import type { ByteReader } from "../../engine/front/bytes.js";
import type { Locator } from "../../ports/executor.js";
import { readerOfBytes } from "../files/read-at.js";
import type { RemoteObject } from "../model/object-url.js";
import { Download } from "../objects/download.js";
import { namingObject } from "../objects/fetch-error.js";

const SMALL_SEGMENT_BYTES = 512 * 1024;
/** Per thread. */
const MAX_SEGMENTS = 24;
/** Long enough for the jobs of one search. */
const HOLD_MS = 3_000;

/** By version and URL, least recently used first. */
const downloads = new Map<string, Download>();
let timer: NodeJS.Timeout | undefined;

/** Returns the segments of a stream to download as a whole. If they did not all fit, each stream would download them again. */
export function smallSegmentsOf(segments: readonly Locator[]): ReadonlySet<Locator> {
  const small = segments.filter(({ object }) => object !== undefined && object.size <= SMALL_SEGMENT_BYTES);
  return new Set(small.length <= MAX_SEGMENTS ? small : []);
}

function releaseAll(): void {
  for (const download of downloads.values()) download.release();
  downloads.clear();
  clearTimeout(timer);
  timer = undefined;
}

/** Starts the download, unless this thread has it. The result is valid until the next call. */
export function requestSmallSegment(object: RemoteObject): Download {
  const key = `${object.version} ${object.url}`;
  const download = downloads.get(key) ?? new Download(object, 0, object.size);
  downloads.delete(key);
  downloads.set(key, download);
  for (const [oldKey, old] of downloads) {
    if (downloads.size <= MAX_SEGMENTS) break;
    old.release();
    downloads.delete(oldKey);
  }
  timer ??= setTimeout(releaseAll, HOLD_MS).unref();
  return download;
}

/** `read` blocks until the segment has arrived, and throws an InputError. */
export const openSmallSegment = (object: RemoteObject): ByteReader => ({
  read(target, position) {
    try {
      return readerOfBytes(requestSmallSegment(object).bytes)(target, position);
    } catch (error) {
      // The other downloads may have failed too, and the next scan must not inherit that.
      releaseAll();
      throw namingObject(error, object.url);
    }
  },
  close: () => undefined,
});
