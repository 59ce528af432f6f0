/**
 * One scan of a process that scans on its own thread too. Threads that die, the own one included, lose what they had; it is
 * scanned again by fresh ones, but for the chunk that a thread was at: that one runs alone, in a child process.
 */

import type { ByteReader } from "../engine/byte-reader.js";
import type { ScanRange, ScanTask } from "../ports/executor.js";
import { monotonicMs } from "../runtime/clock.js";
import { isOneShot, isStream } from "../sources/open-reader.js";
import { type ChunkLedger, newLedger } from "./chunk-ledger.js";
import { bytesOf, type Chunk, rangesOf } from "./chunks.js";
import type { HelperThread } from "./helper-thread.js";
import { OwnDeadline } from "./isolation/own-deadline.js";
import { pieceOf } from "./isolation/piece.js";
import type { SoloOutcome, SoloRuns } from "./isolation/solo-runs.js";
import type { ThreadDied } from "./isolation/thread-died.js";
import { isOperatingError, type ThreadReply, type ThreadRequest } from "./protocol.js";
import type { RowOutputOrder } from "./row-output.js";
import { makeQuota, quotaOf, type RowQuota } from "./row-quota.js";
import { ChunkScanner, USUAL_RATIO } from "./scanning.js";
import { ThreadGroups, type ThreadGroupsCrew } from "./thread-groups.js";

const MIB = 1024 * 1024;
/** The calling thread's number in the ledger; helpers come after it. */
const OWN = 0;
/** What the calling thread scans under one deadline. */
const SLICE_BYTES = 64 * MIB;
/** What takes no longer than a thread's patience: a disk that is slower costs a retry in a thread whose steps are watched. */
const PATIENT_BYTES = 32 * MIB;
/** Threads end their parts of a scan within a chunk of each other; where files are streams, one may be at its own for long. */
const SOON_MS = 20;
/** Threads that die more often over one scan do not die of its bytes. */
const MAX_DEATHS = 8;

export interface ParallelScanContext extends ThreadGroupsCrew {
  readonly patienceMs: number;
  readonly takeHelper: () => HelperThread;
  /** One that has begun to read the range, for the calling thread. */
  readonly takeReader: (range: ScanRange) => ByteReader | undefined;
  readonly solos: () => Promise<SoloRuns>;
  readonly onProgress: (doneBytes: number) => void;
  /** Where rows are written as they come. What a thread has written cannot be taken back: one that dies ends the scan. */
  readonly output: RowOutputOrder | undefined;
}

/** A helper that has done its part. */
interface Helped {
  readonly helper: HelperThread;
  readonly reply: ThreadReply;
}

/** What a thread left behind that died: chunks to scan again, and the one that it was at. */
interface Loss {
  readonly chunks: readonly Chunk[];
  readonly suspect: ScanRange | undefined;
  readonly error: Error;
}

export class ParallelScan {
  readonly #crew: ParallelScanContext;
  /** Without its ranges, which take more memory than the chunks. */
  readonly #task: Pick<ScanTask, "work" | "map">;
  readonly #chunks: readonly Chunk[];
  readonly #totalBytes: number;
  readonly #groups: ThreadGroups;
  #ledger: ChunkLedger;
  #deaths = 0;
  #scannedAtMs = 0;
  #isCancelled = false;

