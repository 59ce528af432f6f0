/** A worker thread. Handles requests synchronously, one at a time, with its own kernels and memory. */

import type { MessagePort } from "node:worker_threads";
import { formatByteSize } from "../base/byte-size.js";
import { tooLargeMessage } from "../cluster/job/result-codec.js";
import { Kernels, SpillError } from "../engine/front/bytes.js";
import { closeCodeProcess } from "../engine/front/code.js";
import { runFinishTask } from "../engine/front/execution.js";
import { ALL_GROUPS, PendingPartial, vetPartial } from "../engine/front/partials.js";
import type { MapPlan } from "../engine/plan.js";
import { NO_COUNTERS } from "../job/result.js";
import { RESULT_TOO_LARGE, type ScanStop, type ZoneStats } from "../ports/executor.js";
import type { PartialDraft } from "../ports/stored-partial.js";
import { monotonicMs } from "../runtime/clock.js";
import { resultMemoryBytes } from "../runtime/memory-size.js";
import { collectGarbage, returnGarbage } from "../runtime/return-memory.js";
import { SpillFile } from "../runtime/spill-file.js";
import { lowerThreadPriority } from "../runtime/thread-priority.js";
import { inheritThreadSettings } from "../runtime/thread-settings.js";
import { isZstdLoaded, loadZstd } from "../sources/kept/zstd-codec.js";
import { loadParquet, needsParquet } from "../sources/reading/parquet-reader.js";
import { type HeadTask, helpReadHeads } from "../sources/sampling/file-heads.js";
import { type MergedPartial, mergePartials, streamFirstRows } from "./bucket-merge.js";
import { ChunkLedger } from "./chunk-ledger.js";
import { bytesOf } from "./chunks.js";
import { encodeResults } from "./encode-results.js";
import { NoteWriter } from "./isolation/attempt-notes.js";
import { pieceOf } from "./isolation/piece.js";
import {
  isOperatingError,
  type TaskPriority,
  type ThreadReply,
  type ThreadRequest,
  type ThreadStart,
  type ThreadState,
  threadRowsOf,
  transferError,
  type VetRequest,
} from "./protocol.js";
import { makeQuota, quotaOf } from "./row-quota.js";
import { ChunkScanner, collectZones, reportStep, ThreadAccumulator } from "./scanning.js";
import { ThreadStageWorkspaces } from "./stage-workspaces.js";
import { absorbAll, writePartial } from "./stored-partials.js";
import { vetFormats } from "./vet-formats.js";

const MIB = 1024 * 1024;
/** Minimum interval between progress messages. Each wakes the event loop, which reports to peers only twice per second. */
const PROGRESS_MS = 200;

/** The buffers of a search take about two thirds of this. */
const SHRINK_BYTES = 48 * MIB;
/** A large memory is replaced after a pause in the tasks, or else after a time. That costs about 50 ms. */
const SHRINK_MS = { idle: 500, busy: 10_000 };
/** A thread that waits this long for another large job also replaces a smaller memory. */
const RELEASE_MS = 40_000;
/** Each plan touches other pages, so even a small memory is replaced after this many small tasks. */
const SMALL_TASKS_PER_MEMORY = 256;

type RequestOf<Kind extends ThreadRequest["kind"]> = Extract<ThreadRequest, { readonly kind: Kind }>;

type ScanOutcome = Pick<Extract<ThreadReply, { readonly kind: "partial" }>, "seen" | "stoppedAt">;

class RequestHandler {
  readonly #start: ThreadStart;
  readonly #replies: MessagePort;
  readonly #space: SpillFile;
  #accumulators: ThreadAccumulator;
  readonly #notes: NoteWriter | undefined;
  readonly #outputBytes: number;
  /** Memory of later stages, which stays allocated until a garbage collection that may never come. */
  #stageBytes = 0;
  /** The same for results. Only the largest counts, because V8 does collect once buffers accumulate. */
  #resultBytes = 0;
  #hasLowPriority = false;

