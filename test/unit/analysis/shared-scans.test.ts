import { expect, test, vi } from "vitest";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";

const ruleOf = (limit: number, windowMs = 60_000) => ({
  name: `rule${limit}`,
  sources: ["web:"],
  everyMs: 60_000,
  windowMs,
  condition: { kind: "sql", sql: `SELECT count(*) AS value WHERE took > ${limit}`, above: 100 },
});

/** Each query counts as many records as its limit says. That with 13 is invalid, and that with 7 lacks a node. */
const cluster = () =>
  vi.fn(async ({ sql, also = [] }) => {
    const limits = [sql, ...also].map((text) => Number(/took > (\d+)/.exec(text)[1]));
    if (limits.includes(13)) throw new Error("no such column");
    const [first, ...rest] = limits.map((limit) => ({
      table: { columns: [{ name: "value", type: "i64" }], rows: [[limit]] },
    }));
    const status = { state: limits.includes(7) ? "INCOMPLETE" : "COMPLETED", missing: ["a"] };
    return { ...first, stats: { groups: 1 }, also: rest, status };
  });

test("SQL rules with the same sources and window are one job", async () => {
  const run = cluster();
  const observed = await evaluateRules([ruleOf(1), ruleOf(2, 120_000), ruleOf(3), ruleOf(4)], 600_000, run);
  expect(observed.map(({ value }) => value)).toEqual([1, 2, 3, 4]);
  expect(run).toHaveBeenCalledTimes(2);
});

test.each([13, 7])("the problem of the rule with the limit %d does not affect the others", async (limit) => {
  const observed = await evaluateRules([ruleOf(1), ruleOf(limit), ruleOf(3)], 600_000, cluster());
  expect(observed.map(({ value, unknown }) => (unknown === undefined ? value : "unknown"))).toEqual([1, "unknown", 3]);
});
