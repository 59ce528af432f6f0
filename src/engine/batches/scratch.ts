/**
 * Kernels for code that handles one line or a small sample outside a scan: detection, inference, `tail` and the like. A thread has
 * one such instance. It keeps what was compiled for earlier calls, and starts over when that exceeds a limit.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Address, KernelExports } from "../kernels/kernel-exports.js";
import { Kernels } from "../kernels/kernels.js";
import type { LinearMemory } from "../kernels/linear-memory.js";
import { Batch } from "./batch.js";
import { ScratchBuffer } from "./scratch-buffer.js";

const MAX_ALLOCATED_BYTES = 8 * 2 ** 20;
/** Kernel memory never shrinks, so an instance that a long line has grown beyond this size is discarded. */
const MAX_MEMORY_BYTES = 32 * 2 ** 20;
/** Kernels process up to this many rows at once, even if a batch has only one. */
export const SCRATCH_ROWS = 64;
const NEWLINE = 0x0a;

export class Scratch {
  readonly kernels: Kernels;
  readonly call: KernelExports;
  readonly memory: LinearMemory;
  /** A batch for {@link SCRATCH_ROWS} rows. */
  readonly row: Batch;
  /** One per active call of {@link withText}. */
  readonly #buffers: ScratchBuffer[] = [];
  readonly #cached = new WeakMap<object, Map<string, unknown>>();

  constructor(kernels: Kernels) {
    this.kernels = kernels;
    this.call = kernels.call;
    this.memory = kernels.memory;
    this.row = new Batch(kernels, SCRATCH_ROWS);
  }

  /** Returns a value that refers to this memory, creating it on first use. A key must always be used with the same type. */
  cached<Value>(owner: object, key: string, create: () => Value): Value {
    const values = getOrCreate(this.#cached, owner, () => new Map());
    return getOrCreate(values, key, create) as Value;
  }

  /** Returns the address of a buffer that stays valid until the next call with the same depth. */
  bufferAt(depth: number, sizeBytes: number): Address {
    this.#buffers[depth] ??= new ScratchBuffer(this.row);
    return this.#buffers[depth].take(sizeBytes);
  }

  /** Returns a copy of [start, end). Short copies share Node's buffer pool, which is much faster than an ArrayBuffer for each. */
  copy(start: Address, end: Address): Uint8Array {
    const { buffer, byteOffset, length } = Buffer.from(this.memory.bytes.subarray(start, end));
    return new Uint8Array(buffer, byteOffset, length);
  }
}

let current: Scratch | undefined;
let depth = 0;

/**
 * Calls `use` with a copy of a text at [start, end) in kernel memory. A string must be Latin-1. A newline follows the text, and
 * then `spareBytes` for results. Calls may nest. No address or column is valid after the outermost one returns.
 */
export function withText<Result>(
  text: Uint8Array | string,
  spareBytes: number,
  use: (scratch: Scratch, start: Address, end: Address) => Result,
): Result {
  current ??= new Scratch(Kernels.instantiate());
  const { kernels, memory } = current;
  const start = current.bufferAt(depth, text.length + 1 + spareBytes);
  if (typeof text === "string") memory.texts.write(text, start, text.length, "latin1");
  else memory.bytes.set(text, start);
  memory.bytes[start + text.length] = NEWLINE;
  depth += 1;
  try {
    return use(current, start, start + text.length);
  } finally {
    depth -= 1;
    if (depth === 0 && memory.allocatedBytes > MAX_ALLOCATED_BYTES) {
      memory.releaseAll();
      current = memory.bytes.length > MAX_MEMORY_BYTES ? undefined : new Scratch(kernels);
    }
  }
}
