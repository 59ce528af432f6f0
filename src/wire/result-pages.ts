/** Splits a result into `GetResult` messages that stay well below the gRPC size limit. */

import type { GetResultResponse, ResultRow, ResultValue } from "../generated/logmr/v1/jobs.js";
import type { LazyResultTable, Value } from "../job/result.js";
import type { JobStatus } from "../job/status.js";
import { columnTypeToWire, countersToWire, statusToWire, valueToWire } from "./wire-jobs.js";

/** A page is sent once its rows reach this size. */
const PAGE_BYTES = 256 * 1024;

/** Rows that may be larger are split across messages. */
const MAX_ROW_BYTES = 1024 * 1024;

/** Maximum number of UTF-16 code units per message of a split row. Each takes up to three bytes. */
const PART_CHARACTERS = 256 * 1024;

/** Yields the header and the rows. With `includesExtra`, does the same for the job's additional tables. */
export function* resultMessagesOf(
  status: JobStatus,
  table: LazyResultTable,
  includesExtra = false,
): Generator<GetResultResponse, void> {
  yield* tableMessagesOf(table, status);
  if (includesExtra) for (const other of table.also ?? []) yield* tableMessagesOf(other);
}

function* tableMessagesOf(table: LazyResultTable, status?: JobStatus): Generator<GetResultResponse, void> {
  const header = {
    status: status && statusToWire(status),
    columns: table.columns.map(({ name, type }) => ({ name, type: columnTypeToWire(type) })),
    counters: countersToWire(table.counters),
    rowCount: BigInt(table.rows.length),
    groups: table.groups === undefined ? undefined : BigInt(table.groups),
  };
  yield { part: { $case: "header", value: header } };
  let rows: ResultRow[] = [];
  let pageBytes = 0;
  for (const row of table.rows) {
    const rowBytes = estimateBytes(row);
    pageBytes += rowBytes;
    if (rowBytes <= MAX_ROW_BYTES) rows.push({ values: row.map((value, column) => toWire(table, value, column)) });
    if (pageBytes < PAGE_BYTES) continue;
    if (rows.length > 0) yield pageOf(rows);
    if (rowBytes > MAX_ROW_BYTES) yield* largeRow(table, row);
    rows = [];
    pageBytes = 0;
  }
  if (rows.length > 0) yield pageOf(rows);
}

const pageOf = (rows: ResultRow[]): GetResultResponse => ({ part: { $case: "page", value: { rows } } });

const toWire = (table: LazyResultTable, value: Value, column: number): ResultValue =>
  valueToWire(value, table.columns[column]?.type ?? "string");

/** An upper bound. A UTF-16 code unit takes at most three bytes of UTF-8. */
function estimateBytes(row: readonly Value[]): number {
  return row.reduce<number>((sum, value) => sum + (typeof value === "string" ? value.length * 3 : 16), 8);
}

function* largeRow(table: LazyResultTable, row: readonly Value[]): Generator<GetResultResponse, void> {
  let isFirst = true;
  for (const { text, values } of partsOf(table, row)) {
    yield isFirst ? pageOf([{ values }]) : { part: { $case: "rest", value: { text, values } } };
    isFirst = false;
  }
}

interface RowPart {
  /** Continues the last value of the previous part. */
  readonly text: string;
  readonly values: ResultValue[];
}

function* partsOf(table: LazyResultTable, row: readonly Value[]): Generator<RowPart, void> {
  let part: { text: string; values: ResultValue[] } = { text: "", values: [] };
  let remaining = PART_CHARACTERS;
  for (const [column, value] of row.entries()) {
    const first = typeof value === "string" ? prefixOf(value, remaining) : value;
    part.values.push(toWire(table, first, column));
    remaining -= typeof first === "string" ? first.length : 1;
    for (let rest = restOf(value, first); rest !== "" || remaining <= 0; ) {
      yield part;
      const text = prefixOf(rest, PART_CHARACTERS);
      part = { text, values: [] };
      remaining = PART_CHARACTERS - text.length;
      rest = rest.slice(text.length);
    }
  }
  yield part;
}

const restOf = (value: Value, first: Value): string =>
  typeof value === "string" && typeof first === "string" ? value.slice(first.length) : "";

/** Returns a prefix of at most `characters` code units, without splitting a surrogate pair. */
function prefixOf(text: string, characters: number): string {
  if (text.length <= characters) return text;
  const isSplit = /[\uD800-\uDBFF]/.test(text.charAt(characters - 1));
  return text.slice(0, isSplit ? characters - 1 : characters);
}
