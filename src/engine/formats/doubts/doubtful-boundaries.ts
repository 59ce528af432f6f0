/** Finds the places in a sample where lines were joined or separated although the text suggests otherwise. */

import { CLOCK, isIndentedRecord } from "../inference/infer-plain.js";
import { innerTexts } from "../interpreter/join-texts.js";
import {
  BEFORE_PHP_FRAMES,
  endsTraceback,
  HEADER_ONLY,
  isFrame,
  isLabeled,
  PROBLEM,
  UNFINISHED_END,
} from "../lines/line-roles.js";
import { type LogRecord, splitLines } from "../lines/lines.js";
import { isException, isTrace, startsRecord } from "../lines/record-shapes.js";
import { continuesUnfinished, introducesLines, isListedAfterHeader } from "../lines/repeated-headers.js";
import { isIndented } from "../lines/sample-lines.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { DETAILS } from "../model/levels.js";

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
  { required: [operation], joins, others }: Format,
  runs: readonly (readonly LogRecord[])[],
  hasHeader: (record: LogRecord) => boolean,
  columnsOf: (record: LogRecord) => Columns | undefined,
): Readonly<Record<"joined" | "split" | "repeatsHeader", boolean>> {
  // CSV and JSON mark the ends of their records.
  const isDelimited = joins === undefined && others === undefined && ["csv", "json"].includes(operation?.kind ?? "");
  const entryOf = (record: LogRecord): Entry => {
    const [text = record.text] = record.inner ? [record.inner.text] : joins ? innerTexts(joins, [record.text]) : [];
    return {
      lines: splitLines(text).filter(({ length }) => length > 0),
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

const startOf = (line: Uint8Array): string => latin1Of(line.subarray(0, 256));
const endsUnfinished = (line: Uint8Array): boolean => UNFINISHED_END.test(latin1Of(line.subarray(-64)));

/** A timestamp and a level in the middle of a line, where another writer left out its line break. */
const HEADER_WITHIN = /:\d\d:\d\d\S* +(?:\[?(?:debug|info|warn|warning|error)\b|.* (?:LOG|ERROR|FATAL): )/i;

/**
 * Whether a record has a line that nothing marks as a continuation. A line is marked if it looks like a part of a stack
 * trace or of XML, is indented, follows an unfinished line, or is between an exception and its frames.
 */
function hasUnmarkedLine({ lines: [first, ...rest], hasHeader }: Entry): boolean {
  const [second] = rest;
  if (first === undefined || second === undefined) return false;
  const lastFrame = rest.findLastIndex((line) => isFrame(line) || BEFORE_PHP_FRAMES.test(startOf(line)));
  let isOpen = endsUnfinished(first);
  let isInException = lastFrame >= 0 && /Error|Exception/.test(latin1Of(first));
  // Indentation alone is weak evidence after a line that has no header.
  const isOnlyIndented = isIndented(second) && !isOpen && lastFrame < 0 && ![first, ...rest].some(isException);
  if (isOnlyIndented && !CLOCK.test(startOf(first)) && !hasHeader()) return true;
  for (const [index, line] of rest.entries()) {
    if (HEADER_WITHIN.test(startOf(line)) || (isIndentedRecord(startOf(line)) && CLOCK.test(startOf(line))))
      return true;
    if (!isOpen && lastFrame < 0 && isForeignRecord(line)) return true;
    const isMarked =
      isOpen || isInException || isTrace(line) || endsTraceback(rest, index) || /^<\/?[a-z]/i.test(startOf(line));
    if (!isMarked && !(index === 0 && HEADER_ONLY.test(startOf(first)))) return true;
    isOpen = endsUnfinished(line) || (isOpen && (!isTrace(line) || line.at(-1) === COMMA));
    isInException = index < lastFrame && !isFrame(line) && (isInException || isException(line));
  }
  return false;
}

/** A collector stamps the lines of one message within this time. */
const SAME_WRITE_MICROS = 100_000n;
/** PostgreSQL writes each part of a message with a full header and one of these labels. */
export const DETAIL_LABEL = new RegExp(String.raw`\b(?:${DETAILS.join("|").toUpperCase()}): {2}`);

/** A line like this has a level, which saves parsing it. */
const SHOWS_LEVEL = /^.{0,60} \[?(?:DEBUG|INFO|WARN|ERROR)\]? /;

const PRECISE_INFO = /^.{0,40}:\d\d[.,]\d{3}.*(?:info|debug|\bINF\b)/i;

/** How Python and Ruby start the stack trace of an uncaught exception. */
const CRASH = /^(?:Traceback \(|\S+:\d+:in )/;

/** Whether a stack trace follows a routine message, as it does when the program crashes. */
function hasUnannouncedTrace({ lines: [first, second], columns }: Entry): boolean {
  if (first === undefined || second === undefined || !CRASH.test(startOf(second))) return false;
  return !PROBLEM.test(startOf(first)) && /^(?:trace|debug|info)$/.test(columns()?.level ?? "");
}

/** Whether a row without a level immediately follows a row with a level. A labeled detail leaves no doubt. */
function isDetailOfPrevious(previous: Entry | undefined, { lines: [first], columns }: Entry): boolean {
  const [header] = previous?.lines ?? [];
  if (previous === undefined || header === undefined || first === undefined) return false;
  if (DETAIL_LABEL.test(startOf(first))) return false;
  // Timestamps in whole seconds coincide too often to be evidence after a routine message.
  const mayContinue = PROBLEM.test(startOf(header)) || PRECISE_INFO.test(startOf(header));
  const row = mayContinue && !SHOWS_LEVEL.test(startOf(first)) ? columns() : undefined;
  if (row?.level !== "") return false;
  const { time, level = "" } = previous.columns() ?? {};
  const delay = row.time === undefined ? 0n : row.time - (time ?? 0n);
  return level !== "" && delay >= 0n && delay < SAME_WRITE_MICROS;
}

/** Whether a line would start a record if it were not indented. */
function isForeignRecord(line: Uint8Array): boolean {
  const indent = startOf(line).search(/\S/);
  return indent > 0 && startsRecord(line.subarray(indent), []);
}

/** Whether a record continues the message of the previous one, although both have a header. */
function repeatsHeader(previous: Entry | undefined, { lines: [first], hasHeader }: Entry): boolean {
  const [last, more] = previous?.lines ?? [];
  if (previous === undefined || first === undefined || last === undefined) return false;
  if (isListedAfterHeader(startOf(last), startOf(first))) return true;
  if (more !== undefined) return false;
  if (endsUnfinished(last) && continuesUnfinished(startOf(last), startOf(first))) return true;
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
  const isInTrace = endsTraceback(previous.lines, previous.lines.length) || (isException(last) && rest.some(isFrame));
  const isForeign = isLabeled(first) && !isInTrace && !endsUnfinished(last) && !isTrace(first);
  if (isForeign || CLOCK.test(startOf(first).slice(0, 32))) return false;
  if (hasHeader())
    return columns() !== undefined && columns()?.time === undefined && previous.columns()?.time !== undefined;
  const isAnnounced =
    isFrame(first) || isInTrace || endsUnfinished(last) || last.at(-1) === COMMA || isException(first);
  return isAnnounced || previous.hasHeader();
}
