/**
 * Shares a thread between urgent work, which is keeping, and the rest. Both are asynchronous, so each wait of the keeper would
 * otherwise let all listings and feeds take a step.
 */

import { setImmediate } from "node:timers/promises";

/** Other work runs for this long before it lets timers fire. */
const SLICE_MS = 20;
/** It then waits at most this long for urgent work, which may be stuck on a disk. */
const MAX_WAIT_MS = 250;

const urgent = new Set<Promise<unknown>>();
let sliceEndMs = 0;
let lastTurn: Promise<void> = Promise.resolve();

/** Runs `work`, while the callers of {@link takeTurn} wait. */
export async function urgently<Result>(work: () => Promise<Result>): Promise<Result> {
  const running = work();
  urgent.add(running);
  try {
    return await running;
  } finally {
    urgent.delete(running);
  }
}

/** Call it between the steps of work that is not urgent. Callers resume in order. */
export async function takeTurn(): Promise<void> {
  if (performance.now() < sliceEndMs) return;
  lastTurn = lastTurn.then(nextSlice);
  await lastTurn;
}

async function nextSlice(): Promise<void> {
  // From the poll phase of the event loop, the first one returns before any timer has fired.
  await setImmediate();
  await setImmediate();
  if (urgent.size > 0) {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, MAX_WAIT_MS);
      void Promise.allSettled(urgent).then(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }
  sliceEndMs = performance.now() + SLICE_MS;
}
