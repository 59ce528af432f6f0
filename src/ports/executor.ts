/** CPU-bound work that runs off the event loop: scanning spans, merging partials and finishing the root. */

import type { VertexKey } from "../base/ids.js";
import type { MapPlan, QueryPlan } from "../engine/plan.js";
import type { ScannedFile } from "../engine/plan-ranges.js";
import type { RangeStats } from "../engine/plan-time.js";
import type { HashBucket, PartialSize, TopKCandidates, TopKOrder } from "../job/hash-bucket.js";
import type { Encoding } from "../job/manifest.js";
import type { LazyResultTable, ScanCounters } from "../job/result.js";
import type { SkippedRange } from "../job/skipped.js";
import type { Urgency } from "../job/urgency.js";
import type { Cancel } from "./clock.js";
import type { PartialDraft, PartialSource, WrittenPartial } from "./stored-partial.js";

/** A byte range within a file. */
export interface ByteWindow {
  readonly start: number;
  readonly end: number;
  /** Set if the file is an encrypted temporary file. The range then refers to its content: read it with `contentReader`. */
  readonly key?: string | undefined;
}

/** Where the bytes of a file are. Plain data, so that it can be sent to other threads. Only `src/sources` interprets it. */
export interface Locator {
  /** The type of source, such as `file` or `stdin`. */
  readonly kind: string;
  readonly path: string;
  /** The part of `path` that is the file, such as a member of an archive. Absent for all of it. */
  readonly within?: ByteWindow;
  /** The part of `path` that has the decoded text of `within`, which a scan reads instead. */
  readonly decoded?: ByteWindow | undefined;
  /** Set if `path` is a URL: the version that must be read, and its size. */
  readonly object?: { readonly version: string; readonly size: number };
  /** Set for a kept log, whose `path` only identifies the locator. */
  readonly frames?: FrameTable;
  /** Set if the scan may read and store the columns of a kept log. */
  readonly columns?: ColumnPlace | undefined;
}

/** Where the columns of a kept log are stored. */
export interface ColumnPlace {
  readonly directory: string;
  /** The start of the names of its files. */
  readonly stream: string;
  /** Only the blocks that start in these ranges have columns. */
  readonly blocks: readonly Pick<ByteWindow, "start" | "end">[];
  /** Keeping pauses if less of the disk is free, from 0 to 1. */
  readonly minFreeShare: number;
  /** One counter in shared memory: the space that is left for all columns. Writers subtract from it. */
  readonly roomKib: Int32Array;
  /**
   * In shared memory: how often text has been removed, and a flag that asks for obsolete blocks to be deleted. A writer sets the
   * flag if the count is no longer `removalsBefore`, because `blocks` may then be out of date.
   */
  readonly removals: Readonly<Record<"count" | "isSweepDue", Int32Array>>;
  readonly removalsBefore: number;
}

/** The zstd frames that have the text of a kept log. See `frame-reader.ts` for the rows. */
export interface FrameTable {
  readonly segments: readonly Locator[];
  readonly rows: readonly number[];
}

/** A byte range of a file. The scan reads the records that start in it. */
export interface ScanRange extends ScannedFile {
  readonly locator: Locator;
  /** If set, the range is the whole file. */
  readonly encoding?: Encoding;
  /** If this gzip file is truncated, a node scans its complete lines and reports its end as skipped. */
  readonly mayBeCut?: boolean;
  /** A restricted node has kept the text, so damage makes the result incomplete instead of failing the scan. */
  readonly mayBeSkipped?: boolean;
  readonly start: number;
  readonly end: number;
  /** Readable size of the file. A record that starts before `end` may extend to this offset. */
  readonly scanSize: number;
  /** The file's index in the manifest, which orders rows. */
  readonly fileIndex: number;
}

/** Zone map statistics for part of a scanned range. */
export interface ZoneStats extends RangeStats, Pick<ScanRange, "fileIndex" | "start" | "end"> {}

/** Counters of input that zone maps excluded, which is counted without being read. */
export interface PrunedCounters {
  readonly counters: ScanCounters;
  readonly coverageBytes: number;
}

/** A place where the scan of a run may end early. */
export interface ScanStop {
  /** The number of spans that precede it. */
  readonly spans: number;
  /** The offset at which the last of them ends. */
  readonly end: number;
  /** The key of their partial, which replaces that of the draft. */
  readonly key: VertexKey;
}

export interface ScanStops {
  readonly places: readonly ScanStop[];
  /** One flag in shared memory. Once it is set, an executor may end the scan at the next place. */
  readonly isDue: Int32Array;
}

