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
