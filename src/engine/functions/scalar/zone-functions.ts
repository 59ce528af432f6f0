/** Functions that convert between instants and the local time of a zone. */

import { isoTimestamp, MICROS_PER_SECOND, timestampParts } from "../../time/calendar.js";
import { momentOf, offsetOfMoment, offsetsOf, type ZoneOffsets } from "../../time/time-zone.js";
import type { ScalarFunction } from "../scalar-function.js";

/** Formats an instant with its offset, such as `2025-03-30T00:00:00+01:00`. */
export function zonedText(rules: ZoneOffsets, micros: bigint): string {
  const offset = offsetOfMoment(rules, micros);
  const minutes = Number((offset < 0n ? -offset : offset) / MICROS_PER_SECOND / 60n);
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, "0"));
  return `${isoTimestamp(micros + offset).slice(0, -1)}${offset < 0n ? "-" : "+"}${hours}:${rest}`;
}

const inZone = (
  name: string,
  result: "timestamp" | "string",
  compute: (zone: ZoneOffsets, micros: bigint) => bigint | string,
): ScalarFunction => ({
  name,
  rule: { kind: "exactly", types: ["timestamp", "string", "string"] },
  resultType: () => result,
  evaluate: ([time = null, , rules = null]) =>
    typeof time === "bigint" && typeof rules === "string" ? compute(offsetsOf(rules), time) : null,
  inKernels: result === "timestamp",
});

/** The zone functions take a timestamp, the name of a zone, and its rules. */
export const TIME_ZONES: readonly ScalarFunction[] = [
  inZone("local_time", "timestamp", (zone, micros) => micros + offsetOfMoment(zone, micros)),
  inZone("moment_of", "timestamp", momentOf),
  inZone("zoned_text", "string", zonedText),
  {
    name: "local_text",
    rule: { kind: "exactly", types: ["timestamp"] },
    resultType: () => "string",
    evaluate: ([time = null]) => {
      if (typeof time !== "bigint") return null;
      const { date, time: clock, fraction } = timestampParts(time);
      return `${date}T${clock}${fraction === "" ? "" : `.${fraction}`}`;
    },
    inKernels: false,
  },
];
