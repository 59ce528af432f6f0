import { expect, test } from "vitest";
import { evaluationFormatOf } from "../../../src/analysis/rules/rule-format.js";
import { masksOf } from "../../../src/job/masks.js";

const isMasked = (sql) => masksOf(evaluationFormatOf({ condition: { kind: "sql", sql } })) !== undefined;

test.each([
  "SELECT _node, count(*) AS value WHERE took >= 1000 GROUP BY _node",
  "SELECT 100 * count_if(status BETWEEN 500 AND 599) / count(*) AS value",
  "SELECT p99(http.took) AS value WHERE _level = 'error' AND status IN (500, 502)",
])("A mask cannot change %s, so it reads the original logs", (sql) => expect(isMasked(sql)).toBe(false));

test.each([
  "SELECT * WHERE status >= 500",
  "SELECT status, count(*) WHERE status >= 500 GROUP BY 1",
  "SELECT count(*) WHERE user = 'ann'",
  "SELECT count(*) WHERE ascii(note) > 100",
  "SELECT count(*) WHERE _raw = 1234",
  "SELECT max(took)",
  "SELECT sum(password)",
  "SELECT count(*) WHERE db.Password = 1234",
  "SELECT sum(credentials.id)",
  'SELECT avg("api key")',
  "SELECT sum(n) FROM (SELECT password AS n FROM logs)",
  "SELECT count(*) FROM logs a JOIN logs b USING (password)",
])("%s reads masked logs", (sql) => expect(isMasked(sql)).toBe(true));
