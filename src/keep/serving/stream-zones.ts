/**
 * Gives a stream the zone of its log, if the keeper stored none: it had no evidence yet, or its release did not infer zones. The
 * stored times of such a stream are local times.
 */

import { lazy } from "../../base/lazy.js";
import { HOUR_MS, MINUTE_MS } from "../../base/time-units.js";
import { NO_ZONE, splitZone } from "../../engine/front/formats.js";
import { inferredZoneOf, inZone } from "../../sources/zones/log-zone.js";
import { minutesAt, UTC } from "../../sources/zones/zone-evidence.js";
import type { StreamFormat, TimeBounds } from "../segments/segment-format.js";
import { KeptStream, type SegmentSet } from "../segments/segment-set.js";
import type { NamedStream } from "./stream-bundles.js";

/** Returns the zone of a log, given its path before rotation, relative to the source. */
export type ZoneOfLog = (log: string) => string | undefined;

const MAX_OFFSET_MS = 14 * HOUR_MS;

export const lacksZone = (format: StreamFormat | undefined): format is StreamFormat =>
  format !== undefined &&
  inferredZoneOf(format) === undefined &&
  format.zoneReason !== "own" &&
  splitZone(format.format).zone === undefined;

/** Returns bounds that hold in whichever zone the timestamps are read. No line is later than the last write, at `mtimeMs`. */
export const inAnyZone = ([min, max]: TimeBounds, mtimeMs: number): TimeBounds => [
  min - MAX_OFFSET_MS,
  Math.max(max, Math.min(max + MAX_OFFSET_MS, mtimeMs)),
];

/** Returns the zones that the newest streams of a set have. */
export function storedZones(set: SegmentSet): ZoneOfLog {
  const zones = lazy(() => {
    const zoned = [...set.streams.unpacked].flatMap(({ stream: { log, mtimeMs, format } }) => {
      const zone = format && inferredZoneOf(format);
      return zone === undefined ? [] : { log, mtimeMs, zone };
    });
    return new Map(zoned.sort((left, right) => left.mtimeMs - right.mtimeMs).map(({ log, zone }) => [log, zone]));
  });
  return (log) => zones().get(log);
}

/** Some of the timestamps may have had an offset, so the result includes the stored bounds. */
function boundsIn(zone: string, [min, max]: TimeBounds): TimeBounds {
  const offsetsMs = [min - MAX_OFFSET_MS, max + MAX_OFFSET_MS].map((ms) =>
    Number.isFinite(ms) ? minutesAt(zone, ms) * MINUTE_MS : 0,
  );
  return [min - Math.max(0, ...offsetsMs), max - Math.min(0, ...offsetsMs)];
}

/** Returns the stream itself, or a view of it in the zone of its log. */
export function withZoneOfLog(named: NamedStream, zoneOf: ZoneOfLog): NamedStream {
  const { stream, frames } = named.kept;
  const zone = lacksZone(stream.format) ? zoneOf(stream.log) : undefined;
  if (zone === undefined || stream.format === undefined) return named;
  const doubts = stream.format.doubts?.filter((doubt) => doubt !== NO_ZONE) ?? [];
  if (zone === UTC && doubts.length === (stream.format.doubts?.length ?? 0)) return named;
  const format = {
    ...stream.format,
    format: inZone(stream.format.format, zone),
    zoneReason: "rotated",
    doubts,
  } as const;
  const kept = new KeptStream({ ...stream, format });
  for (const frame of frames) kept.add({ ...frame, times: frame.times && boundsIn(zone, frame.times) });
  return { ...named, kept };
}