export interface ScanTask {
  readonly stops?: ScanStops;
  /** The default is `bulk`. */
  readonly urgency?: Urgency;
  /** Identifies the computation by content and plan, so that its chunks are recognized after a restart. */
  readonly work: string;
  readonly map: MapPlan;
  readonly ranges: readonly ScanRange[];
  readonly passedOver?: PrunedCounters;
  /** The stored size of the input that a time summary has ruled out without counting it. */
  readonly oldBytes?: number;
  /** Set if the caller uses `PartialHandle.seen`. With `only`, it discards the partial. */
  readonly needsZones?: "also" | "only";
  /** The file to which a large partial may be written. */
  readonly draft?: PartialDraft;
}

/** A partial that is encoded on demand, so that a value that never leaves the process is never encoded. */
export interface PartialHandle {
  encoded(): Uint8Array;
  /** The draft file, if the partial was written to one. The handle's owner must commit or discard it. */
  readonly written?: WrittenPartial;
  /** Ranges omitted because reading them crashes the reader. */
  readonly skipped?: readonly SkippedRange[];
  /** Set if the scan ended early. The partial covers only the ranges before that. */
  readonly stoppedAt?: ScanStop;
  /** Zone map statistics collected during the scan. */
  readonly seen?: readonly ZoneStats[];
}

export interface TaskEvents<Result> {
  /** Reports the bytes scanned so far. */
  onProgress?(doneBytes: number): void;
  onDone(result: Result): void;
  onFailed(error: Error): void;
}

/** Error code for a result over its size limit. A code is needed because errors lose their class between threads. */
export const RESULT_TOO_LARGE = "result-too-large";

/** Synchronous inspection of plans and encoded partials. */
export interface PartialSlices {
  /** Tests whether the plan's partials can be partitioned by group hash. */
  isSliceable(map: MapPlan): boolean;
  /** Tests whether the plan's partials have side tables, such as distinct values. */
  hasSideTables(map: MapPlan): boolean;
  /** Returns the ordering of a top-k query, or undefined for other queries. */
  topKOrder(plan: QueryPlan): TopKOrder | undefined;
  /** Returns the CRC-32 of a partial that the executor has just returned, without reading its rows. */
  checksumOf?(partial: Uint8Array): number;
  /** Throws an Error with a `code` if the bytes are not a valid partial. */
  sizeOf(partial: PartialSource): PartialSize;
  /**
   * Finds the top-k candidates by one aggregate in a full pass. Returns undefined for partials with side tables. Throws
   * like `sizeOf`.
   */
  topKCandidatesOf(partial: Uint8Array, map: MapPlan, by: number): TopKCandidates | undefined;
  /** Returns a lower bound on the result bytes that the partial's rows take, or 0 if the result may omit them. */
  minResultBytes(plan: QueryPlan, partial: PartialSource): number;
}

export interface MergeOptions extends Pick<ScanTask, "urgency"> {
  /** If set, merge only this hash bucket. */
  readonly part?: HashBucket;
  /** If set, keep only the groups of the bucket that can be in this query's result. */
  readonly first?: QueryPlan;
  /** Whether the output may be packed, because it is only sent to a peer that merges it. */
  readonly isPacked?: boolean;
  /** See {@link ScanTask.draft}. */
  readonly draft?: PartialDraft;
}

export interface Executor {
  readonly threads: number;
  /**
   * Returns a whole number that changes while any thread merges, finishes or makes progress in a scan. Queued tasks then get
   * closer to their turn. An executor without it is always assumed to make progress.
   */
  activity?(): number;
  scan(task: ScanTask, events: TaskEvents<PartialHandle>): Cancel;
  /**
   * Merges any number of encoded partials of one plan. Like `finish`, it fails with a `PartialsLostError` if an input
   * file is missing or corrupted.
   */
  merge(
    map: MapPlan,
    partials: readonly PartialSource[],
    events: TaskEvents<PartialHandle>,
    options?: MergeOptions,
  ): Cancel;
  /**
   * Computes the result from a root, or from partials that are merged only for this purpose. May fail early with {@link
   * RESULT_TOO_LARGE} if the encoded result would exceed `maxBytes`.
   */
  finish(
    plan: QueryPlan,
    root: PartialHandle | readonly PartialSource[],
    events: TaskEvents<LazyResultTable>,
    maxBytes?: number,
    urgency?: Urgency,
  ): Cancel;
  readonly slices: PartialSlices;
}
