/** The origin in a notification. */

import { expect, test } from "vitest";
import { collectEvidence, type Evidence } from "../../../src/analysis/rules/alert-evidence.js";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import { notificationOf } from "../../../src/analysis/rules/notification.js";
import type { RunRuleQuery } from "../../../src/analysis/rules/rule-query.js";
import { sampledSql } from "../../../src/analysis/series/draw-samples.js";
import { advanceRule } from "../../../src/job/alert-status.js";
import { logOf, minute, ruleOf } from "./rule-logs.js";

/** After ten minutes, the store fails, and then the API. The mailer has always warned. */
const { run, requests } = logOf(
  Array.from({ length: 660 }, (_, second) => {
    const record = (service: string, level: string, message: string) => ({
      timeMs: minute(0) + 1000 * second,
      service,
      level,
      message,
    });
    return [
      second >= 600
        ? record("store", "error", "cannot append to <!here> the journal")
        : record("store", "info", "appended"),
      second >= 605 ? record("api", "error", "order was lost") : record("api", "info", "order was taken"),
      record("mailer", "warn", "address bounced"),
    ];
  }).flat(),
);

async function notified(keys: Readonly<Record<string, unknown>>, runEvidence: RunRuleQuery = run) {
  const rule = ruleOf({ window: "1m", ...keys });
  const [observation] = await evaluateRules([rule], minute(11), run);
  const [event] = advanceRule(rule, undefined, observation).events;
  let evidence: Evidence = {};
  await collectEvidence(rule, event, runEvidence, (more) => {
    evidence = { ...evidence, ...more };
  });
  return notificationOf(rule, event, evidence);
}

test("A rule on the errors of a caller names their origin, from the rule's sources alone", async () => {
  const { origin, text } = await notified({ search: "service:api level:error", above: 5 });
  expect(origin).toMatchObject([{ service: "store", time: "2026-03-10T12:10:00.000Z" }, { service: "api" }]);
  expect(text).toContain("The origin is likely `store`, which logged `cannot append to ‹!here> the journal`.");
  expect(new Set(requests.flatMap(({ inputs }) => inputs))).toEqual(new Set(ruleOf({ above: 1 }).sources));
});

test("The origin of a new rise of all errors is known before any value is sampled", async () => {
  const rule = ruleOf({ window: "1m", search: "level:error", above: 5 });
  const [observation] = await evaluateRules([rule], minute(11), run);
  const [event] = advanceRule(rule, undefined, observation).events;
  const steps: string[] = [];
  const noting: RunRuleQuery = (request) => {
    if (request.sql.includes(sampledSql(1).replace(/ <.*/, ""))) steps.push("sample");
    return run(request);
  };
  await collectEvidence(rule, event, noting, ({ origin }) => steps.push(...(origin ? [origin[0]?.service ?? ""] : [])));
  expect(steps).toEqual(["store", "sample"]);
});

test("A column that only older logs have does not fail the analysis", async () => {
  const withOldColumn: RunRuleQuery = async (request) => {
    const result = await run(request);
    if (!request.sql.startsWith("SELECT * ")) return result;
    const columns = [...result.table.columns, { name: "request_id", type: "string" }, { name: "zone", type: "string" }];
    return { ...result, table: { ...result.table, columns } };
  };
  const { origin } = await notified({ search: "level:error", above: 5 }, withOldColumn);
  expect(origin?.[0].service).toBe("store");
});

test("A rule on a percentage names the origin, and rounds only its text", async () => {
  const sql = "SELECT 100.0 * count_if(_level = 'error') / count(*) AS percent";
  const { origin, text, value } = await notified({ sql, above: 5 });
  expect(origin?.[0].service).toBe("store");
  expect(text).toContain("`percent=63.89`");
  expect(value).toBeCloseTo((100 * 115) / 180, 10);
});

test("A rule whose records did not rise with the incident names no origin", async () => {
  const { origin, text } = await notified({ search: "bounced", above: 5 });
  expect(origin).toBeNull();
  expect(text).not.toContain("origin");
});

test("Incomplete logs name no origin", async () => {
  const incomplete: RunRuleQuery = async (request) => {
    const result = await run(request);
    return { ...result, status: { state: "INCOMPLETE", missing: ["db:postgresql.log"] } };
  };
  expect(await notified({ search: "level:error", above: 5 }, incomplete)).toMatchObject({ origin: null, value: 115 });
});
