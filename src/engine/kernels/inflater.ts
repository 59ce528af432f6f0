/**
 * Host side of the DEFLATE kernel. Input is read into a buffer in kernel memory. Output is written in blocks to a ring
 * buffer there, so that another thread can read one block while the next is produced.
 */

import type { Kernels } from "./kernels.js";
import { INFLATE_STATE } from "./layout.js";

const INFLATED_BLOCK_BYTES = 256 * 1024;
/**
 * Enough blocks that none is rewritten soon after it was read. Reclaiming cache lines from another core took as long as
 * decompressing.
 */
export const INFLATED_BLOCKS = 32;
const INPUT_BYTES = 256 * 1024;
/** Maximum distance of a DEFLATE match. */
const WINDOW_BYTES = 32 * 1024;
const RING_BYTES = INFLATED_BLOCKS * INFLATED_BLOCK_BYTES;
/** Output may extend 262 bytes past the end of a block, and 31 more may be overwritten. */
const OVERRUN_BYTES = 512;
/** WebAssembly pages needed for the ring, the input buffer, the decoder state and the module's own data. */
export const INFLATER_MEMORY_PAGES = Math.ceil((RING_BYTES + INPUT_BYTES) / 65_536) + 8;

/** The kernel's status codes, and zlib's message for each error code. */
const NEEDS_INPUT = 0;
const OUTPUT_FULL = 1;
const ENDED = 2;
const ERRORS: Readonly<Record<number, string>> = {
  16: "invalid block type",
  17: "invalid stored block lengths",
  18: "too many length or distance symbols",
  19: "invalid code lengths set",
  20: "invalid bit length repeat",
  21: "invalid code -- missing end-of-block",
  22: "invalid literal/lengths set",
  23: "invalid distances set",
  24: "invalid literal/length code",
  25: "invalid distance code",
  26: "invalid distance too far back",
};

/** Why decompression stopped. */
export type InflateStop = "input" | "output" | "end";

/** The location of an output block in kernel memory. */
export interface InflatedBlock {
  readonly start: number;
  readonly bytes: number;
}

export class Inflater {
  readonly #kernels: Kernels;
  readonly #state: number;
  readonly #inputBuffer: number;
  readonly #ring: number;
  /** Number of blocks started so far. */
  #blocks = 0;
  #blockStart = 0;
  #isFresh = true;

  constructor(kernels: Kernels) {
    this.#kernels = kernels;
    const { memory } = kernels;
    this.#state = memory.allocate(INFLATE_STATE.sizeBytes).address;
    this.#inputBuffer = memory.allocate(INPUT_BYTES).address;
    this.#ring = memory.allocate(WINDOW_BYTES + RING_BYTES + OVERRUN_BYTES).address + WINDOW_BYTES;
    kernels.call.initInflateState(this.#state);
    this.#set(INFLATE_STATE.input, this.#inputBuffer);
    this.#set(INFLATE_STATE.inputEnd, this.#inputBuffer);
  }

  /** Input that has been read but not yet consumed. */
  get input(): Uint8Array {
    return this.#kernels.memory.bytes.subarray(this.#get(INFLATE_STATE.input), this.#get(INFLATE_STATE.inputEnd));
  }

  /** Consumes bytes that are not DEFLATE data, such as a gzip header. */
  skip(bytes: number): void {
    this.#set(INFLATE_STATE.input, this.#get(INFLATE_STATE.input) + bytes);
  }

  /** Calls `read` to append to the unconsumed input, and returns the number of bytes added. */
  fill(read: (target: Uint8Array) => number): number {
    const { bytes } = this.#kernels.memory;
    const left = this.input.length;
    bytes.copyWithin(this.#inputBuffer, this.#get(INFLATE_STATE.input), this.#get(INFLATE_STATE.inputEnd));
    const count = read(bytes.subarray(this.#inputBuffer + left, this.#inputBuffer + INPUT_BYTES));
    this.#set(INFLATE_STATE.input, this.#inputBuffer);
    this.#set(INFLATE_STATE.inputEnd, this.#inputBuffer + left + count);
    return count;
  }

  /** Starts a new stream. Its output starts a new block. */
  begin(): void {
    this.#kernels.call.resetInflateState(this.#state);
    this.#isFresh = true;
  }

  /**
   * Starts the next block. It may overrun into the following block, so no reader may still be using either. When the
   * ring wraps around, the window is copied in front of the first block.
   */
  beginBlock(): void {
    const index = this.#blocks % INFLATED_BLOCKS;
    this.#blocks += 1;
    const start = this.#ring + index * INFLATED_BLOCK_BYTES;
    if (this.#isFresh) {
      this.#set(INFLATE_STATE.output, start);
      this.#set(INFLATE_STATE.windowStart, start);
      this.#isFresh = false;
    } else if (index === 0) {
      const end = this.#get(INFLATE_STATE.output);
      const kept = Math.min(WINDOW_BYTES, end - this.#get(INFLATE_STATE.windowStart));
      this.#kernels.memory.bytes.copyWithin(start - kept, end - kept, end);
      this.#set(INFLATE_STATE.output, start);
      this.#set(INFLATE_STATE.windowStart, start - kept);
    }
    this.#blockStart = this.#get(INFLATE_STATE.output);
    this.#set(INFLATE_STATE.outputLimit, start + INFLATED_BLOCK_BYTES);
  }

  /** The output in the current block so far. */
  get block(): InflatedBlock {
    return { start: this.#blockStart, bytes: this.#get(INFLATE_STATE.output) - this.#blockStart };
  }

  /**
   * Decompresses until the input runs out, the block is full or the stream ends. Throws an Error with zlib's message
   * for corrupt data.
   */
  run(): InflateStop {
    const outcome = this.#kernels.call.inflate(this.#state);
    switch (outcome) {
      case NEEDS_INPUT:
        return "input";
      case OUTPUT_FULL:
        return "output";
      case ENDED:
        return "end";
      default:
        throw new Error(ERRORS[outcome] ?? `unknown decompression status ${outcome}`);
    }
  }

  #get(offset: number): number {
    return this.#kernels.memory.view.getUint32(this.#state + offset, true);
  }

  #set(offset: number, value: number): void {
    this.#kernels.memory.view.setUint32(this.#state + offset, value, true);
  }
}
