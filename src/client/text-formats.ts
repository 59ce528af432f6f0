/** Formats results as JSON, NDJSON, CSV and Markdown. Each format yields chunks of text. */

import { safeText } from "../base/safe-text.js";
import { csvHeader, csvLine, isNumeric, jsonLabels, jsonObject, plainText } from "../engine/front/display.js";
import type { LazyResultTable, Value } from "../job/result.js";

function* jsonObjects({ columns, rows }: LazyResultTable): Iterable<string> {
  const labels = jsonLabels(columns);
  for (const row of rows) yield jsonObject(columns, labels, row);
}

/** An array with one object per line. */
export function* jsonFormat(table: LazyResultTable): Iterable<string> {
  let separator = "[\n";
  for (const object of jsonObjects(table)) {
    yield separator + object;
    separator = ",\n";
  }
  yield table.rows.length === 0 ? "[]\n" : "\n]\n";
}

export function* ndjsonFormat(table: LazyResultTable): Iterable<string> {
  for (const object of jsonObjects(table)) yield `${object}\n`;
}

/** A header line, then one line per row. */
export function* csvFormat({ columns, rows }: LazyResultTable): Iterable<string> {
  yield csvHeader(columns);
  for (const row of rows) yield csvLine(columns, row);
}

/** Escapes a string for Markdown. */
export const markdownText = (text: string): string => safeText(text).replace(/[\\`*_{}[\]<>#|~&]/g, "\\$&");

/** A GitHub table, with numbers aligned right. */
export function* markdownFormat(table: LazyResultTable): Iterable<string> {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |\n`;
  yield line(table.columns.map(({ name }) => markdownText(name)));
  yield line(table.columns.map(({ type }) => (isNumeric(type) ? "---:" : "---")));
  for (const row of table.rows) {
    yield line(
      table.columns.map(({ type }, index) => {
        const value: Value = row[index] ?? null;
        return typeof value === "string" ? markdownText(value) : plainText(value, type);
      }),
    );
  }
}
