/** The probe for a pair at the end of an access log's lines, such as `rt=0.300`, that no sample has. */

import { sqlString } from "../../base/sql-text.js";
import { nearestName } from "../../engine/front/display.js";
import {
  COMMON_FIELDS,
  isOptionalColumn,
  mayGainPair,
  pairKeysOf,
  splitLines,
  withPairOf,
} from "../../engine/front/formats.js";
import { compileQuery } from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import type { Lookup } from "./probe-results.js";
import { filesOf, hasDeclaredColumns, replaceFormats } from "./query-state.js";

/** The number of records whose values determine the type of the column. */
const SAMPLED_RECORDS = 50;
/** A key such as `urt` is near some column, but no typo. */
const MAX_ABBREVIATION_LENGTH = 3;

/** A node refuses an unknown column of access logs before it accepts a job. A likely typo is not worth a scan either. */
export function mayBePair({ state, from, name }: Lookup): boolean {
  if (isOptionalColumn(name) || hasDeclaredColumns(state.request)) return false;
  const unread = [...filesOf(state, from)].filter((file) => state.traitsOf(file).isPartlySampled);
  const formats = [...new Set(unread.map((file) => state.formats[file] ?? "plain"))];
  if (!formats.some((format) => mayGainPair(format, name))) return false;
  const columns = fieldsOfFormats(formats).map((field) => field.name);
  return name.length <= MAX_ABBREVIATION_LENGTH || nearestName(name, columns) === undefined;
}

export function pairSearch({ name }: Lookup): QueryPlan {
  const tests = pairKeysOf(name).map((key) => `contains(_raw, ${sqlString(` ${key}=`)})`);
  const sql = `SELECT _raw FROM records() WHERE ${tests.join(" OR ")} LIMIT ${SAMPLED_RECORDS}`;
  return compileQuery(sql, { nowMs: 0, fields: COMMON_FIELDS });
}

/** Adds the column to the formats that find it in `records`. Returns `state.formats` itself if none does. */
export function formatsWithPair({ state, from, name }: Lookup, records: readonly string[]): readonly string[] {
  const lines = splitLines(Buffer.from(records.join("\n")));
  return replaceFormats(state.formats, [...filesOf(state, from)], (distinct) =>
    distinct.map((format) => withPairOf(format, name, lines)),
  );
}
