/** The time zone of this machine, as `TZ` or the system sets it. */

import { offsetText } from "../base/offset-text.js";

const HALF_YEAR_MS = 183 * 86_400_000;

/**
 * Returns a name such as `Europe/Berlin`, an offset such as `-05:00` if the zone has no name, or undefined for UTC. A machine in
 * UTC does not load the zone database.
 */
export function machineZone(): string | undefined {
  const offsets = [0, HALF_YEAR_MS].map((ms) => -new Date(Date.now() + ms).getTimezoneOffset());
  if (offsets.every((minutes) => minutes === 0)) return undefined;
  const resolved: string | undefined = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (resolved?.includes("/") !== true || resolved === "Etc/Unknown") return offsetText(offsets[0] ?? 0);
  // The database prefers some outdated names, such as `Asia/Calcutta` for `Asia/Kolkata`.
  const { TZ = "" } = process.env;
  return /^(?!posix|right)[A-Z]\w+\/[\w/+-]+$/.test(TZ) ? TZ : resolved;
}
