/**
 * A node's executor. Scans never run on the event loop. If a thread dies, a merge or finish is retried once, and a scan
 * is recovered as described in `span-scan.ts`.
 */

import { decodeResult } from "../cluster/job/result-codec.js";
import type { GroupBucket } from "../engine/front/partials.js";
import type { MapPlan, QueryPlan } from "../engine/plan.js";
import type { LazyResultTable } from "../job/result.js";
import type { Urgency } from "../job/urgency.js";
import type { Cancel } from "../ports/clock.js";
import type { Executor, MergeOptions, PartialHandle, ScanTask, TaskEvents } from "../ports/executor.js";
import type { PartialSource } from "../ports/stored-partial.js";
import { newLedger } from "./chunk-ledger.js";
import type { AttemptNotes } from "./isolation/attempt-notes.js";
import { SoloRuns } from "./isolation/solo-runs.js";
import { SuspectRegistry } from "./isolation/suspect-registry.js";
import type { ThreadDied } from "./isolation/thread-died.js";
import { bucketCountFor, canFinishInParallel, finishInParallel } from "./parallel-finish.js";
import { receiveError, type ThreadMemory, type ThreadReply, type ThreadRequest, type VetRequest } from "./protocol.js";
import { SEALED_SLICES } from "./sealed-slices.js";
import type { SpanScanContext } from "./span-scan.js";
import { SpanScan } from "./span-scan.js";
import { bytesOf, handleOf } from "./stored-partials.js";
import { THREAD_PROGRAM, type ThreadProgram } from "./thread-program.js";
import { ThreadSet } from "./thread-set.js";

/** Bytes of partials that can be merged or finished well within one stall timeout. */
const BYTES_PER_STALL_TIMEOUT = 64 * 1024 * 1024;

/** Merging or finishing more than this is a bulk task, whatever its job. */
const SMALL_PARTIAL_BYTES = 4 * 1024 * 1024;

/** The share of the stall timeout that small untrusted input may take. */
const VET_TIMEOUT_FACTOR = 0.1;

export interface ThreadPoolOptions {
  readonly program?: ThreadProgram;
  /** Omit this if crash records need not outlive the process. */
  readonly notes?: AttemptNotes;
  readonly suspects?: SuspectRegistry;
}

export class ThreadPool implements Executor {
  readonly threads: number;
  readonly slices = SEALED_SLICES;
  readonly #set: ThreadSet;
  readonly #suspects: SuspectRegistry;
  readonly #solos: SoloRuns;
  readonly #notes: AttemptNotes | undefined;
  readonly #memory: ThreadMemory;

  /** `memory` is per thread. Chunks that `notes` recorded when the previous process crashed start as suspects. */
  constructor(threads: number, memory: ThreadMemory, options: ThreadPoolOptions = {}) {
    const { program = THREAD_PROGRAM, notes, suspects = new SuspectRegistry() } = options;
    this.threads = threads;
    this.#memory = memory;
    this.#notes = notes;
    this.#suspects = suspects;
    for (const piece of notes?.suspects ?? []) suspects.suspect(piece);
    this.#set = new ThreadSet(threads, program, memory, notes);
    this.#solos = new SoloRuns(program, memory, suspects);
  }

  activity(): number {
    return this.#set.activity;
  }

