/**
 * A scan in which the calling thread participates. If any thread dies, including the calling one, its groups are lost
 * and a new thread rescans its chunks. The chunk that it was scanning runs separately, in a child process.
 */

import { setImmediate } from "node:timers/promises";
import { TYPICAL_COMPRESSION_RATIO } from "../base/compression-ratio.js";
import { definedOnly } from "../base/defined-only.js";
import type { ByteReader } from "../engine/front/bytes.js";
import type { ScanRange, ScanTask } from "../ports/executor.js";
import { monotonicMs } from "../runtime/clock.js";
import { REQUEST_BYTES } from "../sources/objects/read-ahead.js";
import { isOneShot, isStream } from "../sources/reading/open-reader.js";
import { loadParquet, needsParquet } from "../sources/reading/parquet-reader.js";
import { type ChunkLedger, newLedger } from "./chunk-ledger.js";
import { bytesOf, type Chunk } from "./chunks.js";
import type { HelperThread } from "./helper-thread.js";
import { CrashRecovery, type ThreadDeath } from "./isolation/crash-recovery.js";
import type { SoloRuns } from "./isolation/solo-runs.js";
import { SyncDeadline } from "./isolation/sync-deadline.js";
import type { ThreadDied } from "./isolation/thread-died.js";
import { isOperatingError, type ThreadReply, type ThreadRequest } from "./protocol.js";
import type { RowOutputOrder } from "./row-output.js";
import { makeQuota, quotaOf, type RowQuota } from "./row-quota.js";
import type { ChunkEvents } from "./scanning.js";
import { ChunkScanner, collectZones } from "./scanning.js";
import { ThreadGroups, type ThreadGroupsContext } from "./thread-groups.js";

const MIB = 1024 * 1024;
/** The calling thread's number in the ledger. Helpers have higher numbers. */
const OWN = 0;
/** Bytes that the calling thread scans under one deadline. */
const SLICE_BYTES = 64 * MIB;
/**
 * Bytes expected to be scanned within one stall timeout. A slower disk causes a retry in a thread whose progress is
 * monitored.
 */
const BYTES_PER_STALL_TIMEOUT = 32 * MIB;
/**
 * How long to block for a helper's reply. Threads usually finish within one chunk of each other, but a stream can take
 * much longer.
 */
const SOON_MS = 20;
/** In chunks. Each end of a run within an object costs an unaligned request. A run is shorter only in a small job. */
const MIN_OBJECT_RUN = 4;

export interface ParallelScanContext extends ThreadGroupsContext {
  readonly stallTimeoutMs: number;
  readonly takeHelper: () => HelperThread;
  /** Returns a reader that has already started on the range, if any, for use by the calling thread. */
  readonly takeReader: (range: ScanRange) => ByteReader | undefined;
  readonly solos: () => Promise<SoloRuns>;
  readonly onProgress: (doneBytes: number) => void;
  /** Where rows are streamed. Written rows cannot be retracted, so the scan fails if a thread dies. */
  readonly output: RowOutputOrder | undefined;
}

/** A helper that has finished scanning. */
interface Helped {
  readonly helper: HelperThread;
  readonly reply: ThreadReply;
}

export class ParallelScan {
  readonly #context: ParallelScanContext;
  /** Omits the task's ranges, which use more memory than the chunks. */
  readonly #task: Pick<ScanTask, "map" | "passedOver"> & { readonly needsZones: boolean };
  readonly #chunks: readonly Chunk[];
  readonly #totalBytes: number;
  readonly #groups: ThreadGroups;
  readonly #recovery: CrashRecovery;
  #ledger: ChunkLedger;
  #scannedAtMs = 0;
  #isCancelled = false;

