/** Result tables and their caveats, as the API returns them. */

import { logList } from "../../base/log-names.js";
import { missingText } from "../../client/missing-text.js";
import { noteLines } from "../../client/note-lines.js";
import type { QueryResult } from "../../client/query-client.js";
import { plainText } from "../../engine/front/display.js";
import { formatRows, type RowFormat } from "../../engine/front/output.js";
import type { NoteLines } from "../../job/note.js";
import { noteTexts } from "../../job/note.js";
import type { LazyResultTable, ResultColumn } from "../../job/result.js";
import { choice } from "../parameters.js";
import type { Reply } from "../route.js";

export const OUTPUTS = ["json", "ndjson", "csv"] as const;
export const OUTPUT = choice("The format of the rows. The default follows the Accept header, or is json.", OUTPUTS);

/** Proxies limit the size of headers. */
const MAX_HEADER_CHARACTERS = 1_000;
/** A page gets the first rows, up to either limit. */
const MAX_SHOWN_ROWS = 1_000;
const MAX_SHOWN_CHARACTERS = 4_000_000;

/** Percent-encodes what a header cannot contain. */
const headerValue = (text: string): string =>
  Buffer.from(text.slice(0, MAX_HEADER_CHARACTERS))
    .toString("latin1")
    .replace(/[^ -$&-~]/g, (byte) => `%${Buffer.from(byte, "latin1").toString("hex")}`);

/** Streams the rows as `logmr query` prints them. What it prints on stderr goes in the headers. */
export async function sendTable(
  reply: Reply,
  output: Exclude<RowFormat, "markdown">,
  { table, status, notes }: Pick<QueryResult, "table" | "status" | "notes">,
  cursor?: string | null,
): Promise<void> {
  const headers = Object.entries({
    "Logmr-Missing": missingText(status),
    "Logmr-Unparsed": table.counters.unparsed === 0 ? undefined : String(table.counters.unparsed),
    "Logmr-Notes": noteTexts(notes).join(" "),
  }).flatMap(([name, value]) => (value ? [[name, headerValue(value)]] : []));
  reply.start(output, { ...Object.fromEntries(headers), ...(cursor && { "Logmr-Cursor": cursor }) });
  for (const block of formatRows(table, output)) await reply.write(block.toString());
}

export interface ShownTable {
  readonly columns: readonly ResultColumn[];
  /** The first rows. Values are text, so that large integers keep their digits. */
  readonly rows: readonly (readonly (string | null)[])[];
  readonly totalRows: number;
}

export function shownTable({ columns, rows: all }: LazyResultTable): ShownTable {
  const rows: (string | null)[][] = [];
  let characters = 0;
  for (const row of all) {
    const cells = row.map((value, index) =>
      value === null ? null : plainText(value, columns[index]?.type ?? "string"),
    );
    rows.push(cells);
    for (const cell of cells) characters += cell?.length ?? 0;
    if (rows.length === MAX_SHOWN_ROWS || characters > MAX_SHOWN_CHARACTERS) break;
  }
  return { columns, rows, totalRows: all.length };
}

/** What a page shows next to a result. */
export interface Caveats {
  readonly missing: string | undefined;
  readonly notes: readonly string[];
  readonly noteLines: NoteLines;
}

/** Describes what a result lacks, and shortens its notes. */
export function caveatsOfResult({ status, notes }: Pick<QueryResult, "status" | "notes">): Caveats {
  return { missing: missingText(status, logList, notes), notes: noteTexts(notes), noteLines: noteLines(notes) };
}
