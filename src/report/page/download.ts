/** Exports a panel's rows as a file. */

import { csvText } from "../../base/spreadsheet-text.js";
import { WEEKDAYS } from "../verdict/times.js";
import { hoursOfWeek } from "./heat-map.js";
import { listedIn } from "./panel-view.js";
import { PANELS } from "./panels.js";
import type { ReportPage } from "./report-page.js";

type Cells = Readonly<Record<string, string | number | null>>;

function rowsOf({ sums, view, cube, periods }: ReportPage, id: string): readonly Cells[] {
  if (id === "unparsed") return cube.unparsedLines.map((line) => ({ line }));
  if (id === "heat") {
    return hoursOfWeek(sums).flatMap(({ weekday, hour, requests, total }) =>
      requests === undefined ? [] : [{ weekday: WEEKDAYS[weekday] ?? "", hour, requests, total }],
    );
  }
  const panel = PANELS.find((one) => one.id === id);
  if (panel === undefined) return [];
  const { rows, columns } = listedIn(panel, sums, view, periods);
  const figures = columns.filter(({ figure }) => figure !== "change");
  return rows.map(({ name, others, figures: values }) => ({
    [panel.label]: name ?? `${others} others`,
    ...Object.fromEntries(figures.map(({ figure, title }) => [title.toLowerCase(), +values[figure].toPrecision(6)])),
  }));
}

function csvOf(rows: readonly Cells[]): string {
  const cell = (value: string | number | null): string => csvText(String(value ?? ""));
  return [Object.keys(rows[0] ?? {}), ...rows.map((row) => Object.values(row))]
    .map((cells) => `${cells.map(cell).join(",")}\r\n`)
    .join("");
}

/** Downloads the rows, and returns the file name and row count. */
export function download(page: ReportPage, id: string, form: string): { readonly name: string; readonly rows: number } {
  const rows = rowsOf(page, id);
  const text = form === "json" ? `${JSON.stringify(rows, null, 1)}\n` : csvOf(rows);
  const name = `${id}.${form}`;
  const url = URL.createObjectURL(new Blob([text], { type: form === "json" ? "application/json" : "text/csv" }));
  const link = Object.assign(document.createElement("a"), { href: url, download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 1000);
  return { name, rows: rows.length };
}
