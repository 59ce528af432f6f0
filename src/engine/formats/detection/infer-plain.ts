/** Finds the time and the level in lines that have no known format. */

import { CLEAR_LEVELS, LEVEL_NAMES } from "../canonical/levels.js";
import { deriveMessagePart, hasProse } from "../interpreter/message-derivations.js";
import { findTime } from "../interpreter/time-layouts.js";
import { monthOf } from "../known/yearless-logs.js";
import { layoutOf, type PlainSpec, plainText, STATUS_AFTER_REQUEST } from "../plain.js";
import { latin1Of } from "../records/column-types.js";
import { hasNoYear, layoutsIn } from "./guess-layouts.js";
import { type SampleLines, spread } from "./sample-lines.js";

/** A time must start within this many bytes. */
const MAX_REACH = 120;
/** Allows for longer host names and the like before the time than the sample has. */
const REACH_SLACK = 24;
/** Longer than any date. */
const DATE_BYTES = 24;
export const CLOCK = /\d:\d\d|\d\.\d\d\.\d\d|\dT\d{6}/;
/** Seconds, milliseconds or microseconds from 2001 to 2033. Anywhere else in a line, such a number may be an ID. */
const EPOCH = /^\[?1\d{9}(?:\d{3}){0,2}(?!\w)/;
/** Number of lines on which all layouts are tried. */
const PROBED_LINES = 5;
const DAY_MS = 86_400_000;

interface Candidate {
  readonly layout: string;
  /** For each line that has a time: its offset in the line, and its value. */
  readonly found: readonly { readonly start: number; readonly micros: bigint }[];
}

/** Returns `plain`, with the place of the time if most unindented lines have one, and with a level if there is evidence. */
export function inferPlain({ judged, referenceMs }: SampleLines, mayJoin = false): string {
  const lines = startsOf(judged);
  const time = timeOf(lines, referenceMs, lines.length / 2);
  const level = levelOf(lines, time !== undefined);
  const isMultiline = mayJoin && hasContinuations(judged, level.level === "bare");
  return plainText({ ...time, ...level, ...(isMultiline && { isMultiline }) });
}

/** Whether every unindented line has a level, and the indented ones have neither a level nor a time. */
function hasContinuations(judged: readonly Uint8Array[], isBare: boolean): boolean {
  const lines = judged.map(headerOf).filter((line) => line.trim() !== "");
  const isStart = (line: string): boolean => !/^\s/.test(line);
  const fits = (line: string): boolean => isStart(line) === hasLevel(line, isBare) && !INDENTED_RECORD.test(line);
  return isStart(lines[0] ?? "") && !lines.every(isStart) && lines.every(fits);
}

/** Returns a format that parses only the lines with the most common layout, if any line has a time in its header. */
export function inferTimed({ judged, referenceMs }: SampleLines): string | undefined {
  const lines = startsOf(judged).filter((line) => CLOCK.test(line));
  const time = timeOf(lines, referenceMs, 1, true);
  return time && plainText({ ...time, level: "marked", ...levelOf(lines, true), needsTime: true });
}

const headerOf = (line: Uint8Array): string => latin1Of(line.subarray(0, 2 * MAX_REACH));

const INDENTED_RECORD = /^\s+\[?\d[\d/.-]+[ T]\d\d:\d\d/;

/** An indented line starts a record only if it starts with a timestamp, or if all lines are indented. */
function startsOf(lines: readonly Uint8Array[]): readonly string[] {
  const headers = lines.map(headerOf);
  const starts = headers.filter((line) => !/^\s/.test(line) || INDENTED_RECORD.test(line));
  return starts.length === 0 ? headers : starts;
}

const HAS_STATUS = new RegExp(STATUS_AFTER_REQUEST);

const levelOf = (lines: readonly string[], hasTime: boolean): PlainSpec => ({
  ...levelNameOf(lines, hasTime),
  ...(lines.some((line) => HAS_STATUS.test(line)) && { hasRequests: true }),
});

function levelNameOf(lines: readonly string[], hasTime: boolean): PlainSpec {
  const share = (isBare: boolean): number =>
    lines.filter((line) => hasLevel(line, isBare)).length / Math.max(1, lines.length);
  const marked = share(false);
  if (marked < 0.5 && share(true) >= 0.8) return { level: "bare" };
  return marked >= 0.1 || (hasTime && marked > 0) ? { level: "marked" } : {};
}

function hasLevel(line: string, isBare: boolean): boolean {
  const level = deriveMessagePart(
    { kind: "level-within", from: "", search: isBare ? "bare" : "marked", field: "" },
    line,
  );
  // NestJS writes `LOG` for most lines.
  return (
    level !== null &&
    (level === "LOG" || CLEAR_LEVELS.includes(level.toLowerCase()) || !LEVEL_NAMES.includes(level.toLowerCase()))
  );
}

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
      // Addresses and dates look like a clock with dots, so one with colons comes first.
      const clock = text.search(/\d:\d\d:\d\d/.test(text) ? /\d:\d\d:\d\d/ : CLOCK);
      const from = text.lastIndexOf(" ", clock - DATE_BYTES - 1) + 1;
      const time = findTime(layoutOf(layout, month), text.slice(from), Math.min(clock + 1, MAX_REACH) - from);
      return time === undefined || (isInHeader && hasProse(text.slice(0, from + time.start)))
        ? []
        : { start: from + time.start, micros: time.micros };
    });
  const probes = spread(timed, PROBED_LINES);
  const [best, ...others] = layoutsIn(probes)
    .filter((layout) => timesIn(probes, layout).length > 0)
    .map((layout): Candidate => ({ layout, found: timesIn(timed, layout) }))
    .filter(({ found }) => isEnough(found.length))
    // Without `%p`, a layout would also match afternoon times, and read them as morning times.
    .sort(
      (left, right) =>
        Number(right.layout.includes("%p")) - Number(left.layout.includes("%p")) ||
        right.found.length - left.found.length,
    );
  const chosen =
    best &&
    disambiguate(
      best,
      others,
      referenceMs,
      probes.some((line) => /[^A-Z][AP]M\b/.test(line)),
    );
  if (chosen === undefined) return undefined;
  const reach = Math.max(...chosen.found.map(({ start }) => start)) + REACH_SLACK;
  return { time: chosen.layout, reach, ...(hasNoYear(chosen.layout) && { month }) };
}

/**
 * `03/02/2026` is ambiguous if no sampled day is above 12. Uppercase AM or PM then implies the US order. Otherwise the file's
 * modification time must single out one order: a wrong date is worse than none.
 */
function disambiguate(
  best: Candidate,
  others: readonly Candidate[],
  referenceMs: number,
  isAmerican: boolean,
): Candidate | undefined {
  const shapeOf = ({ layout }: Candidate): string => layout.replace(/%[dmy]/g, "%n");
  const rivals = others.filter(
    (other) =>
      shapeOf(other) === shapeOf(best) &&
      other.found.length === best.found.length &&
      other.found.some(({ micros }, index) => micros !== best.found[index]?.micros),
  );
  if (rivals.length === 0) return best;
  const recent = [best, ...rivals].filter(
    ({ found }) => Math.abs(Number((found.at(-1)?.micros ?? 0n) / 1000n) - referenceMs) < 2 * DAY_MS,
  );
  return recent.length === 1 ? recent[0] : isAmerican && best.layout.includes("%p") ? best : undefined;
}
