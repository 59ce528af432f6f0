import { expect, test } from "vitest";
import type { LiveRule } from "../../../src/cluster/alerts/alert-table.js";
import type { Evaluation } from "../../../src/cluster/alerts/entries.js";
import { RuleProgress } from "../../../src/cluster/alerts/rule-progress.js";
import { protocolWith } from "../../../src/cluster/protocol.js";
import type { Observation } from "../../../src/job/alert-status.js";
import { EVERY_MS, ruleOf } from "../../sim/alert-simulation.js";

const RULE: LiveRule = {
  kind: "rule",
  name: "a",
  epoch: 1,
  version: 1,
  value: { rule: ruleOf("a", { forMs: 2 * EVERY_MS }), file: "", appliedMs: 2_000 },
};

const BREACH = { value: 1, breaches: [{ labels: {}, value: 1 }] };
const LATE = { unknown: "no logs from b", isLate: true } as const;

const OBSERVATIONS: Readonly<Record<string, Omit<Observation, "tickMs">>> = {
  breach: BREACH,
  "late-breach": { ...BREACH, ...LATE },
  late: { value: 0, breaches: [], ...LATE },
  refused: { value: null, breaches: [], unknown: "too many queries" },
  down: { value: 0, breaches: [], unknown: "no logs from b" },
  "down-breach": { ...BREACH, unknown: "no logs from b" },
};

test.each([
  ["breach late-breach late-breach", 2],
  ["breach down down-breach", 2],
  ["breach skipped late-breach late-breach late-breach", 4],
  ["breach late late-breach late-breach late-breach", 4],
  ["breach refused late-breach late-breach late-breach", 4],
  ["breach skipped breach breach breach", undefined],
])("Without a backfill, the ticks `%s` reach a `for` of two ticks at %s", (ticks, expected) => {
  let last: Evaluation | undefined;
  const firings = ticks.split(" ").flatMap((name, index) => {
    const observation = OBSERVATIONS[name];
    if (observation === undefined) return [];
    const progress = new RuleProgress(RULE, last, undefined, protocolWith());
    const observed = { latest: { ...observation, tickMs: index * EVERY_MS }, earlier: [] };
    const { events, ...outcome } = progress.advance(last?.status, observed, 0);
    last = { ...outcome, ruleVersion: RULE.version, sources: [], node: "", elapsedMs: 0 };
    return events.some(({ state }) => state === "firing") ? [index] : [];
  });
  expect(firings[0]).toBe(expected);
});
