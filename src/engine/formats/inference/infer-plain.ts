/** Finds the time and the level in lines that have no known format. */

import { ANY_CLF, hasNoYear, layoutOf, layoutsIn } from "../../time/date-layouts.js";
import type { TimeLayout } from "../../time/time-layout.js";
import { findTime } from "../../time/time-layouts.js";
import { monthOf } from "../definitions/known/yearless-logs.js";
import { HAS_STATUS, plainFormatString, STATUS_OF_RAILS } from "../definitions/plain.js";
import { CLOCK, COMPACT_CLOCK, classifyLine } from "../lines/classify-line.js";
import { hasProse, isDeath, kindOf, startsRecord } from "../lines/line-kinds.js";
import { ANY_LINE, RULES } from "../lines/record-shapes.js";
import { isIndented, spread } from "../lines/sample-lines.js";
import type { PlainSpec } from "../model/format-spec.js";
import { levelPattern } from "../model/levels.js";
import type { SampleLines } from "../model/traits.js";
import { hasLevel, levelIn } from "../parsing/find-level.js";
import { type Candidate, chooseLayout } from "./choose-layout.js";
import { clockShapes, shapesWith, textShapes, tracesAsRecords } from "./choose-shapes.js";
import { datedBlocks, labeledBlocks } from "./dated-blocks.js";
import { epochColumnOf, epochOfYearless } from "./epoch-column.js";
import { misreadPlaceOf } from "./level-place.js";
import { markedRecords } from "./marked-records.js";

