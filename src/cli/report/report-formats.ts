/** The output formats of a report, by their `--output` name and file extension. */

import { safeText } from "../../base/safe-text.js";
import { CommandError, usageError } from "../../client/exit-codes.js";
import { formatRows, markdownText } from "../../engine/front/output.js";
import type { Cube } from "../../report/cube/cube.js";
import { formatCount } from "../../report/figures.js";
import { renderJson } from "../../report/json-report.js";
import type { LogCells } from "../../report/logs/log-cells.js";
import { renderPage } from "../../report/render-page.js";
import { tableOfPanel, tableOfRows } from "../../report/report-tables.js";
import { filesText, periodText, type Report, summaryFigures, titleOf } from "../../report/report-texts.js";
import { renderTerminal } from "../../report/terminal/terminal-report.js";
import type { TerminalOptions } from "../../report/terminal/terminal-style.js";
import { caveatsOf } from "../../report/verdict/verdict.js";

interface RenderContext {
  readonly terminal: TerminalOptions;
  /** Only for the page of an access log. */
  readonly cube?: Cube | undefined;
  /** Only for the page of other logs. */
  readonly cells?: LogCells | undefined;
}

export const REPORT_FORMATS = {
  terminal: (report: Report, { terminal }: RenderContext) => renderTerminal(report, terminal),
  html: (report: Report, context: RenderContext) => renderPage(report, context),
  json: renderJson,
  csv: (report: Report) => [...formatRows(tableOfRows(report), "csv")].join(""),
  md: renderMarkdown,
} as const satisfies Record<string, (report: Report, surroundings: RenderContext) => string>;

export type ReportFormat = keyof typeof REPORT_FORMATS;

const FORM_BY_EXTENSION: ReadonlyMap<string, ReportFormat> = new Map([
  ["html", "html"],
  ["htm", "html"],
  ["json", "json"],
  ["csv", "csv"],
  ["md", "md"],
  ["markdown", "md"],
]);

/** Extensions of unsupported formats. A report with such a name would fail to open, or be misread. */
const UNSUPPORTED_EXTENSIONS: ReadonlySet<string> = new Set(
  "pdf doc docx odt xls xlsx ods png gz zip ndjson jsonl tsv xml yaml".split(" "),
);

/**
 * Returns the format for a file's extension, or undefined for an unknown one. Throws a {@link CommandError} for an
 * unsupported format, such as `report.pdf`.
 */
export function reportFormatOfFile(path: string): ReportFormat | undefined {
  const extension = /\.([a-z]+)$/i.exec(path)?.[1]?.toLowerCase() ?? "";
  if (UNSUPPORTED_EXTENSIONS.has(extension)) {
    const others = "use .html, .json, .csv or .md, or choose a format with --output";
    throw usageError(`a report cannot be written as .${extension}; ${others}`);
  }
  return FORM_BY_EXTENSION.get(extension);
}

function renderMarkdown(report: Report): string {
  const { verdict, summary, panels } = report;
  const figures = summaryFigures(summary).map(({ name, value }) => `- ${name}: ${value}`);
  const period = periodText(summary);
  const tables = panels
    .filter(({ rows }) => rows.length > 0)
    .map((panel) => `## ${panel.title}\n\n${[...formatRows(tableOfPanel(panel, report), "markdown")].join("")}`);
  const own = (report.ownPanels ?? []).map(
    ({ title: name, table }) => `## ${markdownText(name)}\n\n${[...formatRows(table, "markdown")].join("")}`,
  );
  const title = `# ${titleOf(report)}: \`${safeText(filesText(report)).replaceAll("`", "'")}\``;
  const found = [
    ...verdict.findings.map(({ subject, text }) => `- ${markdownText(`${subject} ${text}`)}`),
    ...caveatsOf(verdict).map((text) => `- ${markdownText(text)}`),
  ];
  const moved = verdict.changes.map(
    ({ name, what, before, now }) =>
      `- ${what} ${markdownText(name)}: ${formatCount(before)} \u2192 ${formatCount(now)}`,
  );
  const changes = moved.length === 0 ? [] : [`## What changed: ${verdict.compared}`, moved.join("\n")];
  const verdictText = [`**${verdict.headline}**`, ...(found.length === 0 ? [] : [found.join("\n")])];
  return `${[title, ...(period === undefined ? [] : [period]), ...verdictText, figures.join("\n"), ...changes, ...tables, ...own].join("\n\n").trimEnd()}\n`;
}
