import { expect, test } from "vitest";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import { notificationOf } from "../../../src/analysis/rules/notification.js";
import { advanceRule } from "../../../src/job/alert-status.js";
import { incidentRecords, logOf, minute, ruleOf } from "./rule-logs.js";

const log = logOf(incidentRecords());
const lacking =
  (absentHolders: string[], more = {}) =>
  async (request) => ({
    ...(await log.run(request)),
    status: { state: "INCOMPLETE" as const, missing: ["web:**"], absentHolders, holdersTotal: 100, ...more },
  });

test.each([
  [{ search: "", below: 1 }, 53],
  [{ search: "level:error", above: 5 }, 33],
  [{ sql: "SELECT path, count(*) AS n WHERE code = 503 GROUP BY path", above: 5 }, 33],
])("%j fires, resolves and names the missing machines", async (condition, firingMinute) => {
  const rule = ruleOf({ ...condition, window: "1m", "allow-missing": "2%" });
  const observe = async (tick: number) => (await evaluateRules([rule], minute(tick), lacking(["b", "a"])))[0];
  const firing = advanceRule(rule, undefined, await observe(firingMinute));
  const resolved = advanceRule(rule, firing.status, await observe(58));
  expect([...firing.events, ...resolved.events].map((event) => notificationOf(rule, event, {}))).toMatchObject(
    ["firing", "resolved"].map((state) => ({
      state,
      reason: "no logs from a, b",
      text: expect.stringContaining("no logs from a, b"),
    })),
  );
  expect(resolved.status).toMatchObject({ state: "ok", note: "no logs from a, b" });
});

test("Each rule has its own allowance", async () => {
  const rules = [undefined, 2, 3, "2.9%", "3 %"].map((allowed) => ruleOf({ below: 1, "allow-missing": allowed }));
  const observations = await evaluateRules(rules, minute(20), lacking(["a", "b", "c"]));
  expect(observations.map(({ unknown }) => unknown !== undefined)).toEqual([true, true, false, true, false]);
});

test.each([{ hasUnreadableInput: true }, { holdersTotal: 1 }])("A rule stays unknown with %j", async (status) => {
  const [{ unknown }] = await evaluateRules(
    [ruleOf({ below: 1, "allow-missing": 5 })],
    minute(20),
    lacking(["a"], status),
  );
  expect(unknown).toBe("no logs from a");
});

test.each(["0.02", "-1", "101%", "true"])("allow-missing: %s is refused", (value) => {
  expect(() => ruleOf({ below: 1, "allow-missing": value })).toThrow("expected a number of machines");
});
