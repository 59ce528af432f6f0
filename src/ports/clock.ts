/** Time and randomness. Use monotonic time for all measurements, and wall time only for display and `now()`. */

/** Cancels an operation. Idempotent. */
export type Cancel = () => void;

export interface Clock {
  /** Monotonic milliseconds since an arbitrary origin. */
  nowMs(): number;
  /** Unix time in milliseconds. */
  wallMs(): number;
  setTimer(delayMs: number, fire: () => void): Cancel;
}

export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
}

/** Calls `run` every `intervalMs`, until the result is called. `run` may do that itself. */
export function repeatEvery(clock: Pick<Clock, "setTimer">, intervalMs: number, run: () => void): Cancel {
  const fire = (): void => {
    cancel = clock.setTimer(intervalMs, fire);
    run();
  };
  let cancel = clock.setTimer(intervalMs, fire);
  return () => cancel();
}