  constructor(crew: ParallelScanContext, task: ScanTask, chunks: readonly Chunk[]) {
    this.#crew = crew;
    this.#task = { work: task.work, map: task.map };
    this.#chunks = chunks;
    this.#totalBytes = task.ranges.reduce((sum, range) => sum + range.end - range.start, 0);
    this.#groups = new ThreadGroups(crew, (death) => this.#scanAgain(death));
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
    const losses: Loss[] = [];
    const quota = this.#begin(chunks, threads);
    const helpers = Array.from({ length: threads - 1 }, () => this.#crew.takeHelper());
    const helped = helpers.map((helper, index) => this.#help(helper, chunks, quota, 1 + index));
    const own = this.#scanHere(chunks, quotaOf(this.#task.map, quota));
    for (const [index, helper] of helpers.entries()) if (this.#ledger.awaitAnswer(1 + index, SOON_MS)) helper.hear();
    if (own !== undefined) {
      this.#groups.loseOwn();
      losses.push(own);
    }
    losses.push(...(await this.#absorb(helped)));
    losses.push(...this.#untaken(chunks, losses[0]));
    await this.#recover(losses);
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
  #scanHere(chunks: readonly Chunk[], quota: RowQuota | undefined): Loss | undefined {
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
      return this.#lossOf(chunks, ledger, OWN, error instanceof Error ? error : new Error(String(error)));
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
  ): Promise<Helped | Loss> {
    const ledger = this.#ledger;
    const { map } = this.#task;
    const { output } = this.#crew;
    const request: ThreadRequest = {
      kind: "scan-shared",
      task: thread,
      map,
      chunks,
      ledger: ledger.shared,
      thread,
      quota,
      ...(output === undefined ? {} : { output }),
    };
    // Whoever reads the output may take any time.
    const outcome = await helper.run(request, () => (output === undefined ? ledger.stepsOf(thread) : monotonicMs()));
    return outcome instanceof Error ? this.#lossOf(chunks, ledger, thread, outcome) : { helper, reply: outcome };
  }

  /** Takes over the groups of the helpers; returns what is lost of others. */
  async #absorb(helped: readonly Promise<Helped | Loss>[]): Promise<readonly Loss[]> {
    const losses: Loss[] = [];
    const outcomes = await Promise.all(helped);
    this.#scannedAtMs = monotonicMs();
    for (const outcome of outcomes) {
      if ("helper" in outcome) this.#groups.add(outcome.helper, outcome.reply);
      else losses.push(outcome);
    }
    return losses;
  }

  #lossOf(chunks: readonly Chunk[], ledger: ChunkLedger, thread: number, error: Error): Loss {
    const current = ledger.currentOf(thread);
    const others = ledger.takenBy(thread).filter((chunk) => chunk !== current);
    const lost = others.flatMap((index) => chunks[index] ?? []);
    const suspect = current === undefined ? undefined : chunks[current];
    // Of several files one is to blame: the next thread takes each by itself.
    if (suspect?.behind !== undefined) return { chunks: [...lost, ...rangesOf(suspect)], suspect: undefined, error };
    return { chunks: lost, suspect, error };
  }

  /** What was left on the list because threads died. */
  #untaken(chunks: readonly Chunk[], loss: Loss | undefined): readonly Loss[] {
    const untaken = loss === undefined ? [] : this.#ledger.untaken;
    if (loss === undefined || untaken.length === 0) return [];
    return [{ chunks: untaken.flatMap((index) => chunks[index] ?? []), suspect: undefined, error: loss.error }];
  }

  /** Scans again what was lost, in a helper whose steps are watched, and suspects alone. */
  async #recover(losses: readonly Loss[]): Promise<void> {
    const lost = losses.flatMap((loss) => loss.chunks);
    const suspects = losses.flatMap((loss) => loss.suspect ?? []);
    const [first] = losses;
    if (first === undefined) return;
    if (this.#crew.output !== undefined) throw first.error;
    this.#deaths += losses.length;
    if (this.#deaths > MAX_DEATHS) throw first.error;
    if (lost.length > 0) {
      const quota = this.#begin(lost, 1);
      const again = await this.#absorb([this.#help(this.#crew.takeHelper(), lost, quota, OWN)]);
      await this.#recover([...again, ...this.#untaken(lost, again[0])]);
    }
    for (const suspect of suspects) await this.#runAlone(suspect);
    // After a death nothing more is asked of threads.
    this.#groups.merged();
  }

  /** Everything, after a thread died that had found a part of it. */
  async #scanAgain(death: ThreadDied): Promise<void> {
    await this.#recover([{ chunks: this.#chunks, suspect: undefined, error: death }]);
    // Nobody asks any more what was left out.
    if (this.#groups.skipped.length > 0) throw death;
  }

  async #runAlone(chunk: ScanRange): Promise<void> {
    const piece = pieceOf(this.#task.work, chunk);
    const solos = await this.#crew.solos();
    const outcome = await new Promise<SoloOutcome>((resolve) => {
      solos.run(piece, this.#task.map, chunk, resolve);
    });
    if (outcome.kind === "failed") throw outcome.error;
    if (outcome.kind === "partial") this.#groups.own.absorb(outcome.partial);
    else this.#groups.skip({ file: chunk.fileIndex, start: chunk.start, end: chunk.end });
  }
}
