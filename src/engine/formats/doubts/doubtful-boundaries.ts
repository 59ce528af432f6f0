/** Finds the places in a sample where lines were joined or separated although the text suggests otherwise. */

import { CLOCK, classifyLine, endsTraceback } from "../lines/classify-line.js";
import { startsRecord } from "../lines/line-kinds.js";
import { type LogRecord, splitLines } from "../lines/lines.js";
import { RULES } from "../lines/record-shapes.js";
import { continuesUnfinished, introducesLines, isListedAfterHeader } from "../lines/repeated-headers.js";
import { isIndented } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { DETAILS, levelPattern } from "../model/levels.js";

/** The canonical columns of a record. A missing level is empty. */
interface Columns {
  readonly time: bigint | undefined;
  readonly level: string;
}

interface Entry {
  /** The nonempty lines of a record, inside any wrappers. */
  readonly lines: readonly Uint8Array[];
  /** Whether the record has a time or a level. This parses it, so it is tested last. */
  readonly hasHeader: () => boolean;
  /** Parses the record. Returns undefined if that fails. */
  readonly columns: () => Columns | undefined;
}

/** See `joined`, `split` and `repeated-header` in doubts.ts. Each run has adjacent records. */
export function boundaryDoubts(
  { required: [operation], joins, others, elements, startShapes }: Format,
  runs: readonly (readonly LogRecord[])[],
  hasHeader: (record: LogRecord) => boolean,
  columnsOf: (record: LogRecord) => Columns | undefined,
): Readonly<Record<"joined" | "split" | "repeatsHeader", boolean>> {
  // CSV, JSON, XML and marker lines leave no doubt about the ends of records.
  const isDelimited =
    elements !== undefined ||
    startShapes?.includes(RULES.only) === true ||
    (joins?.takesBareLines === true && joins.startShapes?.[0]?.startsWith("# ") === true) ||
    (joins === undefined && others === undefined && ["csv", "json"].includes(operation?.kind ?? ""));
  const entryOf = (record: LogRecord): Entry => {
    return {
      lines: splitLines(record.inner?.text ?? record.text).filter(({ length }) => length > 0),
      hasHeader: () => hasHeader(record),
      columns: () => columnsOf(record),
    };
  };
  const entries = isDelimited ? [] : runs.map((run) => run.map(entryOf));
  const somePair = (test: (previous: Entry | undefined, entry: Entry) => boolean): boolean =>
    entries.some((run) => run.some((entry, index) => test(run[index - 1], entry)));
  return {
    joined: entries.flat().some((entry) => hasUnmarkedLine(entry) || hasUnannouncedTrace(entry)),
    split: somePair(continuesPrevious) || somePair(isDetailOfPrevious),
    repeatsHeader: somePair(repeatsHeader),
  };
}

const COMMA = 0x2c;

/** A timestamp and a level in the middle of a line, where another writer left out its line break. */
const HEADER_WITHIN = new RegExp(
  String.raw`:\d\d:\d\d\S* +(?:\[?${levelPattern("debug", "error", "warning")}\b|.* ${levelPattern("error", "fatal", "log")}: )`,
  "i",
);

/**
 * Whether a record has a line that nothing marks as a continuation. A line is marked if it looks like a part of a stack
 * trace or of XML, is indented, follows an unfinished line, or is between an exception and its frames.
 */
function hasUnmarkedLine({ lines: [first, ...rest], hasHeader }: Entry): boolean {
  const [second] = rest;
  if (first === undefined || second === undefined) return false;
  const lastFrame = rest.findLastIndex((line) => classifyLine(line).showsFrames);
  let isOpen = classifyLine(first).endsUnfinished;
  let isInException = lastFrame >= 0 && /Error|Exception/.test(latin1Of(first));
  // Indentation alone is weak evidence after a line that has no header.
  const isOnlyIndented =
    isIndented(second) && !isOpen && lastFrame < 0 && ![first, ...rest].some((line) => classifyLine(line).isException);
  if (isOnlyIndented && !classifyLine(first).hasClock && !hasHeader()) return true;
  for (const [index, line] of rest.entries()) {
    if (
      HEADER_WITHIN.test(classifyLine(line).header) ||
      (classifyLine(line).isPaddedHeader && classifyLine(line).hasClock)
    )
      return true;
    if (!isOpen && lastFrame < 0 && isForeignRecord(line)) return true;
    const isMarked =
      isOpen ||
      isInException ||
      classifyLine(line).isTrace ||
      endsTraceback(rest, index) ||
      // A database driver includes the server's details in its exception.
      (lastFrame >= 0 && classifyLine(line).header.search(DETAIL_LABEL) === 0) ||
      /^<\/?[a-z]/i.test(classifyLine(line).header);
    if (!isMarked && !(index === 0 && classifyLine(first).isHeaderOnly)) return true;
    isOpen = classifyLine(line).endsUnfinished || (isOpen && (!classifyLine(line).isTrace || line.at(-1) === COMMA));
    isInException =
      index < lastFrame && !classifyLine(line).isFrame && (isInException || classifyLine(line).isException);
  }
  return false;
}

