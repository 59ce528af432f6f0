/** Scores how well formats parse a sample. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { segmentsOf } from "../../../job/format-segments.js";
import { haveDetachedSuffix } from "../../time/date-layouts.js";
import { fieldOf, formatByName } from "../definitions/formats.js";
import { startsRecord } from "../lines/line-kinds.js";
import { GIVE_UP_LINES, isIndented, spread } from "../lines/sample-lines.js";
import { namesIn } from "../model/field-dependencies.js";
import type { Format } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { acceptsAny, type ParsedLine, readLine, readRecord } from "../parsing/parse-line.js";
import { recordsOfLines } from "../parsing/split-records.js";
import { mayHaveRecords, mayParse, probesFor, recordStarts } from "./prefilter.js";

export interface Fit {
  /** A format string. */
  readonly format: string;
  /** Lines that are records or continue one. */
  readonly parsed: number;
  /** Like `parsed`, but continuation lines count half, because another format may parse them properly. */
  readonly weight: number;
  /** Records whose optional fields are present too. */
  readonly whole: number;
  /** The weights of two fits are multiplied by their ranks before they are compared. */
  readonly rank: number;
  readonly hasRequests: boolean;
  /** Whether the format only finds a time and a message in the lines of one program. */
  readonly isOneProgram: boolean;
  /** Lines that the format ignores, such as a header. */
  readonly ignored: number;
}

export const parsesHalf = ({ parsed, ignored }: Fit, lines: readonly Uint8Array[]): boolean =>
  parsed * 2 >= lines.length - ignored;

const isWhole = ({ whole, weight }: Fit): boolean => whole * 2 >= weight;

/** A general format must parse this many times as many lines as a specific one to win. */
const GENERAL_LEAD = 1.25;
/** The same for a server that logs other messages among its requests, such as failed handshakes. */
const REQUEST_LEAD = 2;

function scoreOf(fit: Fit, rival: Fit): number {
  return fit.weight * (fit.hasRequests && rival.isOneProgram ? REQUEST_LEAD * rival.rank : fit.rank);
}

export function rankOf({ priority, isGeneral }: Format): number {
  if (priority === "fallback") return 1 / GENERAL_LEAD;
  return isGeneral === true || priority === "guessed" ? 1 : GENERAL_LEAD;
}

/** Returns a negative number if `left` is better. */
function compareFits(left: Fit, right: Fit): number {
  const difference = scoreOf(right, left) - scoreOf(left, right);
  if (difference !== 0 || isWhole(left)) return difference || Number(isWhole(right)) - 1;
  return right.whole - left.whole;
}

export const allFits = (formats: Iterable<string>, lines: readonly Uint8Array[]): readonly Fit[] =>
  [...new Set(formats)]
    .map((format) => fitOf(format, lines, 0))
    .filter(({ parsed }) => parsed > 0)
    .sort(compareFits);

/**
 * Returns the first of {@link allFits}, skipping work that cannot beat the best fit so far. Trying everything would
 * take longer than a small query.
 */
export function bestFit(formats: Iterable<string>, lines: readonly Uint8Array[]): Fit | undefined {
  let best: Fit | undefined;
  for (const format of formats) {
    const fit = fitOf(format, lines, best?.weight ?? 1);
    if (fit.parsed > 0 && (best === undefined || compareFits(fit, best) < 0)) best = fit;
    if (best?.weight === lines.length && isWhole(best)) break;
  }
  return best;
}

