/** Converts the report to tables for CSV and Markdown. */

import { safeText } from "../base/safe-text.js";
import { NO_COUNTERS, type ResultTable, type Value } from "../job/result.js";
import type { Panel, PanelRow } from "./report-model.js";
import { figureColumns, labelText, type Report } from "./report-texts.js";

/** A numeric column, in seconds, bytes or counts. */
interface FigureOfRow {
  readonly name: string;
  readonly type: "i64" | "f64";
  readonly of: (row: PanelRow) => number | bigint | undefined;
}

const COMMON_FIGURES: readonly FigureOfRow[] = [
  { name: "hits", type: "i64", of: ({ hits }) => hits },
  { name: "share", type: "f64", of: ({ share }) => share },
];

const MESSAGE_FIGURES: readonly FigureOfRow[] = [
  { name: "errors", type: "i64", of: ({ errors }) => errors },
  { name: "warnings", type: "i64", of: ({ warnings }) => warnings },
];

const REQUEST_FIGURES: readonly FigureOfRow[] = [
  { name: "bytes", type: "i64", of: ({ bytes }) => bytes },
  { name: "visitors", type: "i64", of: ({ visitors }) => visitors },
  { name: "bots", type: "i64", of: ({ bots }) => bots },
  { name: "client_errors", type: "i64", of: ({ clientErrors }) => clientErrors },
  { name: "server_errors", type: "i64", of: ({ serverErrors }) => serverErrors },
  { name: "average_seconds", type: "f64", of: ({ averageSeconds }) => averageSeconds },
  { name: "p95_seconds", type: "f64", of: ({ p95Seconds }) => p95Seconds },
  { name: "longest_seconds", type: "f64", of: ({ longestSeconds }) => longestSeconds },
];

/**
 * Returns all rows of all panels in one table, with printable labels and unrounded numbers. Missing metrics are NULL.
 */
export function tableOfRows({ summary, panels }: Report): ResultTable {
  const figures = [...COMMON_FIGURES, ...("requests" in summary ? REQUEST_FIGURES : MESSAGE_FIGURES)];
  const columns = [
    { name: "panel", type: "string" as const },
    { name: "label", type: "string" as const },
    ...figures.map(({ name, type }) => ({ name, type })),
  ];
  const figureOf = (row: PanelRow, { type, of }: FigureOfRow): Value => {
    const value = of(row) ?? null;
    return value === null || type === "f64" ? (value as number | null) : BigInt(value);
  };
  const rows = panels.flatMap(({ id, rows: ofPanel }) =>
    ofPanel.map((row): readonly Value[] => [
      id,
      row.label && safeText(row.label),
      ...figures.map((figure) => figureOf(row, figure)),
    ]),
  );
  return { columns, rows, counters: NO_COUNTERS };
}

/** Returns one panel as a table of labels and formatted numbers. */
export function tableOfPanel(panel: Panel, { summary }: Report): ResultTable {
  const figures = figureColumns(panel, summary);
  const columns = ["", ...figures.map(({ title }) => title)].map((name) => ({ name, type: "string" as const }));
  const rows = panel.rows.map((row) => [labelText(row), ...figures.map(({ text }) => text(row))]);
  return { columns, rows, counters: NO_COUNTERS };
}
