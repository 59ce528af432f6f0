/** The zone in which people type and read times, where no `--tz` names it. */

import { zoneNameOf } from "../../client/time-range.js";
import { machineZone } from "../../runtime/machine-zone.js";

/** Returns `$LOGMR_TZ`, which is a default for `--tz`. Throws a CommandError if it is not a valid value. */
export function zoneOfEnvironment(): string | undefined {
  const zone = process.env.LOGMR_TZ || undefined;
  return zone === "log" ? zone : zoneNameOf(zone, "LOGMR_TZ");
}

/** Returns the zone for a command that has no `--tz`, or undefined for UTC. Throws a CommandError. */
export function userZone(): string | undefined {
  const zone = zoneOfEnvironment();
  return zone === undefined || zone === "log" ? machineZone() : zone;
}
