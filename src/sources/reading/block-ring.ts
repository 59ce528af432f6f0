/**
 * A single-producer, single-consumer ring of blocks in shared memory. Both sides block synchronously, because the
 * consumer reads in the middle of a scan.
 */

import { copyInto } from "../../base/copy-into.js";

const BLOCK_BYTES = 256 * 1024;
/** Enough blocks that none is rewritten soon after it was read. Reclaiming cache lines from another core is slow. */
const BLOCKS = 32;
/** Waking the consumer costs a system call, so it is woken for several blocks at a time, and at the end. */
const BLOCKS_PER_SIGNAL = 4;
/** Longer than any disk stalls a read. After this time, the other thread is presumed dead. */
const TIMEOUT_MS = 120_000;

/** Indexes of the control words. `EVENTS` counts every change, so that a waiter cannot miss one. */
const WRITTEN = 0;
const TAKEN = 1;
const EVENTS = 2;
const STATE = 3;
/** The length of each block in bytes follows. */
const LENGTHS = 4;
/** Space for an error message. Its length in bytes precedes it. */
const MESSAGE_BYTES = 1024;

/** Values of STATE, which is 0 while the ring is open. */
const ENDED = 1;
const FAILED = 2;

export interface SharedRing {
  readonly control: SharedArrayBuffer;
  readonly blocks: SharedArrayBuffer;
  readonly message: SharedArrayBuffer;
}

export function newSharedRing(): SharedRing {
  return {
    control: new SharedArrayBuffer((LENGTHS + BLOCKS) * Int32Array.BYTES_PER_ELEMENT),
    blocks: new SharedArrayBuffer(BLOCKS * BLOCK_BYTES),
    message: new SharedArrayBuffer(4 + MESSAGE_BYTES),
  };
}

class RingSide {
  protected readonly control: Int32Array;
  protected readonly bytes: Uint8Array;
  protected readonly message: DataView;

  constructor({ control, blocks, message }: SharedRing) {
    this.control = new Int32Array(control);
    this.bytes = new Uint8Array(blocks);
    this.message = new DataView(message);
  }

  protected signal(): void {
    Atomics.add(this.control, EVENTS, 1);
    Atomics.notify(this.control, EVENTS);
  }

  /** Waits for a change since `seen`. Returns false on a timeout. */
  protected wait(seen: number): boolean {
    return Atomics.wait(this.control, EVENTS, seen, TIMEOUT_MS) !== "timed-out";
  }
}

export class RingWriter extends RingSide {
  /** Copies `text` into the ring, and waits while that is full. */
  write(text: Uint8Array): void {
    for (let at = 0; at < text.length; at += BLOCK_BYTES) {
      const part = text.subarray(at, at + BLOCK_BYTES);
      const written = Atomics.load(this.control, WRITTEN);
      this.#waitForSpace(written);
      const start = (written % BLOCKS) * BLOCK_BYTES;
      copyInto(this.bytes.subarray(start, start + part.length), part);
      Atomics.store(this.control, LENGTHS + (written % BLOCKS), part.length);
      Atomics.store(this.control, WRITTEN, written + 1);
      if (written % BLOCKS_PER_SIGNAL === 0) this.signal();
    }
  }

  #waitForSpace(written: number): void {
    while (true) {
      const seen = Atomics.load(this.control, EVENTS);
      if (written - Atomics.load(this.control, TAKEN) < BLOCKS) return;
      this.wait(seen);
    }
  }

  end(): void {
    Atomics.store(this.control, STATE, ENDED);
    this.signal();
  }

  /** Ends the stream with an error. A long message is truncated. */
  fail(message: string): void {
    const text = new TextEncoder().encode(message).subarray(0, MESSAGE_BYTES);
    this.message.setUint32(0, text.length, true);
    new Uint8Array(this.message.buffer, 4).set(text);
    Atomics.store(this.control, STATE, FAILED);
    this.signal();
  }
}

export class RingReader extends RingSide {
  #taken = 0;
  #offset = 0;

  /** Resets the ring. The producer must not be running. */
  constructor(ring: SharedRing) {
    super(ring);
    this.control.fill(0);
  }

  /**
   * Fills `target` if possible, because each read is scanned as one batch. Returns 0 at the end, and throws the producer's error.
   * A read ends early before an error, so that the text up to there can be used.
   */
  read(target: Uint8Array): number {
    let count = 0;
    while (count < target.length) {
      const seen = Atomics.load(this.control, EVENTS);
      // Reading the state first guarantees that all blocks written before the end are visible.
      const state = Atomics.load(this.control, STATE);
      if (Atomics.load(this.control, WRITTEN) > this.#taken) {
        count += this.#take(target.subarray(count));
        continue;
      }
      if (state === ENDED || (state === FAILED && count > 0)) break;
      if (state === FAILED) throw new Error(this.#message());
      if (!this.wait(seen)) throw new Error("the decoder thread is not responding");
    }
    return count;
  }

  /** Copies from the current block. */
  #take(target: Uint8Array): number {
    const block = this.#taken % BLOCKS;
    const length = Atomics.load(this.control, LENGTHS + block);
    const start = block * BLOCK_BYTES + this.#offset;
    const count = Math.min(target.length, length - this.#offset);
    copyInto(target.subarray(0, count), this.bytes.subarray(start, start + count));
    this.#offset += count;
    if (this.#offset === length) {
      this.#taken += 1;
      this.#offset = 0;
      Atomics.store(this.control, TAKEN, this.#taken);
      this.signal();
    }
    return count;
  }

  #message(): string {
    const length = this.message.getUint32(0, true);
    return new TextDecoder().decode(new Uint8Array(this.message.buffer, 4, length).slice());
  }
}
