/** Waits for a condition instead of sleeping. */

import { setTimeout } from "node:timers/promises";

const LOOK_AGAIN_MS = 20;

/** On a busy machine, a command may take ten seconds. */
export const LONGEST_WAIT_MS = 90_000;

/** Polls `look` until it returns a value. After `timeoutMs`, throws with the last observation. */
export async function eventually<Found>(
  look: () => Promise<{ readonly found?: Found; readonly seen: unknown }>,
  timeoutMs = LONGEST_WAIT_MS,
): Promise<Found> {
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const { found, seen } = await look();
    if (found !== undefined) return found;
    // Pause between polls, so that process output is read and the processes get CPU time.
    await setTimeout(LOOK_AGAIN_MS);
    if (performance.now() > deadlineMs)
      throw new Error(`not within ${timeoutMs} ms; last seen: ${JSON.stringify(seen)}`);
  }
}

/** Polls until a condition holds. `seen` is shown if it never does. */
export const until = (holds: () => boolean, seen: () => unknown): Promise<boolean> =>
  eventually(async () => (holds() ? { found: true, seen: undefined } : { seen: seen() }));