  constructor(context: ParallelScanContext, task: ScanTask, chunks: readonly Chunk[]) {
    this.#context = context;
    this.#task = {
      map: task.map,
      ...definedOnly({ passedOver: task.passedOver }),
      needsZones: task.needsZones !== undefined,
    };
    this.#chunks = chunks;
    this.#totalBytes = task.ranges.reduce((sum, range) => sum + range.end - range.start, 0);
    this.#recovery = new CrashRecovery(task, {
      solos: context.solos,
      rescan: (lost) => this.#rescan(lost),
      absorb: (partial) => this.#groups.own.absorb(partial),
    });
    this.#groups = new ThreadGroups(context, this.#recovery.skipped, (death) => this.#scanAgain(death));
    this.#ledger = newLedger(0, 0);
  }

  /** The time at which all threads had replied, before their groups were merged. */
  get scannedAtMs(): number {
    return this.#scannedAtMs;
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#ledger.cancel();
  }

  /** Scans with the given number of threads, including the calling thread. Propagates scan errors. */
  async run(threads: number): Promise<ThreadGroups> {
    // Yield so that the callers return and release their references to the task's ranges. A small query waits for
    // nothing else, so a loop of them would also starve the caller's timers and sockets.
    await setImmediate();
    const chunks = this.#chunks;
    if (needsParquet(chunks)) await loadParquet();
    const quota = this.#begin(chunks, threads);
    const helpers = Array.from({ length: threads - 1 }, () => this.#context.takeHelper());
    const helped = helpers.map((helper, index) => this.#help(helper, chunks, quota, 1 + index));
    const own = this.#scanHere(chunks, quotaOf(this.#task.map, quota));
    for (const [index, helper] of helpers.entries())
      if (this.#ledger.awaitAnswer(1 + index, SOON_MS)) helper.receivePending();
    if (own !== undefined) this.#groups.loseOwn();
    await this.#collect(chunks, own === undefined ? helped : [own, ...helped]);
    this.#countPassedOver();
    return this.#groups;
  }

  #countPassedOver(): void {
    const { passedOver } = this.#task;
    if (passedOver) this.#groups.own.addCounters(passedOver.counters, passedOver.coverageBytes);
  }

  #begin(chunks: readonly Chunk[], threads: number): Int32Array {
    // Adjacent chunks share hours and visitors, so in a report every thread would otherwise create the same groups.
    // Streams vary too much in size to be claimed in runs.
    // A thread can only download ahead what it has claimed.
    const readsAhead = chunks.some((chunk) => chunk.locator.object !== undefined && bytesOf(chunk) <= REQUEST_BYTES);
    const takesRuns = this.#task.map.also !== undefined && !chunks.some(isStream);
    const minObjectRun = Math.min(MIN_OBJECT_RUN, Math.ceil(chunks.length / (threads * 8)));
    this.#ledger = newLedger(chunks.length, threads, readsAhead ? minObjectRun : Number(takesRuns));
    if (this.#isCancelled) this.#ledger.cancel();
    return makeQuota(chunks.length);
  }

  /** Scans until no chunks remain. Returns a ThreadDeath if the calling thread cannot continue. */
  #scanHere(chunks: readonly Chunk[], quota: RowQuota | undefined): ThreadDeath | undefined {
    const ledger = this.#ledger;
    const scanner = new ChunkScanner(this.#groups.own, ledger, OWN, this.#context.takeReader, this.#context.output);
    const deadline = new SyncDeadline();
    const sliceMs = this.#sliceMs(chunks);
    let ownBytes = 0;
    const events: ChunkEvents = {
      ...(this.#task.needsZones && { onSeen: collectZones(this.#groups.seen) }),
      onDone: (chunk) => {
        ownBytes += bytesOf(chunk);
        this.#context.onProgress(Math.min(this.#totalBytes, ownBytes + ledger.scannedMib * MIB));
      },
    };
    const slice = (): boolean => scanner.scan(chunks, quota, events, SLICE_BYTES);
    try {
      let isMore = true;
      while (isMore) isMore = sliceMs === undefined ? slice() : deadline.run(sliceMs, slice);
      return undefined;
    } catch (error) {
      if (isOperatingError(error) || chunks.some(isOneShot) || this.#context.output !== undefined) throw error;
      return { thread: OWN, error: error instanceof Error ? error : new Error(String(error)) };
    } finally {
      scanner.close();
    }
  }

  /** Returns the deadline for one slice, or undefined if the input or output can block, or user code sets the pace. */
  #sliceMs(chunks: readonly Chunk[]): number | undefined {
    if (chunks.some(isOneShot) || this.#context.output !== undefined || this.#task.map.code !== undefined)
      return undefined;
    const largest = chunks.reduce((limit, chunk) => {
      // The first part of a file may have to read all of it.
      return Math.max(
        limit,
        bytesOf(chunk) * (chunk.part?.count ?? 1) * (isStream(chunk) ? TYPICAL_COMPRESSION_RATIO : 1),
      );
    }, 0);
    return Math.round(this.#context.stallTimeoutMs * (1 + (SLICE_BYTES + largest) / BYTES_PER_STALL_TIMEOUT));
  }

  /** Has a helper scan from the shared list. Resolves with its groups, or with a ThreadDeath. */
  async #help(
    helper: HelperThread,
    chunks: readonly Chunk[],
    quota: Int32Array,
    thread: number,
  ): Promise<Helped | ThreadDeath> {
    const ledger = this.#ledger;
    const { map, needsZones } = this.#task;
    const { output } = this.#context;
    const request: ThreadRequest = {
      kind: "scan-shared",
      map,
      chunks,
      ledger: ledger.shared,
      thread,
      quota,
      needsZones,
      ...(output === undefined ? {} : { output }),
    };
    // The output's reader may block indefinitely, so stall detection is disabled while streaming.
    const outcome = await helper.run(request, () => (output === undefined ? ledger.stepsOf(thread) : monotonicMs()));
    return outcome instanceof Error ? { thread, error: outcome } : { helper, reply: outcome };
  }

  /** Adds the groups of the threads that finished, and recovers the work of those that died. */
  async #collect(
    chunks: readonly Chunk[],
    threads: readonly (ThreadDeath | Promise<Helped | ThreadDeath>)[],
  ): Promise<void> {
    const outcomes = await Promise.all(threads);
    this.#scannedAtMs = monotonicMs();
    const deaths: ThreadDeath[] = [];
    for (const outcome of outcomes) {
      if ("helper" in outcome) this.#groups.add(outcome.helper, outcome.reply);
      else deaths.push(outcome);
    }
    const [first] = deaths;
    if (first === undefined) return;
    if (this.#context.output !== undefined) throw first.error;
    await this.#recovery.recover(chunks, this.#ledger, deaths);
    // After a death, the calling thread finishes the query alone.
    this.#groups.merged();
  }

  /** Uses a helper, because only a helper's progress is monitored. */
  async #rescan(chunks: readonly Chunk[]): Promise<void> {
    if (chunks.length === 0) return;
    const quota = this.#begin(chunks, 1);
    await this.#collect(chunks, [this.#help(this.#context.takeHelper(), chunks, quota, OWN)]);
  }

  /** Repeats the whole scan after a thread died during the parallel finish. */
  async #scanAgain(death: ThreadDied): Promise<void> {
    await this.#rescan(this.#chunks);
    this.#countPassedOver();
    // The driver has already recorded the skipped ranges, so it would not report new ones.
    if (this.#recovery.skipped.length > 0) throw death;
  }
}
