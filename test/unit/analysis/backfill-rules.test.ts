import { expect, test, vi } from "vitest";
import { backfillRules } from "../../../src/analysis/rules/backfill-rules.js";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import { OverloadError, type RunRuleQuery } from "../../../src/analysis/rules/rule-query.js";
import { backfillRule } from "../../../src/job/alert-backfill.js";
import { incidentRecords, logOf, minute, ruleOf } from "./rule-logs.js";

const log = logOf(incidentRecords());
const PER_TICK = ruleOf({ sql: "SELECT DISTINCT path WHERE code = 503" });
const SHARING = [200, 404, 503].map((code) => ruleOf({ sql: `SELECT path, count(*) WHERE code = ${code} GROUP BY 1` }));

test.each([
  ["evaluates only the missed ticks", 9, [28, 31, 33]],
  ["stops when its time is up", 2, [28, 31]],
  ["always evaluates one tick", 0, [28]],
])("A backfill that needs one query per tick %s", async (_, queries, expected) => {
  const run = vi.fn<RunRuleQuery>(log.run);
  const hasTime = (): boolean => run.mock.calls.length < queries;
  const [observations] = await backfillRules([PER_TICK], [[28, 31, 33].map(minute)], run, hasTime);
  const live = await Promise.all(expected.map((at) => evaluateRules([PER_TICK], minute(at), log.run)));
  expect(observations).toEqual(live.flat());
  expect(run).toHaveBeenCalledTimes(expected.length);
});

test.each([
  [[31, 32], 2],
  [[31, 32, 33, 34, 35, 36], 3],
])("Three SQL rules backfill the minutes %j with %i scans", async (minutes, scans) => {
  const run = vi.fn<RunRuleQuery>(log.run);
  const missedMs = SHARING.map(() => minutes.map(minute));
  const observations = await backfillRules(SHARING, missedMs, run, () => true);
  expect(observations.map((each) => each.map(({ tickMs }) => tickMs))).toEqual(missedMs);
  expect(run).toHaveBeenCalledTimes(scans);
});

test("The backfill of a search rule repeats the query of its ticks, whose partials are cached", async () => {
  const rules = [ruleOf({ search: "level:error", above: 5, window: "1m" })];
  const run = vi.fn<RunRuleQuery>(log.run);
  await evaluateRules(rules, minute(35), run);
  await backfillRules(rules, [[32, 33, 34].map(minute)], run, () => true);
  const [live, ...backfill] = run.mock.calls;
  expect(backfill).toEqual([live]);
});

const late: RunRuleQuery = async (request) => ({
  ...(await log.run(request)),
  status: { state: "INCOMPLETE", missing: ["web:**"], absentHolders: ["a"] },
  isLate: true,
});

test.each<[string, RunRuleQuery, string]>([
  ["refused", () => Promise.reject(new OverloadError("too many queries")), "too many queries"],
  ["late", late, "no logs from a"],
])("A shared scan that is %s is not repeated for each rule", async (_, answer, reason) => {
  const run = vi.fn(answer);
  const observations = await evaluateRules(SHARING, minute(33), run);
  expect(observations.map(({ unknown }) => unknown)).toEqual(SHARING.map(() => reason));
  expect(run).toHaveBeenCalledOnce();
});

test("An alert that a backfill finds names the machines that allow-missing has omitted", () => {
  const omitted = "no logs from a";
  const earlier = [{ tickMs: minute(1), value: 1, breaches: [{ labels: {}, value: 1 }], omitted }];
  const latest = { tickMs: minute(2), value: 0, breaches: [], omitted };
  expect(backfillRule(PER_TICK, undefined, { fromMs: minute(1), earlier, latest }).events).toMatchObject([
    { state: "firing", omitted },
    { state: "resolved", omitted },
  ]);
});
