/** A key with a time zone applies to `_time` only if most sampled records have it. It may otherwise be the zone of a user. */

import { isWrittenTimes } from "../../plan.js";
import type { Format } from "../model/format.js";
import { listOf } from "./profiles.js";
import { recordOperationOf, SampledKeys } from "./sampled-keys.js";
import { canonicalOrigins } from "./sources.js";

const USUAL_ZONE_KEYS = listOf("tz timezone timeZone time_zone TimeZone tz_offset utc_offset event.timezone");

/** Returns the keys that may have the zone of a record's time, although the format does not read them. */
export function unreadZoneKeysOf(format: Format): readonly string[] {
  const operation = recordOperationOf(format);
  if (operation === undefined) return [];
  const { types, roles } = SampledKeys.of(operation);
  const type = types.get(roles.dateKey ?? canonicalOrigins(format)._time[0] ?? "");
  const isText = type === "timestamp" || type === "times" || (type !== undefined && isWrittenTimes(type));
  return isText && (roles.zoneKey ?? roles.epochKey) === undefined ? USUAL_ZONE_KEYS : [];
}
