/** Scans file ranges into an accumulator. Used by both worker threads and the main thread. */

import { assert } from "../base/assert.js";
import { CONTENT_DIGEST } from "../base/canonical-json.js";
import { TYPICAL_COMPRESSION_RATIO } from "../base/compression-ratio.js";
import { getOrCreate } from "../base/get-or-create.js";
import type { ByteReader, Kernels, MemoryBudget } from "../engine/front/bytes.js";
import {
  type Accumulator,
  type ScanAccumulator,
  type ScanEvents,
  VertexAccumulator,
} from "../engine/front/execution.js";
import type { MapPlan } from "../engine/plan.js";
import type { RangeStats } from "../engine/plan-time.js";
import type { ScanRange, ZoneStats } from "../ports/executor.js";
import { expectChunks } from "../sources/objects/read-ahead.js";
import { isSameFile, isStream, openReader } from "../sources/reading/open-reader.js";
import { ParquetReader } from "../sources/reading/parquet-reader.js";
import type { ChunkLedger } from "./chunk-ledger.js";
import { bytesOf, type Chunk, rangesOf } from "./chunks.js";
import { RowOutput, type RowOutputOrder } from "./row-output.js";
import type { RowQuota } from "./row-quota.js";

/** Thrown to abort a scan that its caller has canceled. */
class ScanCancelled extends Error {
  readonly code = "cancelled";
  constructor() {
    super("The scan was canceled");
    this.name = "ScanCancelled";
  }
}

/** Records progress for the watchdog. Throws {@link ScanCancelled} if the ledger is canceled. */
export function reportStep(ledger: ChunkLedger, thread: number): void {
  ledger.step(thread);
  if (ledger.isCancelled) throw new ScanCancelled();
}

/** `tail` scans many chunks with one plan. */
const planTexts = new WeakMap<MapPlan, string>();

/** The table of a JOIN can have megabytes. */
const textOf = (map: MapPlan): string => JSON.stringify(map, (_, value) => value?.[CONTENT_DIGEST] ?? value);

/** Holds a thread's accumulator. Its table is in kernel memory, and is reused across tasks with the same plan. */
export class ThreadAccumulator {
  readonly kernels: Kernels;
  #budget: MemoryBudget | undefined;
  #current: Accumulator | undefined;
  /** The current accumulator's plan, as JSON. Multi-query plans are long and are sent with every task. */
  #plan = "";

  /** Without a budget, all groups stay in memory. */
  constructor(kernels: Kernels, budget?: MemoryBudget) {
    this.kernels = kernels;
    this.#budget = budget;
  }

  /** The size of the kernels' memory, which never shrinks. */
  get memoryBytes(): number {
    return this.kernels.memory.bytes.length;
  }

  /** Sets the budget for subsequent calls to `begin`. */
  setBudget(budget: MemoryBudget): void {
    this.#budget = budget;
    this.#current = undefined;
  }

  /** The accumulator that `begin` last returned. */
  get current(): Accumulator {
    assert(this.#current !== undefined, "a thread's groups are requested only after a scan");
    return this.#current;
  }

  /** Whether `begin` would reuse what it has compiled. */
  isPreparedFor(map: MapPlan): boolean {
    return this.#plan === getOrCreate(planTexts, map, textOf);
  }

  /** Returns an empty accumulator for the plan, and invalidates any accumulator returned earlier. */
  begin(map: MapPlan): Accumulator {
    const plan = getOrCreate(planTexts, map, textOf);
    if (this.#current !== undefined && this.#plan === plan) {
      this.#current.reset();
      return this.#current;
    }
    this.#budget?.space.clear();
    this.#current = new VertexAccumulator(this.kernels, map, undefined, this.#budget);
    this.#plan = plan;
    return this.#current;
  }
}

/** Per-chunk callbacks of a scan. */
export interface ChunkEvents {
  /** Called before a chunk is scanned. */
  onBegin?(chunk: ScanRange): void;
  /** Reports how many bytes of the chunk have been read. */
  onProgress?(doneBytes: number): void;
  onDone?(chunk: ScanRange): void;
  /** Whether to leave the remaining chunks. */
  isStopped?(): boolean;
  /** See {@link ScanEvents}. */
  onSeen?(chunk: ScanRange, stats: RangeStats): void;
}

/** Returns a {@link ChunkEvents.onSeen} that appends to `seen`. */
export const collectZones =
  (seen: ZoneStats[]) =>
  ({ fileIndex, start, end }: ScanRange, stats: RangeStats): void =>
    void seen.push({ fileIndex, start, end, ...stats });

/** Scans chunks on one thread. Keeps a file open across consecutive chunks. */
export class ChunkScanner {
  readonly #accumulator: ScanAccumulator;
  readonly #ledger: ChunkLedger;
  readonly #thread: number;
  #reader: ByteReader | undefined;
  #source: ScanRange | undefined;
  readonly #takeReader: (range: ScanRange) => ByteReader | undefined;
  readonly #output: RowOutput | undefined;

