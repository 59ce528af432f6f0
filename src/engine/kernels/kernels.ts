/**
 * Host of the kernels: WebAssembly with SIMD, compiled from `assembly/`, that does everything that is done once a byte or
 * once a row. A thread has one instance with a shared memory of its own, which other threads may read. The module itself
 * can be sent to worker threads.
 */

import { existsSync, readFileSync } from "node:fs";
import { codeCacheOf } from "../../base/code-cache.js";
import { builtFile } from "../../base/package-root.js";
import type { KernelExports } from "./kernel-exports.js";
import { LinearMemory } from "./linear-memory.js";
import { deserializeModule } from "./wasm-code-cache.js";

/** Among the built files, the optimised code of the kernels; missing where V8 did not give it. */
export const KERNEL_CODE = codeCacheOf("bin/kernels.wasm");

const wasm = (): Uint8Array => readFileSync(builtFile("kernels.wasm"));

/** The built kernels, compiled in a millisecond. V8 optimises what runs for a while. */
export const compileKernels = (): WebAssembly.Module => new WebAssembly.Module(wasm());

/** The same, optimised by the build where V8 let itself be asked: for processes that end before it would have come to that. */
export function loadKernels(): WebAssembly.Module {
  const code = builtFile(KERNEL_CODE);
  const optimised = existsSync(code) ? deserializeModule(readFileSync(code), wasm()) : undefined;
  return optimised ?? compileKernels();
}

export class Kernels {
  readonly call: KernelExports;
  readonly memory: LinearMemory;

  private constructor(call: KernelExports, memory: LinearMemory) {
    this.call = call;
    this.memory = memory;
  }

  /** With a memory of its own, or one that another thread made to share it. */
  static instantiate(module: WebAssembly.Module = compileKernels(), shared?: WebAssembly.Memory): Kernels {
    const memory = new LinearMemory(shared);
    const instance = new WebAssembly.Instance(module, { env: { memory: memory.memory } });
    // V8 searches an object with so many properties by hash at each call, unless it is a prototype.
    const call: KernelExports = Object.create({ ...instance.exports });
    memory.startAt(call.heapBase() >>> 0);
    return new Kernels(call, memory);
  }
}
