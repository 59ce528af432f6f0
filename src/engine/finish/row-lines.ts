/** Formats single rows as CSV and JSON lines. `row-writer.ts` formats whole results. */

import { csvText } from "../../base/spreadsheet-text.js";
import type { ResultColumn, Value } from "../../job/result.js";
import { jsonText, plainText } from "./cell-text.js";

/** CSV readers skip blank lines, so a single empty value is written as "". */
const csvLineOf = (cells: readonly string[]): string => `${cells.join(",") || '""'}\r\n`;

export const csvHeader = (columns: readonly ResultColumn[]): string =>
  csvLineOf(columns.map(({ name }) => csvText(name)));

/** NULL is written as an empty field. */
export const csvLine = (columns: readonly ResultColumn[], row: readonly Value[]): string =>
  csvLineOf(
    columns.map(({ type }, index) => {
      const value: Value = row[index] ?? null;
      return typeof value === "string" ? csvText(value) : plainText(value, type);
    }),
  );

/** Returns the text that precedes each value in a JSON object. */
export const jsonLabels = (columns: readonly ResultColumn[]): readonly string[] =>
  columns.map(({ name }, index) => `${index === 0 ? "{" : ","}${JSON.stringify(name)}:`);

/** Formats a row as a JSON object with no trailing newline. `labels` comes from {@link jsonLabels}. */
export const jsonObject = (
  columns: readonly ResultColumn[],
  labels: readonly string[],
  row: readonly Value[],
): string =>
  `${columns.map(({ type, isJson }, index) => `${labels[index]}${isJson ? row[index] : jsonText(row[index] ?? null, type)}`).join("")}}`;
