/**
 * Compares what a format makes of a file's sample with what its lines visibly contain, so that a query can say what is
 * missing or guessed. The checks do not depend on the format.
 */

import { DAY_MS, MINUTE_MS } from "../../../base/time-units.js";
import { segmentsOf } from "../../../job/format-segments.js";
import { rootCauseOf } from "../../traces/root-cause.js";
import { canonicalValue, RECORD_TIME } from "../canonical/canonical-fields.js";
import { canonicalOrigins, hasSeveralTimeKeys, isTimeKeyGuessed } from "../canonical/sources.js";
import { adaptiveFormat } from "../definitions/adaptive-formats.js";
import { directiveOf } from "../definitions/changing-format.js";
import { formatByName } from "../definitions/formats.js";
import { supplyOf } from "../definitions/mixed-formats.js";
import { recordSpecOf } from "../definitions/record-formats.js";
import { declaresLocalTime } from "../definitions/w3c.js";
import { edgeTimeMs, isYearless, yearLeadMs, yearlessTimesMs } from "../inference/file-times.js";
import { isMisread, lacksZone, showsLocalTime } from "../inference/written-times.js";
import { startsRecord } from "../lines/line-kinds.js";
import type { LogRecord } from "../lines/lines.js";
import { FRAME_AFTER_HEADER, FRAME_REACH, isFrameWithHeader } from "../lines/repeated-headers.js";
import { type FormatSample, isIndented, linesOf, spread } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { mapBases } from "../model/format-spec.js";
import { latin1Of } from "../model/latin1.js";
import { levelOfText, levelPattern } from "../model/levels.js";
import type { RecordSpec } from "../model/record-spec.js";
import { parseSpec, printSpec } from "../model/spec-syntax.js";
import { readRecord } from "../parsing/parse-line.js";
import { recordsOfLines } from "../parsing/split-records.js";
import { withoutBanners } from "./banners.js";
import { boundaryDoubts, DETAIL_LABEL } from "./doubtful-boundaries.js";
import { excerptsOf } from "./excerpts.js";

/**
 * - `no-time`, `no-level`: a record has none.
 * - `no-date`: like `no-time`, but the records have a time of day.
 * - `ambiguous-date`: like `no-time`, but the records have a date such as `03/02/2026`.
 * - `misread`: `_time` is none of the times in its line, for example because a zone was ignored.
 * - `time-key`: the records have several timestamps, and no name shows which is the time of the event, or `_time` is out of order.
 * - `year`: the timestamps have no year, and the modification time is too far from them to be evidence of one.
 * - `date-order`: the dates are also valid in another order of day, month and year.
 * - `zone`: timestamps without a zone differ by the offset of a zone from those of their container, syslog header or neighbors.
 * - `local-time`: the header of a W3C log declares local time, and no zone was given.
 * - `abbreviation`: the timestamps name a zone that means different offsets in different countries.
 * - `two-levels`: the level was searched for, and another one follows it.
 * - `cut`: `_message` ends in the middle of a sentence, as for `msg=not quoted`.
 * - `joined`: a record continues with lines that may be unrelated to it.
 * - `split`: a row may be the rest of the previous record.
 * - `details`: rows without a level are labeled parts of the previous message, such as PostgreSQL's `DETAIL`.
 * - `repeated-header`: each line of a stack trace or of a multiline message has a header, and is a row.
 * - `time-in-text`: the column `time` hides a duration of that name inside the text.
 * - `title`: the lines above the header of a CSV file are skipped.
 */
export type Doubt =
  | "no-time"
  | "no-date"
  | "ambiguous-date"
  | "no-level"
  | "misread"
  | "time-key"
  | "year"
  | "date-order"
  | "zone"
  | "local-time"
  | "abbreviation"
  | "two-levels"
  | "cut"
  | "joined"
  | "split"
  | "details"
  | "repeated-header"
  | "time-in-text"
  | "title";

