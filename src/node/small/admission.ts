/** Bounds the small queries, or the requests for them, that a node works on at once. Those of alert rules go first. */

import type { Cancel, Clock } from "../../ports/clock.js";

export interface AdmissionLimits {
  readonly slots: number;
  readonly maxWaiting: number;
  readonly maxWaitMs: number;
  /** Work that takes longer gives up its slot, because it waits for something other than the CPU, such as a frozen node. */
  readonly slotMs: number;
}

interface Applicant {
  /** An urgent one goes first, and is never refused. */
  readonly isUrgent: boolean;
  onAdmitted(): void;
  onRefused(): void;
}

/** After this many turns, a backlog of urgent work alternates with other work. Rules that catch up after an outage would starve it. */
const MAX_URGENT_TURNS = 8;

export class Admission {
  readonly #clock: Pick<Clock, "setTimer">;
  readonly #limits: AdmissionLimits;
  /** The functions that start the waiting work, in order of arrival. */
  readonly #waiting = { urgent: new Set<() => void>(), other: new Set<() => void>() };
  #running = 0;
  /** The number of turns since no urgent work was waiting. */
  #backlogTurns = 0;
  #isAdmitting = false;

  constructor(clock: Pick<Clock, "setTimer">, limits: AdmissionLimits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get waiting(): number {
    return this.#waiting.urgent.size + this.#waiting.other.size;
  }

  /** Calls one of the callbacks, possibly at once. `onEntered` first receives the function that frees the slot or leaves the queue. */
  enter({ isUrgent, onAdmitted, onRefused }: Applicant, onEntered: (leave: Cancel) => void): void {
    const { maxWaiting, maxWaitMs, slotMs } = this.#limits;
    const queue = isUrgent ? this.#waiting.urgent : this.#waiting.other;
    if (!isUrgent && queue.size >= maxWaiting) {
      onRefused();
      return;
    }
    let hasSlot = false;
    let stopTimer: Cancel | undefined;
    const leave = (): void => {
      stopTimer?.();
      queue.delete(start);
      if (!hasSlot) return;
      hasSlot = false;
      this.#running -= 1;
      this.#admit();
    };
    const start = (): void => {
      stopTimer?.();
      stopTimer = this.#clock.setTimer(slotMs, leave);
      hasSlot = true;
      this.#running += 1;
      onAdmitted();
    };
    queue.add(start);
    onEntered(leave);
    this.#admit();
    if (!isUrgent && queue.has(start))
      stopTimer = this.#clock.setTimer(maxWaitMs, () => queue.delete(start) && onRefused());
  }

  #nextQueue(): Set<() => void> {
    const { urgent, other } = this.#waiting;
    this.#backlogTurns = urgent.size === 0 ? 0 : this.#backlogTurns + 1;
    const yields = this.#backlogTurns > MAX_URGENT_TURNS && this.#backlogTurns % 2 === 1 && other.size > 0;
    return urgent.size === 0 || yields ? other : urgent;
  }

  /** Work that ends at once frees its slot from within this loop. */
  #admit(): void {
    if (this.#isAdmitting) return;
    this.#isAdmitting = true;
    try {
      while (this.#running < this.#limits.slots) {
        const queue = this.#nextQueue();
        const [start] = queue;
        if (start === undefined) return;
        queue.delete(start);
        start();
      }
    } finally {
      this.#isAdmitting = false;
    }
  }
}
