/**
 * The executor for local queries. The calling thread scans, and helper threads join it if the input is large enough to
 * justify their startup cost. Groups stay in each thread's shared memory and are merged block by block into the calling
 * thread's table. Partials are encoded only on request.
 */

import { closeSync } from "node:fs";
import { tmpdir } from "node:os";
import { TYPICAL_COMPRESSION_RATIO } from "../base/compression-ratio.js";
import { type ByteReader, compileKernels, Kernels, type SpillHandle } from "../engine/front/bytes.js";
import {
  type Accumulator,
  type Answers,
  allResults,
  type GroupedAnswer,
  type QueryWorkspaces,
  type UnparsedLine,
} from "../engine/front/execution.js";
import { keepsNewest, type MapPlan, type QueryPlan } from "../engine/plan.js";
import type { LazyResultTable } from "../job/result.js";
import type { Cancel } from "../ports/clock.js";
import type { Executor, PartialHandle, ScanTask, TaskEvents } from "../ports/executor.js";
import type { PartialSource } from "../ports/stored-partial.js";
import { monotonicMs } from "../runtime/clock.js";
import { threadMemoryBytes, threadsWithin } from "../runtime/memory-size.js";
import { MIN_BYTES_PER_THREAD } from "../runtime/prestarted-threads.js";
import { SpillFile } from "../runtime/spill-file.js";
import { isOneShot, isSameFile, isStream, openReader } from "../sources/reading/open-reader.js";
import { chunksOf, fromTheEnd, joinFiles, partCountOf, partsOf, type ScanSource } from "./chunks.js";
import { canGrow, type GroupStore, GrowingGroups } from "./growing-groups.js";
import { HelperThread } from "./helper-thread.js";
import type { SoloRuns } from "./isolation/solo-runs.js";
import { ParallelScan, type ParallelScanContext } from "./parallel-scan.js";
import type { ThreadMemory } from "./protocol.js";
import type { RowOutputOrder } from "./row-output.js";
import { ThreadAccumulator } from "./scanning.js";
import { SEALED_SLICES } from "./sealed-slices.js";
import { ThreadStageWorkspaces } from "./stage-workspaces.js";
import { absorbAll } from "./stored-partials.js";
import { ThreadGroups } from "./thread-groups.js";
import { THREAD_PROGRAM, type ThreadProgram } from "./thread-program.js";

const SPILL_REMEDY = "free some space, set TMPDIR to another directory";
/** Minimum time between progress reports to the driver, which steps its cores for each. A chunk can take one millisecond. */
const PROGRESS_MS = 50;

class MergedPartial implements PartialHandle {
  readonly accumulator: Accumulator;
  constructor(accumulator: Accumulator) {
    this.accumulator = accumulator;
  }
  encoded(): Uint8Array {
    return this.accumulator.seal();
  }
}

/** Returns the number of threads worth using for a scan, up to the given maximum, and the chunks to scan, in order. */
export function scanShape<Source extends ScanSource>(
  ranges: readonly Source[],
  maxThreads: number,
): { readonly threads: number; readonly chunks: readonly Source[] } {
  return { threads: 1 + helpersFor(ranges, (range) => range, maxThreads), chunks: chunksOf(ranges) };
}

/** Reports scan events to the pool's owner, in addition to the caller that submitted the task. */
export interface PoolObserver {
  onProgress(doneBytes: number): void;
  onFailed(error: Error): void;
  /** Called just before the result table is delivered. */
  onFinished(result: LocalRunResult): void;
}

/** What a local query produces in addition to its result table. */
export interface LocalRunResult {
  /** The results of the queries that shared the scan. */
  readonly also: readonly GroupedAnswer[];
  readonly stats: {
    readonly threads: number;
    readonly groups: number;
    readonly spilledBytes: number;
    /** See `ScanTask.oldBytes`. */
    readonly oldBytes: number;
    /** Wall time of the scan. */
    readonly scanMs: number;
    /** Wall time of merging the threads' groups. */
    readonly mergeMs: number;
  };
}

