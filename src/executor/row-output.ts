/**
 * Streams rows during the scan. Each thread writes a chunk's rows when that chunk's turn comes, so rows appear in input
 * order and no thread buffers more than one chunk's rows.
 */

import { getSystemErrorName } from "node:util";
import type { RowFormat, StreamedRows } from "../engine/front/execution.js";
import type { FinishPlan } from "../engine/plan.js";
import { writeFully } from "../runtime/write-fully.js";
import type { ChunkLedger } from "./chunk-ledger.js";

/**
 * Shared memory slots: the chunk whose turn it is, the number of rows written, the errno of a failure, and 1 during a
 * write.
 */
const TURN = 0;
const ROWS = 1;
const FAILURE = 2;
const WRITING = 3;
const SLOTS = 4;

/**
 * Bytes of rows that a thread buffers before it waits for its turn. Large enough that writes are cheap compared with
 * scanning.
 */
const HELD_BYTES = 4 * 1024 * 1024;
const POLL_MS = 1000;
/** After this many checks with no writes and no progress, the thread whose turn it is is presumed dead. */
const MAX_POLLS = 120;

/** The output settings that are sent to each thread. */
export interface RowOutputOrder {
  readonly finish: FinishPlan;
  readonly format: RowFormat;
  readonly descriptor: number;
  readonly shared: BigInt64Array;
}

export const newOutputState = (): BigInt64Array =>
  new BigInt64Array(new SharedArrayBuffer(SLOTS * BigInt64Array.BYTES_PER_ELEMENT));

export const writtenRows = (shared: BigInt64Array): number => Number(Atomics.load(shared, ROWS));

/**
 * A write to the output failed. The message is only the system error name, such as `EPIPE` if the reader closed the
 * pipe.
 */
class OutputError extends Error {
  override readonly name = "OutputError";
  readonly code = "output-failed";
}

/** Writes one thread's rows. */
export class RowOutput {
  readonly #order: RowOutputOrder;
  readonly #writer: StreamedRows;
  readonly #ledger: ChunkLedger;
  readonly #thread: number;

  constructor(order: RowOutputOrder, writer: StreamedRows, ledger: ChunkLedger, thread: number) {
    this.#order = order;
    this.#writer = writer;
    this.#ledger = ledger;
    this.#thread = thread;
  }

  /** Call this after each batch of a chunk, to free memory for later rows. It never ends the scan. Throws an {@link OutputError}. */
  note(chunk: number): false {
    if (this.#writer.heldBytes > HELD_BYTES) this.#write(chunk);
    return false;
  }

  /** Writes a chunk's remaining rows and passes the turn to the next chunk. Throws an {@link OutputError}. */
  end(chunk: number): void {
    this.#write(chunk);
    Atomics.store(this.#order.shared, TURN, BigInt(chunk + 1));
    Atomics.notify(this.#order.shared, TURN);
  }

  #write(chunk: number): void {
    this.#awaitTurn(BigInt(chunk));
    const { shared } = this.#order;
    const rows = this.#writer.heldRows;
    if (rows === 0) return;
    Atomics.store(shared, WRITING, 1n);
    const areFirst = Atomics.add(shared, ROWS, BigInt(rows)) === 0n;
    for (const text of this.#writer.texts(areFirst)) this.#put(text);
    this.#writer.drop();
    Atomics.store(shared, WRITING, 0n);
  }

  #awaitTurn(chunk: bigint): void {
    const { shared } = this.#order;
    let looks = 0;
    while (true) {
      const failure = Number(Atomics.load(shared, FAILURE));
      if (failure !== 0) throw new OutputError(getSystemErrorName(failure));
      const turn = Atomics.load(shared, TURN);
      if (turn === chunk) return;
      // Count waiting as progress, so that the watchdog does not consider this thread hung.
      this.#ledger.step(this.#thread);
      const isSilent =
        Atomics.wait(shared, TURN, turn, POLL_MS) === "timed-out" && Atomics.load(shared, WRITING) === 0n;
      looks = isSilent ? looks + 1 : 0;
      if (this.#ledger.isCancelled || looks > MAX_POLLS) throw new OutputError("ECANCELED");
    }
  }

  #put(bytes: Uint8Array): void {
    const failure = writeFully(this.#order.descriptor, bytes);
    if (failure === undefined) return;
    Atomics.store(this.#order.shared, FAILURE, BigInt(failure.errno ?? -1));
    Atomics.notify(this.#order.shared, TURN);
    throw new OutputError(failure.code ?? String(failure));
  }
}
