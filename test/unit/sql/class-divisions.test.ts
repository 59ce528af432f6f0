import { expect, test } from "vitest";
import { queryFactsOf } from "../../../src/engine/front/sql.js";

test.each([
  ["SELECT status / 100, count(*) GROUP BY 1", "100"],
  ["SELECT status / 100 AS Class, count(*) GROUP BY class", "100"],
  ["SELECT (bytes / 1000) * 1000, count(*) GROUP BY ALL", "1000"],
  ["SELECT count(*) GROUP BY CAST(status / 100 AS TEXT) || 'xx'", "100"],
  ["SELECT count(*) FILTER (WHERE status / 100 = 5)", "100"],
  ["SELECT url WHERE status / 100 IN (4, 5)", "100"],
  ["SELECT count(*) OVER (PARTITION BY status / 100)", "100"],
  ["SELECT status // 100, count(*) GROUP BY 1", undefined],
  ["SELECT floor(status / 100), count(*) GROUP BY 1", undefined],
  ["SELECT status, sum(bytes) AS total, total / 1024 GROUP BY ALL", undefined],
  ["SELECT bytes / 1024 WHERE bytes / 1024 > 5", undefined],
  ["SELECT bytes / 1024.0, count(*) GROUP BY 1", undefined],
])("%s forms classes with the divisor %s", (sql, divisor) => {
  expect(queryFactsOf(sql).classDivisor).toBe(divisor);
});
