/** Undoes the merging of `--log-tz` and `--mask` into the value of `--format`, for a command that is suggested to a user. */

import { detectionRequest, splitZone } from "../engine/front/formats.js";
import { formatAndMask } from "../job/masks.js";

/** Turns `tz(Europe/Berlin):detect:[]` into `{ "log-tz": "Europe/Berlin" }`. */
export function readingFlags(requested: string | undefined): Record<"format" | "mask" | "log-tz", string | undefined> {
  const { format: unmasked, mask } = formatAndMask(requested);
  const { zone, format } = unmasked === undefined ? {} : splitZone(unmasked);
  return { format: format === detectionRequest([]) ? undefined : format, mask, "log-tz": zone };
}
