/** A query with a time zone returns its timestamps as text with an offset. A chart needs them as timestamps. */

import { parseInZone } from "../engine/front/time.js";
import type { ResultTable } from "../job/result.js";

const ZONED = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;
/** The names by which a column without values is recognized. */
const TIME_NAME = /^(?:time$|time_bucket\(|date_trunc\()/i;

/** Converts each column that has nothing but such text. */
export function withoutZonedText(table: ResultTable): ResultTable {
  const isTime = table.columns.map(({ name, type }, index) => {
    if (type !== "string") return false;
    const values = table.rows.flatMap((row) => row[index] ?? []);
    return values.length === 0 ? TIME_NAME.test(name) : values.every((value) => ZONED.test(String(value)));
  });
  return {
    ...table,
    columns: table.columns.map((column, index) => (isTime[index] ? { ...column, type: "timestamp" } : column)),
    rows: table.rows.map((row) =>
      row.map((value, index) =>
        isTime[index] && value !== null ? (parseInZone(String(value), undefined) ?? null) : value,
      ),
    ),
  };
}