export class LocalPool implements Executor {
  readonly threads: number;
  readonly slices = SEALED_SLICES;
  /** Where the next scan streams its rows, if the plan allows streaming. */
  output: RowOutputOrder | undefined;
  /** See `MemoryBudget.listedBytes`. It applies to each thread, and must be set before any has started. */
  listedBytes: number | undefined;
  /** Cache that may hold the groups of an earlier scan. This scan's groups are added to it when the pool is closed. */
  groupStore: GroupStore | undefined;
  #growing: { readonly map: MapPlan; readonly groups: GrowingGroups } | undefined;
  #scanStats = { threads: 1, scanMs: 0 };
  #oldBytes = 0;
  #lastFound: ThreadGroups | undefined;
  #observer: PoolObserver | undefined;
  readonly #kernels: WebAssembly.Module;
  readonly #program: ThreadProgram;
  readonly #helpers: HelperThread[] = [];
  /** Helpers that have started but have no work yet. */
  readonly #waiting: HelperThread[] = [];
  /** An early reader for the first file, if it is encoded, because decoding takes longer than scanning. */
  #begun: { readonly source: ScanSource; readonly reader: ByteReader } | undefined;
  #solos: SoloRuns | undefined;
  #accumulators: ThreadAccumulator;
  readonly #memoryBytes: number;
  #workspaces: ThreadStageWorkspaces | undefined;
  readonly #space: SpillFile;
  /** The helpers' spill files, which may be read after the helpers have exited. */
  readonly #helperFiles = new Set<SpillHandle>();
  #helperSpilledBytes = 0;

  /**
   * `memoryBytes` is the total budget for the groups of all threads. If the query has later stages, half is reserved
   * for them. The calling thread overwrites the memory of `kernels`.
   */
  constructor(
    threads: number,
    memoryBytes: number,
    hasSteps = false,
    program: ThreadProgram = THREAD_PROGRAM,
    kernels = Kernels.instantiate(),
  ) {
    this.threads = threadsWithin(memoryBytes, threads);
    this.#program = program;
    this.#memoryBytes = hasSteps ? Math.floor(memoryBytes / 2) : memoryBytes;
    this.#kernels = compileKernels();
    this.#space = new SpillFile(tmpdir(), SPILL_REMEDY);
    this.#accumulators = new ThreadAccumulator(kernels);
  }

  /** The calling thread's kernels. */
  get kernels(): Kernels {
    return this.#accumulators.kernels;
  }

  /** Whether helpers or later stages have allocated memory too. */
  get hasOtherMemory(): boolean {
    return this.#helpers.length > 0 || this.#workspaces !== undefined;
  }

  /** Starts the threads that a scan of these inputs will need, so that they are ready when planning ends. */
  expect<Input>(inputs: readonly Input[], sourceOf: (input: Input) => ScanSource): void {
    const count = helpersFor(inputs, sourceOf, this.threads);
    const memoryBytes = threadMemoryBytes(this.#memoryBytes, 1 + count);
    const [first] = inputs.slice(0, 1).map(sourceOf);
    // Only the plan shows which columns of Parquet to decode.
    if (first?.encoding !== undefined && first.encoding !== "parquet" && first.locator.object === undefined) {
      this.#begun = {
        source: first,
        reader: openReader({ ...first, scanSize: first.end, memoryBytes }),
      };
    }
    for (let helper = 0; helper < count; helper += 1) this.#waiting.push(this.#startHelper(memoryBytes));
  }

  /** The first unparsed line of the last scan. */
  get firstUnparsed(): UnparsedLine | undefined {
    return (this.#lastFound?.own ?? this.#growing?.groups.accumulator)?.firstUnparsed;
  }

  /** Total bytes spilled to disk. */
  get #spilledBytes(): number {
    return this.#space.length + this.#helperSpilledBytes + (this.#workspaces?.spilledBytes ?? 0);
  }

