/**
 * A single-producer, single-consumer ring of blocks in shared memory. Both sides block synchronously, because the
 * consumer reads in the middle of a scan.
 */

import { copyInto } from "../../base/copy-into.js";
import { INFLATED_BLOCKS, INFLATER_MEMORY_PAGES, type InflatedBlock } from "../../engine/front/bytes.js";
import { DecodingError } from "../decoding/decoding-error.js";
import type { BlockSink } from "./gzip-members.js";
import { type MemberCheck, TextCheck } from "./text-check.js";

export const BLOCKS = INFLATED_BLOCKS;
/** Waking the consumer costs a system call, so it is woken for several blocks at a time, and at the end. */
const BLOCKS_PER_SIGNAL = 4;
/** Longer than any disk stalls a read. After this time, the other thread is presumed dead. */
const TIMEOUT_MS = 120_000;

/** Indexes of the control words. `EVENTS` counts every change, so that a waiter cannot miss one. */
const WRITTEN = 0;
const TAKEN = 1;
const EVENTS = 2;
const STATE = 3;
const BLOCK_SLOTS = 4;
/** The slots of a block: its position, its length, and the gzip trailer if it ends a member. */
const START = 0;
const LENGTH = 1;
const HAS_CHECK = 2;
const CRC = 3;
const TEXT_BYTES = 4;
const SLOTS_PER_BLOCK = 5;
/** Values of HAS_CHECK. A truncated trailer has a checksum but no length. */
const NO_CHECK = 0;
const WHOLE_CHECK = 1;
const TRUNCATED_CHECK = 2;
/** Space for an error message. Its length in bytes precedes it. */
const MESSAGE_BYTES = 1024;

/** Values of STATE, which is 0 while the ring is open. */
const ENDED = 1;
const FAILED = 2;
const ABANDONED = 3;

/** The blocks stay where the producer creates them: in the memory of its kernels. */
export interface SharedRing {
  readonly control: SharedArrayBuffer;
  readonly memory: WebAssembly.Memory;
  readonly message: SharedArrayBuffer;
}

export function newSharedRing(): SharedRing {
  const pages = INFLATER_MEMORY_PAGES;
  return {
    control: new SharedArrayBuffer((BLOCK_SLOTS + BLOCKS * SLOTS_PER_BLOCK) * Int32Array.BYTES_PER_ELEMENT),
    memory: new WebAssembly.Memory({ initial: pages, maximum: pages, shared: true }),
    message: new SharedArrayBuffer(4 + MESSAGE_BYTES),
  };
}

class RingSide {
  protected readonly control: Int32Array;
  protected readonly bytes: Uint8Array;
  protected readonly message: DataView;

  constructor({ control, memory, message }: SharedRing) {
    this.control = new Int32Array(control);
    this.bytes = new Uint8Array(memory.buffer);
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

  protected slot(count: number, slot: number): number {
    return BLOCK_SLOTS + (count % BLOCKS) * SLOTS_PER_BLOCK + slot;
  }
}

export class RingWriter extends RingSide implements BlockSink {
  /** Waits until the next block, and the slack after it, may be overwritten. Throws if the reader has abandoned the ring. */
  waitForSpace(): void {
    while (true) {
      const seen = Atomics.load(this.control, EVENTS);
      if (Atomics.load(this.control, STATE) === ABANDONED) throw new Error("the text is no longer needed");
      if (this.#written() - Atomics.load(this.control, TAKEN) < BLOCKS - 1) return;
      this.wait(seen);
    }
  }

  /** Publishes a block. `check` is present if the block ends a gzip member. */
  take({ start, bytes }: InflatedBlock, check?: MemberCheck): void {
    const written = this.#written();
    const set = (slot: number, value: number): void => {
      Atomics.store(this.control, this.slot(written, slot), value);
    };
    set(START, start);
    set(LENGTH, bytes);
    set(HAS_CHECK, check === undefined ? NO_CHECK : check.bytes === undefined ? TRUNCATED_CHECK : WHOLE_CHECK);
    set(CRC, check?.crc32 ?? 0);
    set(TEXT_BYTES, check?.bytes ?? 0);
    Atomics.store(this.control, WRITTEN, written + 1);
    if (written % BLOCKS_PER_SIGNAL === 0) this.signal();
  }

  #written(): number {
    return Atomics.load(this.control, WRITTEN);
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
  readonly #check: TextCheck | undefined;

  /** Resets the ring. The producer must not be running. `hasChecks` says whether it will send gzip trailers. */
  constructor(ring: SharedRing, hasChecks = true) {
    super(ring);
    this.#check = hasChecks ? new TextCheck() : undefined;
    this.control.fill(0);
  }

  /**
   * Fills `target` if possible, because each read is scanned as one batch. Returns 0 at the end, and throws the producer's error.
   * A read ends early before anything that may fail, so that the text up to there can be used.
   */
  read(target: Uint8Array): number {
    let count = 0;
    while (count < target.length) {
      const seen = Atomics.load(this.control, EVENTS);
      // Reading the state first guarantees that all blocks written before the end are visible.
      const state = Atomics.load(this.control, STATE);
      if (Atomics.load(this.control, WRITTEN) > this.#taken) {
        if (count > 0 && this.#get(HAS_CHECK) !== NO_CHECK) break;
        count += this.#take(target.subarray(count));
        continue;
      }
      if (state === ENDED || (state === FAILED && count > 0)) break;
      if (state === FAILED) throw new Error(this.#message());
      if (!this.wait(seen)) throw new Error("the decoder thread is not responding");
    }
    return count;
  }

  /** Makes the producer stop at its next block. */
  abandon(): void {
    Atomics.store(this.control, STATE, ABANDONED);
    this.signal();
  }

  /** Copies from the current block, which may be empty. */
  #take(target: Uint8Array): number {
    const length = this.#get(LENGTH);
    const start = this.#get(START) + this.#offset;
    const count = Math.min(target.length, length - this.#offset);
    const part = target.subarray(0, count);
    copyInto(part, this.bytes.subarray(start, start + count));
    this.#check?.add(part);
    this.#offset += count;
    if (this.#offset === length) this.#finishBlock();
    return count;
  }

  #finishBlock(): void {
    const check = this.#get(HAS_CHECK);
    if (check !== NO_CHECK) {
      try {
        const bytes = check === TRUNCATED_CHECK ? undefined : this.#get(TEXT_BYTES) >>> 0;
        this.#check?.finish({ crc32: this.#get(CRC) >>> 0, bytes });
      } catch (error) {
        throw new DecodingError("gzip", error);
      }
    }
    this.#taken += 1;
    this.#offset = 0;
    Atomics.store(this.control, TAKEN, this.#taken);
    this.signal();
  }

  #get(slot: number): number {
    return Atomics.load(this.control, this.slot(this.#taken, slot));
  }

  #message(): string {
    const length = this.message.getUint32(0, true);
    return new TextDecoder().decode(new Uint8Array(this.message.buffer, 4, length).slice());
  }
}