  scan(task: ScanTask, events: TaskEvents<PartialHandle>): Cancel {
    const merge: SpanScanContext["merge"] = (partials, merged) => this.merge(task.map, partials, merged);
    const scan = new SpanScan(
      { threads: this.#set, solos: this.#solos, suspects: this.#suspects, merge },
      task,
      events,
    );
    scan.start();
    return () => scan.cancel();
  }

  merge(
    map: MapPlan,
    partials: readonly PartialSource[],
    events: TaskEvents<PartialHandle>,
    { urgency, ...options }: MergeOptions = {},
  ): Cancel {
    const request: ThreadRequest = { kind: "merge", map, partials, ...options };
    return this.#run(request, { bytes: bytesOf(partials), urgency }, events.onFailed, (reply) => {
      if (reply.kind === "partial") events.onDone(handleOf(reply.partial));
    });
  }

  finish(
    plan: QueryPlan,
    root: PartialHandle | readonly PartialSource[],
    events: TaskEvents<LazyResultTable>,
    maxBytes = Number.POSITIVE_INFINITY,
    urgency: Urgency = "bulk",
  ): Cancel {
    const partials = "encoded" in root ? [root.encoded()] : root;
    const finish = (all: readonly PartialSource[] = partials): Cancel =>
      this.#finish(plan, all, events, maxBytes, urgency);
    if (this.threads === 1 || !canFinishInParallel(plan.map, partials)) return finish();
    const shares = bucketCountFor(this.threads, partials, this.#memory.bytes);
    const bucketBytes = (this.#memory.outputBytes ?? Number.POSITIVE_INFINITY) / shares;
    const merge = (share: GroupBucket, ended: TaskEvents<Uint8Array>): Cancel => {
      const request = { kind: "merge", map: plan.map, partials, share, first: plan } as const;
      return this.#run({ ...request, maxBytes: bucketBytes }, { bytes: bytesOf(partials) }, ended.onFailed, (reply) => {
        if (reply.kind === "partial") ended.onDone(handleOf(reply.partial).encoded());
      });
    };
    return finishInParallel(shares, merge, finish, events.onFailed);
  }

  #finish(
    plan: QueryPlan,
    partials: readonly PartialSource[],
    events: TaskEvents<LazyResultTable>,
    maxBytes: number,
    urgency: Urgency,
  ): Cancel {
    const ledger = newLedger(0, 1);
    const request: ThreadRequest = { kind: "finish", plan, partials, maxBytes, ledger: ledger.shared };
    const onReply = (reply: ThreadReply): void => {
      if (reply.kind === "answer") events.onDone(decodeResult(reply.answer));
    };
    const forget = this.#run(request, { bytes: bytesOf(partials), urgency }, events.onFailed, onReply, () =>
      ledger.stepsOf(0),
    );
    return () => {
      ledger.cancel();
      forget();
    };
  }

  /** Checks untrusted input. Rejects with the reason, or with a `ThreadDied` if the input has crashed or stalled two threads. */
  vet(request: VetRequest): Promise<void> {
    const bytes = request.kind === "vet-partial" ? request.partial.length : 0;
    return new Promise((resolve, reject) => {
      this.#run(request, { bytes, urgency: "small", timeoutFactor: VET_TIMEOUT_FACTOR }, reject, () => resolve());
    });
  }

  /** Terminates the threads. Running tasks never call back. */
  async close(): Promise<void> {
    this.#solos.close();
    await this.#set.close();
    this.#notes?.clear();
  }

  /**
   * Runs a task that only reads its input, and retries it once, because a thread may die of damage from an earlier
   * task.
   */
  #run(
    request: ThreadRequest,
    {
      bytes,
      urgency = "bulk",
      timeoutFactor = 1,
    }: { readonly bytes: number; readonly urgency?: Urgency | undefined; readonly timeoutFactor?: number },
    onFailed: (error: Error) => void,
    onReply: (reply: ThreadReply) => void,
    steps = (): number => 0,
  ): Cancel {
    let cancel: Cancel = () => undefined;
    const attempt = (onDied: (error: ThreadDied) => void): void => {
      cancel = this.#set.run({
        request,
        steps,
        urgency: bytes <= SMALL_PARTIAL_BYTES && urgency !== "bulk" ? "small" : "bulk",
        timeoutFactor: timeoutFactor + bytes / BYTES_PER_STALL_TIMEOUT,
        onReply: (reply) => {
          if (reply.kind === "failed") onFailed(receiveError(reply.error));
          else onReply(reply);
        },
        onDied,
      });
    };
    attempt(() => attempt(onFailed));
    return () => cancel();
  }
}
