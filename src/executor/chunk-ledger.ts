/**
 * Tracks which thread scans which chunk. The ledger is in shared memory, so it survives a thread's death and shows
 * which chunks the thread had claimed and which it was scanning. The watchdog also reads each thread's progress from
 * it.
 */

const NEXT_CHUNK = 0;
const CANCELLED = 1;
const SCANNED_MIB = 2;
const THREAD_COUNT = 3;
const MIN_RUN = 4;
const THREADS = 5;
/**
 * Per-thread slots: the current chunk (1-based), the progress counter, and a flag that is 1 once the thread has
 * replied.
 */
const CURRENT = 0;
const STEPS = 1;
const ANSWERED = 2;
const THREAD_SLOTS = 3;

/** The per-thread slots are followed by one slot per chunk, which holds the thread that took it (1-based). */
export class ChunkLedger {
  readonly shared: Int32Array;
  readonly #chunks: number;
  readonly #threads: number;
  /** For each thread, the chunks that it has claimed through this instance but not yet started. */
  readonly #runs = new Map<number, { next: number; readonly end: number }>();

  /** `shared` comes from {@link newLedger} and is the same array in all threads. */
  constructor(shared: Int32Array) {
    this.shared = shared;
    this.#threads = Atomics.load(shared, THREAD_COUNT);
    this.#chunks = shared.length - THREADS - this.#threads * THREAD_SLOTS;
  }

  /** Returns the thread's next chunk and records it as current. Returns undefined if no chunks remain. */
  take(thread: number): number | undefined {
    const chunk = this.#next(thread);
    if (chunk >= this.#chunks) {
      this.rest(thread);
      return undefined;
    }
    Atomics.store(this.shared, this.#ownerSlot(chunk), 1 + thread);
    Atomics.store(this.shared, this.#slot(thread, CURRENT), 1 + chunk);
    return chunk;
  }

  /**
   * Runs shrink with the remaining work so that threads finish together: guided self-scheduling (Polychronopoulos and
   * Kuck, 1987).
   */
  #next(thread: number): number {
    const run = this.#runs.get(thread);
    if (run !== undefined && run.next < run.end) return run.next++;
    const minRun = Atomics.load(this.shared, MIN_RUN);
    const left = this.#chunks - Atomics.load(this.shared, NEXT_CHUNK);
    const length = minRun === 0 ? 1 : Math.max(minRun, Math.floor(left / (2 * this.#threads)));
    const first = Atomics.add(this.shared, NEXT_CHUNK, length);
    this.#runs.set(thread, { next: first + 1, end: first + length });
    return first;
  }

  /** Returns the index after the last chunk that the thread will certainly take next. */
  endOfRun(thread: number): number {
    return this.#threads === 1 ? this.#chunks : (this.#runs.get(thread)?.end ?? 0);
  }

  /** Marks the thread as idle. */
  rest(thread: number): void {
    Atomics.store(this.shared, this.#slot(thread, CURRENT), 0);
  }

  step(thread: number): void {
    Atomics.add(this.shared, this.#slot(thread, STEPS), 1);
  }

  stepsOf(thread: number): number {
    return Atomics.load(this.shared, this.#slot(thread, STEPS));
  }

  /** Returns the chunk that a thread is scanning. */
  currentOf(thread: number): number | undefined {
    const current = Atomics.load(this.shared, this.#slot(thread, CURRENT));
    return current === 0 ? undefined : current - 1;
  }

  /** Records that the thread has sent its reply. */
  noteAnswer(thread: number): void {
    Atomics.store(this.shared, this.#slot(thread, ANSWERED), 1);
    Atomics.notify(this.shared, this.#slot(thread, ANSWERED));
  }

  /** Blocks until a thread has sent its reply. Returns false on timeout. */
  awaitAnswer(thread: number, maxMs: number): boolean {
    return Atomics.wait(this.shared, this.#slot(thread, ANSWERED), 0, maxMs) !== "timed-out";
  }

  /** Returns every chunk that a thread took, including its current one. */
  takenBy(thread: number): readonly number[] {
    return this.#ownedBy(1 + thread);
  }

  /** Chunks that no thread took, such as the rest of a dead thread's run. */
  get untaken(): readonly number[] {
    return this.#ownedBy(0);
  }

  cancel(): void {
    Atomics.store(this.shared, CANCELLED, 1);
  }

  get isCancelled(): boolean {
    return Atomics.load(this.shared, CANCELLED) !== 0;
  }

  addScannedMib(mib: number): void {
    Atomics.add(this.shared, SCANNED_MIB, mib);
  }

  get scannedMib(): number {
    return Atomics.load(this.shared, SCANNED_MIB);
  }

  #ownedBy(owner: number): readonly number[] {
    const chunks = Array.from({ length: this.#chunks }, (_, chunk) => chunk);
    return chunks.filter((chunk) => Atomics.load(this.shared, this.#ownerSlot(chunk)) === owner);
  }

  #slot(thread: number, slot: number): number {
    return THREADS + thread * THREAD_SLOTS + slot;
  }

  #ownerSlot(chunk: number): number {
    return THREADS + this.#threads * THREAD_SLOTS + chunk;
  }
}

/** Allocates a ledger. With `minRun`, each thread claims runs of at least that many adjacent chunks. */
export function newLedger(chunks: number, threads: number, minRun = 0): ChunkLedger {
  const slots = THREADS + threads * THREAD_SLOTS + chunks;
  const shared = new Int32Array(new SharedArrayBuffer(slots * Int32Array.BYTES_PER_ELEMENT));
  shared[THREAD_COUNT] = threads;
  shared[MIN_RUN] = minRun;
  return new ChunkLedger(shared);
}
