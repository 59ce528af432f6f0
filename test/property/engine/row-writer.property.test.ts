/** Compares rows written by the kernels with the same rows formatted in JavaScript. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { finishQuery } from "../../../src/engine/finish/finish-query.js";
import { formatRows } from "../../../src/engine/finish/row-writer.js";
import { areRowsWritable } from "../../../src/engine/finish/streamed-rows.js";
import { COMBINED } from "../../../src/engine/formats/definitions/known/access-log.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import type { QueryPlan } from "../../../src/engine/plan.js";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../../src/engine/vertex-accumulator.js";
import { logText } from "../../support/log-text.js";
import { memoryReader, wholeRange } from "../../unit/engine/plans.js";

const planOf = (sql: string): QueryPlan => compileQuery(sql, { nowMs: 0, fields: COMBINED.fields });

describe.each([
  "SELECT *, _raw",
  "SELECT remote_user",
  "SELECT status = 200 AS ok, bytes / 8 AS eighths, bytes / 7 AS sevenths, bytes * 0.001, -status, status / 1e9",
  'SELECT time + INTERVAL \'1234 microseconds\' AS "a ""quoted"", name", time - INTERVAL \'800000 days\', url',
])("%s", (sql) => {
  const plan = planOf(sql);
  const accumulator = new VertexAccumulator(Kernels.instantiate(), plan.map);

  test.each(["csv", "ndjson", "json", "markdown"] as const)("is written as %s", (format) => {
    const writer = accumulator.rowWriter(plan.finish, format);
    expect(areRowsWritable(plan)).toBe(true);
    fc.assert(
      fc.property(logText(), (text) => {
        accumulator.reset();
        accumulator.scan(memoryReader(text), wholeRange(text));
        let rows = "";
        for (const part of writer.texts(true)) rows += Buffer.from(part).toString();
        const table = finishQuery(plan, accumulator.rows(), accumulator.counters);
        const { footer = "", empty = rows } = writer.layout;
        expect(table.rows.length === 0 ? empty : rows + footer).toBe([...formatRows(table, format)].join(""));
      }),
      { numRuns: 200 },
    );
  });
});

test.each([
  ["in another order", "SELECT url ORDER BY time"],
  ["cut", "SELECT url LIMIT 10"],
  ["computed from kernel values", "SELECT upper(url) || lower(url), count(*) OVER ()"],
  ["groups", "SELECT url GROUP BY url"],
])("rows that are %s are not streamed", (_what, sql) => {
  expect(areRowsWritable(planOf(sql))).toBe(false);
});
