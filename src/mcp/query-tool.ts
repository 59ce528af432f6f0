/** The tool that runs SQL. */

import { plainText } from "../engine/front/display.js";
import type { ResultColumn, Value } from "../job/result.js";
import { runQuery } from "../service/operations/query.js";
import { integer, required, text } from "../service/parameters.js";
import { optionsOf } from "../service/scope.js";
import { SELECTION } from "./selection.js";
import { type Shorten, tool } from "./tool.js";

const DEFAULT_ROWS = 50;

/** Returns a value for JSON. A number that JSON cannot hold exactly becomes text. */
export function cellValue(value: Value, { type }: ResultColumn, shorten: Shorten): unknown {
  if (value === null || typeof value === "boolean") return value;
  const isExact = typeof value === "bigint" ? Number.isSafeInteger(Number(value)) : Number.isFinite(value);
  return isExact && (type === "i64" || type === "f64") ? Number(value) : shorten(plainText(value, type));
}

export const queryTool = tool({
  name: "query",
  summary:
    "Run a SQL SELECT over the logs, in a dialect close to DuckDB's. Omit FROM to read the inputs. Besides the columns " +
    "that `sources` lists, records have _time, _level, _message, _pattern, _raw, _node, _file and _offset. Example: " +
    "SELECT date_trunc('minute', _time) AS minute, count_if(status >= 500), p95(request_time) GROUP BY 1 ORDER BY 1",
  body: {
    sql: required(text("The SELECT statement.")),
    ...SELECTION,
    limit: integer(`The number of rows to return. The default is ${DEFAULT_ROWS}.`, 1, 1000),
  },
  async run({ limit = DEFAULT_ROWS, ...body }, scope) {
    const options = await optionsOf(scope, body.inputs);
    return await runQuery({ ...body, allowIncomplete: true }, options, async ({ table, status, notes, leftOut }) => {
      const { columns } = table;
      const total = table.rows.length;
      const rows: (readonly Value[])[] = [];
      for (const row of table.rows) if (rows.push(row) === limit) break;
      return {
        status,
        notes,
        leftOut,
        items: rows.length,
        content: (shown, shorten) => ({
          facts: {
            rows: total,
            shown,
            omitted: total - shown,
            advice: shown < total ? "Aggregate, filter, select fewer columns, or page with OFFSET." : undefined,
          },
          logData:
            shown === 0 && total > 0
              ? null
              : {
                  columns: columns.map(({ name }) => shorten(name)),
                  rows: rows
                    .slice(0, shown)
                    .map((row) => columns.map((column, index) => cellValue(row[index] ?? null, column, shorten))),
                },
        }),
      };
    });
  },
});
