/**
 * Formats whose fields depend on the file: JSON lines, logfmt and CSV. The inferred columns are serialized in the
 * format string, such as `json:[["level","string"],["http","status","i64"]]`, so that every node reads a file the same
 * way.
 */

import type { GuessedType } from "../../plan.js";
import { COMMON_FIELDS, type Conversion, type FieldSpec, type Format, type RecordOperation } from "../model/format.js";
import { contentOfType, valueTypeOf } from "../model/guessed-types.js";
import { type RecordColumn, type RecordSpec, recordFormatString } from "../model/record-spec.js";
import { parseSpec, printSpec } from "../model/spec-syntax.js";

const DESCRIPTIONS = { json: "JSON, one object per line", logfmt: "key=value pairs", csv: "delimited values" };

/** Returns the columns of the JSON, logfmt or CSV format inside any prefixes, or undefined for other formats. */
export function recordSpecOf(format: string): RecordSpec | undefined {
  const { base } = parseSpec(format);
  return base.kind === "records" ? base.records : undefined;
}

/** Returns a format string with the same prefixes, and these columns. */
export const withRecordSpec = (format: string, records: RecordSpec): string =>
  printSpec({ ...parseSpec(format), base: { kind: "records", records } });

export function conversionOf(guessed: GuessedType): Conversion {
  const type = valueTypeOf(guessed);
  return type === "timestamp" ? { type, layout: "iso" } : { type };
}

/** Returns a column's name: its keys joined by dots. */
export const columnName = ({ path }: RecordColumn): string => path.join(".");

/** Returns the CSV lines to ignore: those before the header, and a spreadsheet's empty row. */
function otherLines({ columns, delimiter = ",", above = [] }: RecordSpec): readonly string[] {
  const blank = columns.length > 1 ? [delimiter.repeat(columns.length - 1)] : [];
  return [...above, ...blank];
}

/** Builds the format for a spec. Columns with the same name become one field, with the type of the first. */
export function recordFormat(spec: RecordSpec): Format {
  const taken = new Map<string, (readonly string[])[]>(COMMON_FIELDS.map(({ name }) => [name, []]));
  const columns = spec.columns.map((column) => {
    const name = columnName(column);
    const known = taken.get(name);
    known?.push(column.path);
    if (known !== undefined) return null;
    const others: (readonly string[])[] = [];
    taken.set(name, others);
    // journald writes a message that has unprintable characters as an array of bytes.
    const hasByteArrays = name === "MESSAGE" && column.type === "string";
    const conversion: Conversion = hasByteArrays ? { type: "string", hasByteArrays } : conversionOf(column.type);
    return { field: name, path: column.path, others, conversion, guessed: column.type };
  });
  const kept = columns.filter((column) => column !== null);
  const fields = kept.map(({ field, conversion, guessed }): FieldSpec => {
    const holds = contentOfType(guessed);
    const content = { ...(holds && { holds }), ...(guessed === "decimals" && { hasFractions: true }) };
    return { name: field, type: conversion.type, description: "", ...content };
  });
  const operation: RecordOperation =
    spec.kind === "csv"
      ? {
          kind: "csv",
          delimiter: spec.delimiter ?? ",",
          header: spec.header ?? "",
          others: otherLines(spec),
          fewest: spec.fewest,
          columns,
        }
      : { kind: spec.kind, fields: kept };
  return {
    name: recordFormatString(spec),
    description: DESCRIPTIONS[spec.kind],
    required: [{ ...operation, ...(spec.roles && { roles: spec.roles }) }],
    optional: [],
    derivations: [],
    fields: [...fields, ...COMMON_FIELDS],
    isGeneral: true,
    // Sentences contain commas, and may contain `key=value` anywhere.
    ...(spec.kind === "csv" && { matchesProse: true, mixing: "none" }),
    ...(spec.kind === "logfmt" && { looseAfterPrefix: ["_time", "_level"] }),
  };
}
