/** Formats the records of `search` and `tail` as rows: for `--fields`, and for JSON and CSV output. */

import { displayWidth, safeDocument, safeText } from "../../base/safe-text.js";
import { wrapWords } from "../../base/wrap-words.js";
import { type CommandError, usageError } from "../../client/exit-codes.js";
import { csvHeader, csvLine, jsonLabels, jsonObject } from "../../engine/front/display.js";
import { type LogRecord, recordJson } from "../../engine/front/search.js";
import { queryErrorOf } from "../../job/query-error-details.js";
import type { ResultColumn, Value } from "../../job/result.js";

/** The keys that every record has in NDJSON. */
const RECORD_KEYS = ["time", "level", "message", "raw", "node", "file", "offset", "match"] as const;

const GAP = "  ";

/** A key of the record, or else a column of the logs. */
export interface OutputField {
  readonly name: string;
  readonly key: (typeof RECORD_KEYS)[number] | undefined;
}

/** Parses the value of `--fields`. As in a search, backticks select a log's own field. Throws a {@link CommandError}. */
export function parseFields(list: string): readonly OutputField[] {
  const written = (list.match(/(?:`[^`]*`|[^,])+/g) ?? []).map((name) => name.trim()).filter((name) => name !== "");
  if (written.length === 0) throw usageError("--fields needs names, such as time,status,message");
  return [...new Set(written)].map((name) => ({
    name: name.replace(/^`(.+)`$/, "$1"),
    key: RECORD_KEYS.find((key) => key === name),
  }));
}

/** Returns the columns that the search must read, in the order of `LogRecord.values`. */
export const columnsOfFields = (fields: readonly OutputField[]): readonly string[] =>
  fields.flatMap(({ name, key }) => (key === undefined ? name : []));

/** Returns a better error if `error` is about one of `columns`, which the user did not write in SQL. */
export function unknownFieldError(error: unknown, columns: readonly string[] = []): CommandError | undefined {
  const { column = "", suggestion } = queryErrorOf(error) ?? {};
  if (!columns.includes(column)) return undefined;
  const advice = suggestion === undefined ? "logmr detect lists the fields" : `did you mean "${suggestion}"?`;
  return usageError(`"${column}" in --fields is not a field; ${advice}`, error);
}

/** Returns the output without `--output`. */
export const usualOutput = (isTTY: boolean, fields: readonly OutputField[] | undefined): "text" | "raw" | "ndjson" =>
  isTTY ? "text" : fields === undefined ? "raw" : "ndjson";

type TableOutput = "text" | "raw" | "ndjson" | "json" | "csv";

export class RecordTable {
  readonly #output: TableOutput;
  /** The width of the terminal. Undefined for a pipe or a file. */
  readonly #terminalWidth: number | undefined;
  /** Undefined for all keys. */
  readonly #chosen: readonly OutputField[] | undefined;
  readonly #fields: readonly OutputField[];
  /** Only timestamps depend on the type of their column, and they are already text. */
  readonly #columns: readonly ResultColumn[];
  /** The widest value of each field so far. */
  #widths: readonly number[];
  #isEmpty = true;

  constructor(
    output: TableOutput | "unwrapped",
    fields: readonly OutputField[] | undefined,
    terminalWidth: number | undefined,
  ) {
    this.#output = output === "unwrapped" ? "raw" : output;
    this.#terminalWidth = terminalWidth;
    this.#chosen = fields;
    this.#fields = fields ?? RECORD_KEYS.map((key) => ({ name: key, key }));
    this.#columns = this.#fields.map(({ name }) => ({ name, type: "string" }));
    this.#widths = this.#fields.map(({ name }) => displayWidth(name));
  }

  /** Returns the next rows, and the header before the first. `records` must not be empty. */
  format(records: readonly LogRecord[]): string {
    const text = this.#rowsText(records);
    this.#isEmpty = false;
    const width = this.#terminalWidth;
    if (width === undefined || this.#output === "raw") return text;
    if (this.#output !== "text") return safeDocument(text, this.#output !== "csv");
    // The last field continues in its own column, if that leaves it enough room.
    const lastStart = this.#widths.slice(0, -1).reduce((sum, one) => sum + one + GAP.length, 0);
    return wrapWords(text, width, lastStart <= width / 2 ? lastStart : GAP.length);
  }

  /** Returns what follows the last row. */
  end(): string {
    if (this.#output === "json") return this.#isEmpty ? "[]\n" : "\n]\n";
    return this.#output === "csv" ? this.#csvHeader() : "";
  }

  #rowsText(records: readonly LogRecord[]): string {
    if (this.#output === "json")
      return (this.#isEmpty ? "[\n" : ",\n") + records.map((one) => this.#json(one)).join(",\n");
    if (this.#output === "ndjson") return records.map((record) => `${this.#json(record)}\n`).join("");
    const rows = records.map((record) => this.#valuesOf(record));
    if (this.#output === "csv") return this.#csvHeader() + rows.map((row) => csvLine(this.#columns, row)).join("");
    const cells = rows.map((row) => row.map((value) => safeText(String(value ?? ""))));
    if (this.#output === "raw") return cells.map((row) => `${row.join("\t")}\n`).join("");
    for (const row of cells)
      this.#widths = this.#widths.map((width, index) => Math.max(width, displayWidth(row[index] ?? "")));
    const header = this.#isEmpty ? [this.#fields.map(({ name }) => safeText(name))] : [];
    const padded = (cell: string, index: number): string =>
      cell + " ".repeat(Math.max(0, (this.#widths[index] ?? 0) - displayWidth(cell)));
    return [...header, ...cells].map((row) => `${row.map(padded).join(GAP).trimEnd()}\n`).join("");
  }

  #csvHeader(): string {
    return this.#isEmpty ? csvHeader(this.#columns) : "";
  }

  #json(record: LogRecord): string {
    if (this.#chosen === undefined) return JSON.stringify(recordJson(record));
    return jsonObject(this.#columns, jsonLabels(this.#columns), this.#valuesOf(record));
  }

  #valuesOf(record: LogRecord): readonly Value[] {
    const [json, values] = [recordJson(record), [...(record.values ?? [])]];
    return this.#fields.map(({ key }) => (key === undefined ? (values.shift() ?? null) : json[key]));
  }
}
