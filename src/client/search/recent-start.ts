/** A journal must be copied before it is searched, so a search for its newest matches first finds out how far back they go. */

import { DAY_MS, HOUR_MS } from "../../base/time-units.js";
import { ignoreOperationalError } from "../exit-codes.js";
import type { SearchRequest } from "./search-request.js";

const PERIODS_MS = [HOUR_MS, DAY_MS, 7 * DAY_MS, 30 * DAY_MS];

/**
 * Returns the request with a start time that does not change its matches, if a recent one has enough of them. `hasOlder` runs
 * a search, and returns whether it found more matches than its limit.
 */
export async function withRecentStart(
  request: SearchRequest,
  hasOlder: (request: SearchRequest) => Promise<boolean>,
): Promise<SearchRequest> {
  const { limit, cursor, untilMs = Date.now() } = request;
  if (limit === undefined || request.sinceMs !== undefined || request.seeks === false) return request;
  const endMs = typeof cursor?.time === "bigint" ? Math.floor(Number(cursor.time) / 1000) : untilMs;
  for (const periodMs of PERIODS_MS) {
    const recent = { ...request, sinceMs: endMs - periodMs };
    const probe = { ...recent, before: 0, after: 0, isRawOnly: true, explainsRange: false };
    const isEnough = await hasOlder(probe).catch(ignoreOperationalError);
    // After a failure, the search itself reports what is wrong.
    if (isEnough !== false) return isEnough ? recent : request;
  }
  return request;
}
