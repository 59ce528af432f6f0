import { expect, test } from "vitest";
import { bindSource, hasStages } from "../../../src/engine/sql/compile-query.js";

test.each([
  ["SELECT count(*)", "SELECT count(*) FROM 'web:*'"],
  ["SELECT url WHERE status = 404", "SELECT url FROM 'web:*' WHERE status = 404"],
  ["select l.url from\tLOGS as l", "select l.url from\t'web:*' as l"],
  ["SELECT ' FROM logs ' AS text FROM logs", "SELECT ' FROM logs ' AS text FROM 'web:*'"],
  ["SELECT _raw FROM unparsed( logs )", "SELECT _raw FROM unparsed('web:*')"],
  ["SELECT url UNION SELECT path FROM logs", "SELECT url FROM 'web:*' UNION SELECT path FROM 'web:*'"],
  ["WITH logs AS (SELECT url) SELECT * FROM logs", "WITH logs AS (SELECT url FROM 'web:*') SELECT * FROM logs"],
  ["SELECT url FROM 'app:*'", "SELECT url FROM 'app:*'"],
])("%j reads a source as %j", (sql, bound) => {
  expect(bindSource(sql, "web:*")).toBe(bound);
});

test.each([
  ["SELECT url WHERE _raw LIKE '%failed with%' OR _raw LIKE '%over quota%'", false],
  ['SELECT "union" -- (select', false],
  ["SELECT row_number() OVER ()", true],
  ["WITH urls AS (SELECT url) SELECT * FROM urls", true],
  ["SELECT url EXCEPT SELECT path", true],
  ["SELECT url WHERE bytes > (SELECT avg(bytes))", true],
])("whether %j has stages is %s", (sql, expected) => {
  expect(hasStages(sql)).toBe(expected);
});
