/** Renders the report for a terminal, with aligned columns, bars and optional colors. */

import { displayWidth, safeText } from "../../base/safe-text.js";
import type { Panel, PanelRow } from "../report-model.js";
import {
  type Figure,
  type FigureColumn,
  figureColumns,
  filesText,
  labelText,
  periodText,
  type Report,
  statusTone,
  subtitleOf,
  summaryFigures,
  titleOf,
} from "../report-texts.js";
import { customPanelLines } from "./terminal-custom.js";
import { exampleLines, examplesOf } from "./terminal-examples.js";
import { type Paint, renderBlocks, rule, type TerminalOptions } from "./terminal-style.js";
import { bar, leftAligned, sparkline } from "./terminal-text.js";
import { findingLines, SIGNS, verdictLines, wrapped } from "./terminal-verdict.js";

/** Returns the whole report, with a trailing newline. If its verdict would scroll away, it is repeated at the end. */
export function renderTerminal(report: Report, options: TerminalOptions): string {
  const text = renderBody(report, options);
  if (text.split("\n").length <= (options.height ?? Number.POSITIVE_INFINITY)) return text;
  const verdict = (paint: Paint) => ({
    head: (width: number) => findingLines(report.verdict, width, paint),
    blocks: [],
  });
  return `${text}\n${renderBlocks(options, verdict)}`;
}

const renderBody = (report: Report, options: TerminalOptions): string =>
  renderBlocks(options, (paint) => ({
    head: (width) => headLines(report, width, paint),
    blocks: [
      ...report.panels
        .filter((panel) => panel.rows.length > 0)
        .map((panel) => (width: number) => panelLines(panel, report.summary, width, paint)),
      ...(report.ownPanels ?? []).map((panel) => (width: number) => customPanelLines(panel, width, paint)),
      ...examplesOf(report.panels).map((row) => (width: number) => exampleLines(row, width, paint)),
    ],
  }));

function headLines(report: Report, width: number, paint: Paint): readonly string[] {
  const period = periodText(report.summary);
  return [
    rule(titleOf(report), safeText(filesText(report)), width, paint),
    ...(period === undefined ? [] : [paint("dim", period)]),
    "",
    ...verdictLines(report.verdict, width, paint),
    "",
    ...figureLines(summaryFigures(report.summary), width, paint),
  ];
}

const FIGURE_WIDTH = 36;
const NAME_WIDTH = 16;

/** Lays out as many metrics per line as fit. */
function figureLines(figures: readonly Figure[], width: number, paint: Paint): readonly string[] {
  const count = Math.floor(width / FIGURE_WIDTH);
  const cellWidth = Math.floor((width - 2 * (count - 1)) / count);
  const rendered = figures.map(({ name, value, tone }) => {
    const text = leftAligned(`${leftAligned(name, NAME_WIDTH)}${value}`, cellWidth);
    return tone === undefined ? text : text.slice(0, NAME_WIDTH) + paint(tone, text.slice(NAME_WIDTH));
  });
  return Array.from({ length: Math.ceil(rendered.length / count) }, (_, line) =>
    rendered.slice(line * count, (line + 1) * count).join("  "),
  );
}

function panelLines(panel: Panel, summary: Report["summary"], width: number, paint: Paint): readonly string[] {
  const columns = columnsOf(panel, summary, width);
  const titles = columns.figures.map(({ title, width: cells }) => title.padStart(cells));
  return [
    rule(panel.title, subtitleOf(panel, summary), width, paint),
    paint("dim", [...titles, columns.barTitle].join("  ")),
    ...panel.rows.flatMap((row) =>
      row.level === undefined ? [rowLine(panel, row, columns, paint)] : messageLines(row, columns, width, paint),
    ),
  ];
}

interface Columns {
  readonly figures: readonly (FigureColumn & { readonly width: number })[];
  readonly label: number;
  readonly bar: number;
  readonly barTitle: string;
  readonly highest: number;
}

