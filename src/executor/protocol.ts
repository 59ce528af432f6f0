/** Messages between a pool and its scanning threads. Everything is structured-clone data. */

import type { MessagePort } from "node:worker_threads";
import type { VertexKey } from "../base/ids.js";
import type { MergeAccumulator } from "../engine/accumulator.js";
import type { FinishOutput, FinishTask } from "../engine/finish/parallel-finish.js";
import type { UnparsedLine } from "../engine/operators/first-unparsed.js";
import type { GroupShare } from "../engine/partial/group-share.js";
import type { SpilledRuns } from "../engine/partial/partial-spill.js";
import type { RowBlock } from "../engine/partial/plan-groups.js";
import type { MapPlan, QueryPlan } from "../engine/plan.js";
import type { ScanCounters } from "../job/result.js";
import type { MergeOptions, PassedOver, ScanRange, SeenPiece } from "../ports/executor.js";
import {
  type PartialDraft,
  type PartialSource,
  PartialsLostError,
  type WrittenPartial,
} from "../ports/stored-partial.js";
import type { Chunk } from "./chunks.js";
import type { NoteSlot } from "./isolation/attempt-notes.js";
import type { RowOutputOrder } from "./row-output.js";

/** What a thread may keep in memory, and where the rest goes. */
export interface ThreadMemory {
  readonly bytes: number;
  readonly directory: string;
  /** How another directory is chosen, for messages. */
  readonly wayOut: string;
  /** The largest result or partial that the thread may return in memory, and the budget for later stages. Set on a node. */
  readonly outputBytes?: number;
}

/** The first message to a thread. */
export interface ThreadStart {
  readonly kernels: WebAssembly.Module;
  readonly memory: ThreadMemory;
  /** Where to write down what it is at; absent where no later process wants to know. */
  readonly notes?: NoteSlot;
  /** The process's event loop answers others meanwhile. */
  readonly yields?: boolean;
  /** Where to send replies; absent where they go to the owner of the worker. */
  readonly replies?: MessagePort;
}

export type ThreadRequest =
  /** Take chunks off a shared list until none is left, into one sealed partial. `work` names them: see `pieceOf`. */
  | {
      readonly kind: "scan";
      readonly work: string;
      readonly map: MapPlan;
      readonly chunks: readonly ScanRange[];
      /** Shared memory of a `ChunkLedger`, in which this thread is number 0. */
      readonly ledger: Int32Array;
      readonly passedOver?: PassedOver | undefined;
      readonly draft?: PartialDraft | undefined;
    }
  /** The same, keeping the groups in this thread's memory. */
  | {
      readonly kind: "scan-shared";
      readonly map: MapPlan;
      readonly chunks: readonly Chunk[];
      readonly ledger: Int32Array;
      /** This thread's number in the ledger. */
      readonly thread: number;
      /** Shared memory of a `RowQuota` over the chunks. */
      readonly quota: Int32Array;
      /** Where rows are written as they come. */
      readonly output?: RowOutputOrder;
    }
  /** After a `scan-shared`: run one task of the parallel finish, then exit. */
  | { readonly kind: "finish-task"; readonly task: FinishTask }
  | ({
      readonly kind: "merge";
      readonly map: MapPlan;
      readonly partials: readonly PartialSource[];
      /** What this thread merges of an answer, while others merge the rest; absent for what `part` says. */
      readonly share?: GroupShare;
      /** The largest partial to return in memory, if that is less than the thread's `outputBytes`. */
      readonly maxBytes?: number;
    } & MergeOptions)
  | {
      readonly kind: "finish";
      readonly plan: QueryPlan;
      readonly partials: readonly PartialSource[];
      readonly mostBytes: number;
    };

/** What an accumulator has in a thread that may end. */
export interface ThreadRows {
  /** Views into its shared memory. */
  readonly blocks: readonly RowBlock[];
  /** Rows that did not fit there, in a file that outlives the thread; there are no blocks then. */
  readonly spilled?: SpilledRuns;
}

export function threadRowsOf(accumulator: MergeAccumulator): ThreadRows {
  const spilled = accumulator.spilledRuns();
  return { blocks: [...accumulator.rowBlocks()], ...(spilled === undefined ? {} : { spilled }) };
}

export type ThreadReply =
  | { readonly kind: "progress"; readonly doneBytes: number }
  /** `seen` of a scan alone. */
  | {
      readonly kind: "partial";
      readonly partial: Uint8Array | WrittenPartial;
      readonly seen?: readonly SeenPiece[];
    }
  | ({
      readonly kind: "rows";
      readonly groups: number;
      readonly counters: ScanCounters;
      readonly coverageBytes: number;
      readonly firstUnparsed: UnparsedLine | undefined;
    } & ThreadRows)
  | { readonly kind: "finish-output"; readonly output: FinishOutput<ThreadRows> }
  /** Encoded: the event loop of a node takes bytes over, and no rows. */
  | { readonly kind: "answer"; readonly answer: Uint8Array }
  | { readonly kind: "failed"; readonly error: TransferredError };

/** An error as it crosses threads: its class is lost, its code is not. */
export interface TransferredError {
  readonly name: string;
  readonly message: string;
  readonly code?: string;
  readonly path?: string;
  readonly keys?: readonly VertexKey[];
}

/**
 * Whether an error is an outcome that some code expects and names. Any other one (a trap of the kernels, a broken
 * invariant, a stack that overflows) leaves a thread in a state that nobody vouches for.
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
