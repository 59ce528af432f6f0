/** Checks the canonical columns on a file's sample, so that a query that uses them can say what is missing or guessed. */

import { segmentsOf } from "../../../job/format-segments.js";
import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { canonicalOrigins } from "../canonical/sources.js";
import type { Format } from "../format.js";
import { formatByName } from "../formats.js";
import { readRecord, recordsOfLines } from "../interpreter/join-records.js";
import { type LogRecord, splitLines } from "../interpreter/lines.js";
import { supplyOf } from "../mixed-formats.js";
import { isException, RULES } from "../record-shapes.js";
import { latin1Of } from "../records/column-types.js";
import { edgeTimeMs, headerLeadMs, isYearless, yearLeadMs, yearlessTimesMs } from "./file-times.js";
import { CLOCK, isIndentedRecord } from "./infer-plain.js";
import { HEADER_ONLY, isFrame, OPEN_END } from "./line-roles.js";
import { type FormatSample, isIndented, linesOf, spread } from "./sample-lines.js";

/**
 * - `no-time`, `no-level`: many records have none.
 * - `year`: the timestamps have no year, and the modification time is too far from them to be evidence of one.
 * - `zone`: syslog headers, which have no zone, differ from the timestamps in their messages.
 * - `container-zone`: the timestamps of the records differ from their container's by the offset of a zone.
 * - `abbreviation`: the timestamps name a zone that means different offsets in different countries.
 * - `joined`: a record continues with lines that may be unrelated to it.
 */
export type Doubt = "no-time" | "no-level" | "year" | "zone" | "container-zone" | "abbreviation" | "joined";

const RECORD_LEVEL = canonicalValue("_level");
const NAMES = new Set([RECORD_TIME, RECORD_LEVEL, "container_time"]);
const PROBED_RECORDS = 20;
/** The share of records without a value that is worth a note. */
const NOTABLE_SHARE = 0.1;
const MAX_LINES_PER_SIGN = 3;
const MINUTE_MS = 60_000;
const MAX_OFFSET_MINUTES = 14 * 60;
const DAY_MS = 86_400_000;
const MONTH_MS = 31 * DAY_MS;

const AMBIGUOUS_ZONE = /^.{0,60}\d:\d\d(?:[.,]\d+)? [CI]ST\b/;

/** Signs of a stack trace or of structured text: an indented line, an exception, a frame, or a closing bracket. */
const CONTINUATION =
  /^(?:[ \t]+\S|[\]})]|#\d+ |at |goroutine |Traceback|\[stacktrace|Caused by|[\w.$\\]+(?:Exception|Error)\b)/;

const isTimedRecord = (line: string): boolean => isIndentedRecord(line) && CLOCK.test(line);

/** With `hasOwnRule`, unindented lines are appended only if they belong to a stack trace. */
function hasStrayLines({ first, text, inner }: LogRecord, hasOwnRule: boolean): boolean {
  const lines = latin1Of(inner?.text ?? text)
    .trimEnd()
    .split("\n")
    .slice(HEADER_ONLY.test(latin1Of(inner?.text ?? text)) ? 2 : 1);
  // A trace is indented by more than one space, and a few of its unindented lines are not recognizable.
  const signs = lines.filter((line) => CONTINUATION.test(line) && !/^ (?!at )\w/.test(line)).length;
  const others = lines.filter((line) => /^\S/.test(line) && !CONTINUATION.test(line)).length;
  const isStray = (hasOwnRule ? 0 : others) > signs * MAX_LINES_PER_SIGN || lines.some(isTimedRecord);
  return isStray && !OPEN_END.test(latin1Of(first));
}