/** A collector stamps the lines of one message within this time. */
const SAME_WRITE_MICROS = 100_000n;
/** PostgreSQL writes each part of a message with a full header and one of these labels. */
export const DETAIL_LABEL = new RegExp(String.raw`\b(?:${DETAILS.join("|").toUpperCase()}): {2}`);

/** A line like this has a level, which saves parsing it. */
const SHOWS_LEVEL = new RegExp(String.raw`^.{0,60} \[?${levelPattern("debug", "error")}\]? `);

const PRECISE_INFO = /^.{0,40}:\d\d[.,]\d{3}.*(?:info|debug|\bINF\b)/i;

/** How Python and Ruby start the stack trace of an uncaught exception. */
const CRASH = /^(?:Traceback \(|\S+:\d+:in )/;

/** Whether a stack trace follows a routine message, as it does when the program crashes. */
function hasUnannouncedTrace({ lines: [first, second], columns }: Entry): boolean {
  if (first === undefined || second === undefined || !CRASH.test(classifyLine(second).header)) return false;
  return !classifyLine(first).mayBeProblem && /^(?:trace|debug|info)$/.test(columns()?.level ?? "");
}

/** Whether a row without a level immediately follows a row with a level. A labeled detail leaves no doubt. */
function isDetailOfPrevious(previous: Entry | undefined, { lines: [first], columns }: Entry): boolean {
  const [header] = previous?.lines ?? [];
  if (previous === undefined || header === undefined || first === undefined) return false;
  if (DETAIL_LABEL.test(classifyLine(first).header)) return false;
  // Timestamps in whole seconds coincide too often to be evidence after a routine message.
  const mayContinue = classifyLine(header).mayBeProblem || PRECISE_INFO.test(classifyLine(header).header);
  const row = mayContinue && !SHOWS_LEVEL.test(classifyLine(first).header) ? columns() : undefined;
  if (row?.level !== "") return false;
  const { time, level = "" } = previous.columns() ?? {};
  const delay = row.time === undefined ? 0n : row.time - (time ?? 0n);
  return level !== "" && delay >= 0n && delay < SAME_WRITE_MICROS;
}

/** Whether a line would start a record if it were not indented. */
function isForeignRecord(line: Uint8Array): boolean {
  const indent = classifyLine(line).header.search(/\S/);
  return indent > 0 && startsRecord(line.subarray(indent), []);
}

/** Whether a record continues the message of the previous one, although both have a header. */
function repeatsHeader(previous: Entry | undefined, { lines: [first, second], hasHeader }: Entry): boolean {
  const [last, more] = previous?.lines ?? [];
  if (previous === undefined || first === undefined || last === undefined) return false;
  // Its own further lines have no header, so the writer does not put one on every line.
  if (second !== undefined) return false;
  if (isListedAfterHeader(classifyLine(last).header, classifyLine(first).header)) return true;
  if (more !== undefined) return false;
  if (classifyLine(last).endsUnfinished && continuesUnfinished(classifyLine(last).header, classifyLine(first).header))
    return true;
  return introducesLines(latin1Of(last.subarray(-128))) && previous.hasHeader() && hasHeader();
}

/**
 * Whether a record without a header is a part of a stack trace, or follows one with a header and names no other program.
 * A level alone is not a header after a record with a time.
 */
function continuesPrevious(
  previous: Entry | undefined,
  { lines: [first, ...rest], hasHeader, columns }: Entry,
): boolean {
  const last = previous?.lines.at(-1);
  if (previous === undefined || first === undefined || last === undefined || startsRecord(first, [])) return false;
  const isInTrace =
    endsTraceback(previous.lines, previous.lines.length) ||
    (classifyLine(last).isException && rest.some((line) => classifyLine(line).isFrame));
  const isForeign =
    classifyLine(first).isLabeled && !isInTrace && !classifyLine(last).endsUnfinished && !classifyLine(first).isTrace;
  if (isForeign || CLOCK.test(classifyLine(first).header.slice(0, 32))) return false;
  if (hasHeader())
    return columns() !== undefined && columns()?.time === undefined && previous.columns()?.time !== undefined;
  const isAnnounced =
    classifyLine(first).isFrame ||
    isInTrace ||
    classifyLine(last).endsUnfinished ||
    last.at(-1) === COMMA ||
    classifyLine(first).isException;
  return isAnnounced || previous.hasHeader();
}
