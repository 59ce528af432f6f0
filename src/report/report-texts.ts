/** Text and formatted numbers shared by all human-readable renderers. Nothing here is escaped. */

import { formatBytes, formatCount, formatSeconds, formatShare, formatTime } from "./figures.js";
import { localTime } from "./local-time.js";
import type { LogReport, LogSummary } from "./logs/log-model.js";
import type { AccessReport, Panel, PanelRow, ReportSummary } from "./report-model.js";

/** The visual emphasis of a value. */
export type Tone = "dim" | "good" | "moved" | "warning" | "failure";

export interface Figure {
  readonly name: string;
  readonly value: string;
  readonly tone?: Tone;
}

/** An access report or a message log report. */
export type Report = AccessReport | LogReport;

export const titleOf = ({ summary }: Report): string => ("requests" in summary ? "Access report" : "Log report");

export const summaryFigures = (summary: Report["summary"]): readonly Figure[] => [
  ...("requests" in summary ? requestFigures(summary) : messageFigures(summary)),
  { name: "Log size", value: formatBytes(summary.logBytes) },
  {
    name: "Unparsed lines",
    value: `${formatCount(summary.unparsed)} of ${formatCount(summary.lines)}`,
    tone: summary.unparsed > 0 ? "warning" : "dim",
  },
];

function countedShare(name: string, count: number, all: number, tone: Tone): Figure {
  const share = all === 0 ? "" : ` (${formatShare(count / all)})`;
  return { name, value: `${formatCount(count)}${share}`, tone: count > 0 ? tone : "dim" };
}

const messageFigures = ({ records, errors, warnings, messages }: LogSummary): readonly Figure[] => [
  { name: "Messages", value: formatCount(records) },
  { name: "Templates", value: formatCount(messages) },
  countedShare("Errors", errors, records, "failure"),
  countedShare("Warnings", warnings, records, "warning"),
];

/** A log without response sizes has a total of 0, which would be misleading to show. */
const hasSizes = ({ transferred }: ReportSummary): boolean => transferred > 0n;

function requestFigures(summary: ReportSummary): readonly Figure[] {
  const { requests, statusClasses } = summary;
  const visitors = (name: string, count: number): Figure => ({ name, value: visitorsText(count, summary) });
  return [
    { name: "Requests", value: formatCount(requests) },
    visitors("Visitors", summary.visitors),
    ...(summary.bots === undefined
      ? []
      : [visitors("People", summary.visitors - summary.bots), visitors("Bots", summary.bots)]),
    ...(hasSizes(summary) ? [{ name: "Transferred", value: formatBytes(summary.transferred) }] : []),
    { name: "Hosts", value: formatCount(summary.hosts) },
    { name: "URLs", value: formatCount(summary.urls) },
    countedShare("Client errors", statusClasses["4xx"] ?? 0, requests, "warning"),
    countedShare("Server errors", statusClasses["5xx"] ?? 0, requests, "failure"),
  ];
}

/** Formats a visitor count, marking estimates. */
const visitorsText = (count: number, summary: Report["summary"]): string =>
  `${"requests" in summary && summary.areVisitorsEstimated && count > 0 ? "\u2248 " : ""}${formatCount(count)}`;

/** A numeric column of a panel. */
export interface FigureColumn {
  readonly title: string;
  readonly text: (row: PanelRow) => string;
}

/** The keys of a row that hold a number. */
type Measure = { [Key in keyof PanelRow]-?: PanelRow[Key] extends number | undefined ? Key : never }[keyof PanelRow];

/** Returns the columns that the panel's rows have, in display order. */
export function figureColumns({ id, rows }: Panel, summary: Report["summary"]): readonly FigureColumn[] {
  const column = (title: string, measure: Measure, format: (value: number) => string = formatCount): FigureColumn => {
    return { title, text: (row) => format(row[measure] ?? 0) };
  };
  const has = (key: keyof PanelRow): boolean => rows.some((row) => row[key] !== undefined);
  const [hits, share] = [column("hits", "hits"), column("%", "share", formatShare)];
  if (id === "errors") return [hits, column("4xx", "clientErrors"), column("5xx", "serverErrors")];
  if (id === "slowest") {
    const times = (["average", "p95", "longest"] as const).map((name) => column(name, `${name}Seconds`, formatSeconds));
    return [hits, ...times];
  }
  if (!("requests" in summary)) {
    const firstSeen = { title: "first seen", text: (row: PanelRow) => firstSeenText(row, summary) };
    return [
      column("lines", "hits"),
      ...(has("errors") ? [column("errors", "errors"), column("warnings", "warnings")] : [share]),
      ...(id === "new-messages" && has("firstSeen") ? [firstSeen] : []),
    ];
  }
  const visitors = (["visitors", "bots"] as const).filter(has);
  return [
    hits,
    share,
    ...visitors.map((name) => column(name, name, (count) => visitorsText(count, summary))),
    ...(hasSizes(summary) ? [{ title: "bytes", text: ({ bytes }: PanelRow) => formatBytes(bytes ?? 0n) }] : []),
  ];
}

/** Formats the time to the minute, in the report's time zone. */
function firstSeenText({ firstSeen }: PanelRow, { timeZone }: Report["summary"]): string {
  if (firstSeen === undefined) return "";
  return formatTime(localTime(BigInt(Date.parse(firstSeen)) * 1000n, timeZone)).slice(0, "2026-03-02 10:15".length);
}

/** Describes the time range of the report, or returns undefined without timestamps. */
export function periodText({ firstTime, lastTime, timeZone }: Report["summary"]): string | undefined {
  if (firstTime === null || lastTime === null) return undefined;
  const [first, last] = [firstTime, lastTime].map((time) => formatTime(localTime(time, timeZone), timeZone));
  return `${first} to ${last}`;
}

export function filesText({ summary: { files } }: Report): string {
  if (files.length === 1) return files[0] === "-" ? "standard input" : (files[0] ?? "");
  return countedInputs(files);
}

/** A cluster's input, such as `web:`, can stand for many files. */
export const countedInputs = (names: readonly string[]): string =>
  `${names.length} ${names.some((name) => /^[\w.-]+:(?!\/\/)/.test(name)) ? "inputs" : "files"}`;

/** Returns the panel's subtitle, which may be empty. */
export function subtitleOf(panel: Panel, summary: Report["summary"]): string {
  if (panel.id === "status" && "requests" in summary) {
    const { statusClasses, requests } = summary;
    const classes = Object.entries(statusClasses).map(([name, hits]) => `${name} ${formatShare(hits / requests)}`);
    return classes.join(" · ");
  }
  const listed = panel.rows.filter(({ label }) => label !== null).length;
  return listed < panel.distinct ? `${listed} of ${formatCount(panel.distinct)}` : "";
}

export function labelText({ label, note }: PanelRow): string {
  const text = label ?? "(none)";
  return note === undefined || note === "" ? text : `${text} ${note}`;
}

const STATUS_TONES: Readonly<Record<string, Tone>> = { 2: "good", 3: "moved", 4: "warning", 5: "failure" };

export const statusTone = (code: string | null): Tone => STATUS_TONES[code?.charAt(0) ?? ""] ?? "dim";
