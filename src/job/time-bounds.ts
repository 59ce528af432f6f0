/** A job's time range is in whole milliseconds, which every version understands, and may be narrowed by microseconds. */

import { definedOnly } from "../base/defined-only.js";
import type { JobRequest } from "./request.js";

export type TimeBounds = Pick<JobRequest, "sinceMs" | "untilMs" | "sinceOffsetMicros" | "untilOffsetMicros">;

/** Unix milliseconds, with microseconds as a fraction. */
type ExactRange = Partial<Record<"sinceMs" | "untilMs", number | undefined>>;

const offsetMicros = (ms: number | undefined, round: (ms: number) => number): number | undefined =>
  ms === undefined ? undefined : Math.round((ms - round(ms)) * 1000) || undefined;

export const boundsOf = ({ sinceMs, untilMs }: ExactRange): TimeBounds =>
  definedOnly({
    sinceMs: sinceMs && Math.floor(sinceMs),
    untilMs: untilMs && Math.ceil(untilMs),
    sinceOffsetMicros: offsetMicros(sinceMs, Math.floor),
    untilOffsetMicros: offsetMicros(untilMs, Math.ceil),
  });

/** The inverse of {@link boundsOf}. */
export function exactRangeOf(bounds: TimeBounds): Pick<JobRequest, "sinceMs" | "untilMs"> {
  const { sinceMs, untilMs, sinceOffsetMicros = 0, untilOffsetMicros = 0 } = bounds;
  return {
    ...(sinceMs !== undefined && { sinceMs: sinceMs + sinceOffsetMicros / 1000 }),
    ...(untilMs !== undefined && { untilMs: untilMs + untilOffsetMicros / 1000 }),
  };
}
