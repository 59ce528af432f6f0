import { expect, it } from "vitest";
import type { AlertTable, LiveRule } from "../../../src/cluster/alerts/alert-table.js";
import { type AlertEvent, advanceRule, type Observation, type RuleStatus } from "../../../src/job/alert-status.js";
import { listedRule } from "../../../src/node/alerts/rule-listing.js";

const RULE = { name: "slow", everyMs: 10_000, forMs: 0, notify: [] };
const FIRING = { value: 1, breaches: [{ labels: { route: "/a" }, value: 9 }] };
const UNKNOWN = { value: null, breaches: [], unknown: "no logs from web-3" };

/** Lists the rule after one observation per tick. */
function listedAfter(...observations: readonly Omit<Observation, "tickMs">[]) {
  let status: RuleStatus | undefined;
  const events: AlertEvent[] = [];
  for (const [index, observation] of observations.entries()) {
    const next = advanceRule(RULE, status, { ...observation, tickMs: (index + 1) * RULE.everyMs });
    status = next.status;
    events.push(...next.events);
  }
  const values: Readonly<Record<string, unknown>> = {
    evaluation: { ruleVersion: 1, status, recent: [], elapsedMs: 1 },
    notifications: events.map((event) => ({ event, deliveries: [] })),
  };
  const table = { get: (kind: string) => values[kind] && { value: values[kind] }, silenceOf: () => undefined };
  const entry = { name: RULE.name, version: 1, value: { rule: RULE, appliedMs: 0 } };
  return listedRule(table as unknown as AlertTable, entry as unknown as LiveRule, status?.tickMs ?? 0);
}

it("lists the end of an outage apart from a resolution, and keeps the time since which a rule fires", () => {
  const { state, since, history } = listedAfter(FIRING, UNKNOWN, UNKNOWN, FIRING);
  expect([state, Date.parse(since)]).toEqual(["firing", RULE.everyMs]);
  expect(history.filter((event) => event.state === "resolved").map(({ endsOutage }) => endsOutage)).toEqual([true]);
  const [resolution] = listedAfter(FIRING, { value: 0, breaches: [] }).history;
  expect([resolution?.state, resolution?.endsOutage]).toEqual(["resolved", undefined]);
});

it("names the logs that allow-missing omits from a value", () => {
  expect(listedAfter({ ...FIRING, omitted: "no logs from web-3" }).omitted).toBe("no logs from web-3");
  expect(listedAfter(FIRING)).not.toHaveProperty("omitted");
});
