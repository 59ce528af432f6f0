/** A timer for a state machine that names the time of its next tick. */

import type { Cancel, Clock } from "../../ports/clock.js";

export class DueTimer {
  readonly #clock: Pick<Clock, "nowMs" | "setTimer">;
  readonly #fire: () => void;
  #set: { readonly dueMs: number; readonly cancel: Cancel } | undefined;

  constructor(clock: Pick<Clock, "nowMs" | "setTimer">, fire: () => void) {
    this.#clock = clock;
    this.#fire = fire;
  }

  /** `dueMs` is on the monotonic clock, and replaces any earlier time. */
  set(dueMs: number): void {
    if (this.#set?.dueMs === dueMs) return;
    this.cancel();
    const cancel = this.#clock.setTimer(Math.max(0, dueMs - this.#clock.nowMs()), () => {
      this.#set = undefined;
      this.#fire();
    });
    this.#set = { dueMs, cancel };
  }

  cancel(): void {
    this.#set?.cancel();
    this.#set = undefined;
  }
}
