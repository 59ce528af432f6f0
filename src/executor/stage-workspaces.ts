/**
 * Workspaces for the later stages of a plan. Their kernels and spill files are separate from those of the thread's
 * scans.
 */

import { getOrCreate } from "../base/get-or-create.js";
import { Kernels, type MemoryBudget } from "../engine/front/bytes.js";
import type { Accumulator, QueryWorkspaces } from "../engine/front/execution.js";
import type { MapPlan } from "../engine/plan.js";
import { SpillFile } from "../runtime/spill-file.js";
import type { ThreadMemory } from "./protocol.js";
import { ThreadAccumulator } from "./scanning.js";

interface Workspace {
  readonly accumulators: ThreadAccumulator;
  readonly space: SpillFile;
}

/** Two workspaces, used alternately, and one for each running join or window stage. */
export class ThreadStageWorkspaces implements QueryWorkspaces {
  readonly step: () => void;
  readonly #kernels: WebAssembly.Module;
  readonly #memory: ThreadMemory;
  readonly #workspaces = new Map<number, Workspace>();
  #turn = 0;
  /** The kernels that were lent and returned. */
  readonly #idle: Kernels[] = [];
  #joinSpilledBytes = 0;

  /** `memory` is the total for both workspaces. */
  constructor(kernels: WebAssembly.Module, memory: ThreadMemory, step: () => void = () => undefined) {
    this.step = step;
    this.#kernels = kernels;
    this.#memory = memory;
  }

  get memoryBytes(): number {
    return this.#memory.bytes;
  }

  begin(map: MapPlan): Accumulator {
    this.#turn = (this.#turn + 1) % 2;
    return getOrCreate(this.#workspaces, this.#turn, () => this.#open()).accumulators.begin(map);
  }

  lend<Result>(use: (kernels: Kernels, budget: MemoryBudget) => Result): Result {
    const { bytes, directory, wayOut } = this.#memory;
    const kernels = this.#idle.pop() ?? Kernels.instantiate(this.#kernels);
    const space = new SpillFile(directory, wayOut);
    try {
      return use(kernels, { bytes, space });
    } finally {
      this.#joinSpilledBytes += space.length;
      space.close();
      this.#idle.push(kernels);
    }
  }

  /** Total bytes spilled to disk. */
  get spilledBytes(): number {
    return [...this.#workspaces.values()].reduce(
      (sum, workspace) => sum + workspace.space.length,
      this.#joinSpilledBytes,
    );
  }

  get usedBytes(): number {
    const joinBytes = this.#idle.reduce((sum, { memory }) => sum + memory.bytes.length, 0);
    return [...this.#workspaces.values()].reduce((sum, { accumulators }) => sum + accumulators.memoryBytes, joinBytes);
  }

  close(): void {
    for (const { space } of this.#workspaces.values()) space.close();
    this.#workspaces.clear();
    this.#idle.length = 0;
  }

  #open(): Workspace {
    const { bytes, directory, wayOut } = this.#memory;
    const space = new SpillFile(directory, wayOut);
    const budget = { bytes: Math.floor(bytes / 2), space };
    return { accumulators: new ThreadAccumulator(Kernels.instantiate(this.#kernels), budget), space };
  }
}
