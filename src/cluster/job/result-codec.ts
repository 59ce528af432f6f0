/**
 * The encoding of a result: JSON lines, with a header (columns, counters, row count) followed by one line per row.
 * Results of additional queries are strings in the header. To round-trip exactly, i64 and
 * timestamp values are decimal strings, and non-finite doubles are names. Rows are decoded one at a time, because a
 * decoded table takes many times the memory of its bytes.
 */

import { decodeJson } from "../../base/json-bytes.js";
import type { LazyResultTable, ResultColumn, RowSequence, ScanCounters, Value } from "../../job/result.js";

type Cell = string | number | boolean | null;

interface Header {
  readonly columns: readonly ResultColumn[];
  readonly counters: ScanCounters;
  readonly rowCount: number;
  readonly groups?: number;
  /** Each is encoded with `encodeResult`. */
  readonly also?: readonly string[];
}

const LINE_END = 0x0a;

/** Approximate number of characters encoded at a time. */
const PIECE_CHARACTERS = 64 * 1024;

function* linesOf({ columns, counters, rows, groups, also }: LazyResultTable): Iterable<string> {
  const header: Header = {
    columns,
    counters,
    rowCount: rows.length,
    ...(groups === undefined ? {} : { groups }),
    ...(also === undefined ? {} : { also: also.map((table) => Buffer.from(encodeResult(table)).toString()) }),
  };
  yield `${JSON.stringify(header)}\n`;
  for (const row of rows) yield `${JSON.stringify(row.map(encodeValue))}\n`;
}

export const encodeResult = (table: LazyResultTable): Uint8Array =>
  encodeWithin(table, Number.POSITIVE_INFINITY) ?? new Uint8Array();

/** Returns undefined as soon as the encoding exceeds `maxBytes`. */
export function encodeWithin(table: LazyResultTable, maxBytes: number): Uint8Array | undefined {
  if (table instanceof EncodedTable) return table.bytes.length > maxBytes ? undefined : table.bytes;
  const pieces: Buffer[] = [];
  let bytes = 0;
  let text = "";
  const encode = (): void => {
    const piece = Buffer.from(text);
    pieces.push(piece);
    bytes += piece.length;
    text = "";
  };
  for (const line of linesOf(table)) {
    text += line;
    if (text.length < PIECE_CHARACTERS) continue;
    encode();
    if (bytes > maxBytes) return undefined;
  }
  encode();
  if (bytes > maxBytes) return undefined;
  // Allocate a dedicated buffer. Small Buffers share a pool, which cannot be transferred to another thread.
  const whole = new Uint8Array(bytes);
  let end = 0;
  for (const piece of pieces) {
    whole.set(piece, end);
    end += piece.length;
  }
  return whole;
}

/** Tests whether the encoding would exceed `maxBytes`, without retaining any rows. */
export function exceedsEncoded(table: LazyResultTable, maxBytes: number): boolean {
  let bytes = 0;
  for (const line of linesOf(table)) {
    bytes += Buffer.byteLength(line);
    if (bytes > maxBytes) return true;
  }
  return false;
}

export const tooLargeMessage = (maxBytes: number): string =>
  `the result exceeds the limit of ${maxBytes} bytes; add LIMIT or raise --max-result`;

/** Decodes trusted output of `encodeResult`, from a record with a valid checksum or from a thread. */
export function decodeResult(bytes: Uint8Array): LazyResultTable {
  return bytes.includes(LINE_END) ? new EncodedTable(bytes) : decodeDocument(bytes);
}

/** Decodes the older single-document format, which a store can still contain for a day after an upgrade. */
function decodeDocument(bytes: Uint8Array): LazyResultTable {
  const { columns, counters, rows } = decodeJson(bytes) as Header & { readonly rows: readonly (readonly Cell[])[] };
  const valuesOf = (row: readonly Cell[]): readonly Value[] =>
    row.map((cell, index) => decodeValue(cell, columns[index]?.type ?? "string"));
  return { columns, counters, rows: rows.map(valuesOf) };
}

class EncodedTable implements LazyResultTable {
  readonly bytes: Uint8Array;
  readonly columns: readonly ResultColumn[];
  readonly counters: ScanCounters;
  readonly rows: RowSequence;
  readonly groups?: number;
  readonly also?: readonly LazyResultTable[];

  constructor(bytes: Uint8Array) {
    const headerEnd = bytes.indexOf(LINE_END);
    const { columns, counters, rowCount, groups, also } = decodeJson(bytes.subarray(0, headerEnd)) as Header;
    this.bytes = bytes;
    this.columns = columns;
    this.counters = counters;
    this.rows = { length: rowCount, [Symbol.iterator]: () => rowsOf(bytes, headerEnd + 1, columns) };
    if (groups !== undefined) this.groups = groups;
    if (also !== undefined) this.also = also.map((text) => decodeResult(Buffer.from(text)));
  }
}

function* rowsOf(bytes: Uint8Array, start: number, columns: readonly ResultColumn[]): Generator<readonly Value[]> {
  const types = columns.map(({ type }) => type);
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  for (let at = start; at < text.length; ) {
    const end = text.indexOf(LINE_END, at);
    const cells = JSON.parse(text.toString("utf8", at, end)) as readonly Cell[];
    yield cells.map((cell, index) => decodeValue(cell, types[index] ?? "string"));
    at = end + 1;
  }
}

function encodeValue(value: Value): Cell {
  if (typeof value === "bigint") return value.toString();
  if (typeof value === "number" && !Number.isFinite(value)) return String(value);
  if (Object.is(value, -0)) return "-0";
  return value;
}

function decodeValue(cell: Cell, type: ResultColumn["type"]): Value {
  if (cell === null || type === "string" || type === "bool") return cell;
  return type === "f64" ? Number(cell) : BigInt(cell);
}