const SHARE_WIDTH = 7;
const HOURS_PER_DAY = 24;
const RANKING_BAR_WIDTH = 10;
const SHORTEST_BAR_WIDTH = 8;
const NARROWEST_LABEL = 16;

/** Returns the value that a row's bar represents. */
const measureOf = (row: PanelRow): number => row.p95Seconds ?? row.hits;

/** Timeline and table labels are short and precede the bar. Ranking labels take the rest of the line. */
function columnsOf(panel: Panel, summary: Report["summary"], width: number): Columns {
  const widest = (texts: readonly string[]): number => Math.max(...texts.map(displayWidth));
  const all = figureColumns(panel, summary).map((column) => {
    const cells = column.title === "%" ? SHARE_WIDTH : widest([column.title, ...panel.rows.map(column.text)]);
    return { ...column, width: cells };
  });
  const hourly = panel.rows.some((row) => row.hours !== undefined);
  const figures = fittingFigures(all, width - (hourly ? HOURS_PER_DAY : RANKING_BAR_WIDTH) - NARROWEST_LABEL - 2);
  const rest = figures.reduce((left, column) => left - column.width - 2, width);
  const highest = Math.max(...panel.rows.flatMap((row) => (hourly ? (row.hours ?? []) : [measureOf(row)])));
  if (panel.kind === "ranking") {
    return { figures, bar: RANKING_BAR_WIDTH, label: rest - RANKING_BAR_WIDTH - 2, barTitle: "", highest };
  }
  const label = Math.min(widest(panel.rows.map(printedLabel)), rest - SHORTEST_BAR_WIDTH - 2);
  const barTitle = hourly ? `${" ".repeat(label)}  00h   06h   12h   18h` : "";
  return { figures, label, bar: hourly ? HOURS_PER_DAY : rest - label - 2, barTitle, highest };
}

/** Drops trailing columns that do not fit. The first column always stays. */
function fittingFigures(figures: Columns["figures"], width: number): Columns["figures"] {
  let left = width;
  return figures.filter((column, index) => {
    left -= column.width + 2;
    return index === 0 || left >= 0;
  });
}

function rowLine(panel: Panel, row: PanelRow, columns: Columns, paint: Paint): string {
  const start = columns.figures.map(({ text, width }) => text(row).padStart(width)).join("  ");
  const graph =
    row.hours === undefined
      ? bar(columns.highest === 0 ? 0 : measureOf(row) / columns.highest, columns.bar)
      : sparkline(row.hours, columns.highest);
  const label = leftAligned(printedLabel(row), columns.label);
  if (panel.kind === "ranking") return `${start}  ${paint("bar", leftAligned(graph, columns.bar))}  ${label}`;
  if (panel.id !== "status") return `${start}  ${label}  ${paint("bar", graph)}`;
  const style = statusTone(row.label);
  return `${start}  ${paint(style, label)}  ${paint(style, graph)}`;
}

const MAX_MESSAGE_LINES = 3;
const LEVEL_SIGNS = { error: SIGNS.bad, warning: SIGNS.warn, other: [" ", "dim"] } as const;

/** Renders a message template across the full width, wrapped over several lines. */
function messageLines(row: PanelRow, { figures }: Columns, width: number, paint: Paint): readonly string[] {
  const start = figures.map((figure) => figure.text(row).padStart(figure.width)).join("  ");
  const [sign, tone] = LEVEL_SIGNS[row.level ?? "other"];
  const [first = "", ...rest] = wrapped(printedLabel(row), width - displayWidth(start) - 4, MAX_MESSAGE_LINES);
  const indent = " ".repeat(displayWidth(start) + 4);
  return [`${start}  ${paint(tone, sign)} ${first}`, ...rest.map((line) => indent + line)];
}

const printedLabel = (row: PanelRow): string => safeText(labelText(row));
