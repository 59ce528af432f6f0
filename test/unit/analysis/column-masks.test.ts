/** A rule that calls `sensitive_kinds` reads unmasked logs, and its labels must not show what it finds. */

import { expect, test } from "vitest";
import { columnMaskOf } from "../../../src/analysis/rules/column-masks.js";
import type { AlertRule } from "../../../src/job/alert-rule.js";

const VALUE = "Zq8vT3mWx1Lp";
const WHERE = "WHERE sensitive_kinds(_raw) IS NOT NULL";

function label(sql: string, mask?: string): string {
  const timing = { everyMs: 1_000, windowMs: 1_000, forMs: 0 };
  const rule: AlertRule = {
    name: "r",
    condition: { kind: "sql", sql },
    sources: [],
    notify: [],
    labels: {},
    ...timing,
  };
  return columnMaskOf(mask === undefined ? rule : { ...rule, mask }, sql)({ name: "x", type: "string" }, VALUE);
}

test.each([
  `SELECT password AS x ${WHERE}`,
  `SELECT max(lower(ctx.api_key)) AS x ${WHERE}`,
  `SELECT split_part(_raw, '=', 2) AS x ${WHERE}`,
  `SELECT y AS x FROM (SELECT password AS y FROM logs ${WHERE})`,
  `SELECT x FROM (SELECT password FROM logs ${WHERE}) AS t(x)`,
  `SELECT service AS x FROM logs UNION SELECT password FROM logs ${WHERE}`,
])("%s hides the value", (sql) => {
  expect(label(sql)).not.toContain(VALUE);
  expect(label(sql, "none")).toBe(VALUE);
});

test.each([
  `SELECT service AS x, password ${WHERE}`,
  `SELECT coalesce(service, 'other') AS x ${WHERE}`,
  `SELECT split_part(_file, '/', 1) AS x ${WHERE}`,
  "SELECT sensitive_kinds(password) AS x",
  "SELECT split_part(_raw, '=', 2) AS x",
])("%s shows the value", (sql) => {
  expect(label(sql)).toBe(VALUE);
});
