/** Recognizes the dates in keys, so that a query with a time range need not list or read the other dates. */

import { HOUR_MS } from "../../base/time-units.js";
import type { Extent } from "../../job/extent.js";

/** A date without a zone may be local, and zones are at most 14 hours from UTC. */
const ZONE_MS = 14 * HOUR_MS;
/** How long after its records an object may be dated. Amazon delivers some logs up to a day late. */
const DELIVERY_MS = 24 * HOUR_MS;

interface Layout {
  /** Captures the year, and optionally the month, day and hour, each with any separator that follows it. */
  readonly pattern: RegExp;
  /** How long after the date its records may be. */
  readonly slackMs: number;
}

const YEAR = "(?:19|20)\\d\\d";
const MONTH = "(?:0[1-9]|1[0-2])";
const DAY = "(?:0[1-9]|[12]\\d|3[01])";
const HOUR = "(?:[01]\\d|2[0-3])";

const layout = (pattern: string, slackMs: number): Layout => ({ pattern: new RegExp(pattern, "d"), slackMs });

const LAYOUTS: readonly Layout[] = [
  // Load balancers, CloudTrail, VPC flow logs and WAF: AWSLogs/…/2026/03/02/, in UTC.
  layout(`(?:^|/)AWSLogs/(?:[^/]+/)*?(${YEAR}/)(${MONTH}/)(${DAY}/)`, HOUR_MS),
  // CloudFront: E2EXAMPLE.2026-03-02-10.a1b2c3d4.gz, in UTC.
  layout(`(?:^|/)E[A-Z0-9]+\\.(${YEAR}-)(${MONTH}-)(${DAY}-)(${HOUR}\\.)`, HOUR_MS),
  // Firehose and others: 2026/03/02/.
  layout(`(?:^|/)(${YEAR}/)(${MONTH}/)(${DAY}/)`, ZONE_MS),
  // Hive: year=2026/month=3/day=2/, and dt=2026-03-02/.
  layout(`(?:^|/)year=(${YEAR}/)(?:month=(\\d\\d?/)(?:day=(\\d\\d?/)(?:hour=(\\d\\d?/))?)?)?`, ZONE_MS),
  layout(`(?:^|/)(?:dt|date|day)=(${YEAR}-)(${MONTH}-)(${DAY}/)`, ZONE_MS),
  // Security Lake: eventDay=20260302/.
  layout(`(?:^|/)eventDay=(${YEAR})(${MONTH})(${DAY}/)`, ZONE_MS),
  // S3's access logs: PREFIX2026-03-02-10-15-30-0A1B2C3D4E5F6A7B, in UTC. It is last because in a directory per day, the time may be 00-00-00.
  layout(`(${YEAR}-)(${MONTH}-)(${DAY}-)(${HOUR}-)\\d\\d-\\d\\d-[0-9A-F]{8,}$`, HOUR_MS),
];

/** Returns the shortest prefix of `key` that is a year, month, day or hour outside the extent, if there is one. */
export function partitionOutside(key: string, extent: Extent): string | undefined {
  const { sinceMs = Number.NEGATIVE_INFINITY, untilMs = Number.POSITIVE_INFINITY } = extent;
  for (const { pattern, slackMs } of LAYOUTS) {
    const match = pattern.exec(key);
    if (match === null) continue;
    const fields = match.slice(1).flatMap((text) => (text === undefined ? [] : Number.parseInt(text, 10)));
    for (const [depth, value] of fields.entries()) {
      const outer = fields.slice(0, depth);
      const [startMs, endMs] = [timeOf([...outer, value]), timeOf([...outer, value + 1])];
      if (endMs + slackMs <= sinceMs || startMs - slackMs - DELIVERY_MS >= untilMs) {
        return key.slice(0, match.indices?.[depth + 1]?.[1]);
      }
    }
    return undefined;
  }
  return undefined;
}

const timeOf = ([year = 0, month = 1, day = 1, hour = 0]: readonly number[]): number =>
  Date.UTC(year, month - 1, day, hour);
