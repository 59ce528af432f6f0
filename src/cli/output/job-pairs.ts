/** Formats the keys and values of a job with user code. */

import { isTypedArray } from "node:util/types";
import { decodeValue, isPlainJson } from "../../engine/front/code.js";
import { jsonText } from "../../engine/front/display.js";
import type { LazyResultTable, ResultColumn, Value } from "../../job/result.js";
import type { OutputFormat } from "./print-table.js";

/** A Map with string keys becomes an object, and other collections become arrays. Scalars are written as in a query's result. */
function jsonOf(value: unknown): string {
  if (typeof value === "number" || typeof value === "bigint") return jsonText(value, "i64");
  if (typeof value !== "object" || value === null || value instanceof Date) return JSON.stringify(value ?? null);
  const isObject = value instanceof Map && [...value.keys()].every((key) => typeof key === "string");
  if (!isObject && (Array.isArray(value) || value instanceof Set || value instanceof Map || isTypedArray(value))) {
    return `[${Array.from<unknown, string>(value, jsonOf).join(",")}]`;
  }
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return `{${entries.map(([key, item]) => `${JSON.stringify(key)}:${jsonOf(item)}`).join(",")}}`;
}

const jsonCell = (encoded: Value): Value =>
  isPlainJson(String(encoded)) ? encoded : jsonOf(decodeValue(String(encoded)));

function textCell(encoded: Value): Value {
  const value = decodeValue(String(encoded));
  if (value instanceof Date) return value.toJSON();
  return typeof value === "object" && value !== null ? jsonOf(value) : (value as Value);
}

function isNumericColumn({ rows }: LazyResultTable, index: number): boolean {
  for (const row of rows) if (!/^(?:-?\d|null$|\{"\$(?:BigInt|Number)")/.test(String(row[index]))) return false;
  return true;
}

/** Decodes a job's result for printing. In the formats other than JSON, collections are JSON text. */
export function printablePairs(table: LazyResultTable, format: OutputFormat): LazyResultTable {
  const isJson = format === "json" || format === "ndjson";
  const columnOf = (column: ResultColumn, index: number): ResultColumn => {
    if (isJson) return { ...column, isJson };
    return format !== "csv" && isNumericColumn(table, index) ? { ...column, type: "f64" } : column;
  };
  return {
    counters: table.counters,
    columns: table.columns.map(columnOf),
    rows: {
      length: table.rows.length,
      *[Symbol.iterator]() {
        for (const row of table.rows) yield row.map(isJson ? jsonCell : textCell);
      },
    },
  };
}