  constructor(start: ThreadStart, replies: MessagePort) {
    const { memory, notes } = start;
    this.#start = start;
    this.#replies = replies;
    this.#space = new SpillFile(memory.directory, memory.wayOut);
    this.#accumulators = this.#newAccumulators();
    this.#notes = notes === undefined ? undefined : new NoteWriter(notes);
    this.#outputBytes = memory.outputBytes ?? Number.POSITIVE_INFINITY;
  }

  #newAccumulators(): ThreadAccumulator {
    const { kernels, memory } = this.#start;
    const { bytes, listedBytes } = memory;
    return new ThreadAccumulator(Kernels.instantiate(kernels), { bytes, listedBytes, space: this.#space });
  }

  get #usedBytes(): number {
    return this.#accumulators.memoryBytes + this.#stageBytes + this.#resultBytes;
  }

  /** Whether the thread holds more than ordinary searches need. */
  get isLarge(): boolean {
    return this.#usedBytes > SHRINK_BYTES;
  }

  /** WebAssembly memory cannot shrink, so the kernels get a new one. Only a collection frees the old one. */
  shrink(): void {
    this.#accumulators = this.#newAccumulators();
    [this.#stageBytes, this.#resultBytes] = [0, 0];
    collectGarbage();
  }

  get hasLowPriority(): boolean {
    return this.#hasLowPriority;
  }

  lowerPriority(): void {
    lowerThreadPriority();
    this.#hasLowPriority = true;
  }

  handle(request: ThreadRequest): void {
    try {
      if (request.kind === "scan") this.#scan(request);
      else if (request.kind === "scan-shared") this.#scanShared(request);
      else if (request.kind === "merge") this.#merge(request);
      else if (request.kind === "finish") this.#finish(request);
      else if (request.kind === "finish-task") this.#runFinishTask(request);
      else this.#vet(request);
    } catch (error) {
      // Any other error ends the thread, and the pool starts a new one with fresh memory.
      if (!isOperatingError(error)) throw error;
      this.#reply({ kind: "failed", error: transferError(error) });
    } finally {
      // After a shared scan, the calling thread reads this thread's spill file.
      if (request.kind === "finish-task") this.#space.close();
      else if (request.kind !== "scan-shared") this.#space.clear();
    }
  }

  #scan({ work, map, chunks, ledger, passedOver, draft, stops, stopsEarly }: RequestOf<"scan">): void {
    const accumulator = this.#accumulators.begin(map);
    if (passedOver !== undefined) accumulator.addCounters(passedOver.counters, passedOver.coverageBytes);
    const notes = this.#notes;
    const seen: ZoneStats[] = [];
    const scanner = new ChunkScanner(accumulator, new ChunkLedger(ledger), 0);
    const mayStop = stopsEarly === true && chunks.every(({ encoding }) => encoding === undefined);
    const quota = mayStop ? quotaOf(map, makeQuota(chunks.length)) : undefined;
    let finishedBytes = 0;
    let stoppedAt: ScanStop | undefined;
    let reportedAtMs = monotonicMs();
    try {
      scanner.scan(chunks, quota, {
        onBegin: (chunk) => notes?.begin(pieceOf(work, chunk)),
        onProgress: (doneBytes) => {
          if (monotonicMs() - reportedAtMs < PROGRESS_MS) return;
          reportedAtMs = monotonicMs();
          this.#reply({ kind: "progress", doneBytes: finishedBytes + doneBytes });
        },
        onDone: (chunk) => {
          finishedBytes += chunk.end - chunk.start;
          if (stops !== undefined && quota === undefined && Atomics.load(stops.isDue, 0) !== 0)
            stoppedAt = stops.places.find(({ end }) => end === chunk.end);
        },
        isStopped: () => stoppedAt !== undefined,
        onSeen: collectZones(seen),
      });
    } finally {
      scanner.close();
      notes?.end();
    }
    const unreadBytes = chunks.reduce((sum, chunk) => sum + bytesOf(chunk), -finishedBytes);
    if (quota !== undefined) accumulator.addCounters(NO_COUNTERS, unreadBytes);
    const file = draft && stoppedAt ? { ...draft, key: stoppedAt.key } : draft;
    this.#replyWith(accumulator.beginSeal(), map, file, { seen, stoppedAt });
  }

