/** Describes the text formats of a result, for `row-writer.ts`. */

import { safeText } from "../../base/safe-text.js";
import type { ResultColumn, Value } from "../../job/result.js";
import type { TEXT_STYLE } from "../kernels/layout.js";
import { isNumeric, plainText } from "./cell-text.js";
import { csvHeader, csvLine, jsonLabels, jsonObject } from "./row-lines.js";

export interface RowLayout {
  readonly style: keyof typeof TEXT_STYLE;
  /** The text before each value of a row, and then the text after the last value. */
  readonly labels: readonly string[];
  /** In a table: the width of each column, which is negative if its values are aligned right. */
  readonly widths?: readonly number[];
  /** Formats a row as the kernels do, but accepts any value. */
  line(row: readonly Value[]): string;
  readonly header?: string;
  /** The start of the first label, which the first row omits. */
  readonly separator?: string;
  readonly footer?: string;
  /** Replaces the header and the footer if there is no row. */
  readonly empty?: string;
}

type Columns = readonly ResultColumn[];

/** An array with one object per line. */
function jsonLayout(columns: Columns): RowLayout {
  const separator = ",\n";
  const labels = jsonLabels(columns).map((label, index) => (index === 0 ? separator + label : label));
  const line = (row: readonly Value[]): string => jsonObject(columns, labels, row);
  return { style: "json", labels: [...labels, "}"], line, header: "[\n", separator, footer: "\n]\n", empty: "[]\n" };
}

function ndjsonLayout(columns: Columns): RowLayout {
  const labels = jsonLabels(columns);
  return { style: "json", labels: [...labels, "}\n"], line: (row) => `${jsonObject(columns, labels, row)}\n` };
}

/** Returns labels with `between` between the values. */
export const delimited = (columns: Columns, start: string, between: string, end: string): readonly string[] => [
  ...columns.map((_, index) => (index === 0 ? start : between)),
  end,
];

const csvLayout = (columns: Columns): RowLayout => ({
  style: "csv",
  labels: delimited(columns, "", ",", "\r\n"),
  line: (row) => csvLine(columns, row),
  header: csvHeader(columns),
});

/** Escapes a string for Markdown. */
export const markdownText = (text: string): string => safeText(text).replace(/[\\`*_{}[\]<>#|~&]/g, "\\$&");

/** A GitHub table, with numbers aligned right. */
function markdownLayout(columns: Columns): RowLayout {
  const lineOf = (cells: readonly string[]): string => `| ${cells.join(" | ")} |\n`;
  const cellOf = (value: Value, { type }: ResultColumn): string =>
    typeof value === "string" ? markdownText(value) : plainText(value, type);
  const alignments = columns.map(({ type }) => (isNumeric(type) ? "---:" : "---"));
  return {
    style: "markdown",
    labels: delimited(columns, "| ", " | ", " |\n"),
    line: (row) => lineOf(columns.map((column, index) => cellOf(row[index] ?? null, column))),
    header: lineOf(columns.map(({ name }) => markdownText(name))) + lineOf(alignments),
  };
}

/** The strings of the only column, as they are. */
const textLayout = (): RowLayout => ({ style: "verbatim", labels: ["", "\n"], line: ([text]) => `${text}\n` });

const LAYOUTS = { json: jsonLayout, ndjson: ndjsonLayout, csv: csvLayout, markdown: markdownLayout, text: textLayout };

export type RowFormat = keyof typeof LAYOUTS;

export const layoutOf = (format: RowFormat, columns: Columns): RowLayout => LAYOUTS[format](columns);
