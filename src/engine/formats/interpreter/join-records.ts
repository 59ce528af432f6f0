/** Twin of the kernels that join lines to records. */

import type { Format } from "../format.js";
import { beginsRecord, RECORD_REACH_BYTES } from "../record-shapes.js";
import { derive } from "./derivations.js";
import { type ParsedLine, readLine } from "./field-program.js";
import { joinWrapped } from "./join-texts.js";
import { splitLines } from "./lines.js";
import { joinCsvLines } from "./split-csv.js";

/** A record: its first line, all of its text up to its last line that is not empty, and how many lines it has. */
export interface LogRecord {
  readonly first: Uint8Array;
  readonly text: Uint8Array;
  readonly lines: number;
  /** Where lines have something in front: the text behind that, of all lines; and how much of it is the first one's. */
  readonly inner?: { readonly text: Uint8Array; readonly firstLength: number };
}

/** The records of a text whose `lines` are views into it. */
export function joinRecords(
  lines: readonly Uint8Array[],
  shapes: readonly string[],
  reachBytes: number,
): readonly LogRecord[] {
  const records: LogRecord[] = [];
  let isOpen = false;
  for (const line of lines) {
    const last = records.at(-1);
    const isFirst = beginsRecord(line, shapes);
    if (isFirst || !isOpen || last === undefined || line.byteOffset - last.first.byteOffset > reachBytes) {
      records.push({ first: line, text: line, lines: 1 });
      isOpen = isFirst;
      continue;
    }
    const { buffer, byteOffset } = last.first;
    const text =
      line.length === 0 ? last.text : new Uint8Array(buffer, byteOffset, line.byteOffset + line.length - byteOffset);
    records[records.length - 1] = { first: last.first, text, lines: last.lines + 1 };
  }
  return records;
}

/** The records of a text in a format: its lines, unless those are joined. */
export const recordsOf = (format: Format, text: Uint8Array): readonly LogRecord[] =>
  recordsOfLines(format, splitLines(text));

/** The same, of lines that are views into one text. */
export function recordsOfLines(
  { begins, joins, required: [first] }: Format,
  lines: readonly Uint8Array[],
): readonly LogRecord[] {
  if (joins !== undefined) return joinWrapped(joins, lines);
  if (first?.kind === "csv") return joinCsvLines(lines, first.delimiter, first.columns.length);
  return begins === undefined
    ? lines.map((line) => ({ first: line, text: line, lines: 1 }))
    : joinRecords(lines, begins, RECORD_REACH_BYTES);
}

/** As `readLine`, for a record: what takes the rest of its first line has the others too, and so has what is made of it. */
export function readRecord(
  format: Format,
  { first, text, inner }: LogRecord,
  names: ReadonlySet<string>,
): ParsedLine | "remark" | "unparsed" {
  const parsed = readLine(format, first, names, inner?.text.subarray(0, inner.firstLength));
  const rest = format.optional.find((operation) => operation.kind === "rest")?.field;
  const [all, firstLength] = inner === undefined ? [text, first.length] : [inner.text, inner.firstLength];
  if (typeof parsed === "string" || all.length <= firstLength || rest === undefined || rest === null) return parsed;
  const own = parsed.values.get(rest);
  const start = firstLength - (own instanceof Uint8Array ? own.length : 0);
  const values = new Map([...parsed.values, [rest, all.subarray(start)]]);
  for (const derivation of format.derivations) if (derivation.from === rest) derive(derivation, values);
  return { ...parsed, values };
}
