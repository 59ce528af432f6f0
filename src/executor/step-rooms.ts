/**
 * Workspaces for the later stages of a plan. Their kernels and spill files are separate from those of the thread's
 * scans.
 */

import type { Accumulator } from "../engine/accumulator.js";
import type { StepRooms } from "../engine/finish/answer-steps.js";
import { Kernels } from "../engine/kernels/kernels.js";
import type { MapPlan } from "../engine/plan.js";
import { SpillFile } from "../runtime/spill-file.js";
import type { ThreadMemory } from "./protocol.js";
import { ThreadAccumulator } from "./scanning.js";

interface Room {
  readonly accumulators: ThreadAccumulator;
  readonly space: SpillFile;
}

/** Two workspaces, used alternately. */
export class ThreadStepRooms implements StepRooms {
  readonly #kernels: WebAssembly.Module;
  readonly #memory: ThreadMemory;
  readonly #rooms = new Map<number, Room>();
  #turn = 0;

  /** `memory` is the total for both workspaces. */
  constructor(kernels: WebAssembly.Module, memory: ThreadMemory) {
    this.#kernels = kernels;
    this.#memory = memory;
  }

  get memoryBytes(): number {
    return this.#memory.bytes;
  }

  begin(map: MapPlan): Accumulator {
    this.#turn = (this.#turn + 1) % 2;
    const room = this.#rooms.get(this.#turn) ?? this.#open();
    this.#rooms.set(this.#turn, room);
    return room.accumulators.begin(map);
  }

  /** Total bytes spilled to disk. */
  get spilledBytes(): number {
    return [...this.#rooms.values()].reduce((sum, room) => sum + room.space.length, 0);
  }

  get usedBytes(): number {
    return [...this.#rooms.values()].reduce((sum, room) => sum + room.accumulators.memoryBytes, 0);
  }

  close(): void {
    for (const { space } of this.#rooms.values()) space.close();
    this.#rooms.clear();
  }

  #open(): Room {
    const { bytes, directory, wayOut } = this.#memory;
    const space = new SpillFile(directory, wayOut);
    const budget = { bytes: Math.floor(bytes / 2), space };
    return { accumulators: new ThreadAccumulator(Kernels.instantiate(this.#kernels), budget), space };
  }
}