/** Scores a format. If it cannot reach the minimum, returns some lower score early. */
export function fitOf(formatString: string, lines: readonly Uint8Array[], minParsed: number): Fit {
  const format: Format = formatByName(formatString);
  const formats = segmentsOf(formatString).map((segment) => formatByName(segment.format));
  const [first] = format.required;
  const isJoined = first?.kind === "csv" || (format.joins ?? format.elements) !== undefined;
  if (isJoined ? !mayHaveRecords(format, lines) : !mayFit(formats, recordStarts(format, lines)))
    return noFit(formatString);
  const names = rejectedFields(format);
  let rows = 0;
  let joined = 0;
  let whole = 0;
  let ignored = 0;
  // A CSV header counts in favor of CSV. Otherwise the fallback would win on any file whose lines start with a timestamp.
  let known = 0;
  let isRow = false;
  const records = isJoined ? recordsOfLines(format, lines) : undefined;
  const texts = records?.map(({ first: line }) => line) ?? lines;
  const startShapes = format.elements === undefined ? format.startShapes : undefined;
  const programs = new Set<string>();
  for (const [index, line] of texts.entries()) {
    if (rows + joined + known + lines.length - index < minParsed) break;
    if (startShapes !== undefined && !startsRecord(line, startShapes)) {
      if (isRow) joined += 1;
      continue;
    }
    const record = records?.[index];
    if (record !== undefined && !mayParse(format, line)) {
      isRow = false;
      continue;
    }
    const row = record === undefined ? readAsAny(formats, line, names) : readRecord(format, record, names);
    // A sampled line that starts with `#` is a record, and no comment.
    if (row === "ignored" && (line[0] !== 0x23 || first?.kind === "csv")) ignored += 1;
    if (row === "ignored" && first?.kind === "csv") known += 1;
    isRow = typeof row !== "string" && isLikely(format, row, line);
    if (typeof row === "string" || !isRow) continue;
    rows += 1;
    joined += (record?.lines ?? 1) - 1;
    if (row.isWhole) whole += 1;
    const program = row.values.get("app");
    if (program instanceof Uint8Array) programs.add(latin1Of(program));
  }
  // An export without records consists of its header.
  if (ignored === lines.length) [rows, known] = [ignored, 0];
  // A general multiline format must start many records, since it accepts any other line as a continuation.
  const isSparse =
    format.isGeneral === true && startShapes !== undefined && rows * 4 < lines.length - traceLines(lines);
  return {
    format: formatString,
    ignored,
    parsed: isSparse ? 0 : rows + joined,
    weight: isSparse ? 0 : rows + joined / 2 + (rows === 0 ? 0 : known),
    whole,
    rank: rankOf(format),
    hasRequests: hasRequests(format),
    isOneProgram: format.priority === "fallback" || (format.isGeneral === true && programs.size === 1),
  };
}

const hasRequests = (format: Format): boolean =>
  ["status", "method"].every((name) => fieldOf(format, name) !== undefined);

const noFit = (format: string): Fit => ({
  format,
  parsed: 0,
  weight: 0,
  whole: 0,
  rank: 1,
  hasRequests: false,
  isOneProgram: false,
  ignored: 0,
});

const knownFields = new WeakMap<Format, ReadonlySet<string>>();

/** Returns the fields that {@link isLikely} examines. */
function rejectedFields(format: Format): ReadonlySet<string> {
  return getOrCreate(knownFields, format, () => {
    const own = namesIn(format);
    return new Set(Object.keys(format.rejections ?? {}).filter((name) => name !== "_raw" && own.has(name)));
  });
}

/** Counts the lines of stack traces: each indented line, and the line before it, where Go names the function. */
const traceLines = (lines: readonly Uint8Array[]): number =>
  lines.filter((line, index) => isIndented(line) || isIndented(lines[index + 1] ?? line)).length;

/** Returns the lines that are likely records of a format, each tested on its own. */
export function recordsAmong(format: Format, lines: readonly Uint8Array[]): readonly Uint8Array[] {
  const starts = recordStarts(format, lines);
  if (!mayFit([format], starts)) return [];
  return starts.filter((line) => isLikelyRecord(format, line));
}

/** Whether {@link recordsAmong} returns any line, for a format without start shapes. */
export const hasRecords = (format: Format, lines: readonly Uint8Array[]): boolean =>
  mayFit([format], lines) && lines.some((line) => isLikelyRecord(format, line));

function isLikelyRecord(format: Format, line: Uint8Array): boolean {
  const row = readAsAny([format], line, rejectedFields(format));
  return typeof row !== "string" && isLikely(format, row, line);
}

const mayFit = (formats: readonly Format[], lines: readonly Uint8Array[]): boolean =>
  formats.some((format) => acceptsAny(format, probesFor(format, lines)));

/** Parses a line with the first format that accepts it, or returns the last format's outcome. */
function readAsAny(formats: readonly Format[], line: Uint8Array, names: ReadonlySet<string>) {
  let read: ReturnType<typeof readLine> = "unparsed";
  for (const format of formats) {
    read = mayParse(format, line) ? readLine(format, line, names) : "unparsed";
    if (typeof read !== "string") break;
  }
  return read;
}

/** Returns false if the line appears to have a prefix. See {@link Format.rejections}. */
function isLikely({ rejections = {} }: Format, { values }: ParsedLine, line: Uint8Array): boolean {
  return Object.entries(rejections).every(([field, pattern]) => {
    const value = field === "_raw" ? line : values.get(field);
    return !(value instanceof Uint8Array) || !pattern.test(latin1Of(value));
  });
}

/** Whether a general text format takes the offset, or AM or PM, for the start of the message. */
export const dropsEndOfTimestamp = ({ isGeneral, optional }: Format, lines: readonly Uint8Array[]): boolean =>
  isGeneral === true &&
  optional.at(-1)?.kind === "rest" &&
  haveDetachedSuffix(spread(lines, GIVE_UP_LINES).map((line) => latin1Of(line.subarray(0, 64))));
