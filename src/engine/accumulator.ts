/**
 * The interfaces of an accumulator, which holds one thread's groups for a plan. Input is scanned or merged into it, and then its
 * groups are read in place or sealed into a partial. `VertexAccumulator` implements all of them.
 */

import type { ScanCounters } from "../job/result.js";
import type { ByteReader } from "./byte-reader.js";
import type { RowFormat } from "./finish/row-layout.js";
import type { StreamedRows } from "./finish/streamed-rows.js";
import type { UnparsedLine } from "./operators/first-unparsed.js";
import type { FedRows } from "./operators/row-feeder.js";
import type { GroupBucket } from "./partial/group-bucket.js";
import type { GroupRowList, GroupRows } from "./partial/group-rows.js";
import type { SpilledRuns } from "./partial/partial-spill.js";
import type { RowSource } from "./partial/row-source.js";
import type { PendingPartial } from "./partial/seal-partial.js";
import type { CompactedRows, RowBlock, SpilledGroups } from "./pipeline/plan-groups.js";
import type { ChooseGroups } from "./pipeline/streamed-groups.js";
import type { FinishPlan, RowColumn } from "./plan.js";
import type { VertexRange } from "./range-scanner.js";
import type { ScanEvents } from "./scan-events.js";

/** Adds log lines, or the rows of an earlier stage. Methods throw a `PlanError` for what cannot be computed or stored. */
export interface ScanAccumulator {
  /** The thread's memory budget, if it has one. */
  readonly budgetBytes: number | undefined;
  /** The first unparsed line that was scanned here or passed to `noteUnparsed`. Partials do not record one. */
  readonly firstUnparsed: UnparsedLine | undefined;
  /** Scans the lines that begin in `range`, and returns how many of them belong to the result. Passes on the reader's errors. */
  scan(reader: ByteReader, range: VertexRange, events?: ScanEvents): number;
  /** Returns the top-level keys of JSON records that a scan of `range` reads, or undefined if it needs their whole text. */
  keysReadIn(range: VertexRange): readonly string[] | undefined;
  /** Like `scan`, for small whole files. Opens and closes one reader at a time. */
  scanFiles<File extends VertexRange>(
    files: readonly File[],
    open: (file: File) => ByteReader,
    events?: ScanEvents,
  ): number;
  /** Call this after the last range. Until then, user code may hold results back. Throws a `CodeError`. */
  endScan(): void;
  /**
   * Adds the rows of an earlier stage, whose `columns` are the plan's fields. Returns the number of values that failed to
   * convert. May also throw a `ScalarError`.
   */
  feed(columns: readonly RowColumn[], rows: FedRows): number;
  /** Returns a writer that streams rows out during the scan, for a plan that allows it. */
  rowWriter(finish: FinishPlan, format: RowFormat): StreamedRows;
  /** Records `line` if it precedes the current `firstUnparsed`. */
  noteUnparsed(line: UnparsedLine | undefined): void;
}

/** Queries in a shared scan that are answered from the same tables. No other query needs those tables. */
export interface PlanFamily {
  /** Indexes into the plan's `also`. */
  readonly plans: readonly number[];
  /** Table numbers, as in {@link RowBlock}. */
  readonly tables: readonly number[];
}

/** Exchanges groups with partials and with other accumulators of the same plan. A bucket argument selects the groups to merge. */
export interface MergeAccumulator {
  readonly groupCount: number;
  readonly families: readonly PlanFamily[];
  /** Whether threads can merge the tables by bucket. Not without keys, with a row limit or with user code. */
  readonly isDivisible: boolean;
  /** Merges a sealed partial. Throws a `PartialError` if it is invalid, and then changes nothing unless it is packed. */
  absorb(partial: Uint8Array, share?: GroupBucket): void;
  /** Runs the checks of `absorb` on a partial in a file, without merging it. Packed rows are checked only by a merge. */
  validate(partial: RowSource): void;
  /** Like `absorb`, for a valid partial in a file. The caller verifies the checksum, and discards the groups if it is wrong. */
  absorbFrom(partial: RowSource, shares?: readonly GroupBucket[]): void;
  /** Whether the plan has a single table of independent groups, which the next two methods need. */
  readonly isStreamable: boolean;
  /**
   * Merges valid partials into the empty accumulator as sorted streams, and keeps only the chosen groups. The caller verifies the
   * checksums. After a result of false, it must reset the accumulator and use `absorbFrom`.
   */
  streamChosen(partials: readonly RowSource[], share: GroupBucket, choose: ChooseGroups): boolean;
  /** Like `streamChosen`, but returns all groups as a packed partial. Gives up beyond `maxBytes`, and returns undefined. */
  streamPacked(partials: readonly RowSource[], share: GroupBucket, maxBytes: number): Uint8Array | undefined;
  /** Yields all rows, unordered, as views of at most 512 KiB or one row. The views are valid until the accumulator changes. */
  rowBlocks(): Iterable<RowBlock>;
  /** Merges a block from another thread's `rowBlocks`, without its counters. Returns the number of rows merged. */
  absorbRows(block: RowBlock, share?: GroupBucket): number;
  /**
   * Drops the rows of one of its own blocks that are outside a hash bucket, and frees the block. Returns undefined if the rows
   * cannot move. No other thread may read the block from now on.
   */
  compactRows(block: RowBlock, share: GroupBucket): CompactedRows | undefined;
  /** If anything has spilled, spills the rest too and returns all runs. */
  spilledRuns(): SpilledRuns | undefined;
  /** Adds another accumulator's `spilledRuns`, without its counters. */
  absorbRuns(runs: SpilledRuns): void;
  addCounters(counters: ScanCounters, coverageBytes?: number): void;
}

/** Read access to the groups of one query. */
export interface FoundGroups {
  readonly counters: ScanCounters;
  /** Reads the groups in place, if none has spilled. Valid until the accumulator changes. `count` ignores the bucket. */
  rows(share?: GroupBucket): GroupRows;
  /** Reads the groups one hash range at a time. Returns undefined if they all fit in memory. */
  spilledGroups(): SpilledGroups | undefined;
}

/** Reads the groups, or encodes them in the partial format. */
export interface SealAccumulator extends FoundGroups {
  /** Bytes of input covered by the scanned ranges and the merged partials. */
  readonly coverageBytes: number;
  /** Returns the groups of queries that share the scan, given their indexes in the plan's `also`. */
  foundBy(plans: readonly number[]): readonly FoundGroups[];
  /** Returns the partial. Equal groups, counters and coverage give equal bytes, regardless of how they were computed. */
  seal(): Uint8Array;
  /** Like `seal`, but lets the caller choose where the bytes go once their size is known. */
  beginSeal(): PendingPartial;
  /** Seals only the `chosen` groups of the latest `rows`. Not for a shared scan. */
  sealRows(chosen: GroupRowList): Uint8Array;
  /** Copies the `chosen` groups of the latest `rows`, as one block per table. Not for a shared scan. */
  copyRows(chosen: GroupRowList): readonly RowBlock[];
}

export interface Accumulator extends ScanAccumulator, MergeAccumulator, SealAccumulator {
  /** Empties the accumulator for the next vertex. Keeps its memory and compiled programs. */
  reset(): void;
}
