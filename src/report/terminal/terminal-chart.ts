/** Draws charts with characters. */

import { displayWidth, safeText } from "../../base/safe-text.js";
import {
  type Chart,
  type FigureChart,
  isTimeChart,
  type Series,
  type SeriesColor,
  type TimeChart,
} from "../../charts/chart-model.js";
import { extremesOf, stacked } from "../../charts/time-chart.js";
import { lastComplete, timeTicks } from "../../charts/time-intervals.js";
import { type ValueAxis, valueAxis, valueText, widthText } from "../../charts/units.js";
import { asciiText, type Paint, painter, type TerminalOptions } from "./terminal-style.js";
import { bar, leftAligned, sparkline } from "./terminal-text.js";

export interface ChartTerminal extends TerminalOptions {
  readonly zoneName: string;
  /** Returns the offset of the time zone at a time. */
  offsetMs(ms: number): number;
}

const ROWS = 12;
const MIN_WIDTH = 40;
const MAX_COLUMNS_PER_INTERVAL = 6;
const COLUMNS_PER_TICK = 10;
const MAX_NAME_COLUMNS = 40;
const MAX_NAMED_REST = 5;
const PALETTE = ["bar", "moved", "magenta", "good", "brightCyan", "brightMagenta"] as const;
/** Without colors, the characters tell the series apart. */
const SYMBOLS = { bars: "█▒▓░▚:", line: "●○◆◇▲△", ascii: "#o+x=:" };

function colored(paint: Paint, color: SeriesColor, text: string): string {
  if (typeof color === "number") return paint(PALETTE[color % PALETTE.length] ?? "bar", text);
  return paint(color === "error" ? "failure" : color === "warn" ? "warning" : "dim", text);
}

/** Returns the charts with a blank line between them. The result ends in a newline. */
export function terminalCharts(charts: readonly Chart[], terminal: ChartTerminal): string {
  const options = { ...terminal, width: Math.max(MIN_WIDTH, terminal.width) };
  const text = charts
    .map((chart) => (isTimeChart(chart) ? timeLines(chart, options) : figureLines(chart, options)))
    .map((lines) => `${lines.map((line) => line.trimEnd()).join("\n")}\n`)
    .join("\n");
  return terminal.isAscii === true ? asciiText(text.replaceAll("µ", "u")) : text;
}

const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(displayWidth));

function figureLines({ kind, title, unit, figures, totalFigures }: FigureChart, terminal: ChartTerminal): string[] {
  const paint = painter(terminal.colors);
  const names = figures.map(({ name }) => safeText(name));
  const values = figures.map(({ value }) => valueText(value, unit));
  const [nameWidth, valueWidth] = [Math.min(widest(names), Math.floor(terminal.width / 2)), widest(values)];
  const highest = Math.max(...figures.map(({ value }) => value ?? 0));
  const lines = figures.map(({ value, color }, index) => {
    const drawn = kind === "bar" ? bar((value ?? 0) / highest, terminal.width - nameWidth - valueWidth - 4) : "";
    const text = `${leftAligned(names[index] ?? "", nameWidth)}  ${values[index]?.padStart(valueWidth)}`;
    return drawn === "" ? text : `${text}  ${colored(paint, color, drawn)}`;
  });
  if (kind === "stat") return lines;
  const shown = figures.length < totalFigures ? `${figures.length} of ${totalFigures}` : "";
  return [`${paint("title", safeText(title))}  ${shown && paint("dim", shown)}`, ...lines];
}

/** Returns the character of a series. */
type Pen = (index: number, character?: string) => string;

function timeLines(chart: TimeChart, terminal: ChartTerminal): string[] {
  const { kind, intervals, series } = chart;
  const paint = painter(terminal.colors);
  const symbols = [...(terminal.isAscii === true ? SYMBOLS.ascii : SYMBOLS[kind])];
  const pen: Pen = (index, character) =>
    colored(paint, series[index]?.color ?? 0, character ?? symbols[terminal.colors ? 0 : index % symbols.length] ?? "");
  const edges = stacked(series.map(({ values }) => values));
  const { min, max } = extremesOf(
    kind === "bars" ? edges.flatMap(({ to }) => to) : series.flatMap((one) => one.values),
  );
  const axis = valueAxis(min ?? 0, max ?? 0, chart.unit, 4);
  const margin = widest(axis.ticks.map(({ text }) => text)) + 1;
  const perColumn = Math.max(1, Math.ceil(intervals.length / (terminal.width - margin)));
  const count = Math.ceil(intervals.length / perColumn);
  const repeat = Math.min(MAX_COLUMNS_PER_INTERVAL, Math.floor((terminal.width - margin) / count));
  const isSmooth = terminal.colors || series.length === 1;
  const columns = Array.from({ length: count }, (_, column) => {
    const places = [...intervals.slice(column * perColumn, (column + 1) * perColumn).keys()].map(
      (offset) => column * perColumn + offset,
    );
    return kind === "bars" ? barColumn(edges, places, axis, pen, isSmooth) : lineColumn(series, places, axis, pen);
  });
  const labels = new Map(axis.ticks.map(({ value, text }) => [rowOf(value, axis), text]));
  const rows = Array.from({ length: ROWS }, (_, row) => {
    const cells = columns.map((cells) => (cells[row] ?? " ").repeat(repeat)).join("");
    return `${paint("dim", (labels.get(row) ?? "").padStart(margin - 1))} ${cells}`;
  });
  const merged = perColumn > 1 ? `; a column is the highest of ${perColumn} intervals` : "";
  return [
    `${paint("title", safeText(chart.title))}  ${paint("dim", `per ${widthText(chart.width)}, ${terminal.zoneName}${merged}`)}`,
    ...rows.reverse(),
    paint("dim", " ".repeat(margin) + timeAxis(chart, (count * repeat) / (count * perColumn), terminal)),
    "",
    ...legendLines(chart, pen, terminal),
  ];
}

