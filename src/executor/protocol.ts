/** Messages between a pool and its worker threads. All of them can be structured-cloned. */

import type { MessagePort } from "node:worker_threads";
import type { VertexKey } from "../base/ids.js";
import type { FinishOutput, FinishTask, MergeAccumulator, UnparsedLine } from "../engine/front/execution.js";
import type { GroupBucket, PartialOwner, RowBlock, SpilledRuns } from "../engine/front/partials.js";
import type { MapPlan, QueryPlan } from "../engine/plan.js";
import type { ScanCounters } from "../job/result.js";
import type { MergeOptions, PrunedCounters, ScanRange, ScanStop, ScanStops, ZoneStats } from "../ports/executor.js";
import {
  type PartialDraft,
  type PartialSource,
  PartialsLostError,
  type WrittenPartial,
} from "../ports/stored-partial.js";
import type { Chunk } from "./chunks.js";
import type { NoteSlot } from "./isolation/attempt-notes.js";
import type { RowOutputOrder } from "./row-output.js";

/** A thread's memory budget and spill directory. */
export interface ThreadMemory {
  readonly bytes: number;
  /** See `MemoryBudget.listedBytes`. */
  readonly listedBytes?: number | undefined;
  readonly directory: string;
  /** Advice for error messages on how to get more spill space. */
  readonly wayOut: string;
  /** The largest result or partial that the thread may return in memory, and the budget for later stages. Set on a node. */
  readonly outputBytes?: number;
}

/** The first message to a thread. */
export interface ThreadStart {
  readonly kernels: WebAssembly.Module;
  readonly memory: ThreadMemory;
  /** Where the thread records its current chunk. Absent if no crash records are kept. */
  readonly notes?: NoteSlot;
  /** Set for a node's thread, which returns its memory between tasks. */
  readonly isLongLived?: boolean;
  /** Where to send replies. Defaults to the parent port. */
  readonly replies?: MessagePort;
}

/** Sent with a request. */
export interface TaskPriority {
  readonly isSmall?: boolean;
  /** Lowers the thread's priority for good, so that the process's event loop stays responsive during a large job. */
  readonly yields?: boolean;
}

/** Checks what a restricted node has sent. The reply is `vetted` or `failed`. */
export type VetRequest =
  | { readonly kind: "vet-partial"; readonly map: MapPlan; readonly partial: Uint8Array; readonly owner: PartialOwner }
  | { readonly kind: "vet-formats"; readonly formats: readonly string[] };

export type ThreadRequest =
  /** Scan all chunks in the list into one sealed partial. `work` identifies the task: see `pieceOf`. */
  | {
      readonly kind: "scan";
      /** Whether LIMIT without ORDER BY ends the scan. The counters then cover only the lines that were read. */
      readonly stopsEarly?: boolean;
      readonly work: string;
      readonly map: MapPlan;
      readonly chunks: readonly ScanRange[];
      /** Shared memory of a `ChunkLedger`, in which this thread is number 0. */
      readonly ledger: Int32Array;
      readonly passedOver?: PrunedCounters | undefined;
      readonly draft?: PartialDraft | undefined;
      readonly stops?: ScanStops | undefined;
    }
  /** Like `scan`, but keeps the groups in this thread's memory. */
  | {
      readonly kind: "scan-shared";
      readonly needsZones?: boolean;
      readonly map: MapPlan;
      readonly chunks: readonly Chunk[];
      readonly ledger: Int32Array;
      /** This thread's number in the ledger. */
      readonly thread: number;
      /** Shared memory of a `RowQuota` over the chunks. */
      readonly quota: Int32Array;
      /** Where rows are streamed. */
      readonly output?: RowOutputOrder;
    }
  | VetRequest
  /** After a `scan-shared`: run one task of the parallel finish, then exit. */
  | { readonly kind: "finish-task"; readonly task: FinishTask }
  | ({
      readonly kind: "merge";
      readonly map: MapPlan;
      readonly partials: readonly PartialSource[];
      /** The hash bucket that this thread merges in a parallel finish. If absent, `part` selects the groups. */
      readonly share?: GroupBucket;
      /** The largest partial to return in memory, if that is less than the thread's `outputBytes`. */
      readonly maxBytes?: number;
    } & MergeOptions)
  | {
      readonly kind: "finish";
      readonly plan: QueryPlan;
      readonly partials: readonly PartialSource[];
      readonly maxBytes: number;
      /** Shared memory of a `ChunkLedger` without chunks, through which a join reports progress and is canceled. */
      readonly ledger: Int32Array;
    };

/** An accumulator's rows, in a form that outlives its thread. */
export interface ThreadRows {
  /** Views into the thread's shared memory. */
  readonly blocks: readonly RowBlock[];
  /** Rows that were spilled to a file. If this is set, `blocks` is empty. */
  readonly spilled?: SpilledRuns;
}

export function threadRowsOf(accumulator: MergeAccumulator): ThreadRows {
  const spilled = accumulator.spilledRuns();
  return { blocks: [...accumulator.rowBlocks()], ...(spilled === undefined ? {} : { spilled }) };
}

/** Accompanies every reply. A thread can neither shrink its memory nor raise its priority, so it must be replaced. */
export interface ThreadState {
  readonly usedBytes: number;
  readonly hasLowPriority: boolean;
}

export type ThreadReply =
  | { readonly kind: "progress"; readonly doneBytes: number }
  /** `seen` is set only for scans. */
  | {
      readonly kind: "partial";
      readonly partial: Uint8Array | WrittenPartial;
      readonly seen?: readonly ZoneStats[];
      readonly stoppedAt?: ScanStop | undefined;
    }
  | ({
      readonly kind: "rows";
      readonly groups: number;
      readonly counters: ScanCounters;
      readonly coverageBytes: number;
      readonly firstUnparsed: UnparsedLine | undefined;
      readonly seen: readonly ZoneStats[];
    } & ThreadRows)
  | { readonly kind: "finish-output"; readonly output: FinishOutput<ThreadRows> }
  /** The result is encoded, so that a node's event loop receives bytes rather than row objects. */
  | { readonly kind: "answer"; readonly answer: Uint8Array }
  | { readonly kind: "vetted" }
  | { readonly kind: "failed"; readonly error: TransferredError };

/** An error sent between threads. It keeps its code but loses its class. */
export interface TransferredError {
  readonly name: string;
  readonly message: string;
  readonly code?: string;
  readonly path?: string;
  readonly keys?: readonly VertexKey[];
}

/**
 * Whether an error is an expected failure with its own code. Any other error (a kernel trap, a violated invariant, a
 * stack overflow) leaves the thread in an unknown state.
 */
export function isOperatingError(error: unknown): boolean {
  if (!(error instanceof Error) || !("code" in error)) return false;
  return typeof error.code === "string" && !error.code.startsWith("ERR_");
}

export function transferError(error: unknown): TransferredError {
  if (!(error instanceof Error)) return { name: "Error", message: String(error) };
  const { code, path } = error as Error & { readonly code?: unknown; readonly path?: unknown };
  const keys = error instanceof PartialsLostError ? { keys: error.keys } : {};
  return {
    name: error.name,
    message: error.message,
    ...(typeof code === "string" ? { code } : {}),
    ...(typeof path === "string" ? { path } : {}),
    ...keys,
  };
}

export function receiveError(transferred: TransferredError): Error {
  const { name, message, ...rest } = transferred;
  return Object.assign(new Error(message), { name }, rest);
}
