/**
 * Limits the read-ahead of a thread. Parallel requests share the link, so on a slow one they would all finish late, and the scan
 * would seem to hang. As in TCP's slow start, the window doubles with each round trip until the link is congested.
 */

/** A download that takes longer than this indicates congestion. */
const MAX_DOWNLOAD_MS = 10_000;
/** Also the first window. A read gets one request, even if that is larger. */
export const MIN_WINDOW_BYTES = 256 * 1024;
/** At 30 ms per request, this allows 1 GiB per second. */
const MAX_WINDOW_BYTES = 32 * 1024 * 1024;

/** Returns the window after a download of `bytes` that took `elapsedMs`. */
export const nextWindow = (windowBytes: number, bytes: number, elapsedMs: number): number =>
  elapsedMs > MAX_DOWNLOAD_MS
    ? Math.max(MIN_WINDOW_BYTES, Math.floor(windowBytes / 2))
    : Math.min(MAX_WINDOW_BYTES, windowBytes + bytes);
