/** Formats the result of `logmr patterns` for a terminal. */

import type { PatternResult, Timeline } from "../../analysis/patterns/find-patterns.js";
import type { Pattern } from "../../analysis/patterns/pattern-model.js";
import { patternText } from "../../analysis/patterns/pattern-text.js";
import { safeText } from "../../base/safe-text.js";
import { DAY_MS } from "../../base/time-units.js";
import { microsOf } from "../../base/unix-time.js";
import { formatCount } from "../../report/figures.js";
import { wrapped } from "../../report/terminal/terminal-verdict.js";
import type { RecordPrinter } from "./record-printer.js";

const GAP = "  ";
const MIN_PATTERN_WIDTH = 30;
const MIN_WIDTH_WITH_CHART = 72;
/** On a terminal, the rest of a longer pattern is cut. */
const MAX_PATTERN_LINES = 2;

const endOf = ({ startMs, bucketMs, buckets }: Timeline): number => startMs + bucketMs * buckets;

/** Formats a time in five columns: as `14:02`, as `03-10` if `spanMs` exceeds a day, or as `2026` if it exceeds a year. */
function timeText(printer: RecordPrinter, ms: number, spanMs: number): string {
  const { date, time } = printer.clock(microsOf(ms));
  if (spanMs > 365 * DAY_MS) return `${date.slice(0, "2026".length)} `;
  return spanMs > DAY_MS ? date.slice("2026-".length) : time.slice(0, "14:02".length);
}

/** Labels both ends of the chart in the same unit. */
function chartTitle(timeline: Timeline, printer: RecordPrinter): string {
  const label = (ms: number): string => timeText(printer, ms, endOf(timeline) - timeline.startMs);
  return (
    label(timeline.startMs) +
    label(endOf(timeline))
      .trimEnd()
      .padStart(timeline.buckets - 5)
  );
}

/** Returns the two header lines, followed by the text of each pattern. Empty columns are omitted. */
export function patternRows({ patterns, timeline }: PatternResult, printer: RecordPrinter): readonly string[] {
  const { paint, options } = printer;
  const clock = (ms: number): string => (timeline === undefined ? "" : timeText(printer, ms, endOf(timeline) - ms));
  const countWidth = patterns.reduce((max, { lines }) => Math.max(max, formatCount(lines).length), "lines".length);
  const hasChart = timeline !== undefined && (!options.isTTY || options.width >= MIN_WIDTH_WITH_CHART);
  const columns: readonly { isShown: boolean; title: string; cell: (pattern: Pattern) => string }[] = [
    {
      isShown: true,
      title: "lines".padStart(countWidth),
      cell: ({ lines }) => formatCount(lines).padStart(countWidth),
    },
    {
      isShown: hasChart,
      title: timeline === undefined ? "" : chartTitle(timeline, printer),
      cell: ({ counts }) => printer.sparkline(counts),
    },
    {
      isShown: patterns.some(({ level }) => level !== null),
      title: "level  ",
      cell: ({ level }) => printer.level(level),
    },
    {
      isShown: patterns.some((pattern) => pattern.new),
      title: "new  ",
      cell: (pattern) => (pattern.new ? paint("title", clock(Date.parse(pattern.firstSeen ?? ""))) : "     "),
    },
  ];
  const shown = columns.filter(({ isShown }) => isShown);
  const header = shown.map(({ title }) => title + GAP).join("");
  const width = Math.max(MIN_PATTERN_WIDTH, options.width - header.length);
  const rule = [...shown.map(({ title }) => title.length), width].map((length) => "─".repeat(length)).join(GAP);
  const rows = patterns.map((pattern) => {
    const text =
      pattern.remainder === true
        ? "(too many rare patterns to list)"
        : safeText(patternText(pattern)) || "(empty message)";
    const lines = options.isTTY ? wrapped(text, width, MAX_PATTERN_LINES) : [text];
    return `${shown.map(({ cell }) => cell(pattern) + GAP).join("")}${lines.join(`\n${" ".repeat(header.length)}`)}\n`;
  });
  return [`${paint("title", `${header}pattern`)}\n${paint("dim", printer.drawn(rule))}\n`, ...rows];
}

/** Returns a sentence such as `9 of 26 patterns are new, the first since 14:01 UTC.` */
export function patternSummary({ patterns, timeline }: PatternResult, printer: RecordPrinter): string {
  const listed = patterns.filter(({ remainder }) => remainder !== true);
  const total = `${formatCount(listed.length)} ${listed.length === 1 ? "pattern" : "patterns"}`;
  const times = listed.flatMap((pattern) => (pattern.new ? Date.parse(pattern.firstSeen ?? "") : []));
  if (listed.length === 0) return "No records.";
  if (timeline === undefined) return `${total}. The records have no timestamps, so none is marked as new.`;
  if (times.length === 0) return `${total}, none of them new.`;
  const { date, time } = printer.clock(microsOf(Math.min(...times)));
  const since = `since ${date} ${time.slice(0, "14:02".length)} ${printer.options.timeZone ?? "UTC"}`;
  return `${formatCount(times.length)} of ${total} ${times.length === 1 ? "is new," : "are new, the first"} ${since}.`;
}