/** Returns the row, from the bottom, that contains a value. */
const rowOf = (value: number, { min, max }: ValueAxis): number =>
  Math.max(0, Math.ceil(((value - min) / (max - min)) * ROWS - 1e-9) - 1);

function lineColumn(series: readonly Series[], places: readonly number[], axis: ValueAxis, pen: Pen): string[] {
  const cells: string[] = [];
  for (const [index, { values }] of series.entries()) {
    const { max } = extremesOf(places.map((place) => values[place] ?? null));
    if (max !== null) cells[rowOf(max, axis)] ??= pen(index);
  }
  return cells;
}

/** Draws the highest of the stacks at `places`. A cell shows the series that fills most of it. */
function barColumn(
  edges: ReturnType<typeof stacked>,
  places: readonly number[],
  axis: ValueAxis,
  pen: Pen,
  isSmooth: boolean,
): string[] {
  const heightAt = (place: number): number => Math.max(...edges.map(({ to }) => Math.abs(to[place] ?? 0)));
  const place = places.reduce((best, other) => (heightAt(other) > heightAt(best) ? other : best));
  const size = (axis.max - axis.min) / ROWS;
  return Array.from({ length: ROWS }, (_, row) => {
    const [bottom, top] = [axis.min + row * size, axis.min + (row + 1) * size];
    const shares = edges.map(({ from, to }) => {
      const ends = [from[place] ?? 0, to[place] ?? 0];
      return Math.max(0, Math.min(top, Math.max(...ends)) - Math.max(bottom, Math.min(...ends))) / size;
    });
    const filled = shares.reduce((sum, share) => sum + share, 0);
    const index = shares.indexOf(Math.max(...shares));
    if (filled < 1e-9) return " ";
    if (isSmooth && bottom >= 0) return pen(index, sparkline([filled], 1));
    return filled >= 0.5 ? pen(index) : row === 0 ? pen(index, "▁") : " ";
  });
}

function timeAxis({ intervals }: TimeChart, columnsPerInterval: number, terminal: ChartTerminal): string {
  const span = { sinceMs: intervals[0]?.sinceMs ?? 0, untilMs: intervals.at(-1)?.untilMs ?? 0 };
  const width = intervals.length * columnsPerInterval;
  let line = "";
  for (const { ms, text } of timeTicks(span, width / COLUMNS_PER_TICK, terminal.offsetMs)) {
    const place = intervals.findIndex(({ untilMs }) => untilMs > ms);
    const column = Math.floor(place * columnsPerInterval);
    const fits = column >= line.length && column + text.length <= Math.max(width, text.length);
    if (fits) line = `${line.padEnd(column)}${text} `;
  }
  return line.trimEnd();
}

function legendLines(chart: TimeChart, pen: Pen, terminal: ChartTerminal): string[] {
  const { series, rest, unit } = chart;
  const paint = painter(terminal.colors);
  const last = lastComplete(chart.intervals);
  const table = [
    [safeText(chart.labelNames), "min", "max", "last"],
    ...series.map(({ name, values }) => {
      const { min, max } = extremesOf(values);
      return [safeText(name), ...[min, max, values[last] ?? null].map((value) => valueText(value, unit))];
    }),
  ];
  const [nameWidth = 0, ...widths] = [0, 1, 2, 3].map((column) => widest(table.map((row) => row[column] ?? "")));
  const room = widths.reduce((left, width) => left - width - 2, terminal.width - 2);
  const lines = table.map(([name = "", ...values], row) => {
    const cells = values.map((value, column) => value.padStart(widths[column] ?? 0));
    const text = [leftAligned(name, Math.max(1, Math.min(nameWidth, MAX_NAME_COLUMNS, room))), ...cells].join("  ");
    return row === 0 ? paint("dim", `  ${text}`) : `${pen(row - 1)} ${text}`;
  });
  if (rest.isSummed || rest.names.length === 0) return lines;
  const more = rest.names.length > MAX_NAMED_REST ? `, and ${rest.names.length - MAX_NAMED_REST} more` : "";
  const names = rest.names.slice(0, MAX_NAMED_REST).map(safeText).join(", ");
  return [...lines, paint("dim", `Not drawn, at most ${valueText(rest.peak, unit)}: ${names}${more}`)];
}
