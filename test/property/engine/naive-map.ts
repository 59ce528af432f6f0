/** The map phase of a query, computed one record at a time with the function catalog and naive aggregates. */

import { formatByName } from "../../../src/engine/formats/definitions/formats.js";
import type { LogRecord } from "../../../src/engine/formats/lines/lines.js";
import type { FieldValue } from "../../../src/engine/formats/parsing/parse-line.js";
import { readRecord } from "../../../src/engine/formats/parsing/parse-line.js";
import { recordsOf } from "../../../src/engine/formats/parsing/split-records.js";
import { scalarFunction } from "../../../src/engine/functions/catalog.js";
import type { AggregateCall, Expression, MapPlan } from "../../../src/engine/plan.js";
import type { Value } from "../../../src/job/result.js";
import { rowText, sortedTable } from "../../unit/engine/plans.js";
import { naiveAggregate } from "./naive-aggregates.js";

export type NaiveRow = ReadonlyMap<string, Value>;

const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

function plainValue(value: FieldValue | undefined): Value {
  return value instanceof Uint8Array ? textOf(value) : (value ?? null);
}

/** The fields of a record by name; undefined if it is not a row. */
export function naiveRow(formatName: string, record: LogRecord): NaiveRow | undefined {
  const format = formatByName(formatName);
  const parsed = readRecord(format, record, new Set(format.fields.map(({ name }) => name)));
  if (typeof parsed === "string") return undefined;
  const row = new Map<string, Value>([["_raw", textOf(record.text)]]);
  for (const [name, value] of parsed.values) row.set(name, plainValue(value));
  return row;
}

/** Counts the malformed fields in all rows, for a plan that reads only this field. */
export function naiveMalformed(formatName: string, text: Uint8Array, fieldName: string): number {
  const format = formatByName(formatName);
  const names = new Set([fieldName]);
  return recordsOf(format, text).reduce((sum, record) => {
    const parsed = readRecord(format, record, names);
    return sum + (typeof parsed === "string" ? 0 : parsed.malformed);
  }, 0);
}

/** Keys and extremes do not distinguish 0 from -0. */
const withoutNegativeZero = (value: Value): Value => (value === 0 ? 0 : value);

export function evaluate(expression: Expression, row: NaiveRow): Value {
  switch (expression.kind) {
    case "field":
      return row.get(expression.name) ?? null;
    case "literal":
      if (expression.value === null) return null;
      return ["i64", "timestamp", "interval"].includes(expression.type) ? BigInt(expression.value) : expression.value;
    case "call": {
      const scalar = scalarFunction(expression.function);
      if (scalar === undefined) throw new Error(`no function ${expression.function}`);
      const values = expression.arguments.map((argument) => evaluate(argument, row));
      const from = expression.arguments.map(({ type }) => type);
      return scalar.evaluate(values, { arguments: from, result: expression.type });
    }
    default:
      throw new Error(`a ${expression.kind} in a map plan`);
  }
}

function aggregated(aggregate: AggregateCall, rows: readonly NaiveRow[]): Value {
  const { argument, filter } = aggregate;
  const kept = rows.filter((row) => filter === null || evaluate(filter, row) === true);
  const observations = kept.map((row) => ({
    value: argument === null ? 1n : evaluate(argument, row),
    time: row.get("time") ?? null,
  }));
  return withoutNegativeZero(naiveAggregate(aggregate, observations));
}

/** All groups as `[...keys, ...aggregates]`, in the order of `tableOf`. */
export function naiveTable(
  text: Uint8Array,
  map: MapPlan,
  formatName = "combined",
): { readonly table: readonly (readonly Value[])[]; readonly lines: number; readonly unparsed: number } {
  const format = formatByName(formatName);
  const records = recordsOf(format, text);
  const rows = records.map((record) => naiveRow(formatName, record)).filter((row) => row !== undefined);
  const groups = new Map<string, { readonly keys: readonly Value[]; readonly rows: NaiveRow[] }>();
  for (const row of rows) {
    if (map.filter !== null && evaluate(map.filter, row) !== true) continue;
    const keys = map.keys.map((key) => withoutNegativeZero(evaluate(key, row)));
    const group = groups.get(rowText(keys)) ?? { keys, rows: [] };
    groups.set(rowText(keys), group);
    group.rows.push(row);
  }
  const table = [...groups.values()].map((group) => [
    ...group.keys,
    ...map.aggregates.map((aggregate) => aggregated(aggregate, group.rows)),
  ]);
  const linesOf = (chosen: readonly LogRecord[]): number => chosen.reduce((sum, { lines }) => sum + lines, 0);
  const unparsed = linesOf(records.filter((record) => readRecord(format, record, new Set()) === "unparsed"));
  return { table: sortedTable(table), lines: linesOf(records), unparsed };
}
