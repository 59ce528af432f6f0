/**
 * Formats whose fields depend on the file: JSON lines, logfmt and CSV. The inferred columns are serialized in the
 * format string, such as `json:[["level","string"],["http","status","i64"]]`, so that every node reads a file the same
 * way.
 */

import { canonicalJson } from "../../../base/canonical-json.js";
import type { GuessedType } from "../../plan.js";
import { COMMON_FIELDS, type Conversion, type FieldSpec, type Format, type RecordOperation } from "../model/format.js";
import { FormatError } from "../model/format-error.js";
import { contentOfType, GUESSED_TYPES, valueTypeOf } from "../model/guessed-types.js";
import type { Roles } from "../model/pick.js";

export type RecordKind = "json" | "logfmt" | "csv";

/** A column's key path through nested objects, and its type. */
export interface RecordColumn {
  readonly path: readonly string[];
  readonly type: GuessedType;
}

export interface RecordSpec {
  readonly kind: RecordKind;
  readonly columns: readonly RecordColumn[];
  /** For JSON and logfmt. In a format string, each is an entry such as `["kind","_level"]` after the columns. */
  readonly roles?: Roles;
  /** Only for CSV. */
  readonly delimiter?: string;
  /** The CSV header line, verbatim. */
  readonly header?: string;
  /** The CSV lines before the header. */
  readonly above?: readonly string[];
}

const DESCRIPTIONS = { json: "JSON, one object per line", logfmt: "key=value pairs", csv: "delimited values" };

/** Returns the canonical format string, which {@link recordSpecOf} parses. */
export function recordFormatString({ kind, columns, roles = {}, delimiter, header, above }: RecordSpec): string {
  const listed = [
    ...columns.map(({ path, type }) => [...path, type]),
    ...Object.entries(roles).map(([role, key]) => [key, `_${role}`]),
  ];
  return `${kind}:${canonicalJson(kind === "csv" ? { above, columns: listed, delimiter, header } : listed)}`;
}

/**
 * Parses a format string. Returns undefined if it is not a record format. Throws a {@link FormatError} if it is
 * malformed.
 */
export function recordSpecOf(text: string): RecordSpec | undefined {
  const kind = (["json", "logfmt", "csv"] as const).find((name) => text.startsWith(`${name}:`));
  if (kind === undefined) return undefined;
  try {
    const parsed: unknown = JSON.parse(text.slice(kind.length + 1));
    if (kind !== "csv") return { kind, ...keyedColumnsOf(parsed) };
    const { columns, delimiter, header, above } = parsed as Readonly<Record<string, unknown>>;
    if (typeof delimiter !== "string" || !/^[^"A-Za-z0-9\u0080-\uffff]$/.test(delimiter))
      throw new SyntaxError("its delimiter");
    if (typeof header !== "string") throw new SyntaxError("its header");
    if (above === undefined) return { kind, columns: columnsOf(columns), delimiter, header };
    if (!Array.isArray(above) || !above.every(isText)) throw new SyntaxError("the lines above its header");
    return { kind, columns: columnsOf(columns), delimiter, header, above };
  } catch (cause) {
    throw new FormatError("bad-text", `"${text}" is not the text of a ${kind} format: ${String(cause)}`);
  }
}

const isText = (value: unknown): value is string => typeof value === "string";

const ROLE = /^_(time|level|message|levelWithin)$/;

function keyedColumnsOf(value: unknown): Pick<RecordSpec, "columns" | "roles"> {
  const isRole = (entry: unknown): entry is readonly [string, string] =>
    Array.isArray(entry) && entry.length === 2 && entry.every(isText) && ROLE.test(entry[1] ?? "");
  if (!Array.isArray(value) || !value.some(isRole)) return { columns: columnsOf(value) };
  const roles = Object.fromEntries(value.filter(isRole).map(([key, role]) => [role.slice(1), key]));
  return { columns: columnsOf(value.filter((entry) => !isRole(entry))), roles };
}

function columnsOf(value: unknown): readonly RecordColumn[] {
  if (!Array.isArray(value)) throw new SyntaxError("its columns are not a list");
  return value.map((column: unknown) => {
    const [type, ...path] = Array.isArray(column) ? column.toReversed() : [];
    if (path.length === 0 || !path.every((key) => typeof key === "string") || !GUESSED_TYPES.has(type)) {
      throw new SyntaxError(`the column ${JSON.stringify(column)}`);
    }
    return { path: path.reverse(), type: type as GuessedType };
  });
}

function conversionOf(guessed: GuessedType): Conversion {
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
    return { name: field, type: conversion.type, description: "", ...(holds === undefined ? {} : { holds }) };
  });
  const operation: RecordOperation =
    spec.kind === "csv"
      ? { kind: "csv", delimiter: spec.delimiter ?? ",", header: spec.header ?? "", others: otherLines(spec), columns }
      : { kind: spec.kind, fields: kept, ...(spec.roles && { roles: spec.roles }) };
  return {
    name: recordFormatString(spec),
    description: DESCRIPTIONS[spec.kind],
    required: [operation],
    optional: [],
    derivations: [],
    fields: [...fields, ...COMMON_FIELDS],
    isGeneral: true,
  };
}
