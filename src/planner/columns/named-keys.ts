/**
 * Lists the columns that a plan reads, so that a scan looks them up in every JSON and logfmt record. Otherwise a column
 * would be NULL in each file whose sample lacks it. Likewise, a text log that lacks a column may have it as a field inside its text.
 */

import {
  ADDED_FIELDS,
  COMMON_FIELDS,
  columnName,
  embeddedKeysOf,
  formatByName,
  keyedSpecOf,
  mayEmbed,
  recordSpecOf,
  valueTypeOf,
} from "../../engine/front/formats.js";
import { FieldNames, fieldsOfMap } from "../../engine/front/sql.js";
import type { GuessedType, MapPlan, RecordKey } from "../../engine/plan.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { namedColumnsOf } from "./computed-fields.js";
import { isPrefixed } from "./embedded-search.js";
import { hasDeclaredColumns, type QueryState } from "./query-state.js";

/** A pair of such a name in a message is about something else: another event, or the pod that a controller works on. */
const NEVER_EMBEDDED =
  /^(?:_.*|time|level|severity|message|namespace|pod|container|workload|container[_ ]\w+|stream)$/i;

/** `formats` are the distinct formats of the files that the plan scans. `nested` are keys that they may not list. */
export function withRecordKeys(
  map: MapPlan,
  state: QueryState,
  formats: readonly string[],
  nested: readonly RecordKey[],
): MapPlan {
  const names = [...fieldsOfMap(map)].sort();
  const isKeyed = formats.some((format) => keyedSpecOf(format) !== undefined);
  const isInText = (name: string): boolean =>
    !NEVER_EMBEDDED.test(name) && formats.some((format) => mayEmbed(formatByName(format), name));
  if (!isKeyed && !names.some((name) => isPrefixed(name) || isInText(name))) return map;
  const fields = new FieldNames(
    fieldsOfFormats(formats).filter((field) => !COMMON_FIELDS.includes(field) && !ADDED_FIELDS.includes(field)),
  );
  const inferred = inferredTypes(formats);
  const foundInText = new Set(formats.flatMap(embeddedKeysOf).map(({ name }) => name));
  const written = [...new Set(namedColumnsOf(state.request))].sort();
  const recordKeys = names.flatMap((name): readonly RecordKey[] => {
    const field = fields.get(name);
    if (field === undefined && isPrefixed(name)) return [{ name, type: "codes", embedded: "anywhere" }];
    if (field === undefined) return nested.filter((key) => key.name === name).slice(0, 1);
    if (field.name !== name || field.type === "interval") return [];
    const guessed = inferred.get(name);
    const type = guessed !== undefined && valueTypeOf(guessed) === field.type ? guessed : field.type;
    const aliases = written.filter((other) => other !== name && (fields.get(other) ?? fields.synonym(other)) === field);
    // `SELECT *` shows only what a format itself has.
    const isNamed = written.includes(name) || aliases.length > 0 || nested.some((key) => key.name === name);
    const embedded = isNamed && isInText(name) ? "text" : undefined;
    if (!isKeyed && embedded === undefined) return [];
    const mayWiden = type === guessed || foundInText.has(name);
    const isInferred = !hasDeclaredColumns(state.request) && mayWiden;
    const typing = embedded && { isInferred, typesOthers: true };
    return [{ name, type, ...(aliases.length > 0 && { aliases }), ...(embedded && { embedded }), ...typing }];
  });
  return recordKeys.length === 0 ? map : { ...map, recordKeys };
}

/** `withVariedKeys` replaces the type of a column on which the formats disagree. */
function inferredTypes(formats: readonly string[]): ReadonlyMap<string, GuessedType> {
  const columns = formats.flatMap((format) => recordSpecOf(format)?.columns ?? []);
  return new Map(columns.map((column) => [columnName(column), column.type]));
}