/** The doubt about timestamps without an offset if nothing shows their zone. It needs the file, and not only a sample. */
export const NO_ZONE = "no-zone";

/** The canonical columns of a record. */
interface Row {
  readonly record: LogRecord;
  readonly line: Uint8Array;
  /** The start of `line`. */
  readonly header: string;
  readonly time: bigint | undefined;
  readonly containerTime: bigint | undefined;
  readonly level: string;
  readonly message: string;
}

const RECORD_LEVEL = canonicalValue("_level");
const RECORD_MESSAGE = canonicalValue("_message");
const NAMES = new Set([RECORD_TIME, RECORD_LEVEL, RECORD_MESSAGE, "container_time"]);
const PROBED_RECORDS = 20;
const FEW_RECORDS = 50;
const HEADER_BYTES = 200;
const MAX_OFFSET_MINUTES = 14 * 60;
const MONTH_MS = 31 * DAY_MS;

const AMBIGUOUS_ZONE = /^.{0,60}\d:\d\d(?:[.,]\d+)? [CI]ST\b/;
const AMBIGUOUS_DATE = /^.{0,40}(?<![\d/-])(?:0?\d|1[0-2])([-/])(?:0?\d|1[0-2])\1(?:\d\d){1,2},? \d\d?:/;
/** A duration such as `time: 0.083`, and not the start of a timestamp. */
const TIME_IN_TEXT = /[\s,;]time(?:: |=)\d{1,7}(?:\.\d+)?(?:[mun]?s)?(?:[\s,;]|$)/;
/** A time of day in one of the first four words. */
const VISIBLE_CLOCK = /^(?:\S+\s+){0,3}(?:\S*[^\s\d:])?\d\d?:\d\d:\d\d(?!:)/;
/** A date in digits or with the name of a month, or a Unix time. */
const VISIBLE_DATE =
  /\d{4}-\d\d-\d\d[T ]\d|^.{0,60}(?:\d[-/]\d|(?<![\d.:])\d+\.\d\d?\.\d+[ ,T]\W*\d+:|(?<![.,\d])\d{6}|\d[\d.]\d\d \d\d?:|[A-Za-z]{3}\W+\d{1,4}\W+\d+:\d\d:)/;
const LEVEL = `(${levelPattern("debug", "fatal", "notice", "warning", "severe", "critical")})`;
const UPPERCASE_LEVELS = new RegExp(String.raw`\b${LEVEL}\b`, "g");
/** A level at the start of a message, after a second timestamp or under a key of logfmt. */
const SECOND_LEVEL = new RegExp(
  String.raw`^\[?${LEVEL}(?![\w:])|:\d\d:\d\d[\d.,:Z +[\]|-]* \[?([A-Z]{3,8})\b| level=([a-z]+) msg=`,
);

/** Returns the part of a line in which a date would be. */
const aroundClock = (header: string): string => /^.*?\d:\d\d:\d\d\S*(?: [\d/.-]+)?/.exec(header)?.[0] ?? "";

/** Returns the start of a text value, or an empty string for any other. */
export const headerOf = (value: unknown): string =>
  value instanceof Uint8Array ? latin1Of(value.subarray(0, HEADER_BYTES)) : "";

function rowOf(format: Format, record: LogRecord): Row | undefined {
  const row = readRecord(format, record, NAMES);
  if (typeof row === "string") return undefined;
  const [time, containerTime] = [RECORD_TIME, "container_time"].map((name) => {
    const value = row.values.get(name);
    return typeof value === "bigint" ? value : undefined;
  });
  const [level = "", message = ""] = [RECORD_LEVEL, RECORD_MESSAGE].map((name) => headerOf(row.values.get(name)));
  return { record, line: record.first, header: headerOf(record.first), time, containerTime, level, message };
}

/**
 * Of many records, returns one for each kind of start, such as `0-0-0 0:0:0 [a]`. Parsing all would slow down queries. The names
 * of levels are part of the kind, so that a line with two of them counts wherever it is in the sample.
 */
