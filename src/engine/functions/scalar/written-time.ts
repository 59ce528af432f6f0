/**
 * `written_time` parses a timestamp in any layout of the table of date layouts. Its second argument is the column's
 * `WrittenTimes`. The binder inserts it where such a column is used as a timestamp. Queries cannot call it.
 */

import type { Value } from "../../../job/result.js";
import { layoutsOfValue, orderOf, readValue } from "../../time/date-values.js";
import type { ScalarFunction } from "../scalar-function.js";
import { castValue } from "./cast.js";
import { strictFunction } from "./define-function.js";

function writtenTime(value: string, order: Value): Value {
  const text = Buffer.from(value.trim()).toString("latin1");
  for (const layout of layoutsOfValue(text)) {
    const micros = (orderOf(layout) ?? order) === order ? readValue(layout, text) : undefined;
    if (micros !== undefined) return micros;
  }
  return castValue(value, "string", "timestamp");
}

export const WRITTEN_TIME: ScalarFunction = strictFunction(
  "written_time",
  ["string", "string"],
  "timestamp",
  writtenTime,
);
