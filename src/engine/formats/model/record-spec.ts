/** The columns of JSON lines, logfmt or CSV, and their form in a format string: `json:[["http","status","i64"]]`. */

import { canonicalJson } from "../../../base/canonical-json.js";
import type { GuessedType } from "../../plan.js";
import { GUESSED_TYPES } from "./guessed-types.js";
import type { Roles } from "./pick.js";

export type RecordKind = "json" | "logfmt" | "csv";

/** A column's key path through nested objects, and its type. */
export interface RecordColumn {
  readonly path: readonly string[];
  readonly type: GuessedType;
  /** Set if a scan of several logs has changed or added the column: its type in the sample. It is written as in `"f64<i64"`. */
  readonly sampled?: GuessedType | "none";
}

export interface RecordSpec {
  readonly kind: RecordKind;
  readonly columns: readonly RecordColumn[];
  /** In a format string, each is an entry such as `["kind","_level"]` after the columns. */
  readonly roles?: Roles;
  /** Only for CSV. */
  readonly delimiter?: string;
  /** The CSV header line, verbatim. */
  readonly header?: string;
  /** The CSV lines before the header. */
  readonly above?: readonly string[];
  /** The fewest cells of a CSV row, if it may lack the last columns. */
  readonly fewest?: number;
}

/** Returns the canonical format string. */
export function recordFormatString({
  kind,
  columns,
  roles = {},
  delimiter,
  header,
  above,
  fewest,
}: RecordSpec): string {
  const listed = [
    ...columns.map(({ path, type, sampled }) => [...path, sampled === undefined ? type : `${type}<${sampled}`]),
    ...Object.entries(roles).map(([role, key]) => [key, `_${role}`]),
  ];
  return `${kind}:${canonicalJson(kind === "csv" ? { above, columns: listed, delimiter, fewest, header } : listed)}`;
}

/** Parses the JSON after the colon of such a format string. Throws a SyntaxError that names the invalid part. */
export function parseRecordSpec(kind: RecordKind, json: string): RecordSpec {
  const parsed: unknown = JSON.parse(json);
  if (kind !== "csv") return { kind, ...keyedColumnsOf(parsed) };
  const { columns, delimiter, header, above, fewest } = parsed as Readonly<Record<string, unknown>>;
  if (typeof delimiter !== "string" || !/^[^"A-Za-z0-9\u0080-\uffff]$/.test(delimiter))
    throw new SyntaxError("its delimiter");
  if (typeof header !== "string") throw new SyntaxError("its header");
  if (fewest !== undefined && !Number.isInteger(fewest)) throw new SyntaxError("its number of cells");
  const table = { kind, ...keyedColumnsOf(columns), delimiter, header, ...(typeof fewest === "number" && { fewest }) };
  if (above === undefined) return table;
  if (!Array.isArray(above) || !above.every(isText)) throw new SyntaxError("the lines above its header");
  return { ...table, above };
}

const isText = (value: unknown): value is string => typeof value === "string";

const ROLE = /^_(time|level|message|levelWithin|(?:epoch|date|clock|zone)Key|layout|otherLayout|month|profile)$/;

function keyedColumnsOf(value: unknown): Pick<RecordSpec, "columns" | "roles"> {
  const isRole = (entry: unknown): entry is readonly [string, string] =>
    Array.isArray(entry) && entry.length === 2 && entry.every(isText) && ROLE.test(entry[1] ?? "");
  if (!Array.isArray(value) || !value.some(isRole)) return { columns: columnsOf(value) };
  const roles: Roles = Object.fromEntries(value.filter(isRole).map(([key, role]) => [role.slice(1), key]));
  const { layout = "iso", otherLayout = "iso" } = roles;
  if (![layout, otherLayout].every((name) => /^[ -~]+$/.test(name))) throw new SyntaxError("its date layout");
  return { columns: columnsOf(value.filter((entry) => !isRole(entry))), roles };
}

function columnsOf(value: unknown): readonly RecordColumn[] {
  if (!Array.isArray(value)) throw new SyntaxError("its columns are not a list");
  return value.map((column: unknown) => {
    const [types, ...path] = Array.isArray(column) ? column.toReversed() : [];
    const [type, sampled, extra] = isText(types) ? types.split("<") : [];
    const isSampled =
      extra === undefined && (sampled === undefined || sampled === "none" || GUESSED_TYPES.has(sampled));
    if (path.length === 0 || !path.every((key) => typeof key === "string") || !GUESSED_TYPES.has(type) || !isSampled) {
      throw new SyntaxError(`the column ${JSON.stringify(column)}`);
    }
    return { path: path.reverse(), type: type as GuessedType, ...(sampled && { sampled: sampled as GuessedType }) };
  });
}
