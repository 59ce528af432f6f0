/** Checks the canonical columns on a file's sample, so that a query that uses them can say what is missing or guessed. */

import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { formatByName } from "../formats.js";
import { readRecord, recordsOfLines } from "../interpreter/join-records.js";
import { supplyOf } from "../mixed-formats.js";
import { headerLeadMs, isYearless } from "./file-times.js";
import { type FormatSample, isIndented, linesOf, spread } from "./sample-lines.js";

/**
 * - `no-time`, `no-level`: many records have none.
 * - `year`: the timestamps have no year, and the modification time is too far from them to be evidence of one.
 * - `zone`: syslog headers, which have no zone, differ from the timestamps in their messages.
 */
export type Doubt = "no-time" | "no-level" | "year" | "zone";

const RECORD_LEVEL = canonicalValue("_level");
const NAMES = new Set([RECORD_TIME, RECORD_LEVEL]);
const PROBED_RECORDS = 20;
/** The share of records without a value that is worth a note. */
const NOTABLE_SHARE = 0.1;
const MINUTE_MS = 60_000;
const MONTH_MS = 31 * 86_400_000;

export function doubtsOf(text: string, sample: FormatSample): readonly Doubt[] {
  const format = formatByName(text);
  // The time and the status of an access log are required.
  if (supplyOf(format) === "records" && format.required.some(({ kind }) => kind === "clf-time")) return [];
  const records = recordsOfLines(format, linesOf(sample).judged).filter(({ first }) => !isIndented(first));
  const rows = spread(records, PROBED_RECORDS).flatMap((record) => {
    const row = readRecord(format, record, NAMES);
    return typeof row === "string" ? [] : row.values;
  });
  const lacks = (name: string): boolean =>
    rows.filter((row) => (row.get(name) ?? null) === null).length > rows.length * NOTABLE_SHARE;
  const last = rows.map((row) => row.get(RECORD_TIME)).findLast((time) => typeof time === "bigint");
  const leadMs = headerLeadMs(text, sample);
  const isOld = last !== undefined && sample.referenceMs - Number(last / 1000n) > MONTH_MS;
  const found: Readonly<Record<Doubt, boolean>> = {
    "no-time": lacks(RECORD_TIME),
    "no-level": lacks(RECORD_LEVEL),
    year:
      isOld && isYearless(text) && leadMs === undefined && sample.referenceMs - Number(last / 1000n) < 13 * MONTH_MS,
    zone: Math.abs(leadMs ?? 0) > 20 * MINUTE_MS,
  };
  return (Object.keys(found) as Doubt[]).filter((doubt) => found[doubt]);
}