function oneOfEachKind(records: readonly LogRecord[]): readonly LogRecord[] {
  if (records.length <= FEW_RECORDS) return records;
  const kindOf = ({ first }: LogRecord): string =>
    latin1Of(first.subarray(0, 48))
      .replace(/\d+/g, "0")
      .replace(/[a-z]+/g, "a") + String(latin1Of(first.subarray(0, HEADER_BYTES)).match(UPPERCASE_LEVELS));
  return [...new Map(records.map((record) => [kindOf(record), record])).values()];
}

/** If the columns change within a file, each directive shows what its records lack. */
function doubtsOfSegments(text: string): readonly Doubt[] {
  const origins = segmentsOf(text).map(({ format }) => canonicalOrigins(formatByName(format)));
  return (["time", "level"] as const)
    .filter((role) => origins.some((origin) => origin[`_${role}`].length === 0))
    .map((role) => `no-${role}` as const);
}

type HeaderTest = (record: LogRecord) => boolean;

/** Takes lines that can start in the middle of a record. */
function wholeRecords(format: Format, lines: readonly Uint8Array[], hasHeader: HeaderTest): readonly LogRecord[] {
  const all = recordsOfLines(format, lines);
  const { startShapes, joins } = format;
  const isStart = (record: LogRecord): boolean =>
    (startShapes === undefined || startsRecord(record.first, startShapes)) && hasHeader(record);
  const first = (startShapes ?? joins?.startShapes) === undefined ? 0 : all.findIndex(isStart);
  return first < 0 ? [] : all.slice(first);
}

/** Returns runs of adjacent records. The rest of a stack trace must not be appended to a record from another part of the file. */
function partsOfSample(
  format: Format,
  sampled: readonly Uint8Array[],
  cuts: readonly number[],
  hasHeader: HeaderTest,
): readonly (readonly LogRecord[])[] {
  if (format.startShapes === undefined) return [recordsOfLines(format, sampled)];
  return [0, ...cuts].map((start, index) => {
    const lines = sampled.slice(start, cuts[index]);
    const whole = index === 0 ? [] : wholeRecords(format, lines, hasHeader);
    const isInTrace = index > 0 && lines.some(isIndented);
    return whole.length > 0 || isInTrace ? whole : recordsOfLines(format, lines);
  });
}

/** The lines of a crash cause these, although a scan joins them, and gives the record a time and a level. */
const CRASH_DOUBTS: readonly Doubt[] = ["no-time", "no-level", "split", "joined"];

export function doubtsOf(text: string, sample: FormatSample): readonly Doubt[] {
  const doubts = doubtsIn(text, sample, false);
  if (!doubts.some((doubt) => CRASH_DOUBTS.includes(doubt))) return doubts;
  const others = doubtsIn(text, sample, true);
  // Among lines without a time, nothing shows whether a traceback belongs to the line before it.
  const remaining = others.includes("no-time") ? [...others, "split"] : others;
  return doubts.filter((doubt) => !CRASH_DOUBTS.includes(doubt) || remaining.includes(doubt));
}

/** Whether a record is a stack trace without a timestamp. */
function isCrash(format: Format, record: LogRecord): boolean {
  const row = rowOf(format, record);
  return row !== undefined && row.time === row.containerTime && rootCauseOf(record.text) !== undefined;
}

