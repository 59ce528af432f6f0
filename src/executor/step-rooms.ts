/** Where a thread computes the steps of a plan behind the first: kernels and temporary files beside those of its scans. */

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

/** Two rooms, which take turns. */
export class ThreadStepRooms implements StepRooms {
  readonly #kernels: WebAssembly.Module;
  readonly #memory: ThreadMemory;
  readonly #rooms = new Map<number, Room>();
  #turn = 0;

  /** `memory`: that of both together. */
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

  /** Bytes that were put out of memory. */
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
