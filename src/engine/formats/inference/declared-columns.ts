/** Applies the schema of a typed file, such as Parquet, to the format that was inferred from its rows as JSON lines. */

import type { GuessedType } from "../../plan.js";
import { areCloudfrontNames, isCloudfrontNumber } from "../canonical/cloudfront-keys.js";
import { columnName, recordSpecOf, withRecordSpec } from "../definitions/record-formats.js";
import { escapedName } from "../model/escaped-names.js";
import type { RecordColumn } from "../model/record-spec.js";
import { MAX_COLUMNS } from "./infer-records.js";

export interface DeclaredColumn {
  readonly path: readonly string[];
  /** `nothing` leaves the type, and any nested columns, to inference. */
  readonly type: "i64" | "f64" | "bool" | "string" | "timestamp" | "nothing";
}

/** The doubt of a table without rows. None of its records lacks a time or a level, whatever its columns are. */
export const NO_ROWS = "no-rows";

/** A declared string keeps its text and its order, but still converts where a query needs a number or a time. */
const AS_TEXT: Readonly<Partial<Record<GuessedType, GuessedType>>> = {
  numbers: "codes",
  decimals: "codes",
  timestamp: "times",
};

/** Returns a format string with the declared columns, in their order. `isEmpty`: the file has no rows. */
export function withDeclaredColumns(format: string, schema: readonly DeclaredColumn[], isEmpty: boolean): string {
  const declared = schema.map((column) => ({ ...column, path: column.path.map(escapedName) }));
  const listed = declared.slice(0, MAX_COLUMNS);
  if (isEmpty && listed.length > 0) return withRecordSpec(format, { kind: "json", columns: listed });
  const spec = recordSpecOf(format);
  const names = new Set(declared.map(({ path }) => path[0]));
  // The columns may be those of a record inside a wrapper, such as Docker's.
  if (spec?.kind !== "json" || !spec.columns.every(({ path }) => names.has(path[0]))) return format;
  const typed = spec.columns.filter(({ type }) => type !== "nothing");
  const isCloudfront = declared.every(({ type }) => type === "string") && areCloudfrontNames(declared.map(columnName));
  const columns = listed.flatMap((column): readonly RecordColumn[] => {
    if (isCloudfront && isCloudfrontNumber(columnName(column))) return [{ ...column, type: "numbers" }];
    const inferred = typed.filter(({ path }) => column.path.every((key, depth) => key === path[depth]));
    if (inferred.length === 0) return [column];
    if (column.type !== "string") return inferred;
    return inferred.map(({ path, type }) => ({ path, type: AS_TEXT[type] ?? type }));
  });
  return withRecordSpec(format, {
    ...spec,
    columns,
    ...(isCloudfront && { roles: { ...spec.roles, profile: "cloudfront" } }),
  });
}
