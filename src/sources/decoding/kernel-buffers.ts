import { type Kernels, LOAD_SLACK_BYTES, type Region } from "../../engine/front/bytes.js";

/** Named buffers in kernel memory, which grow on demand and are released together. */
export class KernelBuffers<Name extends string> {
  readonly #memory: Kernels["memory"];
  readonly #regions = new Map<Name, Region>();

  constructor({ memory }: Kernels) {
    this.#memory = memory;
  }

  /** Returns the address of `bytes` bytes, followed by slack. Invalidates the buffer's earlier content. */
  take(name: Name, bytes: number): number {
    const region = this.#memory.enlarge(this.#regions.get(name), bytes + LOAD_SLACK_BYTES);
    this.#regions.set(name, region);
    return region.address;
  }

  release(): void {
    for (const region of this.#regions.values()) this.#memory.release(region);
    this.#regions.clear();
  }
}
