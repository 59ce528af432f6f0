/** Prints result tables in the requested format, or in the default format for the stream. */

import { safeDocument } from "../../base/safe-text.js";
import { csvFormat, jsonFormat, markdownFormat, ndjsonFormat } from "../../client/text-formats.js";
import type { LazyResultTable } from "../../job/result.js";
import type { OutputStream } from "./standard-streams.js";
import { tableFormat } from "./table-format.js";
import { terminalColumns } from "./terminal-columns.js";

export const OUTPUT_FORMATS = ["table", "json", "ndjson", "csv", "markdown"] as const;
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** Approximate size of each write. */
const BLOCK_CHARACTERS = 64 * 1024;

export const defaultFormat = (stream: OutputStream): OutputFormat => (stream.isTTY ? "table" : "ndjson");

/** Formats a table in chunks. `columns` is the maximum width of the `table` format. */
export function formatTable(table: LazyResultTable, format: OutputFormat, columns: number): Iterable<string> {
  switch (format) {
    case "table":
      return tableFormat(table, columns);
    case "json":
      return jsonFormat(table);
    case "ndjson":
      return ndjsonFormat(table);
    case "csv":
      return csvFormat(table);
    case "markdown":
      return markdownFormat(table);
  }
}

/** Formats a table in blocks. For a terminal, control characters are escaped in every format. */
export function* tableBlocks(
  table: LazyResultTable,
  format: OutputFormat,
  target: Pick<OutputStream, "isTTY" | "columns">,
): Iterable<string> {
  let block = "";
  for (const chunk of formatTable(table, format, target.isTTY ? terminalColumns(target) : Number.POSITIVE_INFINITY)) {
    block += target.isTTY ? safeDocument(chunk, format !== "csv") : chunk;
    if (block.length < BLOCK_CHARACTERS) continue;
    yield block;
    block = "";
  }
  if (block !== "") yield block;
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
