/**
 * Loads the kernels: WebAssembly with SIMD, compiled from `assembly/`, that does all per-byte and per-row work. Each thread
 * has one instance with its own shared memory, which other threads may read.
 */

import { readFileSync } from "node:fs";
import { builtFile } from "../../base/package-root.js";
import type { Address, KernelExports } from "./kernel-exports.js";
import { LinearMemory } from "./linear-memory.js";
import { hasSimd, UnsupportedCpuError } from "./simd-support.js";

let compiled: WebAssembly.Module | undefined;

/**
 * Returns the kernel module, compiling it on first use. Send it to worker threads so that they share its optimized code.
 * Throws an {@link UnsupportedCpuError}.
 */
export function compileKernels(): WebAssembly.Module {
  try {
    compiled ??= new WebAssembly.Module(readFileSync(builtFile("kernels.wasm")));
  } catch (cause) {
    throw cause instanceof WebAssembly.CompileError && !hasSimd() ? new UnsupportedCpuError(cause) : cause;
  }
  return compiled;
}

/** The functions that assembly/windows/pages.ts imports. */
export interface WindowHost {
  loadPage(index: number): Address;
  allocateState(bytes: number): Address;
  releaseState(address: Address): void;
}

export class Kernels {
  readonly call: KernelExports;
  readonly memory: LinearMemory;
  /** Set while these kernels compute window functions. */
  windowHost: WindowHost | undefined;

  private constructor(call: KernelExports, memory: LinearMemory) {
    this.call = call;
    this.memory = memory;
  }

  /** Returns the same instance with an allocator of its own, whose regions can all be released at once. */
  withArena(): Kernels {
    return new Kernels(this.call, new LinearMemory(this.memory));
  }

  /** Creates an instance with new memory. */
  static instantiate(module: WebAssembly.Module = compileKernels()): Kernels {
    const memory = new LinearMemory();
    const env = {
      memory: memory.memory,
      loadPage: (index: number) => kernels.windowHost?.loadPage(index),
      allocateState: (bytes: number) => kernels.windowHost?.allocateState(bytes),
      releaseState: (address: Address) => kernels.windowHost?.releaseState(address >>> 0),
    };
    const instance = new WebAssembly.Instance(module, { env });
    // V8 looks up each call in a hash table when an object has this many properties, unless the object is a prototype.
    const call: KernelExports = Object.create(instance.exports);
    memory.startAt(call.heapBase() >>> 0);
    const kernels = new Kernels(call, memory);
    return kernels;
  }
}
