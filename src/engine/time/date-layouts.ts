/**
 * The table of date layouts for text, CSV, JSON and logfmt. It proposes layouts for lines or values, by translating the text
 * around each time of day to a strftime pattern.
 */

import type { TimeLayout } from "./time-layout.js";
import { ZONE_MINUTES } from "./zone-names.js";

const MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
/** A word that may be a month for `%B`. */
const NAME = String.raw`[A-Za-z\x80-\xff]{3,18}\.?`;

/** The shapes of dates, and the patterns that each may stand for. `$1` and `$2` are its separators. */
const DATES: readonly (readonly [string, ...string[]])[] = [
  [String.raw`\d{4}([-/.])\d\d?([-/.])\d\d?`, "%Y$1%m$2%d"],
  [String.raw`\d{4}([-/. ])${MONTH}([-/. ])\d\d?`, "%Y$1%b$2%d"],
  [String.raw`[A-Z][a-z]{2}(,?) [ \d]?\d ${MONTH} \d{4}`, "%a$1 %d %b %Y"],
  [String.raw`[A-Z][a-z]{2}(,?) ${MONTH} [ \d]?\d(,?) \d{4}`, "%a$1 %b %d$2 %Y"],
  [String.raw`\d\d?([-/. ]?)${MONTH}([-/. ]?)\d{4}`, "%d$1%b$2%Y"],
  [String.raw`\d\d?([-/])${MONTH}([-/])\d\d`, "%d$1%b$2%y"],
  [String.raw`${MONTH}([-/ ])[ \d]?\d(,? |[-/])\d{4}`, "%b$1%d$2%Y"],
  [String.raw`\d\d?(\.? |[-/])${NAME}(,? |[-/])\d{4}`, "%d$1%B$2%Y"],
  [String.raw`${NAME} [ \d]?\d(,?) \d{4}`, "%B %d$1 %Y"],
  [String.raw`\d\d?\.\d\d?\.\d{4}`, "%d.%m.%Y"],
  [String.raw`\d\d?([-/])\d\d?([-/])\d{4}`, "%m$1%d$2%Y", "%d$1%m$2%Y"],
  [String.raw`\d\d?([-/.])\d\d?([-/.])\d\d`, "%m$1%d$2%y", "%d$1%m$2%y", "%y$1%m$2%d"],
  [String.raw`(?:19|20)\d{6}`, "%Y%m%d"],
  [String.raw`[12]\d{5}`, "%y%m%d"],
  [String.raw`${MONTH}([- ])[ \d]?\d`, "%b$1%d"],
  [String.raw`\d\d?([- ])${MONTH}`, "%d$1%b"],
  [String.raw`\d\d-\d\d`, "%m-%d"],
  [String.raw`\d\d/\d\d`, "%m/%d", "%d/%m"],
];

const CLOCK = String.raw`(?<gap>[-,:@_|T\][ ]{1,3}?)(?: \d|\d\d?)(?<mark>[:.-])\d\d(?<seconds>\k<mark>\d\d(?:[.,]\d+|(?<colon>:)\d{3,9})?)?`;
const SUFFIX = String.raw`(?<half> ?[\x80-\xff]*[AaPp](?:\.[ \x80-\xff]*)?[Mm]\b\.?)?(?: (?<zone>[A-Z]{3,5})\b(?<offset>[+-]\d)?)?`;

/**
 * The end of a timestamp that digits or punctuation separate from the seconds, as in `13:50:32 451 +0200`, `01:50:32 451 PM` and
 * `13:50:32 [+02:00]`. The groups are the mark before a fraction, AM or PM, the text before the zone, its name or offset, and a bracket.
 */
