/** The CPU work of a node, off the event loop: scanning spans, merging partials, finishing the root. */

import type { MapPlan, QueryPlan } from "../engine/plan.js";
import type { Sight } from "../engine/plan-time.js";
import type { HashPart, Leaders, LeadingOrder, PartialSize } from "../job/hash-part.js";
import type { Encoding } from "../job/manifest.js";
import type { AnswerTable, ScanCounters } from "../job/result.js";
import type { SkippedRange } from "../job/skipped.js";
import type { Cancel } from "./clock.js";
import type { PartialDraft, PartialSource, WrittenPartial } from "./stored-partial.js";

/** Offsets of a part of a file. */
export interface ByteWindow {
  readonly start: number;
  readonly end: number;
}

/** Where the bytes of a file are. Plain data, so that it can be sent to other threads. Only `src/sources` interprets it. */
export interface Locator {
  /** The type of source, such as `file` or `stdin`. */
  readonly kind: string;
  readonly path: string;
  /** The part of `path` that is the file, such as a member of an archive. Absent for all of it. */
  readonly within?: ByteWindow;
}

/** One piece of a span: a byte range of a file, in whose lines the records that begin there are read. */
export interface ScanRange {
  readonly locator: Locator;
  /** How its bytes are encoded; the range is the whole file then. */
  readonly encoding?: Encoding;
  readonly format: string;
  readonly start: number;
  readonly end: number;
  /** Bytes of the file that the job may read; the record that begins before `end` may reach up to here. */
  readonly scanSize: number;
  /** Values of the fields `_file` and `_node` for every row of the range. */
  readonly fileName: string;
  readonly nodeName: string | null;
  /** Place of the file in the manifest, by which rows are ordered. */
  readonly fileIndex: number;
}

/** What a scan saw of a piece of one of its ranges. */
export interface SeenPiece extends Sight {
  readonly fileIndex: number;
  readonly start: number;
  readonly end: number;
}

/** Bytes that are known to hold no row of the answer: they are counted, and not read. */
export interface PassedOver {
  readonly counters: ScanCounters;
  readonly coverageBytes: number;
}

/** The work of a task that reads no log of anybody: a process that ends over it has no chunk to suspect. */
export const REHEARSAL = "rehearsal";

export interface ScanTask {
  /** Names what is computed: equal for equal content and plan, so that a piece of it is known again after a restart. */
  readonly work: string;
  readonly map: MapPlan;
  readonly ranges: readonly ScanRange[];
  /** Absent for nothing. */
  readonly passedOver?: PassedOver;
  /** Where the partial may be written if it is large; absent for nowhere. */
  readonly draft?: PartialDraft;
}

/**
 * A partial aggregate, encoded when someone asks for its bytes: a result that never leaves the process is never encoded.
 */
export interface PartialHandle {
  encoded(): Uint8Array;
  /** The draft that it was written to; whoever has the handle keeps or discards that. Absent for one in memory. */
  readonly written?: WrittenPartial;
  /** What the scan left out because no process survived it; absent when nothing. */
  readonly skipped?: readonly SkippedRange[];
  /** What the scan saw on the way, of the pieces of which it knows; absent when nothing. */
  readonly seen?: readonly SeenPiece[];
}

export interface TaskEvents<Result> {
  /** Bytes scanned so far. */
  onProgress?(doneBytes: number): void;
  onDone(result: Result): void;
  onFailed(error: Error): void;
}

/** Name and code of the error of an answer that is beyond its cap; errors lose their class between threads. */
export const RESULT_TOO_LARGE = "result-too-large";

/** What can be told of encoded partials at once. */
export interface PartialSlices {
  /** Whether partials of the plan can be cut by the hashes of their groups. */
  isSliceable(map: MapPlan): boolean;
  /** Whether they have more than the groups, such as distinct values. */
  hasDetails(map: MapPlan): boolean;
  /** What the answer's groups have most of, and how many there are; undefined where they are others. */
  leadingOrder(plan: QueryPlan): LeadingOrder | undefined;
  /** Throws an Error with a code where the bytes are no partial. */
  sizeOf(partial: PartialSource): PartialSize;
  /** By an aggregate of the plan, after a look at all groups; undefined for groups with details. Throws as `sizeOf`. */
  leadersOf(partial: Uint8Array, map: MapPlan, by: number): Leaders | undefined;
  /** Bytes that the answer takes for the rows of a partial of its plan, or more; 0 where it need not have them all. */
  leastAnswerBytes(plan: QueryPlan, partial: PartialSource): number;
}

export interface MergeOptions {
  /** Only these groups are merged: those of all parts, merged, are what they were cut from. Absent for all groups. */
  readonly part?: HashPart;
  /** A query of the plan, over a part of all groups: only groups are kept that can be in its answer. */
  readonly first?: QueryPlan;
  /** As that of a {@link ScanTask}. */
  readonly draft?: PartialDraft;
}

export interface Executor {
  readonly threads: number;
  scan(task: ScanTask, events: TaskEvents<PartialHandle>): Cancel;
  /**
   * Merges encoded partials of one plan. The inputs may be one or none. Fails with a `PartialsLostError` if some of them are in
   * files that are gone or damaged; so does `finish`.
   */
  merge(
    map: MapPlan,
    partials: readonly PartialSource[],
    events: TaskEvents<PartialHandle>,
    options?: MergeOptions,
  ): Cancel;
  /**
   * The answer of partials that are merged for it alone, or of one that is here. An answer whose encoding has more than `mostBytes` may fail as a
   * {@link RESULT_TOO_LARGE} before it is all made.
   */
  finish(
    plan: QueryPlan,
    root: PartialHandle | readonly PartialSource[],
    events: TaskEvents<AnswerTable>,
    mostBytes?: number,
  ): Cancel;
  readonly slices: PartialSlices;
}
