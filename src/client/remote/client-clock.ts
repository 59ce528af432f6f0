/** Compares the client's clock with a node's. The client resolves ages such as `--since 2m` with its own clock. */

import { describeSkew } from "../../base/duration.js";
import { noteOf } from "../../job/note.js";
import type { JobStatus } from "../../job/status.js";

/** The same as between nodes. */
const MIN_SKEW_MS = 5_000;

/**
 * Returns how far the client's clock is at least ahead, or behind if negative. The node has read `nodeMs` at some time
 * between the client's `sentMs` and `receivedMs`, so a slow call is never mistaken for skew.
 */
export const provenSkewMs = (sentMs: number, nodeMs: number, receivedMs: number): number =>
  Math.max(0, sentMs - nodeMs) + Math.min(0, receivedMs - nodeMs);

/** Adds a note to a result if the clocks differ. */
export function withClockNote<Result extends { readonly status: JobStatus }>(result: Result, skewMs = 0): Result {
  if (Math.abs(skewMs) < MIN_SKEW_MS) return result;
  const problem = `Compared with the node's clock, this machine's is ${describeSkew(skewMs)}, which shifts ages such as --since 2m.`;
  const note = noteOf("client-clock", `${problem} Synchronize the clocks, or pass absolute times.`, [], {
    skewMs: String(skewMs),
  });
  return { ...result, status: { ...result.status, typedNotes: [...result.status.typedNotes, note] } };
}
