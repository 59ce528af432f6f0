/**
 * Whose turn it is where there are fewer cores than threads. A node that scans with all it has would answer late: peers would
 * wait for the partials that it holds, and take it for ill.
 */

import { setPriority } from "node:os";

/** As `nice` counts: beside the event loop such a thread gets a tenth of a core, and all of it when nobody else wants it. */
const NICENESS = 10;

/** Has the calling thread go last. Only Linux tells the threads of a process apart. */
export function yieldToEventLoop(): void {
  if (process.platform === "linux") setPriority(NICENESS);
}
