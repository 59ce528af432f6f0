/** The zone of timestamps that have none, for values that are parsed one at a time. Batches use `useLogZone` in the kernels. */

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

/** Returns the three letters of the zone's `abbreviation` as a little-endian number, or 0. */
export const logZoneName = (zone: TimeZone | undefined = current): number =>
  zone?.abbreviation === undefined ? 0 : Buffer.from(zone.abbreviation).readUIntLE(0, 3);
