/** Chooses how finely a job is divided. Every span costs a task and a cache entry, so a job that reads little gets few. */

import type { Extent } from "../job/extent.js";
import type { Encoding } from "../job/manifest.js";
import type { JobRequest, Seek } from "../job/request.js";
import { isEvaluation } from "../job/submitter.js";
import { chooseRunLevel, chooseSpanLevel, LEAF_BYTES } from "../job/tree.js";
import { SMALL_JOB_BYTES } from "../job/urgency.js";
import { type DescribedFile, isGrowing, type SpanChoice, seekableFile } from "./manifest-files.js";
import { seekOffsets } from "./seek-offsets.js";

/** The cost of a stored byte, relative to that of a plain file. */
const BYTE_COST = { kept: 4, encoded: 40 };
/** Time summaries leave little for a rule that looks back less than this. */
const SHORT_WINDOW_MS = 30 * 60_000;
/** The last leaf or two of a growing file are read again in any case, so caching those of a smaller file saves nothing. */
const MIN_DIVIDED_BYTES = 2 * LEAF_BYTES;
/** A file of this size takes less time to scan than a span takes to schedule and cache. */
const TINY_FILE_BYTES = LEAF_BYTES / 2;

export interface SpanRequest extends Pick<JobRequest, "submitter"> {
  /** The number of threads that can read the files. */
  readonly threads: number;
  readonly seek: Seek | undefined;
  readonly extent?: Extent | undefined;
  readonly repeats: boolean;
  /** Whether every node can find the cached prefixes of runs. */
  readonly allowsRuns?: boolean;
  readonly nowMs: number;
}

/** Whether later jobs will have the same plan. A rule with an upper bound has a new one at every tick. */
export const isRepeated = (request: JobRequest): boolean =>
  (isEvaluation(request) && request.untilMs === undefined) || request.repeats === true;

export function chooseSpans(found: readonly DescribedFile[], request: SpanRequest): SpanChoice {
  const { threads, extent, repeats, nowMs } = request;
  const files = found.map(({ description }) => description);
  const bytesIn = (some: typeof files): number => some.reduce((sum, { scanSize }) => sum + scanSize, 0);
  const growing = files.filter((file) => isGrowing(file, nowMs) && !file.isKept);
  const large = growing.filter(({ scanSize }) => scanSize > MIN_DIVIDED_BYTES);
  const isShortRule = isEvaluation(request) && nowMs - (extent?.sinceMs ?? 0) <= SHORT_WINDOW_MS;
  const dividesTails = repeats && (!isShortRule || bytesIn(large) > growing.length * MIN_DIVIDED_BYTES);
  // The plan includes the time range, so later jobs would hardly reuse finer spans.
  const hasTinyFiles =
    extent?.sinceMs !== undefined &&
    files.every(({ encoding, scanSize }) => encoding === undefined || BYTE_COST.encoded * scanSize <= 2 * LEAF_BYTES) &&
    bytesIn(files) <= Math.min(SMALL_JOB_BYTES, files.length * TINY_FILE_BYTES);
  const isSmall = !dividesTails && (isShortRule || hasTinyFiles || costAfterSeeking(found, request) <= SMALL_JOB_BYTES);
  const sizes = files.map(({ scanSize }) => scanSize);
  const keptBytes = bytesIn(files.filter(({ isKept }) => isKept));
  const plain = chooseSpanLevel(sizes, isSmall ? 0 : threads, keptBytes);
  const mayHaveRuns = request.allowsRuns === true && !isSmall && !isEvaluation(request);
  const runs = mayHaveRuns ? chooseRunLevel(plain, sizes, threads) : undefined;
  // What a job reads of a time range may be in a few spans, which a run would put on one thread.
  const isNarrow = request.seek !== undefined || extent !== undefined;
  return { spanLevel: runs === undefined || (isNarrow && runs.level === plain.level) ? plain : runs, dividesTails };
}

/** A search without a start time may go on to scan everything with the same spans, so its cost is unlimited. */
function costAfterSeeking(found: readonly DescribedFile[], { seek, extent }: SpanRequest): number {
  if (seek === undefined || (seek.sinceMs ?? extent?.sinceMs) === undefined) return Number.POSITIVE_INFINITY;
  const offsets = seekOffsets(found.map(seekableFile), seek);
  return found.reduce((sum, { description: { scanSize, isKept, encoding } }, index) => {
    return sum + costOf(scanSize - (offsets[index] ?? 0), { encoding, isKept });
  }, 0);
}

/** Returns how much plain text takes as long to scan as these stored bytes of a file. */
export const costOf = (
  bytes: number,
  { encoding, isKept }: { readonly encoding?: Encoding | undefined; readonly isKept?: boolean | undefined },
): number => bytes * (encoding !== undefined ? BYTE_COST.encoded : isKept ? BYTE_COST.kept : 1);
