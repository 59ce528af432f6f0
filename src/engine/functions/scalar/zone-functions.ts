/** Functions that convert between instants and the local time of a zone. */

import type { Value } from "../../../job/result.js";
import type { ValueType } from "../../plan.js";
import { isoTimestamp, MICROS_PER_SECOND, timestampParts } from "../../time/calendar.js";
import { momentOf, offsetOfMoment, offsetsOf, type ZoneOffsets } from "../../time/time-zone.js";
import type { ScalarFunction } from "../scalar-function.js";
import { inKernels, strictFunction } from "./define-function.js";

/** Formats an instant with its offset, such as `2025-03-30T00:00:00+01:00`. */
export function zonedText(rules: ZoneOffsets, micros: bigint): string {
  const offset = offsetOfMoment(rules, micros);
  const minutes = Number((offset < 0n ? -offset : offset) / MICROS_PER_SECOND / 60n);
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, "0"));
  return `${isoTimestamp(micros + offset).slice(0, -1)}${offset < 0n ? "-" : "+"}${hours}:${rest}`;
}

const inZone = (
  name: string,
  result: ValueType,
  compute: (zone: ZoneOffsets, micros: bigint) => Value,
): ScalarFunction =>
  strictFunction(name, ["timestamp", "string", "string"], result, (time, _, rules) => compute(offsetsOf(rules), time));

/** The zone functions take a timestamp, the name of a zone, and its rules. */
export const TIME_ZONES: readonly ScalarFunction[] = [
  inKernels(inZone("local_time", "timestamp", (zone, micros) => micros + offsetOfMoment(zone, micros))),
  inKernels(inZone("moment_of", "timestamp", momentOf)),
  inZone("zoned_text", "string", zonedText),
  strictFunction("local_text", ["timestamp"], "string", (time) => {
    const { date, time: clock, fraction } = timestampParts(time);
    return `${date}T${clock}${fraction === "" ? "" : `.${fraction}`}`;
  }),
];
