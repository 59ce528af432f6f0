/**
 * Rows that are written while they are read: each thread writes those of its chunk when it is that chunk's turn, so that they
 * come in the order of the input, and no thread has more than those of one chunk.
 */

import { writeSync } from "node:fs";
import { getSystemErrorName } from "node:util";
import type { RowFormat, RowWriter } from "../engine/finish/row-writer.js";
import type { FinishPlan } from "../engine/plan.js";
import type { ChunkLedger } from "./chunk-ledger.js";

/** Slots of the shared memory: the chunk whose turn it is, rows that were written, the errno of a failure, 1 while somebody writes. */
const TURN = 0;
const ROWS = 1;
const FAILURE = 2;
const WRITING = 3;
const SLOTS = 4;

/** Rows of a chunk that are held until its turn, at least: large enough that writing costs nothing beside reading. */
const HELD_BYTES = 4 * 1024 * 1024;
const LOOK_MS = 1000;
/** Looks at threads that neither write nor get on: the one whose turn it is has died then. */
const MAX_LOOKS = 120;
/** How long a reader is waited for that has left no room in a pipe that does not block. */
const FULL_PIPE_MS = 1;

/** What threads are told of it. */
export interface RowOutputOrder {
  readonly finish: FinishPlan;
  readonly format: RowFormat;
  readonly descriptor: number;
  readonly shared: BigInt64Array;
}

export const newOutputState = (): BigInt64Array =>
  new BigInt64Array(new SharedArrayBuffer(SLOTS * BigInt64Array.BYTES_PER_ELEMENT));

export const writtenRows = (shared: BigInt64Array): number => Number(Atomics.load(shared, ROWS));

/** The output takes no more. The message is the name of the system's error alone: `EPIPE` where its reader went away. */
class OutputError extends Error {
  readonly code = "output-failed";

  constructor(errorName: string) {
    super(errorName);
    this.name = "OutputError";
  }
}

const pause = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** One thread's part in it. */
export class RowOutput {
  readonly #order: RowOutputOrder;
  readonly #writer: RowWriter;
  readonly #ledger: ChunkLedger;
  readonly #thread: number;

  constructor(order: RowOutputOrder, writer: RowWriter, ledger: ChunkLedger, thread: number) {
    this.#order = order;
    this.#writer = writer;
    this.#ledger = ledger;
    this.#thread = thread;
  }

  /** To be called after each batch of a chunk. Throws an {@link OutputError}. */
  note(chunk: number): void {
    if (this.#writer.heldBytes > HELD_BYTES) this.#write(chunk);
  }

  /** Writes what is left of a chunk, and leaves the turn to the next one. Throws an {@link OutputError}. */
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
    if (Atomics.add(shared, ROWS, BigInt(rows)) === 0n) this.#put(Buffer.from(this.#writer.header));
    for (const text of this.#writer.texts()) this.#put(text);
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
      // Who waits gets on; whoever watches it must not take it for dead.
      this.#ledger.step(this.#thread);
      const isSilent =
        Atomics.wait(shared, TURN, turn, LOOK_MS) === "timed-out" && Atomics.load(shared, WRITING) === 0n;
      looks = isSilent ? looks + 1 : 0;
      if (this.#ledger.isCancelled || looks > MAX_LOOKS) throw new OutputError("ECANCELED");
    }
  }

  #put(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; ) {
      try {
        at += writeSync(this.#order.descriptor, bytes, at);
      } catch (error) {
        const { code, errno = -1 } = error as NodeJS.ErrnoException;
        if (code !== "EAGAIN") {
          Atomics.store(this.#order.shared, FAILURE, BigInt(errno));
          Atomics.notify(this.#order.shared, TURN);
          throw new OutputError(code ?? String(error));
        }
        Atomics.wait(pause, 0, 0, FULL_PIPE_MS);
      }
    }
  }
}
