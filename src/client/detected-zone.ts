/** Explains, for `logmr detect`, in which zone a file's timestamps without an offset are read. */

import { splitZone } from "../engine/front/formats.js";
import type { ZoneReason } from "../sources/model/source.js";
import type { DetectedFile } from "./query-client.js";

const REASONS: Readonly<Record<ZoneReason, string | undefined>> = {
  own: undefined,
  abbreviation: undefined,
  modified: "the last timestamp matches the modification time",
  rotated: "another file of this log is in that zone",
  created: "the first timestamp matches the time when the file was created",
  none: "nothing shows another zone",
};

/** `requested` is the value of `--format`, which has that of `--log-tz`. */
export function detectedZone(format: string, reason: ZoneReason, requested = ""): DetectedFile["zone"] {
  const { zone } = splitZone(format);
  const inferred = REASONS[reason];
  if (inferred !== undefined) return { name: zone ?? "UTC", reason: inferred };
  if (zone === undefined) return undefined;
  return { name: zone, reason: splitZone(requested).zone === zone ? "set by --log-tz" : "the records name it" };
}
