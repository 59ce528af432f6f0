/** Builds the predicate for `--since` and `--until`. */

import { readableSqlName } from "../../base/sql-text.js";
import { microsOf } from "../../base/unix-time.js";
import { QueryError } from "../errors/query-error.js";
import { RECORD_TIME } from "../formats/canonical/canonical-fields.js";
import { COMMON_KEYS, listOf } from "../formats/canonical/profiles.js";
import type { Expression } from "../plan.js";
import { asFilter, call, connected, TRUE } from "./canonical.js";
import type { CompileOptions } from "./compile-options.js";
import { literalOf, TYPE_NAMES } from "./literals.js";
import type { FieldName, FieldNames } from "./scope.js";
import { ambiguousTextHint } from "./text-values.js";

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
    boundMs === undefined ? [] : [call(name, "bool", time, literalOf("timestamp", microsOf(boundMs)))],
  );
  return asFilter(connected("and", [TRUE, ...conditions]));
}

function timeOfRows(sql: string, fields: FieldNames, { hasTime = true }: CompileOptions): Expression {
  // A log's own `_time` can have another type.
  const { type = "timestamp", definition } = fields.get("_time") ?? {};
  const name = type === "timestamp" && definition === undefined ? "_time" : RECORD_TIME;
  if (hasTime) return { kind: "field", type: "timestamp", name };
  const named = listOf(COMMON_KEYS.time).flatMap((key) => fields.get(key) ?? []);
  const field = named.find(({ isHidden }) => isHidden !== true);
  throw new QueryError("unknown-column", sql, 0, `a time range needs the column ${whyNoTime(field)}`, {
    lacksTime: true,
  });
}

function whyNoTime(field: FieldName | undefined): string {
  if (field === undefined) return '"time", which these files do not have: filter on their timestamp column in WHERE';
  const hint = ambiguousTextHint({ kind: "field", ...field }, readableSqlName(field.name)) || ": compare it in WHERE";
  return `"${field.name}" to be a timestamp, but it is ${TYPE_NAMES[field.type]}${hint}`;
}
