/** Looks at files again and again while somebody moves, cuts or copies them. */

import { setTimeout } from "node:timers/promises";

/** Renames take milliseconds, and a copy of a large log some seconds. */
const MAX_MS = 5_000;
const FIRST_PAUSE_MS = 5;
const LONGEST_PAUSE_MS = 100;

/** What a look is told of those before it. */
export interface LookMoment {
  /** Since the first look began, on the clock of the process. */
  readonly elapsedMs: number;
  /** Whether it has to do: what moves then is taken as it is, or refused. */
  readonly isLast: boolean;
}

/** The first thing that a look gives; undefined makes it look again. */
export async function untilSettled<Found>(
  look: (moment: LookMoment) => Promise<Found | undefined>,
  nowMs: () => number = () => process.uptime() * 1000,
): Promise<Found> {
  const startedMs = nowMs();
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 2, LONGEST_PAUSE_MS)) {
    const elapsedMs = nowMs() - startedMs;
    const isLast = elapsedMs >= MAX_MS;
    const found = await look({ elapsedMs, isLast });
    if (found !== undefined) return found;
    if (isLast) throw new RangeError("the last look must find something");
    await setTimeout(pauseMs);
  }
}