  #scanShared(request: RequestOf<"scan-shared">): void {
    const accumulator = this.#accumulators.begin(request.map);
    const ledger = new ChunkLedger(request.ledger);
    const scanner = new ChunkScanner(accumulator, ledger, request.thread, undefined, request.output);
    let unreportedBytes = 0;
    const seen: ZoneStats[] = [];
    try {
      scanner.scan(request.chunks, quotaOf(request.map, request.quota), {
        ...(request.needsZones === true && { onSeen: collectZones(seen) }),
        onDone: (chunk) => {
          unreportedBytes += bytesOf(chunk);
          const wholeMib = Math.floor(unreportedBytes / MIB);
          ledger.addScannedMib(wholeMib);
          unreportedBytes -= wholeMib * MIB;
        },
      });
    } finally {
      scanner.close();
    }
    const { counters, coverageBytes, firstUnparsed } = accumulator;
    const rows = threadRowsOf(accumulator);
    const groups = accumulator.groupCount;
    this.#reply({ kind: "rows", ...rows, groups, counters, coverageBytes, firstUnparsed, seen });
    ledger.noteAnswer(request.thread);
  }

  #vet(request: VetRequest): void {
    if (request.kind === "vet-formats") vetFormats(request.formats);
    else vetPartial(this.#accumulators.begin(request.map), request.map, request.partial, request.owner);
    this.#reply({ kind: "vetted" });
  }

  #merge(request: RequestOf<"merge">): void {
    const { map, draft, maxBytes } = request;
    const merged = mergePartials(this.#accumulators.begin(map), request);
    const message = "the top-k candidates do not cover the result";
    if (merged === undefined) this.#reply({ kind: "failed", error: { name: "Error", message } });
    else this.#replyWith(merged, map, draft, { maxBytes });
  }

  #finish({ plan, partials, maxBytes, ledger }: RequestOf<"finish">): void {
    const { kernels, memory } = this.#start;
    const accumulator = this.#accumulators.begin(plan.map);
    if (!streamFirstRows(accumulator, plan, partials, ALL_GROUPS)) absorbAll(accumulator, partials);
    const progress = new ChunkLedger(ledger);
    const budget = { ...memory, bytes: memory.outputBytes ?? memory.bytes };
    const workspaces = new ThreadStageWorkspaces(kernels, budget, () => reportStep(progress, 0));
    try {
      const limitBytes = Math.min(maxBytes, resultMemoryBytes(this.#outputBytes));
      const answer = encodeResults(plan, accumulator, () => workspaces, limitBytes);
      this.#stageBytes += workspaces.usedBytes;
      this.#resultBytes = Math.max(this.#resultBytes, answer?.length ?? limitBytes);
      if (answer !== undefined) this.#reply({ kind: "answer", answer }, answer);
      else if (limitBytes < maxBytes) throw outputTooLarge("the result", limitBytes);
      else {
        const error = { name: "ResultTooLarge", code: RESULT_TOO_LARGE, message: tooLargeMessage(maxBytes) };
        this.#reply({ kind: "failed", error });
      }
    } finally {
      if (progress.isCancelled) this.#stageBytes += workspaces.usedBytes;
      workspaces.close();
    }
  }

  #runFinishTask({ task }: RequestOf<"finish-task">): void {
    const { kernels, memory } = this.#start;
    // A query with stages reserves as much memory for them as for its scan, and the calling thread gets half of that.
    const bytes = task.kind === "stage" ? Math.floor(memory.bytes / 2) : memory.bytes;
    const workspaces = new ThreadStageWorkspaces(kernels, { ...memory, bytes });
    const output = runFinishTask(task, this.#accumulators.current, () => workspaces);
    if (output.kind === "stage") {
      this.#reply({ kind: "finish-output", output: { ...output, stage: threadRowsOf(output.stage) } });
      return;
    }
    workspaces.close();
    this.#reply({ kind: "finish-output", output });
  }

  /** Writes a large partial of the current accumulator to its draft, and returns any other in memory. */
  #replyWith(
    merged: MergedPartial,
    map: MapPlan,
    draft: PartialDraft | undefined,
    { maxBytes = this.#outputBytes, ...scanned }: ScanOutcome & { readonly maxBytes?: number | undefined },
  ): void {
    const written =
      draft && merged instanceof PendingPartial && writePartial(merged, this.#accumulators.current, map, draft);
    if (written) {
      this.#reply({ kind: "partial", partial: written, ...scanned });
      return;
    }
    if (merged.bytes > maxBytes) throw outputTooLarge("an intermediate result", maxBytes);
    const partial = merged.toBytes();
    this.#reply({ kind: "partial", partial, ...scanned }, partial);
  }

  /** The buffer of `transferred` is moved instead of copied. */
  #reply(message: ThreadReply, transferred?: Uint8Array): void {
    const usedBytes = this.#usedBytes;
    // The pool may replace this thread as soon as it has the reply.
    if (message.kind !== "progress" && usedBytes > this.#start.memory.bytes) closeCodeProcess();
    const buffer = transferred?.buffer;
    const state: ThreadState = { usedBytes, hasLowPriority: this.#hasLowPriority };
    this.#replies.postMessage({ ...message, ...state }, buffer instanceof ArrayBuffer ? [buffer] : []);
  }
}

const outputTooLarge = (what: string, maxBytes: number): SpillError =>
  new SpillError(
    "memory",
    `${what} is larger than ${formatByteSize(maxBytes)}, the limit set by this node's memory budget: add LIMIT, narrow the query, or raise --memory`,
  );

/** Handles the messages that arrive at `port`. The first one that is not a {@link HeadTask} configures the thread. */
export function serveThread(port: MessagePort): void {
  port.on("message", function begin(message: HeadTask | ThreadStart) {
    if ("paths" in message) {
      helpReadHeads(message);
      return;
    }
    port.off("message", begin);
    const handler = new RequestHandler(message, message.replies ?? port);
    let shrinkTimer: NodeJS.Timeout | undefined;
    /** When a task last began with a small memory. */
    let smallAtMs = monotonicMs();
    let smallTasks = 0;
    inheritThreadSettings();
    if (message.isLongLived === true) returnGarbage();
    port.on("message", async (request: ThreadRequest & TaskPriority) => {
      clearTimeout(shrinkTimer);
      if (!handler.isLarge) smallAtMs = monotonicMs();
      if (request.yields === true) handler.lowerPriority();
      const readsSegments =
        request.kind === "scan" && request.chunks.some(({ locator }) => locator.frames !== undefined);
      // The pool sends no other request until this one is answered.
      if (readsSegments && !isZstdLoaded()) await loadZstd();
      if ("chunks" in request && needsParquet(request.chunks)) await loadParquet();
      handler.handle(request);
      if (request.kind === "finish-task") port.close();
      if (message.isLongLived !== true) return;
      if (!handler.isLarge) {
        if (request.isSmall && ++smallTasks % SMALL_TASKS_PER_MEMORY === 0) handler.shrink();
        if (handler.hasLowPriority) shrinkTimer = setTimeout(() => handler.shrink(), RELEASE_MS).unref();
        return;
      }
      // The tasks of a large job reuse the memory.
      if (request.isSmall && monotonicMs() - smallAtMs > SHRINK_MS.busy) handler.shrink();
      else shrinkTimer = setTimeout(() => handler.shrink(), SHRINK_MS.idle).unref();
    });
  });
}
