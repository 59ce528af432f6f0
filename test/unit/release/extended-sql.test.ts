/** SQL that the previous release cannot compile is refused by name until every node is upgraded. */

import { expect, test } from "vitest";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";

const fields = [
  { name: "n", type: "i64" },
  { name: "url", type: "string" },
  { name: "time", type: "timestamp" },
] as const;

test.each([
  ["VALUES", "VALUES (1)"],
  ["ANY", "SELECT n = ANY ([1])"],
  ["ARRAY[…]", "SELECT ARRAY[1, 2]"],
  ["a comma between tables", "SELECT a.n FROM logs a, logs b"],
  ["the operator ~*", "SELECT url ~* 'a'"],
  ["a list of fractions", "SELECT quantile(n, [0.5])"],
  ["FETCH FIRST", "SELECT n FETCH FIRST ROW ONLY"],
  ["date_bin()", "SELECT date_bin('1 hour', time, time)"],
  ["var_samp()", "SELECT variance(n) OVER ()"],
  ["* REPLACE", "SELECT * REPLACE (1 AS n)"],
  ["UNION BY NAME", "SELECT n UNION BY NAME SELECT url"],
  ["GROUP BY with ROLLUP, CUBE or GROUPING SETS", "SELECT n GROUP BY ROLLUP (n)"],
  ["a correlated subquery", "SELECT (SELECT max(n) FROM logs b WHERE b.url = a.url) FROM logs a"],
  ["this ORDER BY inside an aggregate", "SELECT list(n ORDER BY url, n)"],
  ["median() OVER", "SELECT median(n) OVER ()"],
  ["ASOF JOIN", "SELECT a.n FROM logs a ASOF JOIN logs b ON a.n > b.n"],
])("%s needs the current release", (name, sql) => {
  expect(() => compileQuery(sql, { nowMs: 0, fields })).not.toThrow();
  expect(() => compileQuery(sql, { nowMs: 0, fields, lacking: { extendedSql: "upgrade web-3" } })).toThrow(
    `${name} is not available yet: upgrade web-3`,
  );
});
