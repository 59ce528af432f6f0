/** Repeats the requests that an overloaded cluster has refused, ever more slowly. Meanwhile, each page keeps its last result. */

import { signal } from "@preact/signals";

const PAUSE_MS = { first: 3_000, max: 30_000 };

/** The number of requests that were refused, and have not been accepted since. */
export const refusedRequests = signal(0);

/** The pause is drawn, so that the pages of a team do not all return at once. */
function pause(refusals: number, abort: AbortSignal | undefined): Promise<void> {
  const longestMs = Math.min(PAUSE_MS.max, PAUSE_MS.first * 2 ** refusals);
  const ms = document.hidden ? 2 * PAUSE_MS.max : (longestMs * (1 + Math.random())) / 2;
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      abort?.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, ms);
    abort?.addEventListener("abort", end);
  });
}

/** Calls `send` until it resolves, or fails for another reason than `isBusy`. Throws the reason of `abort` if that comes first. */
export async function withBackOff<Result>(
  send: () => Promise<Result>,
  isBusy: (error: unknown) => boolean,
  abort: AbortSignal | undefined,
): Promise<Result> {
  let refusals = 0;
  try {
    for (;;) {
      try {
        return await send();
      } catch (error) {
        if (!isBusy(error)) throw error;
      }
      if (refusals === 0) refusedRequests.value = refusedRequests.peek() + 1;
      refusals += 1;
      await pause(refusals, abort);
      abort?.throwIfAborted();
    }
  } finally {
    if (refusals > 0) refusedRequests.value = refusedRequests.peek() - 1;
  }
}
