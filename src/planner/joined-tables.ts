/** Finds the files that a query joins as tables of reference data. Neither the time range nor seeking applies to them. */

import { tablesOfQuery } from "../engine/front/sql.js";
import { isLog } from "../sources/model/format-fields.js";
import type { FilesByFrom } from "./columns/query-state.js";

/** Returns the indexes of those files. `formatOf` returns undefined for an empty file, and all formats of a listing. */
export function joinedTables(
  sql: string,
  filesByFrom: FilesByFrom | undefined,
  formatOf: (file: number) => string | readonly string[] | undefined,
): ReadonlySet<number> {
  if (filesByFrom === undefined) return new Set();
  const selections = tablesOfQuery(sql).map((from) => filesByFrom.get(from) ?? []);
  return new Set(selections.filter((files) => !isLog(files.flatMap((file) => formatOf(file) ?? []))).flat());
}
