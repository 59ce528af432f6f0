/**
 * Lowers the priority of scan threads. Otherwise a node that scans on all cores would respond slowly, and its peers
 * would wait for its partials and consider it degraded.
 */

import { getPriority, setPriority } from "node:os";

/**
 * At this nice value, a thread gets about a tenth of a core that it shares with the event loop, and all of an idle
 * core.
 */
const NICENESS = 10;

/** Applies to the calling thread. Only Linux has per-thread priorities. */
export function lowerThreadPriority(): void {
  // A process that was started with `nice` may already be lower, and only root may raise a priority.
  if (process.platform === "linux" && getPriority() < NICENESS) setPriority(NICENESS);
}
