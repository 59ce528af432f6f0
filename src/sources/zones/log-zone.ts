/**
 * Decides the zone of a file's timestamps that have none, on the machine that holds the file. The first match wins:
 *
 * 1. `--log-tz`, or a zone that the records name
 * 2. the distance between the last timestamp and the modification time
 * 3. what a node remembers of the log, or another file of it
 * 4. the machine's zone, if the first timestamp matches the birth time there
 *
 * The zone becomes a prefix of the format string, exactly as `--log-tz` does, so cache keys and other nodes need nothing more.
 */

import { splitZone, takesZone, type WallClock, wallClockOf, withZone } from "../../engine/front/formats.js";
import { machineZone } from "../../runtime/machine-zone.js";
import type { FileOrigin, Sample, ZoneReason } from "../model/source.js";
import { rememberedZone, rememberZone } from "./remembered-zones.js";
import { zoneByRotation } from "./rotated-zones.js";
import {
  isCopy,
  isRegion,
  minutesAt,
  type ObservedZone,
  UTC,
  zoneByCreation,
  zoneByModification,
} from "./zone-evidence.js";

export interface ZonedFormat {
  readonly format: string;
  readonly zoneReason?: ZoneReason | undefined;
}

interface Decision {
  /** Undefined unless it was inferred. */
  readonly zone?: string;
  readonly reason: ZoneReason;
}

type Edges = Pick<Sample, "bytes" | "end" | "isWhole" | "origin">;

const INFERRED: readonly ZoneReason[] = ["modified", "rotated", "created"];

/** Returns the zone that evidence has given a format, which may be `UTC`. */
export const inferredZoneOf = ({ format, zoneReason = "own" }: ZonedFormat): string | undefined =>
  INFERRED.includes(zoneReason) ? (splitZone(format).zone ?? UTC) : undefined;

/** Returns the format string that reads timestamps without an offset in a zone. */
export const inZone = (format: string, zone: string | undefined): string =>
  zone === undefined || zone === UTC ? format : withZone(format, zone);

/** `format` is the result of detection. */
export function withLogZone(format: string, sample: Edges): ZonedFormat & { readonly zoneReason: ZoneReason } {
  const { zone, reason } = decide(format, sample);
  return { format: inZone(format, zone), zoneReason: reason };
}

/** Whether a file that has changed would still get the same zone. `edges` needs only its first and its last page. */
export function keepsZone(zoned: ZonedFormat, edges: Edges): boolean {
  if (zoned.zoneReason === "own") return true;
  const zone = inferredZoneOf(zoned);
  const format = zone === undefined ? zoned.format : splitZone(zoned.format).format;
  return decide(format, edges).zone === zone;
}

function decide(format: string, sample: Edges): Decision {
  const { origin = {} } = sample;
  const { location, times } = origin;
  const clock = takesZone(format) ? wallClockOf(format, sample) : undefined;
  if (clock === undefined) return { reason: "own" };
  const machine = machineZone();
  const earlier = (location === undefined ? undefined : rememberedZone(location)) ?? origin.earlier;
  const observe = ({ zone, atMs }: ObservedZone, reason: ZoneReason): Decision => {
    if (location !== undefined) rememberZone(location, { zone, atMs });
    return { zone, reason };
  };
  const modified = times && zoneByModification(clock, times, { machine, earlier });
  if (modified !== undefined) return observe(modified, "modified");
  const rotated = earlier ?? (location === undefined ? undefined : zoneByRotation(location, format, machine));
  const decoded = mayDifferFrom(rotated, origin, machine) ? zoneByDecoding(format, clock, sample, machine) : undefined;
  if (decoded !== undefined) return observe(decoded, "modified");
  if (rotated !== undefined) return observe(rotated, "rotated");
  const created = times && zoneByCreation(clock, times, machine);
  return created === undefined ? { reason: clock.abbreviation ? "abbreviation" : "none" } : observe(created, "created");
}

/** Whether a file may have another offset than the rest of its log, because the clocks have changed in between. */
function mayDifferFrom(other: ObservedZone | undefined, { times }: FileOrigin, machine: string | undefined): boolean {
  if (other === undefined || times === undefined) return true;
  if (other.zone !== UTC) return !isRegion(other.zone);
  return minutesAt(machine, other.atMs) === 0 && minutesAt(machine, times.mtimeMs) !== 0;
}

/** The sample of a compressed file has only its start. */
function zoneByDecoding(
  format: string,
  clock: WallClock,
  { bytes, origin: { times, readEnd } = {} }: Edges,
  machine: string | undefined,
): ObservedZone | undefined {
  if (clock.last !== undefined || times === undefined || isCopy(times)) return undefined;
  const end = readEnd?.();
  const whole = end && wallClockOf(format, { bytes, end });
  return whole && zoneByModification(whole, times, { machine });
}