  scan(task: ScanTask, events: TaskEvents<PartialHandle>): Cancel {
    if (task.needsZones === "only") return this.#scanForZones(task, events);
    this.#oldBytes = task.oldBytes ?? 0;
    const { map } = task;
    const grown = this.#grownFor(task);
    if (grown !== undefined) return this.#answer(events, () => new MergedPartial(grown));
    const keptRanges = this.groupStore !== undefined && canGrow(task) ? task.ranges : undefined;
    const { threads, chunks: whole } = scanShape(task.ranges, this.threads);
    const memory = {
      columnBytes: threadMemoryBytes(this.#memoryBytes, threads),
      textBytes: threadMemoryBytes(this.#memoryBytes, Math.min(threads, whole.length)),
    };
    const chunks = threads === 1 ? whole : whole.flatMap((chunk) => partsOf(chunk, memory));
    const ordered = joinFiles(keepsNewest(map) ? fromTheEnd(chunks) : chunks);
    const scan = new ParallelScan(this.#scanContext(task, threads, events), task, ordered);
    const startedMs = monotonicMs();
    scan
      .run(threads)
      .then((groups) => (keptRanges === undefined ? groups : this.#keep(map, keptRanges, groups)))
      .then(
        (groups) => {
          this.#scanStats = { threads, scanMs: scan.scannedAtMs - startedMs };
          this.#lastFound = groups;
          events.onDone(groups);
        },
        (error: Error) => this.#fail(events, error),
      );
    return () => scan.cancel();
  }

  /** Such a scan is not the query's, so it writes no rows and caches no groups. The query's own scan reports any error. */
  #scanForZones(task: ScanTask, events: TaskEvents<PartialHandle>): Cancel {
    const { threads, chunks } = scanShape(task.ranges, this.threads);
    const scan = new ParallelScan({ ...this.#scanContext(task, threads, events), output: undefined }, task, chunks);
    scan.run(threads).then(events.onDone, events.onFailed);
    return () => scan.cancel();
  }

  /**
   * Updates the cached groups for the task and returns them. Returns undefined if there are none or they cannot be
   * updated.
   */
  #grownFor({ map, ranges }: ScanTask): Accumulator | undefined {
    const groups = this.groupStore?.take(map);
    if (groups?.grow(ranges) !== true) {
      groups?.settle();
      return undefined;
    }
    this.#growing = { map, groups };
    return groups.accumulator;
  }

  /** Merges the groups of all threads so that they can be cached. Throws a SpillError. */
  #keep(map: MapPlan, ranges: ScanTask["ranges"], found: ThreadGroups): ThreadGroups {
    if (found.skipped.length > 0) return found;
    this.#growing = { map, groups: new GrowingGroups(found.merged(), this.#space, ranges) };
    // Otherwise the next accumulator would reuse the memory that holds these groups.
    this.#accumulators = new ThreadAccumulator(Kernels.instantiate(this.#kernels));
    return found;
  }

  merge(map: MapPlan, partials: readonly PartialSource[], events: TaskEvents<PartialHandle>): Cancel {
    return this.#answer(events, () => {
      const accumulator = this.#accumulators.begin(map);
      absorbAll(accumulator, partials);
      return new MergedPartial(accumulator);
    });
  }

  /** The result rows are valid until the pool is closed or reused. */
  finish(plan: QueryPlan, root: PartialHandle | readonly PartialSource[], events: TaskEvents<LazyResultTable>): Cancel {
    const finish = async (): Promise<Answers> =>
      root instanceof ThreadGroups
        ? await root.finish(plan, this.#openWorkspaces)
        : allResults(plan, this.#groupsOf(root, plan.map), this.#openWorkspaces);
    finish().then(
      ({ table, groups, also = [] }) => {
        const mergeMs = this.#lastFound?.mergeMs ?? 0;
        this.#observer?.onFinished({
          also,
          stats: { ...this.#scanStats, groups, spilledBytes: this.#spilledBytes, mergeMs, oldBytes: this.#oldBytes },
        });
        events.onDone(table);
      },
      (error: Error) => this.#fail(events, error),
    );
    return () => {};
  }

  observe(observer: PoolObserver): void {
    this.#observer = observer;
  }

  close(): void {
    const growing = this.#growing;
    if (growing?.groups.settle() === true && this.#spilledBytes === 0)
      this.groupStore?.put(growing.map, growing.groups);
    this.#solos?.close();
    this.#begun?.reader.close();
    for (const helper of this.#helpers) helper.close();
    for (const file of this.#helperFiles) closeSync(file);
    this.#helperFiles.clear();
    this.#space.close();
    this.#workspaces?.close();
  }

  /** Runs `compute` synchronously. An error, such as a sum that overflows, is reported as a task failure. */
  #answer<Result>(events: TaskEvents<Result>, compute: () => Result): Cancel {
    let result: Result;
    try {
      result = compute();
    } catch (error) {
      this.#fail(events, error instanceof Error ? error : new Error(String(error)));
      return () => {};
    }
    events.onDone(result);
    return () => {};
  }

  #fail(events: TaskEvents<never>, error: Error): void {
    this.#growing?.groups.settle();
    this.#growing = undefined;
    this.#observer?.onFailed(error);
    events.onFailed(error);
  }

  readonly #openWorkspaces = (): QueryWorkspaces => {
    this.#workspaces ??= new ThreadStageWorkspaces(this.#kernels, memoryOf(Math.floor(this.#memoryBytes / 2)));
    return this.#workspaces;
  };

  #groupsOf(partial: PartialHandle | readonly PartialSource[], map: MapPlan): Accumulator {
    if (partial instanceof MergedPartial) return partial.accumulator;
    const accumulator = this.#accumulators.begin(map);
    absorbAll(accumulator, "encoded" in partial ? [partial.encoded()] : partial);
    return accumulator;
  }

  #scanContext({ map }: ScanTask, threads: number, events: TaskEvents<PartialHandle>): ParallelScanContext {
    const memoryBytes = threadMemoryBytes(this.#memoryBytes, threads);
    const budget = { bytes: memoryBytes, listedBytes: this.listedBytes, space: this.#space };
    this.#accumulators.setBudget(budget);
    let reportedMs = Number.NEGATIVE_INFINITY;
    return {
      stallTimeoutMs: this.#program.stallTimeoutMs,
      memoryBytes,
      takeReader: (range) => {
        const begun = this.#begun;
        const reader = begun !== undefined && isSameFile(begun.source, range) ? begun.reader : undefined;
        if (reader !== undefined) this.#begun = undefined;
        return reader;
      },
      takeHelper: () => this.#waiting.pop() ?? this.#startHelper(memoryBytes),
      accumulator: (isFresh: boolean) => {
        if (isFresh) this.#accumulators = new ThreadAccumulator(Kernels.instantiate(this.#kernels), budget);
        return this.#accumulators.begin(map);
      },
      adoptSpilled: (spilled) => {
        for (const { handle, partEnds } of spilled.flat()) {
          this.#helperFiles.add(handle);
          this.#helperSpilledBytes += partEnds.at(-1) ?? 0;
        }
      },
      output: this.output,
      solos: () => this.#openSolos(memoryBytes),
      onProgress: (doneBytes) => {
        this.#observer?.onProgress(doneBytes);
        if (monotonicMs() - reportedMs < PROGRESS_MS) return;
        reportedMs = monotonicMs();
        events.onProgress?.(doneBytes);
      },
    };
  }

  #startHelper(memoryBytes: number): HelperThread {
    const memory = { ...memoryOf(memoryBytes), listedBytes: this.listedBytes };
    const helper = new HelperThread(this.#program, { kernels: this.#kernels, memory });
    this.#helpers.push(helper);
    return helper;
  }

  /** Imported only after a thread has died, because module loading dominates the run time of a short query. */
  async #openSolos(memoryBytes: number): Promise<SoloRuns> {
    const [{ SoloRuns }, { SuspectRegistry }] = await Promise.all([
      import("./isolation/solo-runs.js"),
      import("./isolation/suspect-registry.js"),
    ]);
    this.#solos ??= new SoloRuns(this.#program, memoryOf(memoryBytes), new SuspectRegistry());
    return this.#solos;
  }
}

const memoryOf = (bytes: number): ThreadMemory => ({ bytes, directory: tmpdir(), wayOut: SPILL_REMEDY });

/** Returns the number of helper threads that justify their startup cost. */
function helpersFor<Input>(inputs: readonly Input[], sourceOf: (input: Input) => ScanSource, threads: number): number {
  let textBytes = 0;
  let pieces = 0;
  for (const input of inputs) {
    const source = sourceOf(input);
    if (isOneShot(source)) return 0;
    textBytes += (source.end - source.start) * (source.encoding === undefined ? 1 : TYPICAL_COMPRESSION_RATIO);
    pieces += isStream(source) ? partCountOf(source) : Number.POSITIVE_INFINITY;
  }
  const affordable = Math.floor(textBytes / MIN_BYTES_PER_THREAD) - 1;
  return Math.max(0, Math.min(threads, pieces, affordable + 1) - 1);
}
