/** A node's CPU. Concurrent work shares it equally, so each piece takes longer the more there are. */

import type { Cancel } from "../../src/ports/clock.js";
import type { SimulatedProcess } from "./simulated-process.js";
import type { SimulatedTime } from "./simulated-time.js";

/** What the steps of a query cost, in milliseconds of CPU time. */
export interface CpuCosts {
  /** Listing the node's files, which cannot be canceled. */
  readonly listMs: number;
  readonly leafMs: number;
  readonly planMs: number;
  /** Merging partials, or turning them into rows. */
  readonly finishMs: number;
}

interface Work {
  leftMs: number;
  readonly done: () => void;
}

/** Absorbs rounding errors. */
const EPSILON_MS = 1e-6;

export class SimulatedCpu {
  readonly costs: CpuCosts;
  readonly #time: SimulatedTime;
  readonly #process: SimulatedProcess;
  readonly #running = new Set<Work>();
  #slowness = 1;
  #settledAtMs = 0;
  #cancelTimer: Cancel | undefined;

  constructor(time: SimulatedTime, process: SimulatedProcess, costs: CpuCosts) {
    this.#time = time;
    this.#process = process;
    this.costs = costs;
  }

  /** Leaves the node one part in `slowness` of its CPU, which also makes its event loop lag. */
  throttle(slowness: number): void {
    this.#change(() => {
      this.#slowness = slowness;
      this.#process.slowness = slowness;
    });
  }

  run(costMs: number, done: () => void): Cancel {
    const work = { leftMs: costMs, done: this.#process.guard(done) };
    this.#change(() => this.#running.add(work));
    return () => this.#change(() => this.#running.delete(work));
  }

  /** Credits the work with its share of the time so far, applies a change, and schedules the next completion. */
  #change(apply: () => void): void {
    const { nowMs } = this.#time;
    for (const work of this.#running) work.leftMs -= (nowMs - this.#settledAtMs) / this.#stretch;
    this.#settledAtMs = nowMs;
    apply();
    this.#cancelTimer?.();
    if (this.#running.size === 0) return;
    const leftMs = Math.min(...Array.from(this.#running, (work) => work.leftMs));
    this.#cancelTimer = this.#time.schedule(leftMs * this.#stretch, () => this.#complete());
  }

  /** The time in which each piece of work gets one millisecond. */
  get #stretch(): number {
    return this.#running.size * this.#slowness;
  }

  #complete(): void {
    let finished: Work | undefined;
    this.#change(() => {
      finished = [...this.#running].find(({ leftMs }) => leftMs <= EPSILON_MS);
      if (finished !== undefined) this.#running.delete(finished);
    });
    finished?.done();
  }
}
