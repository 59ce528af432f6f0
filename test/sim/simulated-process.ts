/**
 * A simulated process that can crash, restart, freeze and slow down. A crash discards its pending work. Open timers are
 * counted to detect leaks.
 */

import type { Cancel, Clock } from "../../src/ports/clock.js";
import type { RandomStream } from "../support/random-stream.js";
import type { SimulatedTime } from "./simulated-time.js";

/** The event loop of a process that is `n` times slower lags by up to `n` times this. */
const LATE_MS = 15;

export class SimulatedProcess {
  readonly #time: SimulatedTime;
  readonly #wallOffsetMs: number;
  readonly #lateness: RandomStream;
  #generation = 0;
  #isUp = false;
  #isFrozen = false;
  #backlog: (() => void)[] = [];
  #openTimers = 0;
  /** The slowdown factor. */
  slowness = 1;

  constructor(time: SimulatedTime, wallOffsetMs: number, lateness: RandomStream) {
    this.#time = time;
    this.#wallOffsetMs = wallOffsetMs;
    this.#lateness = lateness;
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** Timers of this generation that have neither fired nor been canceled. */
  get openTimers(): number {
    return this.#openTimers;
  }

  /** Callbacks that wait for a frozen process to resume. */
  get backlog(): number {
    return this.#backlog.length;
  }

  start(): void {
    this.#generation += 1;
    this.#isUp = true;
    this.#reset();
  }

  crash(): void {
    this.#generation += 1;
    this.#isUp = false;
    this.#reset();
  }

  freeze(): void {
    this.#isFrozen = this.#isUp;
  }

  thaw(): void {
    this.#isFrozen = false;
    for (const run of this.#backlog.splice(0)) run();
  }

  /** The delay before the process handles something that is due now. */
  lateMs(): number {
    return this.slowness === 1 ? 0 : this.#lateness.between(0, LATE_MS * this.slowness);
  }

  /** Returns a function that reports whether the current generation is still running. */
  life(): () => boolean {
    const generation = this.#generation;
    return () => this.#isUp && this.#generation === generation;
  }

  /** Wraps a callback so that it reaches only this generation of the process, and waits while it is frozen. */
  guard<Arguments extends readonly unknown[]>(run: (...given: Arguments) => void): (...given: Arguments) => void {
    const generation = this.#generation;
    const guarded = (...given: Arguments): void => {
      if (this.#generation !== generation || !this.#isUp) return;
      if (this.#isFrozen) this.#backlog.push(() => guarded(...given));
      else run(...given);
    };
    return guarded;
  }

  clock(): Clock {
    return {
      nowMs: () => this.#time.nowMs,
      wallMs: () => Math.floor(this.#time.nowMs + this.#wallOffsetMs),
      setTimer: (delayMs, fire) => this.#setTimer(delayMs, fire),
    };
  }

  #setTimer(delayMs: number, fire: () => void): Cancel {
    const generation = this.#generation;
    let isOpen = true;
    this.#openTimers += 1;
    const close = (): boolean => {
      const wasOpen = isOpen;
      isOpen = false;
      if (wasOpen && this.#generation === generation) this.#openTimers -= 1;
      return wasOpen;
    };
    const due = this.guard(() => {
      if (close()) fire();
    });
    const cancel = this.#time.schedule(delayMs + this.lateMs(), due);
    return () => {
      close();
      cancel();
    };
  }

  #reset(): void {
    this.#isFrozen = false;
    this.#backlog = [];
    this.#openTimers = 0;
  }
}
