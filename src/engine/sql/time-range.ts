/** Builds the predicate for `--since` and `--until`. */

import type { Expression } from "../plan.js";
import { asFilter, call, connected, TRUE } from "./canonical.js";
import type { CompileOptions } from "./compile-options.js";
import { literalOf, TYPE_NAMES } from "./literals.js";
import { QueryError } from "./query-error.js";
import type { FieldName, FieldNames } from "./scope.js";
import { ambiguousTextHint, textAs } from "./text-values.js";

/** Common names of the timestamp column. If a log has several, the first that holds timestamps is used. */
const TIME_COLUMNS = ["time", "timestamp", "@timestamp", "ts", "datetime", "date", "container_time"];

type Field = Pick<FieldName, "name" | "type" | "holds">;

/** Returns the timestamp column of a format, or undefined if it has none. */
export const timeColumnOf = (fields: readonly Field[]): string | undefined =>
  timeFieldsOf(fields).find((field) => asTime(field) !== undefined)?.name;

const timeFieldsOf = (fields: readonly Field[]): readonly Field[] =>
  TIME_COLUMNS.flatMap((name) => fields.find((field) => field.name.toLowerCase() === name) ?? []);

function asTime({ name, type, holds }: Field): Expression | undefined {
  if (type === "timestamp") return { kind: "field", type, name };
  if (holds !== "times" && holds !== "nothing") return undefined;
  return textAs({ kind: "field", type, name, holds }, "timestamp");
}

/**
 * Returns null if there is no range. `fields` are those of `options`. Throws a QueryError if there is no timestamp
 * column.
 */
export function timeRange(sql: string, fields: FieldNames, options: CompileOptions): Expression | null {
  const { sinceMs, untilMs } = options;
  if (sinceMs === undefined && untilMs === undefined) return null;
  const time = timeOfRows(sql, fields, options);
  const bounds = [
    ["ge", sinceMs],
    ["lt", untilMs],
  ] as const;
  const conditions = bounds.flatMap(([name, boundMs]) =>
    boundMs === undefined
      ? []
      : [call(name, "bool", time, literalOf("timestamp", BigInt(Math.trunc(boundMs)) * 1000n))],
  );
  return asFilter(connected("and", [TRUE, ...conditions]));
}

/** Files may use different timestamp columns, so this takes the first one that a row has. */
function timeOfRows(sql: string, fields: FieldNames, options: CompileOptions): Expression {
  const all = fields.all();
  const columns = options.timeColumns ?? [timeColumnOf(all) ?? ""];
  const times = columns.flatMap((name) => {
    const field = fields.get(name);
    return (field && asTime(field)) ?? [];
  });
  const [first, ...others] = times;
  if (first !== undefined) return others.length === 0 ? first : call("coalesce", "timestamp", ...times);
  throw new QueryError("unknown-column", sql, 0, `a time range needs the column ${whyNoTime(timeFieldsOf(all)[0])}`);
}

function whyNoTime(field: Field | undefined): string {
  if (field === undefined) return '"time", which these files do not have: filter on their timestamp column in WHERE';
  const { name, type } = field;
  const isNumber = type === "i64" || type === "f64";
  const example = isNumber
    ? `: write WHERE to_timestamp(${name}) >= now() - INTERVAL '1 hour'`
    : ": compare it in WHERE";
  return `"${name}" to be a timestamp, but it is ${TYPE_NAMES[type]}${ambiguousTextHint({ kind: "field", ...field }) || example}`;
}