const DETACHED =
  /^(?:([ ;_'/-])(?:\d{3}){1,3}(?!\d))?( ?[AP]M\b)?(?:([ \t,;|[\]()<>]{0,3}(?:(?:UTC|GMT)(?=[+-]))?)([+-](?:0\d|1[0-4]):?(?:00|30|45)(?![\w.:])|[A-Z]{3,5}\b)([\])>])?)?/;
const SECONDS = /\d:\d\d:\d\d(?:[.,]\d+|:\d{3,9})?/;

const DETACHED_MILLISECONDS = /^([ ;_'/-])\d{3}/;
/** The microseconds and any nanoseconds after the milliseconds, as in `.104.221` and ` 104 221`. */
const GROUPS = /^([.,:_' ])\d{3}(?:\1?\d{3})?(?!\d|\1\d)/;

/** Returns the pattern for a fraction in groups, and for what follows it. `rest` is the text after `clock`. */
function groupedSuffix(clock: string, rest: string): string | undefined {
  const [milliseconds = "", first] = (/:\d\d$/.test(clock) && DETACHED_MILLISECONDS.exec(rest)) || [];
  const after = rest.slice(milliseconds.length);
  const [groups, mark = ""] = GROUPS.exec(after) ?? [];
  if (groups === undefined || (first === undefined && !/[.,:]\d{3}$/.test(clock))) return undefined;
  const [, otherMark, half = "", open = "", zone = "", close = ""] = DETACHED.exec(after.slice(groups.length)) ?? [];
  const isUtc = /^Z\b/.test(after.slice(groups.length));
  const hasZone = otherMark === undefined && (/^[+-]/.test(zone) || Object.hasOwn(ZONE_MINUTES, zone));
  const hasEnd = isUtc || hasZone || (otherMark === undefined && half !== "");
  // After a space or a comma, three digits can be another field, such as a status.
  if (!hasEnd && (first !== undefined || !(/[._']/.test(mark) || (mark === ":" && clock.at(-4) === ":"))))
    return undefined;
  const end = hasZone ? zonePattern(open, close) : "%z";
  return `${first === undefined ? "" : `${first}%f`}${mark}%g${hasEnd ? half.replace(/[AP]M/, "%p") : ""}${end}`;
}

const zonePattern = (open: string, close: string): string => `${open}%Z${/[[(<]/.test(open) ? close : ""}`;

/** Returns the pattern for what follows the seconds of a line, if {@link SUFFIX} would miss a part of it. */
function detachedSuffix(line: string): string | undefined {
  const { 0: clock = "", index = line.length } = SECONDS.exec(line) ?? {};
  const grouped = groupedSuffix(clock, line.slice(index + clock.length));
  if (grouped !== undefined) return grouped;
  const [, mark, half = "", open = "", zone = "", close = ""] = DETACHED.exec(line.slice(index + clock.length)) ?? [];
  const isOffset = /^[+-]/.test(zone);
  const hasZone = isOffset || Object.hasOwn(ZONE_MINUTES, zone);
  // A number after a fraction is no second fraction.
  const isDetached =
    mark === undefined ? isOffset && !/^ ?(?:UTC|GMT)?$/.test(open) : /:\d\d$/.test(clock) && (hasZone || half !== "");
  if (!isDetached) return undefined;
  return `${mark === undefined ? "" : `${mark}%f`}${half.replace(/[AP]M/, "%p")}${hasZone ? zonePattern(open, close) : ""}`;
}

/** Whether every line with a time of day has such an end. */
export function haveDetachedSuffix(lines: readonly string[]): boolean {
  const timed = lines.filter((line) => SECONDS.test(line));
  return timed.length > 0 && timed.every((line) => detachedSuffix(line) !== undefined);
}

/** After a US date, AM or PM counts even if the message follows it without a space, provided that every line has one. */
const US_TIME = /\d\/\d\d?\/\d{2,4},? \d\d?:[\d:.]+ [AP]M/;

/** Layouts that the kernels parse faster, or whose date is not before the clock. */
const NAMED = [
  "iso",
  "clf",
  "clf-local",
  "ctime",
  "%a %b %d %T %Y",
  "%a %b %d %T %Z %Y",
  "%a %b %d %T %p %Z %Y",
  "%b %d %T %Y",
  ...["T", ":", "-", " "].map((gap) => `%Y%m%d${gap}%H%M%S%z`),
  "%m%d/%H%M%S",
];

/** Reads all that `clf` and `clf-local` read, and also an offset after a fraction or with two signs, as ModSecurity 2 writes it. */
export const ANY_CLF = "%d/%b/%Y:%H:%M:%S%o";
const UNUSUAL_CLF = /\/\d{4}:\d\d:\d\d:\d\d(?:[.,]\d+ (?:\+|--?)| --)\d\d/;

/** V8 compiles a pattern when it is first used, which takes longer than reading a small log. */
let timestamps: readonly RegExp[] | undefined;
const HAS_MONTH = new RegExp(MONTH);

/** Returns the layouts to try. If two match equally many lines, the earlier one is better. */
export function layoutsIn(lines: readonly string[]): readonly string[] {
  timestamps ??= DATES.map(
    ([date]) => new RegExp(String.raw`(?<![A-Za-z0-9]|\d[-/.])(?<date>${date})${CLOCK}${SUFFIX}`),
  );
  const meridiem = lines.every((line) => US_TIME.test(line)) ? " %p" : "";
  const isDetached = haveDetachedSuffix(lines);
  const withMonth = lines.filter((line) => HAS_MONTH.test(line));
  const guessed = timestamps.flatMap((timestamp, index) =>
    (timestamp.source.includes(MONTH) ? withMonth : lines).flatMap((line) => {
      const { date, gap, mark, seconds, colon, half, zone = "", offset } = timestamp.exec(line)?.groups ?? {};
      const [shape = "", ...patterns] = DATES[index] ?? [];
      if (date === undefined || (seconds === undefined && mark !== ":")) return [];
      const clock = `%H${mark}%M${seconds === undefined ? "" : `${mark}%S`}${colon === undefined ? "" : ":%f"}`;
      const named = offset === undefined ? " %Z" : ` ${zone}%z`;
      const suffix = `${half?.replace(/[^ ].*/, "%p") ?? meridiem}${Object.hasOwn(ZONE_MINUTES, zone) ? named : "%z"}`;
      return patterns.map(
        (pattern) =>
          date.replace(new RegExp(shape), pattern) + gap + clock + ((isDetached && detachedSuffix(line)) || suffix),
      );
    }),
  );
  // A named layout would match too, but stop before a fraction that follows a colon, or before a detached suffix.
  const exact = guessed.filter((layout) => isDetached || layout.includes("%f"));
  const clf = withMonth.some((line) => UNUSUAL_CLF.test(line)) ? [ANY_CLF] : [];
  return [...new Set([...clf, ...exact, ...NAMED, ...guessed])];
}

export const hasNoYear = (layout: string): boolean => layout.includes("%") && !/%[Yy]/.test(layout);

/** The layout of `/Date(1773482400000)/`, as .NET and PowerShell write it in JSON. */
export const DOTNET_DATE = "dotnet";

const NAMED_LAYOUTS = ["iso", "clf", "clf-local", "ctime", "any"] as const;

/** Resolves a layout of a format string. `month` is the latest possible month, for a layout without a year. */
export function layoutOf(time: string, month = "0000-01"): TimeLayout {
  if (time === DOTNET_DATE) return { epoch: 1000 };
  const [year = 0, monthOfYear = 1] = month.split("-").map(Number);
  return NAMED_LAYOUTS.find((name) => name === time) ?? { strptime: time, lastMonth: year * 12 + monthOfYear - 1 };
}
