/** The `--memory` budget: its syntax, its default, and how it is divided among threads. */

import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { parseByteSize } from "../base/byte-size.js";
import { lazy } from "../base/lazy.js";
import { orElse } from "../base/or-else.js";
import { availableMemoryBytes } from "./cgroup-limits.js";

const MIB = 2 ** 20;
const GIB = 2 ** 30;

/** What a thread needs in addition to its groups: a JavaScript heap, scan and spill buffers, and a decompressor. */
const THREAD_OVERHEAD_BYTES = 32 * MIB;
/** The smallest budget for one thread, and therefore for a process. */
const MIN_BYTES = 2 * THREAD_OVERHEAD_BYTES;
/** The columns, dictionaries and memos of a further query in a scan, per thread. Many queries have most of them in common. */
const SHARED_QUERY_BYTES = 6 * MIB;
const MAX_SHARED_BYTES = 96 * MIB;
/** What an idle node uses. The default budget leaves this much free. */
const PROCESS_BYTES = 192 * MIB;
/** The largest default, because the machine usually has other work too. */
const MAX_DEFAULT_BYTES = 4 * GIB;
/** A thread's WebAssembly memory is limited to 4 GiB and holds more than the groups. */
const MAX_THREAD_BYTES = 3 * GIB;

/** Without `--memory`, a thread spills the rows of a long result at this size, so that memory does not grow with the logs. */
const LISTED_BYTES = 208 * MIB;

/** For error messages about a size that {@link parseMemorySize} rejects. */
export const MEMORY_SIZE_HINT = "expected a size of 64MiB or more, such as 512MB or 4GiB";

/** Returns the size in bytes, or undefined if it is invalid or too small. */
export function parseMemorySize(text: string): number | undefined {
  const bytes = parseByteSize(text);
  return bytes !== undefined && bytes >= MIN_BYTES && Number.isSafeInteger(bytes) ? bytes : undefined;
}

/** Reading the limits takes a millisecond, and a query asks several times. */
const ownLimit = lazy(() => ({ bytes: availableMemoryBytes() }));

/** Returns half of the memory of the machine or cgroup, between 64 MiB and 4 GiB. */
export function defaultMemoryBytes(limitBytes = ownLimit().bytes): number {
  return Math.max(MIN_BYTES, Math.min(MAX_DEFAULT_BYTES, Math.floor(limitBytes / 2), limitBytes - PROCESS_BYTES));
}

/**
 * Returns the size at which a thread spills the rows of a long result, or undefined if `directory` has less free space than the
 * budget. A full disk would then fail a query that fits in memory.
 */
export function defaultListedBytes(memoryBytes: number, directory = tmpdir()): number | undefined {
  const { bavail = 0, bsize = 0 } = orElse(() => statfsSync(directory), undefined) ?? {};
  return bavail * bsize >= memoryBytes ? LISTED_BYTES : undefined;
}

/** Returns `threads`, or fewer if the budget is too small for that many. `sharedQueries` run in the same scan as the first. */
export function threadsWithin(memoryBytes: number, threads: number, sharedQueries = 0): number {
  const threadBytes = MIN_BYTES + Math.min(MAX_SHARED_BYTES, sharedQueries * SHARED_QUERY_BYTES);
  return Math.max(1, Math.min(threads, Math.floor(memoryBytes / threadBytes)));
}

/** Returns the bytes that each of `threads` threads may use for groups. */
export function threadMemoryBytes(memoryBytes: number, threads: number): number {
  const bytes = memoryBytes / threads;
  return Math.floor(Math.min(MAX_THREAD_BYTES, Math.max(bytes / 2, bytes - THREAD_OVERHEAD_BYTES)));
}

/** Returns the part of a node's budget that is reserved for results and for partials in transit. */
export const outputMemoryBytes = (memoryBytes: number): number => Math.floor(memoryBytes / 4);

/** Returns the largest result that fits in `outputBytes`. A node makes copies of a result to store it and to send it. */
export const resultMemoryBytes = (outputBytes: number): number => Math.floor(outputBytes / 2);

/** Returns the budget of each of two queries that run at the same time. */
export const halfOfMemory = (memoryBytes: number): number =>
  Math.max(Math.min(memoryBytes, MIN_BYTES), Math.floor(memoryBytes / 2));
