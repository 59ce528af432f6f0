/**
 * The times at which the text of a file arrived. The queries of alert rules date the records that have no timestamp of their own by
 * them. The holder notes the size of each file whenever a rule lists it, so each arrival is the text between two listings.
 */

import type { ByteRange } from "./tree.js";

/** The records that start in this range of the decoded text arrived at `timeMs`, in Unix milliseconds. */
export interface Arrival extends ByteRange {
  readonly timeMs: number;
}

/** Times are Unix milliseconds. */
export interface ArrivalRequest {
  /** Text that was there before this time has no arrival. */
  readonly sinceMs: number;
  /** If set, that text gets this time instead, in a log without any timestamps. */
  readonly baselineMs?: number;
  /** The tick that is being evaluated. Text that may have arrived before it is dated before it, so that the tick counts it. */
  readonly tickMs: number;
}

/** Returns the arrivals that concern the records of a range, or undefined if there are none. */
export function arrivalsWithin(
  {
    arrivals,
    encoding,
  }: { readonly arrivals?: readonly Arrival[] | undefined; readonly encoding?: string | undefined },
  { start, end }: ByteRange,
): readonly Arrival[] | undefined {
  const within = encoding === undefined ? arrivals?.filter((one) => one.start < end && one.end > start) : arrivals;
  return within?.length === 0 ? undefined : within;
}
