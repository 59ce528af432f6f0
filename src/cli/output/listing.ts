/** Listings other than query results, printed as a table or as JSON from the same objects. */

import { Option } from "commander";
import { safeDocument } from "../../base/safe-text.js";
import type { ResultColumn, Value } from "../../job/result.js";
import { GROUP } from "../options/option-groups.js";
import { outputOf } from "../options/value-parsers.js";
import { formatTable } from "./print-table.js";
import type { OutputStream } from "./standard-streams.js";
import { terminalColumns } from "./terminal-columns.js";

export type ListingFormat = "table" | "json";

export const listingOutputOption = (): Option =>
  new Option("--output <format>", "print as table or json (default: table on a terminal, else json)")
    .argParser(outputOf(["table", "json"]))
    .helpGroup(GROUP.output);

/** Repeated addresses are joined with commas, as in `$LOGMR_NODE`. */
export const nodeOption = (
  description = "connect to this gRPC address; repeat for fallbacks (default: $LOGMR_NODE, the local node, or the cluster you signed in to)",
): Option =>
  new Option("--node <host:port>", description)
    .argParser((address: string, earlier: string | undefined) =>
      earlier === undefined ? address : `${earlier},${address}`,
    )
    .helpGroup(GROUP.cluster);

export interface ListingColumn<Item> extends ResultColumn {
  readonly value: (item: Item) => Value;
}

/** Formats a value as JSON that is safe to print on a terminal. */
export const jsonLine = (value: unknown, indent?: number): string =>
  safeDocument(`${JSON.stringify(value, undefined, indent)}\n`, true);

export const listingFormat = (requested: ListingFormat | undefined, stream: OutputStream): ListingFormat =>
  requested ?? (stream.isTTY ? "table" : "json");

/** Formats `items` as a table of `columns`, or as JSON with all of their properties. */
export function listingText<Item>(
  items: readonly Item[],
  columns: readonly ListingColumn<Item>[],
  format: ListingFormat | undefined,
  stream: OutputStream,
): string {
  if (listingFormat(format, stream) === "json") return jsonLine(items, 2);
  const rows = items.map((item) => columns.map((column) => column.value(item)));
  const table = { columns, rows, counters: { lines: 0, bytes: 0, unparsed: 0, malformedFields: 0 } };
  const columnsShown = stream.isTTY ? terminalColumns(stream) : Number.POSITIVE_INFINITY;
  return [...formatTable(table, "table", columnsShown)].join("");
}
