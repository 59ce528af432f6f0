/**
 * The time by which segments age. It follows the wall clock, but ignores a jump until the jump has lasted for a day of uptime.
 * Downtime looks like a jump forward, so it delays retention in the same way.
 */

import { HOUR_MS, MINUTE_MS } from "../base/time-units.js";
import type { Clock } from "../ports/clock.js";
import type { Footer, SteadyReading } from "./segments/segment-format.js";

/** A smaller difference is drift, or a quick restart. */
const TOLERANCE_MS = MINUTE_MS;
const DOUBT_MS = 24 * HOUR_MS;

type Dated = Pick<Footer, "endMs" | "steady">;

export class SteadyTime {
  readonly #clock: Pick<Clock, "nowMs" | "wallMs">;
  #reading: SteadyReading;
  #readAtMs: number;

  /** Continues from the newest segment, if there is one. */
  constructor(clock: Pick<Clock, "nowMs" | "wallMs">, newest?: Dated) {
    this.#clock = clock;
    this.#reading = newest?.steady ?? { timeMs: newest?.endMs ?? clock.wallMs(), jumps: [] };
    this.#readAtMs = clock.nowMs();
  }

  read(): SteadyReading {
    const [nowMs, wallMs] = [this.#clock.nowMs(), this.#clock.wallMs()];
    const elapsedMs = nowMs - this.#readAtMs;
    let timeMs = this.#reading.timeMs + elapsedMs;
    const jumps = [];
    // Each jump has its own day, so that a brief one cannot use that of an earlier one.
    for (const { byMs, ageMs } of this.#reading.jumps) {
      if (ageMs + elapsedMs >= DOUBT_MS) timeMs += byMs;
      else jumps.push({ byMs, ageMs: ageMs + elapsedMs });
    }
    let byMs = jumps.reduce((rest, jump) => rest - jump.byMs, wallMs - timeMs);
    // A correction cancels the latest jumps.
    for (
      let last = jumps.at(-1);
      last !== undefined && Math.abs(byMs) > TOLERANCE_MS && last.byMs * byMs < 0;
      last = jumps.at(-1)
    ) {
      byMs += last.byMs;
      jumps.pop();
    }
    if (Math.abs(byMs) > TOLERANCE_MS) jumps.push({ byMs, ageMs: 0 });
    else timeMs += byMs;
    [this.#reading, this.#readAtMs] = [{ timeMs, jumps }, nowMs];
    return this.#reading;
  }

  /** The earlier of the steady time and the wall time, in Unix milliseconds. */
  nowMs(): number {
    return Math.min(this.read().timeMs, this.#clock.wallMs());
  }

  /** Returns the least age that a segment can have, in milliseconds. */
  ageOf({ endMs, steady }: Dated): number {
    const steadyMs = steady?.timeMs ?? endMs;
    const wasAhead = endMs > Math.max(this.read().timeMs, this.#clock.wallMs()) + TOLERANCE_MS;
    return this.nowMs() - (wasAhead ? steadyMs : Math.max(endMs, steadyMs));
  }
}
