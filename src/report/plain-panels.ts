/**
 * Renders the summary and panels as static HTML, for pages without a cube. The message log page also uses it in the
 * browser.
 */

import { formatCount } from "./figures.js";
import { escaped } from "./markup.js";
import type { Panel, PanelRow } from "./report-model.js";
import { figureColumns, labelText, type Report, statusTone, subtitleOf, summaryFigures } from "./report-texts.js";
import { type ChartColumn, timelineChart, trendChart } from "./timeline-chart.js";
import { twoDigits } from "./verdict/times.js";

/** Returns the summary metrics as the contents of a `<dl>`. */
export function summaryList(summary: Report["summary"]): string {
  const figures = summaryFigures(summary).map(({ name, value, tone = "plain" }) => {
    return `<div class="${tone}"><dt>${name}</dt><dd>${value}</dd></div>`;
  });
  return figures.join("\n");
}

/** The counts over time of the rows that have them. */
export type Trends = ReadonlyMap<PanelRow, readonly number[]>;

/** Returns a `<section>` with a table, plus a chart for a timeline panel. `actionOf` returns HTML to follow the name of a row. */
export function panelSection(
  panel: Panel,
  summary: Report["summary"],
  trends?: Trends,
  actionOf?: (row: PanelRow) => string,
): string {
  const remark = subtitleOf(panel, summary);
  const isDrawn = panel.id === "requests" || panel.id === "levels";
  const rows = table(panel, summary, trends, actionOf);
  return `<section id="${panel.id}">
<h2>${panel.title}${remark === "" ? "" : ` <small>${remark}</small>`}</h2>
${isDrawn ? `${timelineChart(columnsOf(panel.rows)).text}\n<details><summary>Data table</summary>${rows}</details>` : rows}
</section>`;
}

/** Returns one column per hour if the rows have hourly data, and one per row otherwise. */
const columnsOf = (rows: readonly PanelRow[]): readonly ChartColumn[] =>
  rows.flatMap((row) => {
    const name = labelText(row);
    return row.hours?.map((hits, hour) => ({ name: `${name} ${twoDigits(hour)}:00`, hits })) ?? { ...row, name };
  });

function table(
  panel: Panel,
  summary: Report["summary"],
  trends: Trends | undefined,
  actionOf?: (row: PanelRow) => string,
): string {
  const columns = figureColumns(panel, summary);
  const isHourly = panel.rows.some(({ hours }) => hours !== undefined);
  const graph = isHourly ? "graph" : "bar";
  const highest = Math.max(...panel.rows.flatMap(({ hits, hours }) => (isHourly ? (hours ?? []) : [hits])));
  const rows = panel.rows.map((row) => {
    const drawn = row.hours === undefined ? bar(row.hits / highest) : hoursOfDay(row.hours, highest);
    const tone = panel.id === "status" ? statusTone(row.label) : row.level && LEVEL_TONES[row.level];
    const figures = columns.map(({ text }) => text(row));
    const trend = trends?.get(row);
    return `<tr${tone ? ` class="${tone}"` : ""}><th scope="row">${escaped(labelText(row))}${actionOf?.(row) ?? ""}${example(row)}</th>${trend ? `<td class="trend">${trendChart(trend).text}</td>` : ""}${figures
      .map((figure) => `<td>${escaped(figure)}</td>`)
      .join("")}<td class="${graph}">${drawn}</td></tr>`;
  });
  const trendTitle = panel.rows.some((row) => trends?.has(row)) ? '<th class="trend">over time</th>' : "";
  const graphTitle = isHourly ? "0 to 24 h" : "";
  return `<table>
<thead><tr><td></td>${trendTitle}${columns.map(({ title }) => `<th>${title}</th>`).join("")}<td class="${graph}">${graphTitle}</td></tr></thead>
<tbody>
${rows.join("\n")}
</tbody>
</table>`;
}

const LEVEL_TONES = { error: "failure", warning: "warning", other: undefined } as const;

/** Renders a collapsible example line with its context. */
function example({ example: found }: PanelRow): string {
  if (found === undefined) return "";
  const { file, line, before, after } = found;
  const around = (lines: readonly string[]): string => lines.map((text) => `${escapedLines(text)}\n`).join("");
  const lines = `${around(before)}<mark>${escapedLines(line)}</mark>\n${around(after)}`;
  return `<details><summary>latest example</summary><p>${escaped(file)}</p><pre>${lines}</pre></details>`;
}

const escapedLines = (text: string): string => text.split("\n").map(escaped).join("\n");

/** `share` is the length relative to the longest bar. */
export const bar = (share: number): string => (share > 0 ? `<i style="width:${(share * 100).toFixed(1)}%"></i>` : "");

/** Renders the hours of a day as a strip, darker for more requests. */
function hoursOfDay(hours: readonly number[], highest: number): string {
  const cells = hours.map((hits, hour) => {
    const title = `${twoDigits(hour)}:00: ${formatCount(hits)}`;
    return `<b title="${title}" style="opacity:${hits <= 0 ? 0 : Math.max(0.1, hits / highest).toFixed(2)}"></b>`;
  });
  return `<span class="hours">${cells.join("")}</span>`;
}
