/** Listings other than query results, printed as a table or as JSON from the same objects. */

import { Option } from "commander";
import { safeDocument } from "../../base/safe-text.js";
import { wrapWords } from "../../base/wrap-words.js";
import { NO_COUNTERS, type ResultTable, type Value } from "../../job/result.js";
import { formatTable } from "../output/print-table.js";
import type { OutputStream } from "../output/standard-streams.js";
import { readableWidth, type TableColumn } from "../output/table-format.js";
import { terminalColumns } from "../output/terminal-columns.js";
import { GROUP } from "./option-groups.js";
import { RepeatableOption } from "./repeatable-option.js";
import { outputOf } from "./value-parsers.js";

export type ListingFormat = "table" | "json";

export const listingOutputOption = (): Option =>
  new Option("--output <format>", "print as table or json (default: table on a terminal, else json)")
    .argParser(outputOf(["table", "json"]))
    .helpGroup(GROUP.output);

/** Lets a command with only one output accept the names that the other commands have for it. */
export const textOnlyOption = (): Option =>
  new Option("--output <format>", "print as text").argParser(outputOf(["text"])).hideHelp();

/** Repeated addresses are joined with commas, as in `$LOGMR_NODE`. */
export const nodeOption = (
  description = "connect to this gRPC address; repeat for fallbacks (default: $LOGMR_NODE, the local node, or the cluster you signed in to)",
): Option =>
  new RepeatableOption("--node <host:port>", description, (address: string, earlier: string | undefined) =>
    earlier === undefined ? address : `${earlier},${address}`,
  ).helpGroup(GROUP.cluster);

export interface ListingColumn<Item> extends TableColumn {
  readonly value: (item: Item) => Value;
  /** If the table does not fit the terminal, the columns that have this are omitted, the lowest first. */
  readonly dropOrder?: number;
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
  const tableOf = (shown: readonly ListingColumn<Item>[]): ResultTable => ({
    columns: shown,
    rows: items.map((item) => shown.map((column) => column.value(item))),
    counters: NO_COUNTERS,
  });
  const width = stream.isTTY ? terminalColumns(stream) : Number.POSITIVE_INFINITY;
  const optional = columns
    .filter(({ dropOrder }) => dropOrder !== undefined)
    .sort((left, right) => (left.dropOrder ?? 0) - (right.dropOrder ?? 0));
  const empty = columns.filter((column) => items.length > 0 && items.every((item) => column.value(item) === ""));
  let shown = columns;
  for (const column of [...empty, ...optional])
    if (readableWidth(tableOf(shown)) > width) shown = shown.filter((other) => other !== column);
  const omitted = optional
    .filter((column) => !shown.includes(column) && !empty.includes(column))
    .map(({ name }) => name);
  const footer =
    omitted.length === 0 || items.length === 0
      ? ""
      : wrapWords(`Not shown: ${omitted.join(", ")}. --output json has all columns.\n`, width);
  return [...formatTable(tableOf(shown), "table", width), footer].join("");
}
