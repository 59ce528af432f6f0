/** Reference implementation of `useLogZone` in the kernels: the zone of timestamps that have none. */

import { momentOf, offsetsOf, type TimeZone } from "./time-zone.js";

let current: TimeZone | undefined;

/** Runs `parse` with timestamps that have no zone in `zone`, or in UTC if that is undefined. */
export function inLogZone<Result>(zone: TimeZone | undefined, parse: () => Result): Result {
  const previous = current;
  current = zone;
  try {
    return parse();
  } finally {
    current = previous;
  }
}

/** Converts a timestamp without a zone to UTC. Both are in microseconds. */
export const fromLogZone = (local: bigint): bigint =>
  current === undefined ? local : momentOf(offsetsOf(current.rules), local);

/** Whether a name after a timestamp means the zone of the log. See `TimeZone.abbreviation`. */
export const isLogZoneName = (name: string): boolean => current?.abbreviation === name;