/** A time must start within this many bytes. */
const MAX_REACH = 120;
/** Allows for longer host names and the like before the time than the sample has. */
const REACH_SLACK = 24;
/** Longer than any date. */
const DATE_BYTES = 24;
/** Addresses and dates look like a clock with dots, so these are tried first. */
const FULL_CLOCKS = new RegExp(String.raw`\d:\d\d:\d\d(?!\d)|${COMPACT_CLOCK}`, "g");
/** A time of day in one of the first two words of a line, or with seconds in its header. */
const LEADING_CLOCK = /^(?:\S+ +)?\S*\d:\d\d|^.{0,40}\d:\d\d:\d\d/;
/** Seconds, milliseconds or microseconds from 2001 to 2033. Anywhere else in a line, such a number may be an ID. */
const EPOCH = /^\[?1\d{9}(?:\d{3}){0,2}(?!\w)/;
/** Number of lines on which all layouts are tried. */
const PROBED_LINES = 5;

/**
 * Returns `plain`, with the place of the time if most records have one, and with a level if there is evidence. Stack
 * traces continue a record if the sample has any, or has recognizable records.
 */
export function inferPlain(sample: SampleLines): string {
  const lines = startsOf(sample.sampled);
  const time = timeOf(lines, sample.referenceMs, lines.length / 2);
  const blocks = inferMarked(sample) ?? inferBlocks(sample, time !== undefined);
  if (blocks !== undefined) return plainFormatString(blocks);
  const epoch =
    time === undefined ? epochColumnOf(lines, sample.referenceMs) : time.month && epochOfYearless(lines, time);
  const spec = { ...time, ...(epoch || undefined), ...levelOf(lines, time !== undefined) };
  const startShapes = inferStartShapes(sample, spec);
  const hasClocks = lines.filter((line) => LEADING_CLOCK.test(line)).length * 2 >= lines.length;
  const keepsHeader = time === undefined && spec.level !== undefined && hasClocks;
  return plainFormatString({
    ...spec,
    ...(keepsHeader && { keepsHeader }),
    ...(startShapes && { begins: startShapes }),
  });
}

/** The time of such a record is in the line after its marker. */
function inferMarked({ head, referenceMs }: SampleLines): PlainSpec | undefined {
  const marked = markedRecords(head);
  const headers = marked?.headers.map(headerOf) ?? [];
  const time = marked && timeOf(headers, referenceMs, headers.length);
  if (marked === undefined || time === undefined) return undefined;
  // ModSecurity's spelling changes with its version, and with the sign of the offset.
  const layout = time.time === "clf" && { time: ANY_CLF };
  return { ...time, ...layout, reach: (time.reach ?? 0) + marked.markerBytes, begins: [marked.shape, RULES.only] };
}

function inferBlocks({ head, referenceMs }: SampleLines, areMostTimed: boolean): PlainSpec | undefined {
  const blocks = (areMostTimed ? undefined : datedBlocks(head)) ?? labeledBlocks(head);
  if (blocks === undefined) return undefined;
  const headers = blocks.headers.map(headerOf);
  const time = timeOf(headers, referenceMs, headers.length);
  return time && { ...time, ...levelOf(headers, true), begins: blocks.shapes };
}

export const inferLevel = (lines: readonly Uint8Array[]): PlainSpec => levelOf(startsOf(lines), false);

/** Matches only lines that start a record by `RULES.clock`. */
const HEADER_CLOCK = /^(?!\s)(?:(?! [<>] |= )[^']){0,100}\d:\d\d:\d\d/;
/** A time in a sentence, as in `Started GET "/" for ::1 at 2026-03-02 10:15:30`, does not mark the start of a record. */
const AFTER_PREPOSITION = /^\S*[a-z] (?:(?!\d:\d\d:\d\d).)* (?:at|on) \S+ \d\d?:\d\d:\d\d/;
const QUOTED_CLOCK = /^(?!\s).*(?:'| [<>] |= )[^']*\d:\d\d/;

/** Whether all headers have a time of day, apart from a few lines that only quote one. */
function haveClocks(headers: readonly string[]): boolean {
  const others = headers.filter((text) => !HEADER_CLOCK.test(text));
  if (headers.every((text) => AFTER_PREPOSITION.test(text))) return false;
  return others.length * 2 < headers.length && others.every((text) => QUOTED_CLOCK.test(text));
}

const RAILS_EXCEPTION = /^[A-Z]\w+::[\w:]+ \(\S/;

function inferStartShapes({ head, sampled }: SampleLines, { time, level }: PlainSpec): readonly string[] | undefined {
  const isRecord = (text: string): boolean => CLOCK.test(text) || hasLevel(text, level === "bare");
  const starts = startsOf(sampled);
  const hasRecords = (time ?? level) !== undefined && starts.filter(isRecord).length * 4 >= starts.length;
  if (
    !hasRecords &&
    !sampled.some((line) => classifyLine(line).isFrame) &&
    !starts.some((text) => RAILS_EXCEPTION.test(text))
  )
    return undefined;
  // Without timestamps, or among lines such as `Info: …`, a line that starts with `Error: ` is a record.
  const isAfterHeader = time !== undefined && !starts.some((text) => /^[A-Z][a-z]+:/.test(text) && CLOCK.test(text));
  const headers = hasRecords ? starts.filter(isRecord) : [];
  const ofClocks = time !== undefined && haveClocks(headers) ? clockShapes(sampled) : undefined;
  if (ofClocks !== undefined) return ofClocks;
  const startShapes = [
    ...(headerShapes(headers, sampled) ?? (isAfterHeader ? textShapes(sampled) : tracesAsRecords(sampled))),
    ...new Set(headers.flatMap((text) => INDENTED_YEAR.exec(text)?.[0].replace(/\d/g, "d") ?? [])),
  ];
  const joined = sampled.filter((line) => !startsRecord(line, startShapes));
  const isNeeded = joined.length > 0 || head.some((line) => line.length === 0 || isIndented(line));
  const hidesRecord = (line: Uint8Array): boolean =>
    isIndented(line)
      ? classifyLine(line).isPaddedHeader
      : CLOCK.test(headerOf(line).slice(0, 2 * DATE_BYTES)) && !classifyLine(line).isException;
  if (joined.length < sampled.length && !joined.some(hidesRecord)) return isNeeded ? startShapes : undefined;
  // A scan appends indented lines to a record with a time, unless the format has shapes.
  return time === undefined ? undefined : [ANY_LINE];
}

/** The start of a timestamp in a log that indents its records, and their other lines even more. */
const INDENTED_YEAR = /^ {1,11}\d{4}-/;

/**
 * Returns a shape for the first character of the headers, if the other unindented lines mostly continue a message. A longer
 * shape could miss headers outside the sample.
 */
function headerShapes(headers: readonly string[], lines: readonly Uint8Array[]): readonly string[] | undefined {
  // No other program writes into a log whose records are marked like this.
  if (headers.length > 0 && headers.every((text) => text.startsWith("##"))) return ["##"];
  const [initial] =
    Object.entries({ d: /^\d/, "[": /^\[/ }).find(([, start]) => headers.every((text) => start.test(text))) ?? [];
  return initial === undefined || headers.length === 0 ? undefined : shapesWith([initial], lines);
}

/** Returns a format that parses only the lines with the most common layout, if any line has a time in its header. */
export function inferTimed({ sampled, referenceMs }: SampleLines): string | undefined {
  const lines = startsOf(sampled).filter((line) => CLOCK.test(line));
  const time = timeOf(lines, referenceMs, 1, true);
  return time && plainFormatString({ ...time, level: "marked", ...levelOf(lines, true), needsTime: true });
}

const headerOf = (line: Uint8Array): string => classifyLine(line).header.slice(0, 2 * MAX_REACH);

/** Returns the headers of the lines that may start a record. If no line does, returns those of all lines. */
function startsOf(lines: readonly Uint8Array[]): readonly string[] {
  const starts = lines.filter((line) => {
    const text = headerOf(line);
    return isIndented(line)
      ? classifyLine(line).isPaddedHeader
      : !classifyLine(line).isTrace || CLOCK.test(text) || /^Error\b/.test(text);
  });
  return (starts.length === 0 ? lines : starts).map(headerOf);
}

const HAS_RAILS_STATUS = new RegExp(STATUS_OF_RAILS);

const requestsOf = (lines: readonly string[]): Pick<PlainSpec, "hasRequests"> => ({
  ...(lines.some((line) => HAS_STATUS.test(line)) && { hasRequests: true }),
  ...(lines.some((line) => HAS_RAILS_STATUS.test(line)) && { hasRequests: "rails" }),
});

/** A place is slower than the search, so the format has one only if the search gives a line another level. */
function levelOf(lines: readonly string[], hasTime: boolean): PlainSpec {
  const named = levelNameOf(lines, hasTime);
  const levelPlace = misreadPlaceOf(lines, named.level === "bare");
  return { ...(levelPlace === undefined ? named : { level: "marked", levelPlace }), ...requestsOf(lines) };
}

/** Whether the levels of a sample have a place in which the usual search does not find them. */
export const hasMisreadLevels = ({ sampled }: SampleLines): boolean =>
  misreadPlaceOf(startsOf(sampled), false) !== undefined;

const LEADING_LEVEL = new RegExp(String.raw`^\[${levelPattern("warn", "fatal", "warning")}\] `, "i");

function levelNameOf(lines: readonly string[], hasTime: boolean): PlainSpec {
  const share = (isBare: boolean): number =>
    lines.filter((line) => hasLevel(line, isBare)).length / Math.max(1, lines.length);
  const marked = share(false);
  // Some logs capitalize only some of their levels. A crash such as `PHP Fatal error: …` is no evidence of that.
  const isUnmarked = (line: string): boolean =>
    !hasLevel(line, false) && !isDeath(kindOf(Buffer.from(line, "latin1"), []));
  const isBare =
    marked < 0.5
      ? share(true) >= 0.8
      : marked < 1 && share(true) === 1 && lines.some(isUnmarked) && lines.every(hasOneLevel);
  if (isBare) return { level: "bare" };
  return marked >= 0.1 || hasTime || lines.some((line) => LEADING_LEVEL.test(line)) ? { level: "marked" } : {};
}

const hasOneLevel = (line: string): boolean => [null, levelIn(line, true)].includes(levelIn(line, false));

/** Whether the text before a timestamp is a header, as opposed to a sentence or a key with its value, such as a build date. */
const isHeader = (text: string): boolean => !hasProse(text) && !/^[a-z]+: (?:\S+ ){2}/.test(text);

/** With `isInHeader`, a timestamp that follows words of a sentence does not count. */
function timeOf(
  lines: readonly string[],
  referenceMs: number,
  minLines: number,
  isInHeader = false,
): PlainSpec | undefined {
  const isEnough = (count: number): boolean => count > 0 && count >= minLines;
  if (isEnough(lines.filter((line) => EPOCH.test(line)).length)) return { time: "any", reach: 2 };
  const timed = lines.filter((line) => CLOCK.test(line));
  if (!isEnough(timed.length)) return undefined;
  const month = monthOf(referenceMs);
  const timesIn = (texts: readonly string[], layout: string): Candidate["found"] =>
    texts.flatMap((text) => {
      const time = timeAtClock(text, layoutOf(layout, month));
      return time === undefined || (isInHeader && !isHeader(text.slice(0, time.start))) ? [] : time;
    });
  const probes = spread(timed, PROBED_LINES);
  const candidates = layoutsIn(probes)
    .filter((layout) => timesIn(probes, layout).length > 0)
    .map((layout): Candidate => ({ layout, found: timesIn(timed, layout) }))
    .filter(({ found }) => isEnough(found.length));
  const chosen = chooseLayout(candidates, probes, referenceMs);
  if (chosen === undefined) return undefined;
  const reach = reachOf(timed, layoutOf(chosen.layout, month), isInHeader);
  return { time: chosen.layout, reach, ...(hasNoYear(chosen.layout) && { month }) };
}

/** Returns a reach that covers the timestamps in headers, and stops before those in a sentence such as `Built on …`. */
function reachOf(lines: readonly string[], layout: TimeLayout, isInHeader: boolean): number {
  const [headers, sentences]: [number[], number[]] = [[], []];
  for (const line of lines) {
    const start = timeAtClock(line, layout)?.start;
    if (start === undefined) continue;
    const before = line.slice(0, start);
    (hasProse(before) && (isInHeader || / [a-z]{2,}:? +$/.test(before)) ? sentences : headers).push(start);
  }
  if (!isInHeader && sentences.length >= headers.length) return Math.max(...headers, ...sentences) + REACH_SLACK;
  const last = Math.max(...headers);
  return Math.min(last + REACH_SLACK, ...sentences.filter((start) => start > last));
}

/** Finds a timestamp at the first time of day or, since that may have no date, at the second. */
function timeAtClock(text: string, layout: TimeLayout): Candidate["found"][number] | undefined {
  const [first = text.search(CLOCK), second] = Array.from(text.matchAll(FULL_CLOCKS), ({ index }) => index);
  const from = text.lastIndexOf(" ", first - DATE_BYTES - 1) + 1;
  const last = second === undefined || hasProse(text.slice(first, second)) ? first : second;
  const time = findTime(layout, text.slice(from), Math.min(last + 1, MAX_REACH) - from);
  return time && { start: from + time.start, micros: time.micros };
}