  /**
   * `thread` is the thread's number in the ledger. `takeReader` may supply a reader that has already started on a
   * range. If `order` is given, rows are streamed to it.
   */
  constructor(
    accumulator: ScanAccumulator,
    ledger: ChunkLedger,
    thread: number,
    takeReader: (range: ScanRange) => ByteReader | undefined = () => undefined,
    order?: RowOutputOrder,
  ) {
    if (order !== undefined) {
      const writer = accumulator.rowWriter(order.finish, order.format);
      this.#output = new RowOutput(order, writer, ledger, thread);
    }
    this.#accumulator = accumulator;
    this.#ledger = ledger;
    this.#thread = thread;
    this.#takeReader = takeReader;
  }

  /**
   * Takes chunks from the shared list until it is empty, the row quota is met, or `budgetBytes` have been scanned.
   * Returns true only in the last case. Throws {@link ScanCancelled} if the ledger is canceled.
   */
  scan(
    chunks: readonly Chunk[],
    quota: RowQuota | undefined,
    events: ChunkEvents,
    budgetBytes = Number.POSITIVE_INFINITY,
  ): boolean {
    let scannedBytes = 0;
    while (scannedBytes < budgetBytes) {
      const index = this.#ledger.take(this.#thread);
      const chunk = index === undefined ? undefined : chunks[index];
      if (index === undefined || chunk === undefined || quota?.isBeyond(index) === true || events.isStopped?.()) {
        this.#accumulator.endScan();
        this.#ledger.rest(this.#thread);
        return false;
      }
      events.onBegin?.(chunk);
      expectChunks(chunks, index, this.#ledger.endOfRun(this.#thread));
      // Files that share a chunk are too small for a summary.
      const onSeen = chunk.following === undefined ? events.onSeen : undefined;
      const output = this.#output;
      const rows = this.#scanChunk(chunk, {
        onProgress: (doneBytes) => {
          reportStep(this.#ledger, this.#thread);
          events.onProgress?.(isStream(chunk) ? streamProgress(chunk, doneBytes) : doneBytes);
        },
        ...(onSeen === undefined ? {} : { onSeen: (stats) => onSeen(chunk, stats) }),
        ...(quota === undefined ? {} : { isEnough: (answered) => quota.isEnough(index, answered) }),
        ...(output && { isEnough: () => output.note(index) }),
      });
      output?.end(index);
      quota?.note(index, rows);
      scannedBytes += bytesOf(chunk);
      events.onDone?.(chunk);
    }
    this.#ledger.rest(this.#thread);
    return true;
  }

  #scanChunk(range: Chunk, events: ScanEvents): number {
    if (this.#ledger.isCancelled) throw new ScanCancelled();
    if (range.following === undefined) {
      return this.#accumulator.scan(this.#readerOf(range), isStream(range) ? endless(range) : range, events);
    }
    return this.#accumulator.scanFiles(rangesOf(range), openReader, events);
  }

  close(): void {
    expectChunks([], 0, 0);
    this.#closeReader();
  }

  #closeReader(): void {
    this.#reader?.close();
    this.#reader = undefined;
    this.#source = undefined;
  }

  #readerOf(range: Chunk): ByteReader {
    if (
      this.#reader !== undefined &&
      this.#source !== undefined &&
      isSameFile(this.#source, range) &&
      (range.encoding !== "parquet" || range.fileIndex === this.#source.fileIndex)
    )
      return this.#reader;
    this.#closeReader();
    const memoryBytes = this.#accumulator.budgetBytes;
    this.#reader =
      range.encoding === "parquet"
        ? new ParquetReader(
            range,
            this.#accumulator.keysReadIn(range),
            range.part ?? { columnBytes: memoryBytes, textBytes: memoryBytes },
          )
        : (this.#takeReader(range) ?? openReader({ ...range, memoryBytes }));
    this.#source = range;
    return this.#reader;
  }
}

/**
 * Estimates how many bytes of a stream correspond to `textBytes` of decoded text. The estimate always increases and
 * never exceeds the stream's size. The decoder's position is not used, because it reads ahead.
 */
function streamProgress({ start, end }: ScanRange, textBytes: number): number {
  const size = end - start;
  return size === 0 ? 0 : size * (1 - Math.exp(-textBytes / (TYPICAL_COMPRESSION_RATIO * size)));
}

/** A stream is read to its end, regardless of its nominal length in the job's tree. */
const endless = (range: ScanRange): ScanRange => ({
  ...range,
  end: Number.POSITIVE_INFINITY,
  scanSize: Number.POSITIVE_INFINITY,
});
