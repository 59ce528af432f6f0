/** Turns the time range of a dashboard into fixed times and buckets, which all of its panels share. */

import { HOUR_MS, MINUTE_MS, msOf } from "../../base/time-units.js";
import { bucketMsOf } from "../../charts/time-step.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { Snapshot } from "../../client/query-client.js";
import { type TimeFlags, timesOf } from "../../client/time-range.js";
import type { Interval } from "../explore/model.js";
import { endOfLogs } from "../explore/resolve-range.js";
import type { RangeEvent } from "./model.js";

export interface TimeFrame extends Omit<RangeEvent, "type"> {
  /** The range that the panels read. */
  readonly read: Interval;
  /** Set if the range slides. It includes `read`, consists of whole buckets, and moves about once per length of the range. */
  readonly held: Interval | undefined;
  readonly timeZone: string | undefined;
}

/** `since` is `all`, an age or a time. */
export type FrameRequest = TimeFlags & { readonly since: string; readonly nowMs: number };

/** `held` moves by a multiple of this many buckets. */
const HOLD_BUCKETS = 24;
/** The offset of every time zone is a multiple of this, so buckets up to this width are the same in all zones. */
const ZONE_GRAIN_MS = 15 * MINUTE_MS;

const floorTo = (ms: number, stepMs: number): number => Math.floor(ms / stepMs) * stepMs;

/** Returns the frame of a range that ends at `endMs` and moves with it. It starts with a whole bucket, unless `isFixed`. */
function slidingFrame(sinceMs: number, endMs: number, timeZone: string | undefined, isFixed = false): TimeFrame {
  const stepMs = bucketMsOf(endMs - sinceMs);
  const startMs = isFixed ? sinceMs : floorTo(sinceMs, stepMs);
  const read = { sinceMs: startMs, untilMs: floorTo(endMs, stepMs) + stepMs };
  const unitMs = HOLD_BUCKETS * stepMs;
  const holdMs = Math.max(unitMs, floorTo(read.untilMs - startMs, unitMs));
  const heldMs = floorTo(startMs, holdMs);
  const hasWholeBuckets = startMs % stepMs === 0 && (timeZone === undefined || ZONE_GRAIN_MS % stepMs === 0);
  const held = hasWholeBuckets ? { sinceMs: heldMs, untilMs: heldMs + 2 * holdMs + unitMs } : undefined;
  return { range: { sinceMs: startMs, untilMs: endMs }, read, held, stepMs, logsEndMs: null, timeZone };
}

const isAge = (request: FrameRequest): boolean =>
  request.until === undefined &&
  timesOf(request, undefined, "").sinceMs !== timesOf({ ...request, nowMs: request.nowMs + 1 }).sinceMs;

/** Returns the frame on the assumption that the logs are current. `all` is taken as a day. Throws a {@link CommandError}. */
export function expectedFrame(given: FrameRequest): TimeFrame {
  const request = given.since === "all" ? { ...given, since: given.until === undefined ? "1d" : "1970-01-01" } : given;
  const { sinceMs = 0, untilMs, timeZone } = timesOf(request, undefined, "");
  if (sinceMs >= (untilMs ?? request.nowMs)) {
    throw new CommandError(EXIT.usage, "the time range must start before it ends");
  }
  if (untilMs === undefined) return slidingFrame(Math.floor(sinceMs), request.nowMs, timeZone, !isAge(request));
  return fixedFrame({ sinceMs: Math.floor(sinceMs), untilMs: Math.ceil(untilMs) }, timeZone);
}

/** Returns the frame for a panel with a zone of its own. */
export function frameInZone(frame: TimeFrame, zone: string | undefined): TimeFrame {
  if (zone === undefined) return frame;
  if (zone === "UTC") return { ...frame, timeZone: undefined };
  return { ...frame, timeZone: zone, held: ZONE_GRAIN_MS % frame.stepMs === 0 ? frame.held : undefined };
}

function fixedFrame(range: Interval, timeZone: string | undefined): TimeFrame {
  const stepMs = bucketMsOf(range.untilMs - range.sinceMs);
  return { range, read: range, held: undefined, stepMs, logsEndMs: null, timeZone };
}

/** As in Explore, an age counts back from the newest record if the logs ended before the range. Throws what a query throws. */
export async function frameOf(snapshot: Snapshot, request: FrameRequest): Promise<TimeFrame> {
  const expected = expectedFrame(request);
  const { timeZone } = expected;
  const { nowMs } = request;
  if (!snapshot.fields.has("_time")) return expected;
  if (request.since === "all") {
    const [[first, last] = []] = (await snapshot.query({ sql: "SELECT min(_time), max(_time) FROM logs" })).table.rows;
    if (typeof first !== "bigint" || typeof last !== "bigint") return expected;
    const [sinceMs, { untilMs }] = [Math.floor(msOf(first)), expected.range];
    if (request.until === undefined) return slidingFrame(sinceMs, Math.floor(msOf(last)) + 1, timeZone);
    return sinceMs < untilMs ? fixedFrame({ sinceMs, untilMs }, timeZone) : expected;
  }
  if (!isAge(request)) return expected;
  const { sinceMs = 0 } = timesOf(request);
  const logsEndMs = await endOfLogs(snapshot, Math.min(sinceMs, nowMs - HOUR_MS), nowMs, { repeats: true });
  if (logsEndMs === null) return expected;
  const endMs = floorTo(logsEndMs, 1000) + 1000;
  return { ...slidingFrame(Math.min(endMs, nowMs) - (nowMs - sinceMs), endMs, timeZone), logsEndMs };
}
