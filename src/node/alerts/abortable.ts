import type { Cancel } from "../../ports/clock.js";

/** Awaits the callback of some work. If the signal is aborted first, it cancels the work and rejects with the reason. */
export function abortable<Outcome>(
  signal: AbortSignal | undefined,
  start: (done: (outcome: Outcome) => void) => Cancel,
): Promise<Outcome> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = (): void => {
      reject(signal?.reason);
      cancel();
    };
    signal?.addEventListener("abort", abort, { once: true });
    const cancel = start((outcome) => {
      signal?.removeEventListener("abort", abort);
      resolve(outcome);
    });
  });
}
