/** What every scanning thread does, worker or main: ranges of files into one accumulator. */

import { assert } from "../base/assert.js";
import type { Accumulator, ScanAccumulator } from "../engine/accumulator.js";
import type { ByteReader } from "../engine/byte-reader.js";
import type { Kernels } from "../engine/kernels/kernels.js";
import type { MapPlan } from "../engine/plan.js";
import type { Sight } from "../engine/plan-time.js";
import type { ScanEvents } from "../engine/scan-events.js";
import type { MemoryBudget } from "../engine/spill-space.js";
import { VertexAccumulator } from "../engine/vertex-accumulator.js";
import type { ScanRange } from "../ports/executor.js";
import { isSameFile, isStream, openReader } from "../sources/open-reader.js";
import type { ChunkLedger } from "./chunk-ledger.js";
import { bytesOf, type Chunk, rangesOf } from "./chunks.js";
import { RowOutput, type RowOutputOrder } from "./row-output.js";
import type { RowQuota } from "./row-quota.js";

/** Thrown out of a scan whose asker went away. */
class ScanCancelled extends Error {
  readonly code = "cancelled";
  constructor() {
    super("The scan was cancelled");
    this.name = "ScanCancelled";
  }
}

/** One accumulator a thread: the kernels' memory is its table, and is kept warm between tasks of one plan. */
export class ThreadAccumulator {
  readonly #kernels: Kernels;
  #budget: MemoryBudget | undefined;
  #current: Accumulator | undefined;
  /** The plan of the current one, as JSON: plans of several queries are long, and come with each task. */
  #plan = "";

  /** Without a budget, all groups stay in memory. */
  constructor(kernels: Kernels, budget?: MemoryBudget) {
    this.#kernels = kernels;
    this.#budget = budget;
  }

  /** The size of the kernels' memory, which never shrinks. */
  get memoryBytes(): number {
    return this.#kernels.memory.bytes.length;
  }

  /** Of what is begun from now on. */
  setBudget(budget: MemoryBudget): void {
    this.#budget = budget;
    this.#current = undefined;
  }

  /** What was begun last, with what came in since. */
  get current(): Accumulator {
    assert(this.#current !== undefined, "a thread is asked for its groups after it has scanned");
    return this.#current;
  }

  /** An empty accumulator for the plan. What an earlier call returned is void. */
  begin(map: MapPlan): Accumulator {
    const plan = JSON.stringify(map);
    if (this.#current !== undefined && this.#plan === plan) {
      this.#current.reset();
      return this.#current;
    }
    this.#budget?.space.clear();
    this.#current = new VertexAccumulator(this.#kernels, map, undefined, this.#budget);
    this.#plan = plan;
    return this.#current;
  }
}

/** What a scan tells of its chunks. */
export interface ChunkEvents {
  /** Before a chunk is begun. */
  onBegin?(chunk: ScanRange): void;
  /** Bytes of the chunk that were read. */
  onProgress?(chunk: ScanRange, doneBytes: number): void;
  onDone?(chunk: ScanRange): void;
  /** See {@link ScanEvents}. */
  onSeen?(chunk: ScanRange, sight: Sight): void;
}

/** One thread's part in a scan. Opens each file once for as long as consecutive chunks read it. */
export class ChunkScanner {
  readonly #accumulator: ScanAccumulator;
  readonly #ledger: ChunkLedger;
  readonly #thread: number;
  #reader: ByteReader | undefined;
  #source: ScanRange | undefined;
  readonly #takeReader: (range: ScanRange) => ByteReader | undefined;
  readonly #output: RowOutput | undefined;

  /**
   * `thread` is its number in the ledger; `takeReader` may have a reader that has begun to read a range; rows are written to
   * `order` where there is one.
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
   * Takes chunks off the shared list until it is empty, the quota of rows is filled, or more than `budgetBytes` were
   * scanned: true in the last case alone. Throws {@link ScanCancelled} once the ledger says so.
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
      if (index === undefined || chunk === undefined || quota?.isBeyond(index) === true) {
        this.#ledger.rest(this.#thread);
        return false;
      }
      events.onBegin?.(chunk);
      const { onSeen } = events;
      const rows = this.#scanChunk(chunk, (doneBytes) => events.onProgress?.(chunk, doneBytes), {
        ...(onSeen === undefined ? {} : { onSeen: (sight) => onSeen(chunk, sight) }),
        ...(quota === undefined ? {} : { isEnough: (answered) => quota.isEnough(index, answered) }),
        ...this.#writingOf(index),
      });
      this.#output?.end(index);
      quota?.note(index, rows);
      scannedBytes += bytesOf(chunk);
      events.onDone?.(chunk);
    }
    this.#ledger.rest(this.#thread);
    return true;
  }

  /** Rows that are written as they come leave room for the next ones. */
  #writingOf(chunk: number): Pick<ScanEvents, "isEnough"> {
    const output = this.#output;
    if (output === undefined) return {};
    return {
      isEnough: () => {
        output.note(chunk);
        return false;
      },
    };
  }

  #scanChunk(
    range: Chunk,
    onProgress: (doneBytes: number) => void,
    others: Pick<ScanEvents, "isEnough" | "onSeen">,
  ): number {
    if (this.#ledger.isCancelled) throw new ScanCancelled();
    const events = {
      onProgress: (doneBytes: number) => {
        this.#ledger.step(this.#thread);
        if (this.#ledger.isCancelled) throw new ScanCancelled();
        onProgress(isStream(range) ? streamProgress(range, doneBytes) : doneBytes);
      },
      ...others,
    };
    if (range.behind === undefined) {
      return this.#accumulator.scan(this.#readerOf(range), isStream(range) ? endless(range) : range, events);
    }
    const files = rangesOf(range);
    return this.#accumulator.scanFiles(files, openReader, events);
  }

  close(): void {
    this.#reader?.close();
    this.#reader = undefined;
    this.#source = undefined;
  }

  #readerOf(range: ScanRange): ByteReader {
    if (this.#reader !== undefined && this.#source !== undefined && isSameFile(this.#source, range))
      return this.#reader;
    this.close();
    this.#reader = this.#takeReader(range) ?? openReader({ ...range, memoryBytes: this.#accumulator.budgetBytes });
    this.#source = range;
    return this.#reader;
  }
}

/** How much larger the text of an encoded log is, about: most are compressed. */
export const USUAL_RATIO = 10;

/**
 * About how many bytes of a stream so much text stands for: it always advances, and is never more than there are. How far
 * the decoder has come is not asked: it runs ahead.
 */
function streamProgress({ start, end }: ScanRange, textBytes: number): number {
  const size = end - start;
  return size === 0 ? 0 : size * (1 - Math.exp(-textBytes / (USUAL_RATIO * size)));
}

/** A stream is read until it ends, whatever length stands for it in the tree of its job. */
const endless = (range: ScanRange): ScanRange => ({
  ...range,
  end: Number.POSITIVE_INFINITY,
  scanSize: Number.POSITIVE_INFINITY,
});
