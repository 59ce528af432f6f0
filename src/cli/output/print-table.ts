/** Prints result tables in the requested format, or in the default format for the stream. */

import { safeDocument } from "../../base/safe-text.js";
import { formatRows, type TextBlock } from "../../engine/front/output.js";
import type { LazyResultTable, ResultTable } from "../../job/result.js";
import { NO_COUNTERS } from "../../job/result.js";
import type { OutputStream } from "./standard-streams.js";
import { tableFormat } from "./table-format.js";
import { terminalColumns } from "./terminal-columns.js";

export const OUTPUT_FORMATS = ["table", "json", "ndjson", "csv", "markdown"] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

export const defaultFormat = (stream: OutputStream): OutputFormat => (stream.isTTY ? "table" : "ndjson");

/** `columns` is the maximum width of the `table` format. */
export const formatTable = (table: LazyResultTable, format: OutputFormat, columns: number): Iterable<TextBlock> =>
  format === "table" ? tableFormat(table, columns) : formatRows(table, format);

/** Formats a table in blocks. For a terminal, control characters are escaped in every format. */
export function* tableBlocks(
  table: LazyResultTable,
  format: OutputFormat,
  target: Pick<OutputStream, "isTTY" | "columns">,
): Iterable<TextBlock> {
  for (const block of formatTable(table, format, target.isTTY ? terminalColumns(target) : Number.POSITIVE_INFINITY)) {
    if (block.length > 0) yield target.isTTY ? safeDocument(block.toString(), format !== "csv") : block;
  }
}

/** Writes a table with backpressure, and resolves when the stream has accepted all of it. */
export async function printTable(
  table: LazyResultTable,
  format: OutputFormat | undefined,
  stream: OutputStream,
): Promise<void> {
  for (const block of tableBlocks(table, format ?? defaultFormat(stream), stream)) {
    await new Promise<void>((resolve) => stream.write(block, () => resolve()));
  }
}

/** Returns a table whose columns are all text. */
export const textTable = (names: readonly string[], rows: ResultTable["rows"]): ResultTable => ({
  columns: names.map((name) => ({ name, type: "string" })),
  rows,
  counters: NO_COUNTERS,
});