/** Without a time, a level or a stack trace, indentation alone is weak evidence that lines belong together. */
function isJoinedWithoutHeader(format: Format, record: LogRecord): boolean {
  const lines = splitLines(record.inner?.text ?? record.text).filter(({ length }) => length > 0);
  const [first, second] = lines;
  if (first === undefined || second === undefined || !isIndented(second)) return false;
  const start = latin1Of(first);
  if (CLOCK.test(start) || OPEN_END.test(start) || lines.some((line) => isFrame(line) || isException(line)))
    return false;
  const row = readRecord(format, record, NAMES);
  return (
    typeof row !== "string" && [RECORD_TIME, RECORD_LEVEL].every((name) => (row.values.get(name) ?? null) === null)
  );
}

/** If the columns change within a file, each directive shows what its records lack. */
function doubtsOfSegments(text: string): readonly Doubt[] {
  const origins = segmentsOf(text).map(({ format }) => canonicalOrigins(formatByName(format)));
  return (["time", "level"] as const)
    .filter((role) => origins.some((origin) => origin[`_${role}`].length === 0))
    .map((role) => `no-${role}` as const);
}

export function doubtsOf(text: string, sample: FormatSample): readonly Doubt[] {
  if (segmentsOf(text).length > 1) return doubtsOfSegments(text);
  const format = formatByName(text);
  // The time and the status of an access log are required.
  if (supplyOf(format) === "records" && format.required.some(({ kind }) => kind === "clf-time")) return [];
  const all = recordsOfLines(format, linesOf(sample).judged);
  const records = all.every(({ first }) => isIndented(first)) ? all : all.filter(({ first }) => !isIndented(first));
  const rows = spread(records, PROBED_RECORDS).flatMap((record) => {
    const row = readRecord(format, record, NAMES);
    return typeof row === "string" ? [] : row.values;
  });
  const lacks = (name: string): boolean =>
    rows.filter((row) => (row.get(name) ?? null) === null).length > rows.length * NOTABLE_SHARE;
  const begins = format.begins ?? format.joins?.begins;
  const found: Readonly<Record<Doubt, boolean>> = {
    "no-time": lacks(RECORD_TIME),
    "no-level": lacks(RECORD_LEVEL),
    year: isYearGuessed(text, sample),
    // Unless the file is mixed, every record has the time of its message.
    zone: format.others !== undefined && Math.abs(headerLeadMs(text, sample) ?? 0) > 20 * MINUTE_MS,
    "container-zone": rows.filter(isInOtherZone).length * 2 > rows.length,
    abbreviation: spread(records, PROBED_RECORDS).some(({ first }) => AMBIGUOUS_ZONE.test(latin1Of(first))),
    joined:
      begins !== undefined &&
      records.some(
        (record) => hasStrayLines(record, begins.includes(RULES.text)) || isJoinedWithoutHeader(format, record),
      ),
  };
  return (Object.keys(found) as Doubt[]).filter((doubt) => found[doubt]);
}

function isInOtherZone(row: ReadonlyMap<string, unknown>): boolean {
  const [own, containers] = [row.get(RECORD_TIME), row.get("container_time")];
  if (typeof own !== "bigint" || typeof containers !== "bigint") return false;
  const minutes = Math.abs(Math.round(Number((own - containers) / 1000n) / MINUTE_MS));
  return minutes > 0 && minutes <= MAX_OFFSET_MINUTES && minutes % 15 === 0;
}

/** A log is modified when its last line is written. A later modification time is that of a copy. */
function isYearGuessed(text: string, sample: FormatSample): boolean {
  const lastMs = isYearless(text) ? edgeTimeMs(formatByName(text), sample, "last") : undefined;
  if (lastMs === undefined) return false;
  const ageMs = sample.referenceMs - lastMs;
  const maxAgeMs = sample.isWhole === true || sample.end !== undefined ? 2 * DAY_MS : MONTH_MS;
  if (ageMs <= maxAgeMs || ageMs >= 13 * MONTH_MS) return false;
  return yearlessTimesMs(text, linesOf(sample).judged).length > 0 && yearLeadMs(text, sample) === undefined;
}
