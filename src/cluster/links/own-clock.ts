/** Compares the wall clock of a restricted node with the cluster's, with Cristian's algorithm. */

/** Smaller skews are not reported to users. */
export const MIN_SKEW_MS = 5_000;
/** Slower replies are discarded: a sample is accurate only to half of its round-trip time. */
export const MAX_ROUND_TRIP_MS = 2_000;
/** A change of the wall clock against the monotonic clock that counts as a step. */
export const MIN_STEP_MS = 1_000;
/** The pause doubles with each request that yields no sample. */
const PROBE_MS = { min: 2_000, max: 60_000 };

export interface Now {
  /** Monotonic. */
  readonly nowMs: number;
  /** Unix time. */
  readonly wallMs: number;
}

export class OwnClock {
  /** How far this clock is ahead, or behind if negative. Undefined if that is negligible or unknown. */
  skewMs: number | undefined;
  #dueMs = Number.NEGATIVE_INFINITY;
  #pauseMs = PROBE_MS.min;
  /** The wall time minus the monotonic time, at the last request. */
  #epochMs = 0;

  /** Returns true if the cluster's time should be requested now. */
  beginProbe({ nowMs, wallMs }: Now): boolean {
    if (nowMs < this.#dueMs && Math.abs(wallMs - nowMs - this.#epochMs) < MIN_STEP_MS) return false;
    this.#epochMs = wallMs - nowMs;
    this.#dueMs = nowMs + this.#pauseMs;
    this.#pauseMs = Math.min(PROBE_MS.max, 2 * this.#pauseMs);
    return true;
  }

  /** Returns true if `skewMs` has changed. A change within the error of a sample is ignored, because each one is gossiped. */
  record({ nowMs, wallMs }: Now, sentMs: number, clusterMs: number): boolean {
    const roundTripMs = nowMs - sentMs;
    if (!(roundTripMs >= 0 && roundTripMs <= MAX_ROUND_TRIP_MS)) return false;
    this.#dueMs = nowMs + PROBE_MS.max;
    this.#pauseMs = PROBE_MS.min;
    const offsetMs = Math.round(wallMs - roundTripMs / 2 - clusterMs);
    const skewMs = Math.abs(offsetMs) >= MIN_SKEW_MS ? offsetMs : undefined;
    if (Math.abs((skewMs ?? 0) - (this.skewMs ?? 0)) < MAX_ROUND_TRIP_MS) return false;
    this.skewMs = skewMs;
    return true;
  }
}
