/**
 * Lists the columns that a plan reads, so that a scan looks them up in every JSON and logfmt record. Otherwise a column
 * would be NULL in each file whose sample lacks it.
 */

import {
  CANONICAL_FIELDS,
  COMMON_FIELDS,
  columnName,
  keyedSpecOf,
  recordSpecOf,
  valueTypeOf,
} from "../engine/front/formats.js";
import { columnNamesOf, FieldNames, fieldsOfMap } from "../engine/front/sql.js";
import type { GuessedType, MapPlan, RecordKey } from "../engine/plan.js";
import { fieldsOfFormats } from "../sources/model/format-fields.js";
import type { QueryParameters } from "./query-state.js";

/** `formats` are the distinct formats of the files that the plan scans. */
export function withRecordKeys(map: MapPlan, { sql, also = [] }: QueryParameters, formats: readonly string[]): MapPlan {
  if (formats.every((format) => keyedSpecOf(format) === undefined)) return map;
  const fields = new FieldNames(
    fieldsOfFormats(formats).filter((field) => !COMMON_FIELDS.includes(field) && !CANONICAL_FIELDS.includes(field)),
  );
  const inferred = inferredTypes(formats);
  const written = [...new Set([sql, ...also].flatMap(columnNamesOf))].sort();
  const recordKeys = [...fieldsOfMap(map)].sort().flatMap((name): readonly RecordKey[] => {
    const field = fields.get(name);
    if (field?.name !== name || field.type === "interval") return [];
    const guessed = inferred.get(name);
    const type = guessed !== undefined && valueTypeOf(guessed) === field.type ? guessed : field.type;
    const aliases = written.filter((other) => other !== name && (fields.get(other) ?? fields.synonym(other)) === field);
    return [{ name, type, ...(aliases.length > 0 && { aliases }) }];
  });
  return recordKeys.length === 0 ? map : { ...map, recordKeys };
}

/** The formats are unified, so all of them agree on the type of a column. */
function inferredTypes(formats: readonly string[]): ReadonlyMap<string, GuessedType> {
  const columns = formats.flatMap((format) => recordSpecOf(format)?.columns ?? []);
  return new Map(columns.map((column) => [columnName(column), column.type]));
}
