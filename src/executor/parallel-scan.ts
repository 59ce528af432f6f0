/**
 * One scan of a process that scans on its own thread too. Threads that die, the own one included, lose what they had; it is
 * scanned again by fresh ones, but for the chunk that a thread was at: that one runs alone, in a child process.
 */

import type { ByteReader } from "../engine/byte-reader.js";
import type { ScanRange, ScanTask } from "../ports/executor.js";
import { monotonicMs } from "../runtime/clock.js";
import { isOneShot, isStream } from "../sources/open-reader.js";
import { type ChunkLedger, newLedger } from "./chunk-ledger.js";
import { bytesOf, type Chunk } from "./chunks.js";
import type { HelperThread } from "./helper-thread.js";
import { CrashRecovery, type ThreadDeath } from "./isolation/crash-recovery.js";
import { OwnDeadline } from "./isolation/own-deadline.js";
import type { SoloRuns } from "./isolation/solo-runs.js";
import type { ThreadDied } from "./isolation/thread-died.js";
import { isOperatingError, type ThreadReply, type ThreadRequest } from "./protocol.js";
import type { RowOutputOrder } from "./row-output.js";
import { makeQuota, quotaOf, type RowQuota } from "./row-quota.js";
import { ChunkScanner, USUAL_RATIO } from "./scanning.js";
import { ThreadGroups, type ThreadGroupsContext } from "./thread-groups.js";

const MIB = 1024 * 1024;
/** The calling thread's number in the ledger; helpers come after it. */
const OWN = 0;
/** What the calling thread scans under one deadline. */
const SLICE_BYTES = 64 * MIB;
/** What takes no longer than a thread's patience: a disk that is slower costs a retry in a thread whose steps are watched. */
const PATIENT_BYTES = 32 * MIB;
/** Threads end their parts of a scan within a chunk of each other; where files are streams, one may be at its own for long. */
const SOON_MS = 20;
export interface ParallelScanContext extends ThreadGroupsContext {
  readonly patienceMs: number;
  readonly takeHelper: () => HelperThread;
  /** One that has begun to read the range, for the calling thread. */
  readonly takeReader: (range: ScanRange) => ByteReader | undefined;
  readonly solos: () => Promise<SoloRuns>;
  readonly onProgress: (doneBytes: number) => void;
  /** Where rows are written as they come. What a thread has written cannot be taken back: one that dies ends the scan. */
  readonly output: RowOutputOrder | undefined;
}

/** A helper that has finished scanning. */
interface Helped {
  readonly helper: HelperThread;
  readonly reply: ThreadReply;
}

export class ParallelScan {
  readonly #crew: ParallelScanContext;
  /** Without its ranges, which take more memory than the chunks. */
  readonly #task: Pick<ScanTask, "map">;
  readonly #chunks: readonly Chunk[];
  readonly #totalBytes: number;
  readonly #groups: ThreadGroups;
  readonly #recovery: CrashRecovery;
  #ledger: ChunkLedger;
  #scannedAtMs = 0;
  #isCancelled = false;

