/** Shows instants on the clock of a time zone. */

import { offsetOfMoment, offsetsOf, timestampParts, timeZoneNamed } from "../engine/front/time.js";

/** Returns `2026-03-02 10:15:30` for Unix microseconds. Without a known zone, that is UTC. */
export function clockText(micros: bigint, zone: string | undefined): string {
  const offsets = offsetsOf((zone && timeZoneNamed(zone)?.rules) || "0:0");
  const { date, time } = timestampParts(micros + offsetOfMoment(offsets, micros));
  return `${date} ${time}`;
}
