/** The time zone of this machine, as `TZ` or the system sets it. */

import { offsetText } from "../base/offset-text.js";

const HALF_YEAR_MS = 183 * 86_400_000;

/** The zone for a value of `TZ`, which a program that uses the library may change. */
let known: { readonly variable: string; readonly zone: string | undefined } | undefined;

/**
 * Returns a name such as `Europe/Berlin`, an offset such as `-05:00` if the zone has no name, or undefined for UTC. A machine in
 * UTC does not load the zone database.
 */
export function machineZone(): string | undefined {
  const { TZ = "" } = process.env;
  if (known?.variable !== TZ) known = { variable: TZ, zone: findZone(TZ) };
  return known.zone;
}

function findZone(variable: string): string | undefined {
  const offsets = [0, HALF_YEAR_MS].map((ms) => -new Date(Date.now() + ms).getTimezoneOffset());
  if (offsets.every((minutes) => minutes === 0)) return undefined;
  const resolved: string | undefined = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (resolved?.includes("/") !== true || resolved === "Etc/Unknown") return offsetText(offsets[0] ?? 0);
  // The database prefers some outdated names, such as `Asia/Calcutta` for `Asia/Kolkata`.
  return /^(?!posix|right)[A-Z]\w+\/[\w/+-]+$/.test(variable) ? variable : resolved;
}