  constructor(crew: ParallelScanContext, task: ScanTask, chunks: readonly Chunk[]) {
    this.#crew = crew;
    this.#task = { map: task.map };
    this.#chunks = chunks;
    this.#totalBytes = task.ranges.reduce((sum, range) => sum + range.end - range.start, 0);
    this.#recovery = new CrashRecovery(task, {
      solos: crew.solos,
      rescan: (lost) => this.#rescan(lost),
      absorb: (partial) => this.#groups.own.absorb(partial),
    });
    this.#groups = new ThreadGroups(crew, this.#recovery.skipped, (death) => this.#scanAgain(death));
    this.#ledger = newLedger(0, 0);
  }

  /** When every thread had answered, and their groups were still apart. */
  get scannedAtMs(): number {
    return this.#scannedAtMs;
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#ledger.cancel();
  }

  /** Scans with so many threads, the calling one among them. Throws what a scan throws. */
  async run(threads: number): Promise<ThreadGroups> {
    // The callers still hold the task's ranges: once they have returned, the memory is free.
    await undefined;
    const chunks = this.#chunks;
    const quota = this.#begin(chunks, threads);
    const helpers = Array.from({ length: threads - 1 }, () => this.#crew.takeHelper());
    const helped = helpers.map((helper, index) => this.#help(helper, chunks, quota, 1 + index));
    const own = this.#scanHere(chunks, quotaOf(this.#task.map, quota));
    for (const [index, helper] of helpers.entries()) if (this.#ledger.awaitAnswer(1 + index, SOON_MS)) helper.hear();
    if (own !== undefined) this.#groups.loseOwn();
    await this.#collect(chunks, own === undefined ? helped : [own, ...helped]);
    return this.#groups;
  }

  #begin(chunks: readonly Chunk[], threads: number): Int32Array {
    // Neighbouring chunks have the same hours and visitors, for which each thread of a report would make groups. Streams differ
    // too much in size for runs.
    const takesRuns = this.#task.map.also !== undefined && !chunks.some(isStream);
    this.#ledger = newLedger(chunks.length, threads, takesRuns);
    if (this.#isCancelled) this.#ledger.cancel();
    return makeQuota(chunks.length);
  }

  /** Scans until no chunk is left; returns what is lost if the thread may not go on. */
  #scanHere(chunks: readonly Chunk[], quota: RowQuota | undefined): ThreadDeath | undefined {
    const ledger = this.#ledger;
    const scanner = new ChunkScanner(this.#groups.own, ledger, OWN, this.#crew.takeReader, this.#crew.output);
    const deadline = new OwnDeadline();
    const sliceMs = this.#sliceMs(chunks);
    let ownBytes = 0;
    const slice = (): boolean =>
      scanner.scan(
        chunks,
        quota,
        {
          onDone: (chunk) => {
            ownBytes += bytesOf(chunk);
            this.#crew.onProgress(Math.min(this.#totalBytes, ownBytes + ledger.scannedMib * MIB));
          },
        },
        SLICE_BYTES,
      );
    try {
      let isMore = true;
      while (isMore) isMore = sliceMs === undefined ? slice() : deadline.run(sliceMs, slice);
      return undefined;
    } catch (error) {
      if (isOperatingError(error) || chunks.some(isOneShot) || this.#crew.output !== undefined) throw error;
      return { thread: OWN, error: error instanceof Error ? error : new Error(String(error)) };
    } finally {
      scanner.close();
    }
  }

  /** Undefined where nobody can say when the next byte comes. */
  #sliceMs(chunks: readonly Chunk[]): number | undefined {
    if (chunks.some(isOneShot) || this.#crew.output !== undefined) return undefined;
    const largest = chunks.reduce((most, chunk) => {
      return Math.max(most, bytesOf(chunk) * (isStream(chunk) ? USUAL_RATIO : 1));
    }, 0);
    return Math.round(this.#crew.patienceMs * (1 + (SLICE_BYTES + largest) / PATIENT_BYTES));
  }

  /** Puts a helper on the shared list; resolves with its groups, or with what is lost with it. */
  async #help(
    helper: HelperThread,
    chunks: readonly Chunk[],
    quota: Int32Array,
    thread: number,
  ): Promise<Helped | ThreadDeath> {
    const ledger = this.#ledger;
    const { map } = this.#task;
    const { output } = this.#crew;
    const request: ThreadRequest = {
      kind: "scan-shared",
      map,
      chunks,
      ledger: ledger.shared,
      thread,
      quota,
      ...(output === undefined ? {} : { output }),
    };
    // Whoever reads the output may take any time.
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
    if (this.#crew.output !== undefined) throw first.error;
    await this.#recovery.recover(chunks, this.#ledger, deaths);
    // After a death, the calling thread finishes the query alone.
    this.#groups.merged();
  }

  /** Uses a helper, because only a helper's progress is monitored. */
  async #rescan(chunks: readonly Chunk[]): Promise<void> {
    if (chunks.length === 0) return;
    const quota = this.#begin(chunks, 1);
    await this.#collect(chunks, [this.#help(this.#crew.takeHelper(), chunks, quota, OWN)]);
  }

  /** Repeats the whole scan after a thread died during the parallel finish. */
  async #scanAgain(death: ThreadDied): Promise<void> {
    await this.#rescan(this.#chunks);
    // The driver has already recorded the skipped ranges, so it would not report new ones.
    if (this.#recovery.skipped.length > 0) throw death;
  }
}
