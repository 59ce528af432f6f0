/** The search, page or tool call that a series of queries on a cluster belongs to. */

import type { SharedConnections } from "./remote/shared-connections.js";

export interface Caller {
  /** Cancels all its queries and jobs, which then reject with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Whether a result that may be incomplete omits a node that does not answer in time. */
  readonly omitsLateNodes?: boolean | undefined;
  /** Whether the server of this search is refusing others, which hides their number from the node. */
  readonly isInSurge?: (() => boolean) | undefined;
  /** Receives the approximate size of each part of a result as it arrives, in bytes. */
  readonly onReceived?: ((bytes: number) => void) | undefined;
  /** Without it, each operation opens a connection of its own. */
  readonly connections?: SharedConnections;
  /** Set once a node has admitted one of its queries. An overloaded node then refuses none of the others. */
  isAdmitted: boolean;
}

/** Returns the signal that cancels a query, if either the query or its caller has one. */
export function signalOf(caller: Caller | undefined, own: AbortSignal | undefined): AbortSignal | undefined {
  const common = caller?.signal;
  return common === undefined || own === undefined ? (common ?? own) : AbortSignal.any([common, own]);
}