function doubtsIn(text: string, sample: FormatSample, omitsCrashes: boolean): readonly Doubt[] {
  const segments = segmentsOf(text);
  const isLocal = directiveOf(text) !== undefined && declaresLocalTime(sample.bytes);
  const lacksLocalZone = isLocal && formatByName(segments[0]?.format ?? text).zone === undefined;
  if (segments.length > 1) return [...doubtsOfSegments(text), ...(lacksLocalZone ? (["local-time"] as const) : [])];
  const format = omitsCrashes ? adaptiveFormat(text) : formatByName(text);
  // The time and the status of an access log are required.
  if (supplyOf(format) === "records" && format.required.some(({ kind }) => kind === "clf-time")) return [];
  const { head, sampled, cuts = [] } = linesOf(sample, format.cleanup);
  const known = new Map<LogRecord, Row | undefined>();
  const rowsOf = (some: readonly LogRecord[]): readonly Row[] =>
    some.flatMap((record) => {
      if (!known.has(record)) known.set(record, rowOf(format, record));
      return known.get(record) ?? [];
    });
  // A line that does not parse is counted, so it needs no second note.
  const hasHeader = (record: LogRecord): boolean =>
    rowsOf([record]).every(({ time, containerTime, level }) => time !== containerTime || level !== "");
  // A part can end within an XML record.
  const isCutShort = format.elements !== undefined && sample.isWhole !== true;
  const whole = partsOfSample(format, withoutBanners(sampled, head), cuts, hasHeader);
  // A crash at the start of a file has no record to take its time from.
  const isKept = (record: LogRecord): boolean =>
    !omitsCrashes || record === whole[0]?.[0] || record.lines === 1 || !isCrash(format, record);
  const parts = whole.map((part) => (isCutShort ? part.slice(0, -1) : part).filter(isKept));
  const records = parts.flat();
  const starts = records.filter(({ first }) => !isIndented(first));
  const typical = rowsOf(spread(starts.length > 0 ? starts : records, PROBED_RECORDS));
  const excerpts = (isCutShort ? [] : excerptsOf(format, sample, sampled)).map((lines) =>
    wholeRecords(format, lines, hasHeader).filter(isKept),
  );
  const runs = [...parts, ...excerpts];
  const rows = rowsOf([...oneOfEachKind(records), ...excerpts.flat()]);
  const boundaries = boundaryDoubts(format, runs, hasHeader, (record) => rowsOf([record])[0]);
  const hasFrame = ({ first }: LogRecord): boolean => FRAME_AFTER_HEADER.test(latin1Of(first.subarray(0, FRAME_REACH)));
  const probed = [...typical, ...rows];
  const clockOnly = probed.filter(({ time, header }) => time === undefined && VISIBLE_CLOCK.test(header));
  // With a zone, the format converts the times, and they cannot be compared as they are written.
  const someTime = (test: (line: Uint8Array, micros: bigint) => boolean): boolean =>
    format.zone === undefined && rows.some(({ line, time }) => time !== undefined && test(line, time));
  const [first] = format.required;
  const found: Readonly<Record<Doubt, boolean>> = {
    "no-time": someLack(
      format,
      format.timedLines === undefined ? probed : rowsOf(records.slice(0, 1)),
      ({ time }) => time === undefined,
    ),
    "no-date": clockOnly.length > 0 && !clockOnly.some(({ header }) => VISIBLE_DATE.test(aroundClock(header))),
    "ambiguous-date": probed.some(({ time, header }) => time === undefined && AMBIGUOUS_DATE.test(header)),
    "no-level": someLack(format, probed, (row) => row.level === "" && !isDetail(row)),
    misread: !hasZoneKey(text) && someTime(isMisread),
    "time-key": isTimeKeyGuessed(format) || (isOutOfOrder(typical) && hasSeveralTimeKeys(format)),
    year: isYearGuessed(text, sample),
    "date-order": isOrderGuessed(text, () => [...probed, ...rowsOf(records.filter(hasLateDay).slice(0, 2))], sample),
    zone:
      (!hasZoneKey(text) && rows.some(({ line }) => showsLocalTime(line)) && someTime(lacksZone)) ||
      typical.filter(isInOtherZone).length * 2 > typical.length ||
      (format.zone === undefined && format.others !== undefined && changesZone(rowsOf(records))),
    "local-time": lacksLocalZone,
    abbreviation: format.zone === undefined && rows.some(({ header }) => AMBIGUOUS_ZONE.test(header)),
    "two-levels": format.derivations.some(({ kind }) => kind === "level-within") && rows.some(hasSecondLevel),
    cut: rows.some(isCut),
    // The blocks of such a log all start with a label; see dated-blocks.ts.
    joined:
      boundaries.joined && !(format.isPlain === true && format.startShapes?.every((shape) => shape.endsWith(": "))),
    split: boundaries.split,
    details: probed.some(isDetail),
    "repeated-header":
      boundaries.repeatsHeader || runs.flat().some((record) => hasFrame(record) && rowsOf([record]).some(isLoneFrame)),
    "time-in-text":
      format.fields.some(({ name, type }) => name === "time" && type === "timestamp") &&
      typical.some(({ line }) => TIME_IN_TEXT.test(latin1Of(line.subarray(-HEADER_BYTES)))),
    title: first?.kind === "csv" && (first.others ?? []).some((line) => /\w/.test(line) && !/^"?sep=/i.test(line)),
  };
  return (Object.keys(found) as Doubt[]).filter((doubt) => found[doubt]);
}

/**
 * Whether a row lacks a value. If the format has that value below the first line of a record, as java.util.logging has its level,
 * a record of one line does not count, because the sample has cut it short.
 */
function someLack(format: Format, rows: readonly Row[], lacks: (row: Row) => boolean): boolean {
  const lacking = rows.filter(lacks);
  if (lacking.length === 0 || lacking.some(({ record }) => record.lines > 1)) return lacking.length > 0;
  const first = rows.find((row) => row.record.lines > 1)?.line;
  const alone = first && rowOf(format, { first, text: first, lines: 1 });
  if (alone === undefined || !lacks(alone)) return true;
  // Another program's line does not parse like that first line.
  return lacking.some(({ time }) => (time === undefined) !== (alone.time === undefined));
}

function hasZoneKey(text: string): boolean {
  const { epochKey, zoneKey } = recordSpecOf(text)?.roles ?? {};
  return (epochKey ?? zoneKey) !== undefined;
}

/** Whether the times repeatedly jump by more than a day in both directions, as those of something other than the event do. */
function isOutOfOrder(rows: readonly Row[]): boolean {
  const timesMs = rows.flatMap(({ time }) => (time === undefined ? [] : Number(time / 1000n)));
  const steps = timesMs.slice(1).map((timeMs, index) => timeMs - (timesMs[index] ?? 0));
  return [1, -1].every((sign) => steps.filter((step) => sign * step > DAY_MS).length * 5 > steps.length);
}

/** A line whose message has escaped line breaks holds the whole stack trace. */
const isLoneFrame = (row: Row): boolean =>
  isFrameWithHeader(row) && !(row.record.lines === 1 && /\n\s*\S/.test(row.message));

const isDetail = ({ level, header }: Row): boolean => level === "" && DETAIL_LABEL.test(header);

/** Whether a line has another level besides `level`. All three are the starts of the texts, as Latin-1. */
export function hasSecondLevel({ level, header, message }: Pick<Row, "level" | "header" | "message">): boolean {
  const removed = header.slice(0, Math.max(0, header.indexOf(message.slice(0, 16))));
  if (removed.match(UPPERCASE_LEVELS)?.some((name) => levelOfText(name, "names") !== level)) return true;
  const second = levelOfText(SECOND_LEVEL.exec(message)?.slice(1).join("") ?? "", "names");
  return second !== null && second !== level;
}

function isCut({ line, message }: Row): boolean {
  const text = latin1Of(line);
  const start = message === "" || message.length === HEADER_BYTES ? -1 : text.lastIndexOf(message);
  return start >= 0 && /^ [A-Za-z]+(?: |$)/.test(text.slice(start + message.length));
}

function differByOffset(time: bigint | undefined, other: bigint | undefined): boolean {
  if (time === undefined || other === undefined) return false;
  const minutes = Math.abs(Math.round(Number((time - other) / 1000n) / MINUTE_MS));
  return minutes > 0 && minutes <= MAX_OFFSET_MINUTES && minutes % 15 === 0;
}

const isInOtherZone = ({ time, containerTime }: Row): boolean => differByOffset(time, containerTime);

/** Whether the times jump by the offset of a zone between two records, of which only one has a zone. */
const changesZone = (rows: readonly Row[]): boolean =>
  rows.some(({ line, time = 0n }, index) => {
    const { line: nextLine = line, time: next } = rows[index + 1] ?? {};
    return differByOffset(time, next) && lacksZone(line, time) !== lacksZone(nextLine, next ?? 0n);
  });

/** An inferred layout that starts with a day, a month or a short year. With dots, the day is always first. */
const NUMERIC_DATE = /^%([dmy])([-/])%([dm])\2%([dyY])/;

const isOrderProven = ({ columns, roles }: RecordSpec): boolean =>
  roles?.otherLayout !== undefined ||
  columns.some(
    ({ path, type }) => path.join(".") === roles?.dateKey && (type === "month-first" || type === "day-first"),
  );

/** Returns a format string in which the first such layout has the other order, or undefined if it has none. */
function withOtherDateOrder(format: string): string | undefined {
  let isSwapped = false;
  const swap = (layout: string): string => {
    isSwapped = true;
    return layout.replace(NUMERIC_DATE, (_, first, mark, second, third) =>
      (first === "y" ? [third, second, first] : [second, first, third]).map((letter) => `%${letter}`).join(mark),
    );
  };
  const spec = mapBases(parseSpec(format), (base) => {
    const layout = base.kind === "plain" ? base.options.time : base.kind === "records" && base.records.roles?.layout;
    if (isSwapped || typeof layout !== "string" || !NUMERIC_DATE.test(layout)) return base;
    if (base.kind === "plain") return { ...base, options: { ...base.options, time: swap(layout) } };
    if (base.kind !== "records" || isOrderProven(base.records)) return base;
    return { ...base, records: { ...base.records, roles: { ...base.records.roles, layout: swap(layout) } } };
  });
  return isSwapped ? printSpec(spec) : undefined;
}

/** Whether a date has a number above 12 in one of its first two places, which may prove the order. */
const hasLateDay = ({ first }: LogRecord): boolean =>
  /(?<![\d/-])(?:\d\d?[-/])?(?:1[3-9]|2\d|3[01])[-/]\d/.test(latin1Of(first.subarray(0, HEADER_BYTES)));

/** A modification time close to the last timestamp confirms the order. A date such as `03/03/2026` confirms nothing. */
function isOrderGuessed(
  text: string,
  rows: () => readonly Row[],
  { referenceMs, isWhole, end }: FormatSample,
): boolean {
  const swapped = withOtherDateOrder(text);
  if (swapped === undefined) return false;
  const pairs = rows().flatMap(({ record, time }) => {
    const other = time === undefined ? "ignored" : readRecord(formatByName(swapped), record, NAMES);
    return time === undefined
      ? []
      : { time, other: typeof other === "string" ? undefined : other.values.get(RECORD_TIME) };
  });
  if (pairs.length === 0 || pairs.some(({ other }) => typeof other !== "bigint")) return false;
  const differing = pairs.filter(({ time, other }) => time !== other);
  if (differing.length === 0) return isWhole !== true && end === undefined;
  return !differing.some(({ time }) => Math.abs(referenceMs - Number(time / 1000n)) < 2 * DAY_MS);
}

/** A log is modified when its last line is written. A later modification time is that of a copy. */
function isYearGuessed(text: string, sample: FormatSample): boolean {
  const lastMs = isYearless(text) ? edgeTimeMs(formatByName(text), sample, "last") : undefined;
  if (lastMs === undefined) return false;
  const ageMs = sample.referenceMs - lastMs;
  const maxAgeMs = sample.isWhole === true || sample.end !== undefined ? 2 * DAY_MS : MONTH_MS;
  if (ageMs <= maxAgeMs || ageMs >= 13 * MONTH_MS) return false;
  return yearlessTimesMs(text, linesOf(sample).sampled).length > 0 && yearLeadMs(text, sample) === undefined;
}
