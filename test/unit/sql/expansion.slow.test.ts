import { describe, expect, it } from "vitest";
import { compileQuery } from "../../../src/engine/sql/compile-query.js";
import { hintsOnConditions } from "../../../src/engine/sql/condition-hints.js";

const compile = (sql: string) => compileQuery(sql, { nowMs: 0, fields: [{ name: "x", type: "i64" }] });
const nest = (form: string, inner: string): string =>
  Array.from({ length: 40 }).reduce((text: string) => form.replace("@", text), inner);

function ctes(step: string, count = 40): string {
  const steps = Array.from({ length: count }, (_, n) => `c${n + 1} AS (${step.replaceAll("@", `c${n}`)})`);
  return `WITH c0 AS (SELECT x FROM logs GROUP BY x), ${steps.join(", ")} SELECT count(*) FROM c${count}`;
}

const aliases = (first: string, operator: string): string =>
  `SELECT ${first} AS a0, ${Array.from({ length: 40 }, (_, n) => `a${n} ${operator} a${n} AS a${n + 1}`).join(", ")}`;

describe("a query that doubles at every level", () => {
  it.each([
    ["UNION ALL", ctes("FROM @ UNION ALL FROM @"), "expands to 512 SELECTs"],
    ["UNION", ctes("SELECT x * 2 AS x FROM @ UNION SELECT x * 2 + 1 FROM @"), "expands to 512 SELECTs"],
    ["stars", ctes("SELECT *, * FROM @"), "more than 16384 columns"],
    ["self-joins", ctes("SELECT * FROM @ AS a CROSS JOIN @ AS b"), "more than 16384 columns"],
    ["BETWEEN", `SELECT ${nest("(@ BETWEEN false AND true)", "(x > 1)")}`, "too large"],
    ["IN", `SELECT ${nest("(@ IN (x > 1, x > 2))", "(x > 3)")}`, "too large"],
    ["nullif", `SELECT ${nest("nullif(@, 1)", "x")}`, "too large"],
    ["CASE", `SELECT ${nest("CASE @ WHEN 1 THEN 2 WHEN 2 THEN 3 END", "x")}`, "too large"],
    ["IS TRUE", `SELECT x > 1${" IS TRUE".repeat(40)}`, "too large"],
    ["aliases", aliases("x", "+"), "too large"],
    ["constants", `SELECT ${nest("hex(@)", "'a'")}`, "constant is longer than 4 MiB"],
    ["failing subqueries", `SELECT ${nest("EXISTS (SELECT count(*) HAVING @)", "y > 1")}`, 'unknown column "y"'],
  ])("through %s is rejected", (_name, sql, message) => {
    expect(() => compile(sql)).toThrow(message);
  });

  it("is compiled if each CTE is computed once", () => {
    const sql = ctes("SELECT x FROM @ WHERE x >= (SELECT min(x) FROM @) GROUP BY x");
    expect(compile(sql).part).toBeTypeOf("number");
    expect(hintsOnConditions(sql)).toEqual([]);
  });
});

it.each([
  ["a chain of IS NULL", `SELECT x${" IS NULL".repeat(7000)}`, "nested too deeply"],
  ["a chain of CTEs", ctes("FROM @", 2000), "nested too deeply"],
  ["a window that refers to itself", "SELECT count(*) OVER w WINDOW w AS (w)", "refers to itself"],
])("%s does not overflow the stack", (_name, sql, message) => {
  expect(() => compile(sql)).toThrow(message);
});
